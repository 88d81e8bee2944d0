package chain

import (
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// This file handles the documents that cancel or deduct whole invoices, whatever their lines say.

// invoiceIndex finds the invoices that a document cites.
type invoiceIndex struct {
	docnumber.Index[*member]
	numbers []string
}

func indexInvoices(invoices []*member) *invoiceIndex {
	x := &invoiceIndex{}
	for _, m := range invoices {
		if m.Effect == msgtype.Debit {
			x.Add(m.Number, m)
			x.numbers = append(x.numbers, m.Number)
		}
	}
	return x
}

func (x *invoiceIndex) cited(references []Reference) (list []*member) {
	seen := map[*member]bool{}
	for _, r := range references {
		for _, m := range x.Find(r.Number) {
			if r.isInvoice() && !seen[m] {
				seen[m] = true
				list = append(list, m)
			}
		}
	}
	return list
}

// citedInHeader is like cited, for the header of m. It does not read the citations of other orders' invoices.
func (x *invoiceIndex) citedInHeader(m *member) []*member {
	return x.cited(m.lineIndex().invoicesAmong(x.numbers))
}

// total returns the document's total with tax or, failing that, without.
func (d *Document) total() model.Number { return firstValid(d.GrossTotal, d.NetTotal) }

// taxFactor returns the ratio of the totals with and without tax, or 1 if they give none. It is always positive.
func (d *Document) taxFactor() decimal.Decimal {
	if d.NetTotal.Sign() > 0 && d.GrossTotal.Sign() > 0 {
		if factor := d.GrossTotal.Decimal().Div(d.NetTotal.Decimal()); factor.IsPositive() { // Div rounds
			return factor
		}
	}
	return one
}

// due returns the amount that an invoice still asks for.
func (m *member) due() decimal.Decimal {
	return decimal.Max(decimal.Zero, m.total().Decimal().Sub(m.Prepaid.Decimal()).Sub(m.refunded))
}

// settle marks the invoices whose total has been credited in full, and those credits. Neither counts.
func (x *invoiceIndex) settle(invoices []*member) {
	for _, credit := range invoices {
		cited := slices.DeleteFunc(x.citedInHeader(credit), func(m *member) bool { return m.settled })
		incomparable := func(m *member) bool {
			return !m.total().Valid() || m.Currency != credit.Currency && m.Currency != "" && credit.Currency != ""
		}
		if credit.Effect != msgtype.Credit || credit.total().Sign() == 0 || len(cited) == 0 || slices.ContainsFunc(cited, incomparable) {
			continue
		}
		var due, total decimal.Decimal
		for _, m := range cited {
			due, total = due.Add(m.due()), total.Add(m.total().Decimal()).Sub(m.refunded)
		}
		switch amount := credit.total().Decimal(); {
		case amount.Equal(due) || amount.Equal(total):
			credit.settled = true
			for _, m := range cited {
				m.settled = true
				for _, earlier := range m.refunds {
					earlier.settled = true
				}
			}
		case len(cited) == 1:
			cited[0].refunded, cited[0].refunds = cited[0].refunded.Add(amount), append(cited[0].refunds, credit)
		}
	}
}

// deductRestated reduces each cumulative invoice, such as a final construction invoice, to what it adds to the earlier
// invoices that it restates. An invoice is cumulative if it deducts what those asked for, as paid or in negative lines.
// Its type proves nothing: without the deduction, the work would be paid twice.
func (o *order) deductRestated(invoices []*member, x *invoiceIndex) {
	var earlier []*member
	var earlierDue, prepayments decimal.Decimal
	for _, m := range invoices {
		if len(m.debits) == 0 {
			continue
		}
		withTax := m.taxFactor()
		deducted := m.Prepaid.Decimal().Add(m.negative.Mul(withTax))
		if deducted.IsPositive() {
			near := func(due decimal.Decimal) bool {
				return deducted.Sub(due).Abs().LessThanOrEqual(plus(due, o.Tolerance).Sub(due).Add(halfCent))
			}
			restated := slices.DeleteFunc(restatedBy(m, x), func(r *member) bool { return o.Rejected[r.ID] })
			if len(restated) == 0 && (near(earlierDue) || near(earlierDue.Add(prepayments))) {
				restated = slices.Clone(earlier)
			}
			var due decimal.Decimal
			for _, r := range restated {
				due = due.Add(r.due())
			}
			if due.IsPositive() && (near(due) || deducted.GreaterThan(due)) {
				m.restate(restated)
				deducted = decimal.Max(decimal.Zero, deducted.Sub(due))
			}
			m.deducted = deducted.Div(withTax)
		}
		if m.isPrepayment() {
			prepayments = prepayments.Add(m.due())
		} else if m.total().Valid() {
			earlier, earlierDue = append(earlier, m), earlierDue.Add(m.due())
		}
	}
}

// restatedBy returns the earlier invoices for goods that m cites, with those that they restate.
func restatedBy(m *member, x *invoiceIndex) (list []*member) {
	seen := map[*member]bool{}
	for _, cited := range x.citedInHeader(m) {
		if len(cited.debits) == 0 || cited.isPrepayment() || !cited.total().Valid() || Sequence(cited.Document, m.Document) >= 0 {
			continue
		}
		for _, r := range append(slices.Clip(cited.restates), cited) {
			if !seen[r] {
				list, seen[r] = append(list, r), true
			}
		}
	}
	return list
}

// restate deducts the quantities and values of earlier invoices from m.
func (m *member) restate(earlier []*member) {
	m.restates = earlier
	quantities := map[*pool]decimal.Decimal{}
	for _, r := range earlier {
		m.offset = m.offset.Add(r.added())
		for _, b := range r.debits {
			if b.measured && !b.adjustment {
				quantities[b.line.pool] = quantities[b.line.pool].Add(b.quantity)
			}
		}
	}
	for _, b := range m.debits {
		if b.measured {
			before, taken := b.value(), decimal.Min(b.quantity, quantities[b.line.pool])
			b.quantity, quantities[b.line.pool] = b.quantity.Sub(taken), quantities[b.line.pool].Sub(taken)
			m.offset = m.offset.Sub(before.Sub(b.value()))
		}
	}
	m.offset = decimal.Max(m.offset, decimal.Zero)
	m.note(nil, NotCounted, "the invoice restates and deducts earlier invoices, such as %s, so only the difference counts",
		earlier[len(earlier)-1].Number)
}
