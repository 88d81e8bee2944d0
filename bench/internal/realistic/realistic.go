// Package realistic provides the benchmarks' interchanges with realistic lines, and their unparsed file.
package realistic

import (
	"bytes"
	"fmt"
	"math/rand/v2"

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

// PriceList returns CSV file n, of one megabyte.
func PriceList(n int64) []byte {
	r := rand.New(rand.NewPCG(uint64(n), 0))
	names := []string{"Räucherlachs in Scheiben", "Matjesfilet nordische Art", "Smoked trout, whole", "Herring in mustard sauce"}
	units := []string{"PCE", "KGM", "ST"}
	b := []byte("GTIN;Item;Description;Unit;Quantity;Price;Currency;Valid from\r\n")
	for len(b) < 1e6 {
		b = fmt.Appendf(b, "9520001%06d;BF-%06d;%s, Sorte %d;%s;%d;%d.%02d;EUR;2026-12-%02d\r\n", r.IntN(1e6), r.IntN(1e6),
			names[r.IntN(len(names))], r.IntN(97), units[r.IntN(len(units))], 1+r.IntN(120), r.IntN(20), r.IntN(100), 1+r.IntN(28))
	}
	return b
}

// MediaType returns the media type of a payload of this package.
func MediaType(payload []byte) string {
	if bytes.HasPrefix(payload, []byte("UNB")) {
		return "application/EDIFACT"
	}
	return "text/csv"
}
