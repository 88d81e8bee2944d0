// Package amounts calculates the amounts and taxes of an invoice. The checks on receipt, the payment decision, the UBL
// export and the completion for an ERP share this calculation, so an invoice that passes the checks can be booked.
//
// Implementation guides disagree on which amounts count towards the totals. [Calculate] tries the common readings, that
// of EN 16931 first, and uses the first one that the stated totals confirm. It never changes the amount due.
package amounts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
)

// Purpose says how much of the result the caller needs. It does not affect the Differences.
type Purpose uint8

// The purposes.
const (
	Check  Purpose = iota // without notes
	Export                // a stated subtotal keeps its fractions of a cent
	Book                  // every subtotal is exactly the rounded sum of its parts
)

// Calculation is the result of [Calculate]. It shares lists with its document.
type Calculation struct {
	Totals      model.Totals            // as stated, or else derived
	Adjustments []model.AllowanceCharge // the document's allowances and charges that count
	Taxes       []model.Tax             // the breakdown; see TaxAmountOf
	Tree        *Tree
	Notes       []Note

	// Differences lists the stated totals that contradict their parts. If there is none, the invoice is Balanced or has
	// MixedCurrencies.
	Differences []Difference

	Balanced        bool         // the lines, Adjustments and Taxes yield Totals
	MixedCurrencies bool         // nothing has been added up in Totals
	Flattened       bool         // sub-lines count like other lines
	PriceRounding   model.Number // the part of the line total that is attributed to rounded prices
	Unpriced        int          // the position, from 1, of the first line whose amount is taken as 0; or 0

	doc        *model.Document
	invoice    *model.Invoice
	format     model.Format
	purpose    Purpose
	wholeUnits bool
	stated     model.Totals

	lines      lineSum
	unadjusted bool           // prices already include the allowances and charges of their lines
	shares     []model.Number // of PriceRounding, by line

	omits     func(model.AllowanceCharge) bool // the document's entries that Adjustments lacks; nil if there are none
	confirmed bool                             // the first stated total that includes Adjustments agrees with them
}

// Note describes a derived value.
type Note struct{ Term, Text string }

func (c *Calculation) note(term, format string, values ...model.Number) {
	if c.purpose == Check {
		return
	}
	args := make([]any, len(values))
	for i, n := range values {
		args[i] = n
	}
	c.Notes = append(c.Notes, Note{term, fmt.Sprintf(format, args...)})
}

var noInvoice model.Invoice

// newCalculation adds up the lines under their usual reading.
func newCalculation(d *model.Document, purpose Purpose) Calculation {
	start := Calculation{doc: d, invoice: cmp.Or(d.Detail.Invoice, &noInvoice), format: model.FormatOf(d.MessageType),
		purpose: purpose, wholeUnits: InWholeUnits(d), stated: d.Totals, Tree: treeOf(d.Lines)}
	if due := SeparateAmountDue(d); due.Valid() && equal(due, d.Totals.Payable) && !equal(due, d.Totals.TaxInclusive) {
		start.stated.TaxInclusive = absent
	}
	if start.Tree != nil && model.SubLinesOf(d, start.Net) == model.SubLinesIncluded {
		start.Tree = nil
		start.Flattened = true
	}
	start.addLines()
	return start
}

// Calculate calculates an invoice, which must include its lines.
func Calculate(d *model.Document, purpose Purpose) Calculation {
	start := newCalculation(d, purpose)
	usual := start
	usual.total(usual.pricedAdjustments(), false)
	if len(usual.Differences) == 0 {
		return usual
	}
	if other, ok := start.withAdjustedLineTotal(); ok {
		return other
	}
	return start.search(usual)
}

// withAdjustedLineTotal reads a MOA+79 that includes the document's allowances and charges. It reports whether they
// explain it exactly, and the invoice total confirms that they count once.
func (c Calculation) withAdjustedLineTotal() (Calculation, bool) {
	adjustments := c.pricedAdjustments()
	if c.format != model.FormatEDIFACT || len(c.doc.Lines) == 0 || !c.stated.Lines.Valid() || !c.statedGross().Valid() ||
		c.lines.doubt.Cause != NoDoubt || EffectOf(adjustments).Sign() == 0 ||
		!equal(model.Add(c.lines.total, EffectOf(adjustments)), c.stated.Lines) {
		return c, false
	}
	c.stated.Lines = absent
	c.total(adjustments, false)
	return c, len(c.Differences) == 0
}

// search returns the first reading without differences. If there is none, it returns the usual one, with the
// differences of the reading that has the fewest.
func (c Calculation) search(usual Calculation) Calculation {
	for _, lines := range c.lineReadings() {
		for _, adjustments := range lines.adjustmentReadings() {
			for _, moreTaxes := range []bool{false, true} {
				if moreTaxes && !c.mayHaveMoreTaxes() {
					continue
				}
				other := lines
				other.omits = adjustments.omits
				if adjustments.note != "" {
					other.note("BG-20", adjustments.note)
				}
				other.total(adjustments.list, moreTaxes)
				if len(other.Differences) == 0 {
					return other
				}
				if len(other.Differences) < len(usual.Differences) {
					usual.Differences = other.Differences
				}
			}
		}
	}
	if first := usual.Differences[0]; c.spread(model.Sub(first.Stated, first.Calculated)) {
		c.total(c.pricedAdjustments(), false)
		if len(c.Differences) == 0 {
			return c
		}
	}
	return usual
}

// Summary calculates an invoice from its stated net total and its taxes, without its lines. It reports whether they
// yield the amount due.
func Summary(d *model.Document, purpose Purpose) (Calculation, bool) {
	header := *d
	header.Lines = nil
	c := Calculate(&header, purpose)
	_, consistent := c.VAT()
	return c, (d.Totals.Lines.Valid() || d.Totals.TaxExclusive.Valid()) && c.Balanced && len(c.Differences) == 0 && consistent
}

// SeparateAmountDue returns the amount due that an 810 states in AMT*BAP. Its TDS01 may then be a subtotal.
func SeparateAmountDue(d *model.Document) model.Number {
	at := slices.IndexFunc(d.Detail.Amounts, func(a model.Amount) bool { return a.Qualifier == "BAP" && a.Role == "information" })
	if at < 0 {
		return absent
	}
	return d.Detail.Amounts[at].Amount
}
