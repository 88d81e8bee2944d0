package xmldoc_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

func TestZUGFeRD1IsMappedLikeCII(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/zugferd1.xml")
	if err != nil {
		t.Fatal(err)
	}
	p := edi.Bytes(text)
	ic, err := xmldoc.Split(p, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	var d *model.Document
	var findings []*edi.Error
	err = xmldoc.Scan(p, ic, func(i int, b *edi.Body) error {
		for _, h := range readers.Handlers() {
			if h.Type == ic.Messages[i].Type.Type {
				d, findings = h.Map(ic, i, b, nil)
			}
		}
		return nil
	})
	if err != nil || d == nil || len(findings) > 0 || len(d.Lines) != 1 {
		t.Fatalf("got %+v, %v, %v", d, findings, err)
	}
	l := d.Lines[0]
	got := fmt.Sprintln(d.MessageType, model.FormatOf(d.MessageType), d.Number, d.IssueDate, d.OrderReference, d.Supplier.Name,
		d.Totals.TaxExclusive, d.Totals.Tax, d.Totals.TaxInclusive, d.Currency, l.Quantity, l.Price, l.NetAmount, l.TaxRate)
	if want := "CII-INVOICE D.13B ZUGFeRD 1.0 Z-1 2026-11-27 PO-7 Acme GmbH 100.00 19.00 119.00 EUR 4 25.00 100.00 19\n"; got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}
