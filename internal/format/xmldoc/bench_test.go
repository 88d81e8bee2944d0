package xmldoc_test

import (
	"testing"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

// BenchmarkReadAndMap measures splitting, scanning and mapping a UBL invoice with 20 lines.
func BenchmarkReadAndMap(b *testing.B) {
	p := edi.Bytes(invoic.UBL(1, 20, nil))
	var handler mapping.Handler
	for _, h := range readers.Handlers() {
		if h.Type == edi.UBLInvoice {
			handler = h
		}
	}
	b.SetBytes(p.Size())
	b.ReportAllocs()
	for b.Loop() {
		ic, err := xmldoc.Split(p, 0, nil)
		if err != nil {
			b.Fatal(err)
		}
		err = xmldoc.Scan(p, ic, func(i int, body *edi.Body) error {
			if d, findings := handler.Map(ic, i, body, nil); d == nil || len(findings) > 0 {
				b.Fatal(findings)
			}
			return nil
		})
		if err != nil || !ic.Complete {
			b.Fatal(err, ic.Errors)
		}
	}
}
