package apiserver

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/held"
)

// describeHeld completes the summaries of deliveries whose only document was held, and so was not stored. Once their
// payloads are described, the number of queries does not depend on the number of entries.
func (c *call) describeHeld(lines []api.JournalEntry) error {
	entries := slices.DeleteFunc(slices.Clone(lines), func(d api.JournalEntry) bool {
		s := d.Summary
		wasHeld := s.Result == "held" || s.Result == "decided" || s.Result == "retry" && d.States.Processing == "held"
		return !wasHeld || s.Document != nil || s.Count > 1
	})
	var payloads []dedup.Asked
	for _, e := range entries {
		payloads = append(payloads, e.Content())
	}
	found, err := (&describer{call: c}).describe(payloads)
	if err != nil {
		return err
	}
	for _, e := range entries {
		d := onlyDocumentOf(found[e.Content()])
		if d == nil {
			continue
		}
		s := e.Summary
		s.Class, s.TypeCode = d.Class, d.TypeCode
		s.Amount, s.Currency = d.Totals.Payable, d.Currency
		if !s.Amount.Valid() {
			s.Amount = d.Totals.TaxInclusive
		}
		if !msgtype.ClassOf(d.Class).FromBuyer() {
			s.Supplier = cmp.Or(compare.Clean(fmt.Sprintf("%.140s", d.Supplier.Name)), s.Supplier)
		}
	}
	return nil
}

// onlyDocumentOf returns nil if the payload has several messages, or none that can be read.
func onlyDocumentOf(p *held.Found) *model.Document {
	if p == nil || !p.Readable || len(p.Loaded()) != 1 {
		return nil
	}
	return p.Loaded()[0].Document
}
