package payment

import (
	"context"
	"fmt"
	"slices"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
)

// This file lists the reasons that a standing release can cover, with the facts that a later invoice must share. Every
// other reason needs a decision for each invoice.

// RecurrenceEvidence is needed only to tell whether a reason is the same as that of another invoice.
type RecurrenceEvidence struct {
	Orders      []string // that the invoice is linked to
	WithinParts bool     // its amount due is at most the sum of its lines, charges and taxes
}

// CanRecur reports whether a standing release can cover r.
func (r Reason) CanRecur() bool { return r.Recurrence != "" && !r.billsTwice() }

// recurring marks reasons as the same for all of a supplier's invoices that have the given facts. Without facts, it
// leaves them unmarked.
func recurring(reasons []Reason, facts []any) []Reason {
	if facts != nil {
		for i := range reasons {
			reasons[i].Recurrence = digestOfFacts(facts)
		}
	}
	return reasons
}

// collectionFacts include the destination, because the operator has made sure of one ERP only.
func (e *Evidence) collectionFacts(c collection) []any {
	return []any{c.means, c.basis, e.Route.Destination}
}

// The standard codes of unclear effect that a supplier may use for its ordinary invoices. The others say, or may say, that
// the document repeats, changes or reverses another, is already paid, or is not final.
var (
	ordinaryTypes     = codelist.Of("x12:AB x12:BA x12:BB x12:BH x12:CV x12:FE x12:ME x12:SG x12:UP x12:VH")
	ordinaryFunctions = codelist.Of("13 29 32 44 51 55 56 57 x12:13 x12:30 x12:33 x12:53 x12:54 x12:CN x12:ZZ")
)

// mayBeOrdinary reports whether the type and function of d allow that it is a new debt of its own. A code that the
// standard does not list has only the meaning that the operator has found.
func mayBeOrdinary(d *documents.Stored) bool {
	kind, function := msgtype.MeaningOf(d.TypeCode), msgtype.FunctionOf(d.Function)
	ordinaryType := kind.Name == "" || kind.Effect != msgtype.Unknown || ordinaryTypes.Has(d.TypeCode)
	ordinaryFunction := function.Name == "" || function.Stage == msgtype.Final || ordinaryFunctions.Has(d.Function)
	changesAnother := kind.Is(msgtype.Corrective) || d.Document.Revision() != model.RevisionOriginal || d.Supersedes != nil
	return ordinaryType && ordinaryFunction && !changesAnother
}

// effectFacts are nil for a document whose effect may depend on another document or on a payment.
func (e *Evidence) effectFacts(finding string) []any {
	d := e.Invoice
	if !mayBeOrdinary(d) {
		return nil
	}
	return []any{finding, model.FormatOf(d.MessageType), d.TypeCode, d.Function, d.Totals.Due().Sign()}
}

// priceFacts are nil unless the invoice exceeds its order only by the prices that the findings name.
func (e *Evidence) priceFacts(f chain.Finding) []any {
	if f.Code != chain.PriceDiffers || !f.OnlyPrices {
		return nil
	}
	return []any{f.Code, e.Orders, f.OrderLine, f.Expected, f.Actual, e.Invoice.Currency}
}

// subtotalFindings report a total that contradicts its parts, and cast no doubt on a line or a tax.
var subtotalFindings = []string{"line-total", "allowance-total", "charge-total", "tax-exclusive-total", "tax-inclusive-total",
	"invoice-total", "payable-total"}

// layoutFindings are the other warnings that come from a supplier's habits. They neither hide a second invoice nor weaken
// the search for duplicates.
var layoutFindings = []string{"element-repeated", "elements-omitted", "line-count", "quantity-unmapped", "guide-rule"}

// warningFacts cover all the warnings that give a reason, although its text quotes only the first.
func (e *Evidence) warningFacts(reason string) (facts []any) {
	for _, f := range e.Invoice.Detail.Findings {
		code, listed := reasonForFinding(f.Code)
		if !listed {
			code = OtherWarning
		}
		switch {
		case code != reason || f.Severity == "note":
		case code == OtherWarning && slices.Contains(layoutFindings, f.Code):
			facts = append(facts, f.Code, f.Message)
		case code == TotalsDiffer && e.WithinParts && slices.Contains(subtotalFindings, f.Code):
			facts = append(facts, f.Code)
		case code == UnknownEffect && e.effectFacts(f.Code) != nil:
			facts = append(facts, e.effectFacts(f.Code)...)
		default:
			return nil
		}
	}
	return facts
}

// maxLinesAdded limits the invoices whose lines are read for WithinParts, which happens outside the memory budget.
const maxLinesAdded = 1000

func (a *assessment) addRecurrenceEvidence(ctx context.Context, x *Payment, e *Evidence) error {
	e.Orders = a.verdicts[x.Document].Orders
	contradicts := func(f model.Finding) bool { return slices.Contains(subtotalFindings, f.Code) }
	if x.WasReleased || e.Invoice.LineCount > maxLinesAdded || !slices.ContainsFunc(e.Invoice.Detail.Findings, contradicts) {
		return nil
	}
	whole, err := refsOf([]*Payment{x}).Load(ctx, a.tx, documents.WithRows)
	if err != nil {
		return fmt.Errorf("read the lines of invoice %s: %w", x.Document, err)
	}
	e.WithinParts = len(whole) == 1 && !e.isCredit() && isWithinParts(&whole[0].Document)
	return nil
}

// isWithinParts reports whether an invoice asks for something, and for no more than its lines, charges and taxes add up to.
func isWithinParts(d *model.Document) bool {
	c := amounts.Calculate(d, amounts.Check)
	if c.MixedCurrencies || len(d.Lines) == 0 || d.Totals.Due().Sign() <= 0 {
		return false
	}
	var tax model.Number
	for i := range c.Taxes {
		amount, _ := amounts.TaxAmountOf(&c.Taxes[i])
		tax = model.Add(tax, amount)
	}
	if !tax.Valid() {
		tax = d.Totals.Tax
	}
	parts := model.Sub(model.Add(amounts.EffectOf(c.Adjustments), tax), c.Totals.Prepaid)
	for i := range d.Lines {
		if !c.Tree.Detail(i) {
			parts = model.Add(parts, c.Net(i))
		}
	}
	return model.Sub(d.Totals.Due(), amounts.Cents(parts)).Sign() <= 0
}
