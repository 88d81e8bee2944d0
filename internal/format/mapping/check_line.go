package mapping

import (
	"slices"
	"sync"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// checkPrices notes negative prices. EDIFACT and X12 allow them, but the UBL export will violate BR-27 or BR-28.
func (m *State) checkPrices() {
	for i := range m.Doc.Lines {
		l := &m.Doc.Lines[i]
		negative := l.Price.Sign() < 0
		if l.Detail != nil {
			for j := range l.Detail.Prices {
				negative = negative || l.Detail.Prices[j].Price.Sign() < 0
			}
		}
		if negative {
			m.noteAt("negative-price", m.InLine(i, priceSpots), "line %s: the price is negative", m.lineName(i))
		}
	}
}

// CheckLineAmounts compares each line's net amount with quantity and price
// (BT-131 = BT-129 × BT-146 ÷ BT-149, with BG-27 and BG-28). One note covers all lines that cannot be compared.
func (m *State) CheckLineAmounts() {
	tolerance := m.Tolerance(0)
	deducted := sync.OnceValue(m.deductsNegativeLines)
	first, skipped, why := 0, 0, amounts.NoDoubt
	for i := range m.Doc.Lines {
		l := &m.Doc.Lines[i]
		if !l.NetAmount.Valid() || !l.Quantity.Valid() {
			continue
		}
		if amount := amountInPriceCurrency(l); amount.Valid() {
			restated, detail := *l, *l.Detail
			restated.NetAmount, restated.Detail, detail.NetAmountCurrency = amount, &detail, detail.PriceCurrency
			l = &restated
		}
		p, found := model.PricingOf(l), amounts.NoDoubt
		switch net, priced := l.Currencies(); {
		case !p.Price.Valid(), net != priced: // checkCoverage and CheckCurrencies report these
		case !p.Quantity.Valid():
			found = amounts.PriceUnit
		case !model.Near(model.Mul(p.Quantity, p.Price), model.Mul(l.NetAmount, p.Basis), model.Mul(tolerance, p.Basis)): // avoids a division
			found = m.checkLineAmount(i, l, p, tolerance, deducted)
		}
		if found != amounts.NoDoubt {
			if skipped++; skipped == 1 {
				first, why = i, found
			}
		}
	}
	if skipped > 0 {
		m.noteAt("check-skipped", m.InLine(first, amountSpots), "the line-amount check was skipped for %s: %s", countOf(skipped, "line"), m.explain(amounts.Doubt{Cause: why, Line: first}))
	}
}

// deductsNegativeLines reports whether the document is a bill whose stated total confirms the signs of its line amounts.
// A negative line then lowers the payment, as a return does. In a credit note, its direction is ambiguous.
func (m *State) deductsNegativeLines() bool {
	d := m.Doc
	total := d.Totals.Lines
	if !total.Valid() {
		total = d.Totals.TaxExclusive
	}
	if total.Sign() <= 0 || d.Effect() != string(msgtype.Debit) {
		return false
	}
	c := amounts.Calculate(d, amounts.Check)
	return !slices.ContainsFunc(c.Differences, func(d amounts.Difference) bool {
		return d.Sum == amounts.LineTotal || d.Sum == amounts.NetTotal
	})
}

// amountInPriceCurrency returns the amount of a line in the currency of its price, if the line states it in addition
// to its amount in the invoice currency.
func amountInPriceCurrency(l *model.Line) model.Number {
	if net, priced := l.Currencies(); net == "" && priced != "" && l.NetAmount.Valid() {
		for _, a := range l.Detail.Amounts {
			if a.Role == "line_net" && a.Currency == priced {
				return a.Amount
			}
		}
	}
	return model.Number{}
}

// checkLineAmount examines l, the line with index i, whose net amount is not quantity × price. The net price may or may not include the
// line's allowances, and the quantity may include free goods. It returns the obstacle if the result is inconclusive.
func (m *State) checkLineAmount(i int, l *model.Line, p model.Pricing, within model.Number, deducted func() bool) amounts.Cause {
	goods := p.Goods()
	due := goods
	fits := func(n model.Number) bool { return model.Near(n, l.NetAmount, within) }
	if l.Detail != nil {
		a := model.Adjust(l.Detail.AllowanceCharges, goods, l.Quantity)
		due = model.Add(goods, a.All)
		if fits(due) || fits(model.Add(goods, a.Settled)) || fits(model.Add(goods, a.Flat)) {
			return amounts.NoDoubt
		}
		if gross := model.GrossPricingOf(l).Goods(); gross.Valid() && l.Price.Valid() && len(l.Detail.AllowanceCharges) > 0 {
			g := model.Adjust(l.Detail.AllowanceCharges, gross, l.Quantity)
			discounted := !model.Near(gross, goods, model.Number{}) // the net price reflects the allowances already
			if discounted && (fits(model.Add(gross, g.All)) || fits(model.Add(goods, a.Charges))) {
				return amounts.NoDoubt
			}
		}
		for j := range l.Detail.Quantities {
			if q := &l.Detail.Quantities[j]; q.Role == "free" {
				if paid := model.Div(model.Mul(model.Sub(p.Quantity, q.Quantity), p.Price), p.Basis); fits(paid) || fits(model.Add(paid, a.All)) {
					return amounts.NoDoubt
				}
			}
		}
		if a.Estimated {
			return amounts.LineAllowance
		}
	}
	if m.Doc.Class == model.ClassInvoice && l.MisstatesPriceBasis() {
		m.noteAt("line-amount", m.InLine(i, amountSpots), "line %s: the line amount shows that the price %s is for one "+
			"unit, although its base quantity is %s", m.lineName(i), p.Price, p.Basis)
		return amounts.NoDoubt
	}
	if l.NetAmount.Sign() < 0 && fits(model.Neg(due)) && deducted() {
		m.noteAt("line-amount", m.InLine(i, amountSpots), "line %s: the amount %s is deducted, although the quantity and "+
			"the price are positive", m.lineName(i), l.NetAmount)
		return amounts.NoDoubt
	}
	// EN 16931 senders often round a price to two places. EDI prices are normally exact, so little is tolerated there.
	slight := m.Interchange.Syntax == edi.SyntaxXML || model.Near(due, l.NetAmount, model.NumberOf(model.Mul(due, model.Hundredth).Decimal().Abs()))
	if slight && p.ExplainsByRounding(due, l.NetAmount, within) {
		m.noteAt("line-amount", m.InLine(i, amountSpots), "line %s: the line amount is %s rather than %s, probably because "+
			"the price %s was rounded", m.lineName(i), l.NetAmount, rounded(due, model.PerOne), p.Price)
		return amounts.NoDoubt
	}
	code := "line-amount"
	if fits(model.Neg(goods)) || fits(model.Neg(due)) {
		code = "sign-mismatch"
	}
	price := p.Price.String()
	if p.Basis != model.PerOne {
		price += " per " + p.Basis.String()
	}
	m.warnAt(code, m.InLine(i, amountSpots), "line %s: a quantity of %s at a price of %s comes to %s, but the line amount is %s", m.lineName(i), p.Quantity, price, rounded(due, model.PerOne), l.NetAmount)
	return amounts.NoDoubt
}

// rounded is an amount for a sentence.
func rounded(n, basis model.Number) model.Number {
	return model.NumberOf(n.Decimal().DivRound(basis.Decimal(), 2))
}

// checkQuantities looks at what was despatched.
func (m *State) checkQuantities() {
	for i := range m.Doc.Lines {
		switch q := m.Doc.Lines[i].Quantity; {
		case !q.Valid() || q.Sign() > 0:
		case q.Sign() == 0:
			m.warnAt("zero-quantity", m.InLine(i, quantitySpots), "line %s: the despatched quantity is zero", m.lineName(i))
		default:
			m.warnAt("negative-quantity", m.InLine(i, quantitySpots), "line %s: the despatched quantity is negative", m.lineName(i))
		}
	}
}
