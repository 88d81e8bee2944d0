package complete

import (
	"context"
	"slices"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
)

// Accepted says which doubts about an invoice its release has settled.
type Accepted struct {
	Total  bool // the amount due is to be paid, although the other amounts do not yield it
	Effect bool // the document is to be booked, with the sign of its total
}

// isContradiction reports whether g arises because the amounts of the invoice do not yield each other.
func (g Gap) isContradiction() bool {
	return g.Code == GapTotals || g.Term == termTaxAmount || g.Term == termLineAmount
}

func (g Gap) yieldsToRelease() bool { return g.isContradiction() || g.Term == termType }

// The business terms of the gaps that a release can close.
const (
	termType       = "BT-3"
	termTaxAmount  = "BT-117"
	termLineAmount = "BT-131"
)

// completeStored is [Invoice] for a stored invoice. It reads the release only if that may close a gap.
func (s *Store) completeStored(ctx context.Context, d *documents.Stored, in Input) (*Result, error) {
	r, err := Invoice(in)
	if err != nil || !slices.ContainsFunc(r.Missing, Gap.yieldsToRelease) {
		return r, err
	}
	statuses, err := payment.Read(ctx, s.Pool, d.ID)
	if err != nil || len(statuses) == 0 {
		return r, err
	}
	in.Accepted = Accepted{
		Total:  statuses[0].Accepts(payment.TotalsDiffer, payment.TotalsUnverified),
		Effect: statuses[0].Accepts(payment.UnknownEffect),
	}
	if in.Accepted == (Accepted{}) {
		return r, nil
	}
	return Invoice(in)
}

// takeAcceptedEffect reports whether the release settles an unknown effect. The operator has seen the total with its
// sign, so a credit note with a positive total remains unclear.
func (c *completion) takeAcceptedEffect() bool {
	d := c.in.Document
	settled := c.in.Accepted.Effect && (!d.IsCredit() || d.Totals.Due().Sign() < 0)
	c.r.ReliesOnRelease = c.r.ReliesOnRelease || settled
	return settled
}

// calculateFromTotal returns the calculation of an invoice that has only the amount due, the prepayment and the taxes of
// the original. Its net total is the remainder.
func (c *completion) calculateFromTotal() amounts.Calculation {
	d := c.calc.Header()
	v, stated := d.Detail.Invoice, d.Totals
	var tax model.Number
	for _, t := range v.Taxes {
		tax = model.Add(tax, t.Amount)
	}
	if !tax.Valid() {
		tax = stated.Tax
	}
	due := stated.Payable
	gross := model.Sub(model.Add(due, stated.Prepaid), stated.Rounding)
	net := model.Sub(gross, tax)
	vatUnstated := tax.Sign() == 0 && hasTaxRate(c.in.Document)
	vatExceedsTotal := tax.Sign()*net.Sign() < 0
	if vatUnstated || vatExceedsTotal { // the ERP would lose or invent input tax
		c.miss(Gap{Code: GapTotals})
	}
	v.AllowanceCharges = nil
	d.Totals = model.Totals{Lines: net, TaxExclusive: net, Tax: tax, TaxInclusive: gross, Prepaid: stated.Prepaid,
		Rounding: stated.Rounding, Payable: due}
	c.r.ReliesOnRelease = true
	c.derive("BT-109", FromInvoice, "the total without tax, calculated from the released amount due, because the invoice does not add up")
	return amounts.Calculate(d, amounts.Book)
}

// hasTaxRate reports whether the header, the summary or a line of d states a rate above zero.
func hasTaxRate(d *model.Document) bool {
	taxed := func(t model.Tax) bool { return t.Rate.Sign() > 0 }
	if v := d.Detail.Invoice; v != nil && slices.ContainsFunc(slices.Concat(v.Taxes, v.DefaultTaxes), taxed) {
		return true
	}
	return slices.ContainsFunc(d.Lines, func(l model.Line) bool { return l.TaxRate.Sign() > 0 })
}
