//go:build unix

package chain_test

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// cpuOf returns the CPU time that this process spends on calling do a number of times.
func cpuOf(b *testing.B, times int, do func()) time.Duration {
	now := func() time.Duration {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	runtime.GC()
	before := now()
	for range times {
		do()
	}
	return now() - before
}

// BenchmarkGrowth reports the CPU for ten times the lines or orders as a multiple of that for the smaller case. It fails
// above 12.
func BenchmarkGrowth(b *testing.B) {
	// note compares an invoice of n lines and a credit or debit note of as many. The formats take the line's index.
	note := func(header, invoiced, noted string) func(n int) func() {
		return func(n int) func() {
			lines := func(format string) string { return repeated(n, func(i int) string { return fmt.Sprintf(format, i) }) }
			docs := []*chain.Document{
				parse(b, 0, "order PO; A 1000000 price=1.50"),
				parse(b, 1, "invoice I"+lines(invoiced)),
				parse(b, 2, header+" invoice=I"+lines(noted)),
			}
			return func() { chain.Compare("PO", docs, twoPercent) }
		}
	}
	ordersOf := func(credited bool) func(n int) func() {
		return func(n int) func() {
			orders, invoice := collective(b, n)
			shared := []*chain.Document{invoice}
			if credited {
				lines := repeated(5*n, func(i int) string { return fmt.Sprintf("A%d 2 price=0.03", i) })
				shared = append(shared, parse(b, 2, "credit C order= invoice=I"+lines))
			}
			return func() {
				var comparer chain.Comparer
				for _, order := range orders {
					comparer.Compare(order.Number, append([]*chain.Document{order}, shared...), twoPercent)
				}
			}
		}
	}
	for _, c := range []struct {
		name    string
		small   int
		prepare func(n int) func()
	}{
		{"rebate", 360, note("credit C", "A 1.%04d price=1.50", "A 1.%04d price=0.03")},
		{"rebate with distinct prices", 360, note("credit C", "A 10 price=1.4%04d allowance=1", "A 10 price=0.03%04d")},
		{"return", 360, note("credit C", "A 1.%04d price=1.50", "A 1.%04d price=1.50")},
		{"credit by value", 360, note("credit C", "A 1.%04d price=1.50", "- 1.%04d price=0.03")},
		{"debit note", 360, note("invoice J type=383", "A 1.%04d price=1.50", "A 1.%04d price=0.03")},
		{"collective invoice", 100, ordersOf(false)},
		{"credited collective invoice", 100, ordersOf(true)},
	} {
		b.Run(c.name, func(b *testing.B) {
			small, large := c.prepare(c.small), c.prepare(10*c.small)
			var tenSmall, oneLarge time.Duration
			for b.Loop() {
				tenSmall += cpuOf(b, 10, small)
				oneLarge += cpuOf(b, 1, large)
			}
			ratio := 10 * oneLarge.Seconds() / tenSmall.Seconds()
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(1000*oneLarge.Seconds()/float64(b.N), "cpu-ms")
			b.ReportMetric(ratio, "ratio")
			if ratio > 12 {
				b.Errorf("ten times the size takes %.1f times the CPU, want at most 12", ratio)
			}
		})
	}
}
