// Package realistic provides the benchmarks' interchanges with realistic lines.
package realistic

import (
	"bytes"

	"github.com/edigw/edigw/bench/invoic"
)

// LinesPerMB is the number of lines in an invoice of one megabyte.
const LinesPerMB = 4000

// Ordinary returns interchange n, with one invoice of 20 lines.
func Ordinary(n int64) []byte { return invoic.NewOrdinaryTemplate(0).Set(n) }

// OrdinarySize returns the length of an [Ordinary] interchange in bytes.
func OrdinarySize() int { return len(Ordinary(0)) }

// Large returns interchange n, with one invoice of about mb megabytes.
func Large(n int64, mb float64) []byte { return invoic.Realistic(invoic.Long(n, int64(mb*LinesPerMB))) }

// Batch returns interchange n, with 256 invoices of 20 lines.
func Batch(n int64) []byte {
	var b bytes.Buffer
	_ = invoic.Many(&b, n, 256, 20) // a Buffer never fails
	return invoic.Realistic(b.Bytes())
}
