//go:build unix

package gateway_test

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/gateway"
)

// cpuOf returns the CPU time that this process spends in do. The database's is not included.
func cpuOf(b *testing.B, do func()) time.Duration {
	now := func() time.Duration {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	before := now()
	do()
	return now() - before
}

// BenchmarkTooManyMessages reports the CPU of refusing an interchange of 1,000,000 messages as a
// multiple of the CPU of scanning one of 999,999.
func BenchmarkTooManyMessages(b *testing.B) {
	r := newRig(b)
	r.Patience = 10 * time.Minute
	text := func(reference, n int) string {
		return fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+261129:1015+%d'%sUNZ+%d+%[1]d'",
			reference, strings.Repeat("UNH+1+INVOIC:D:96A:UN'UNT+2+1'", n), n)
	}
	var scan, refuse time.Duration
	for reference := 1; b.Loop(); reference++ {
		p, reader := edi.Bytes([]byte(text(reference, edifact.MaxMessages))), edifact.Reader{UnreliableMessageReferences: true}
		scan += cpuOf(b, func() {
			ic, err := reader.Split(p, 0)
			if err == nil {
				err = reader.Scan(p, ic, nil)
			}
			if err != nil {
				b.Fatal(err)
			}
		})
		tooMany := text(reference, edifact.MaxMessages+1)
		refuse += cpuOf(b, func() {
			if receipt := r.receive("", tooMany); receipt.Answer != gateway.ToldRejected {
				b.Fatalf("%.500s", receipt.Rendered.Body)
			}
		})
	}
	b.ReportMetric(float64(refuse.Milliseconds())/float64(b.N), "cpu-ms")
	b.ReportMetric(float64(refuse)/float64(scan), "cpu-ratio")
}
