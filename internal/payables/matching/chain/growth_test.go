//go:build unix

package chain_test

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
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
	// oneItem compares documents that have n lines each. In a line, # stands for a distinct number.
	oneItem := func(headersAndLines ...string) func(n int) func() {
		return func(n int) func() {
			var docs []*chain.Document
			for doc := range slices.Chunk(headersAndLines, 2) {
				lines := repeated(n, func(i int) string { return strings.ReplaceAll(doc[1], "#", fmt.Sprintf("%04d", i*7919%n)) })
				docs = append(docs, parse(b, len(docs), doc[0]+lines))
			}
			return func() { chain.Compare("PO", docs, twoPercent) }
		}
	}
	// unnamed compares n orders, each with a despatch advice, and an invoice whose lines name no order. In its header and
	// lines, # stands for the number of an order.
	unnamed := func(header, line string) func(n int) func() {
		return func(n int) func() {
			numbered := func(text string, i int) string { return strings.ReplaceAll(text, "#", fmt.Sprint(i)) }
			var cited, orders []string
			for i := range n {
				cited = append(cited, numbered(header, i))
				orders = append(orders, numbered("PO-#", i))
			}
			text := "invoice I order=" + strings.Join(orders, ",")
			if header != "" {
				text = "invoice I order= " + strings.Join(cited, " ")
			}
			invoice := parse(b, 2, text+repeated(5*n, func(i int) string { return numbered(line, i/5) }))
			var chains [][]*chain.Document
			for i := range n {
				order, advice := numbered("order PO-#; A# 10", i), numbered("despatch D# order=PO-#; A# 10", i)
				chains = append(chains, []*chain.Document{parse(b, 0, order), parse(b, 1, advice), invoice})
			}
			return func() {
				var comparer chain.Comparer
				for _, docs := range chains {
					comparer.Compare(docs[0].Number, docs, twoPercent)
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
		{"rebate in another unit", 360, oneItem("order PO", "A 10 price=1.50",
			"invoice I", "A 10 price=1.4# delivered=2.#:KGM", "credit C invoice=I", "A 1 unit=KGM price=0.03# delivered=5:C62")},
		{"rebate in the invoice's second unit", 360, oneItem("order PO", "A 10 price=1.50 delivered=2:KGM",
			"invoice I", "A 10 price=1.4# delivered=2.#:KGM", "credit C invoice=I", "A 1 unit=KGM price=0.03#")},
		{"one item", 360, oneItem("order PO", "A 2", "change X", "A 3 no=", "response R", "A 3 no=",
			"despatch D", "A 3 per_package=3:CT", "invoice I", "A 3 price=11")},
		{"one item at distinct prices", 360, oneItem("order PO", "A 2 price=1#", "invoice I", "A 3 price=1#.5")},
		{"one item above its prices", 360, oneItem("order PO", "A 2 price=1.#", "invoice I", "A 2 price=3.#")},
		{"one item in another unit", 360, oneItem("order PO", "A 2 price=1.#", "invoice I", "A 2 unit=KGM price=1.#")},
		{"orders only in the header", 100, unnamed("", "A# 2")},
		{"despatch advices only in the header", 100, unnamed("despatch_advice=D#", "A# 2")},
		{"orders in the header and despatch advices in the lines", 100, unnamed("", "A# 2 despatch_advice=D#")},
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
