package complete

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// CompleteAdvice loads the input for a stored despatch advice and calls [Advice].
func (s *Store) CompleteAdvice(ctx context.Context, ref documents.Ref) Outcome {
	failed := func(err error) Outcome {
		return Outcome{ID: ref.ID, Err: fmt.Errorf("complete despatch advice %s: %w", ref.ID, err)}
	}
	sizes, err := documents.Refs{ref}.Measure(ctx, s.Pool)
	if err != nil {
		return failed(err)
	}
	release, err := s.reserve(ctx, completionFactor*sizes[ref.ID].Whole())
	if err != nil {
		return failed(err)
	}
	defer release()
	d, err := documents.Store{Pool: s.Pool}.Get(ctx, ref.Partner, ref.ID)
	if err != nil {
		return failed(err)
	}
	x := newInvoice(d, true)
	if err := s.loadSettings(ctx, []*invoice{x}); err != nil {
		return failed(err)
	}
	return Outcome{ID: ref.ID, Stored: d, Result: Advice(x.Input)}
}

// Advice adds the vendor number to a despatch advice, applies the mappings of items and units, and writes it as a UBL 2.1
// DespatchAdvice. Each line of Result.Document names its order, if the advice does.
func Advice(in Input) *Result {
	d := *in.Document
	c := &completion{in: in, format: model.FormatOf(d.MessageType), derived: map[Value]bool{}, d: &d,
		r: &Result{SupplierName: cmp.Or(d.Supplier.Name, in.Partner.Name)}}
	if len(d.Lines) == 0 || len(d.Lines) > MaxLines {
		c.miss(Gap{Code: GapDocument, Text: fmt.Sprintf("the advice has %d lines, and needs 1 to %d", len(d.Lines), MaxLines), Remedy: enterByHand})
		return c.r
	}
	c.selectMappings()
	if s := in.Supplier; s != nil {
		c.r.SupplierName, c.r.VendorNumber = s.Name, s.VendorNumber
	} else if in.HasRegister {
		c.miss(Gap{Code: GapSupplier, Text: "the supplier register does not identify the supplier",
			Remedy: in.addSupplierRemedy()})
	}
	d.IssueDate = cmp.Or(d.IssueDate, in.Received.UTC().Format(time.DateOnly))
	d.Lines = despatched(d.Lines)
	for i := range d.Lines {
		l := &d.Lines[i]
		l.OrderReference = cmp.Or(l.OrderReference, d.OrderReference)
		if l.Unit != "" {
			l.Unit = c.unit(l, model.LineDetailOf(l).RawUnit, l.Unit)
		} else if target, ok := c.mapped(Unit, NoUnit); ok {
			l.Unit = target
		}
		for _, code := range slices.Backward(itemCodes(l)) {
			if target, ok := c.mapped(Item, code); ok {
				l.BuyerItem = target
			}
		}
	}
	if c.r.Complete() {
		c.r.Document, c.r.UBL = &d, c.adviceFile()
	}
	return c.r
}

// despatched returns a copy of the lines without the components of another line, whose quantity includes them.
func despatched(lines []model.Line) []model.Line {
	counted := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(lines), func(l model.Line) bool {
		component := l.SubOf != "" && counted[l.SubOf]
		counted[l.No] = component || l.Quantity.Valid()
		return component
	})
}
