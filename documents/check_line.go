package documents

import "github.com/edigw/edigw/edi"

// checkPrices notes negative prices. EDIFACT and X12 allow them, but the UBL export will violate BR-27 or BR-28.
func (m *mapping) checkPrices() {
	for i := range m.doc.Lines {
		l := &m.doc.Lines[i]
		negative := l.Price.Sign() < 0
		if l.Detail != nil {
			for j := range l.Detail.Prices {
				negative = negative || l.Detail.Prices[j].Price.Sign() < 0
			}
		}
		if negative {
			m.noteAt("negative-price", m.inLine(i, priceSpots), "line %s: the price is negative", m.lineName(i))
		}
	}
}

// checkLineAmounts compares each line's net amount with quantity and price
// (BT-131 = BT-129 × BT-146 ÷ BT-149, with BG-27 and BG-28). One note covers all lines that cannot be compared.
func (m *mapping) checkLineAmounts() {
	tolerance := m.tolerance(0)
	first, skipped, why := 0, 0, noObstacle
	for i := range m.doc.Lines {
		l := &m.doc.Lines[i]
		if !l.NetAmount.Valid() || !l.Quantity.Valid() {
			continue
		}
		p, found := l.pricing(), noObstacle
		switch net, priced := l.Currencies(); {
		case !p.price.Valid(), net != priced: // checkCoverage and checkCurrencies report these
		case !p.quantity.Valid():
			found = priceUnit
		case !near(p.quantity.times(p.price), l.NetAmount.times(p.basis), tolerance.times(p.basis)): // avoids a division
			found = m.checkLineAmount(i, p, tolerance)
		}
		if found != noObstacle {
			if skipped++; skipped == 1 {
				first, why = i, found
			}
		}
	}
	if skipped > 0 {
		m.noteAt("check-skipped", m.inLine(first, amountSpots), "the line-amount check was skipped for %s: %s", countOf(skipped, "line"), m.explain(obstacle{why, first}))
	}
}

// perOne is the basis of a price per unit.
var perOne = Number{small: 1, valid: true}

// pricing is a price with its basis and the line's quantity in the unit of the price.
type pricing struct{ price, basis, quantity Number }

// goods returns quantity × price ÷ basis, or an absent Number if either is unknown.
func (p pricing) goods() Number {
	if !p.price.Valid() || !p.quantity.Valid() {
		return Number{}
	}
	return p.quantity.times(p.price).per(p.basis)
}

func (l *Line) priced(price, basis Number, unit string) pricing {
	if basis.Sign() <= 0 {
		basis = perOne
	}
	return pricing{price, basis, l.quantityIn(unit)}
}

// pricing returns the line's net price, or its gross price if it has none.
func (l *Line) pricing() pricing {
	if !l.Price.Valid() {
		return l.grossPricing()
	}
	return l.priced(l.Price, l.PriceBasis, l.PriceUnit)
}

func (l *Line) grossPricing() pricing {
	if l.Detail != nil {
		for i := range l.Detail.Prices {
			if p := &l.Detail.Prices[i]; p.Role == "gross" {
				return l.priced(p.Price, p.Basis, p.Unit)
			}
		}
	}
	return pricing{}
}

// sameUnit reports whether two codes of Recommendation 20 count in the same. Where
// one is not said it is the other's. QUIRK: a piece has many codes, and a message
// often uses several of them.
func sameUnit(a, b string) bool {
	return a == b || a == "" || b == "" || isPiece(a) && isPiece(b)
}

func isPiece(unit string) bool {
	switch unit {
	case "C62", "EA", "H87", "NAR", "PCE", "NMB", "ST":
		return true
	}
	return false
}

// checkLineAmount examines line i, whose net amount is not quantity × price. The net price may or may not include the
// line's allowances, and the quantity may include free goods. It returns the obstacle if the result is inconclusive.
func (m *mapping) checkLineAmount(i int, p pricing, within Number) obstacleKind {
	l := &m.doc.Lines[i]
	goods := p.goods()
	due := goods
	fits := func(n Number) bool { return near(n, l.NetAmount, within) }
	if l.Detail != nil {
		a := adjust(l.Detail.AllowanceCharges, goods, l.Quantity)
		due = goods.plus(a.all)
		if fits(due) || fits(goods.plus(a.settled)) || fits(goods.plus(a.flat)) {
			return noObstacle
		}
		if gross := l.grossPricing().goods(); gross.Valid() && l.Price.Valid() && len(l.Detail.AllowanceCharges) > 0 {
			g := adjust(l.Detail.AllowanceCharges, gross, l.Quantity)
			discounted := !near(gross, goods, Number{}) // the net price reflects the allowances already
			if discounted && (fits(gross.plus(g.all)) || fits(goods.plus(a.charges))) {
				return noObstacle
			}
		}
		for j := range l.Detail.Quantities {
			if q := &l.Detail.Quantities[j]; q.Role == "free" {
				if paid := p.quantity.minus(q.Quantity).times(p.price).per(p.basis); fits(paid) || fits(paid.plus(a.all)) {
					return noObstacle
				}
			}
		}
		if a.estimated {
			return lineAllowance
		}
	}
	if m.ic.Syntax == edi.SyntaxXML && p.explainsByRounding(due, l.NetAmount, within) {
		m.noteAt("line-amount", m.inLine(i, amountSpots), "line %s: the line amount is %s rather than %s, probably because "+
			"the price %s was rounded", m.lineName(i), l.NetAmount, rounded(due, perOne), p.price)
		return noObstacle
	}
	code := "line-amount"
	if fits(goods.negated()) || fits(due.negated()) {
		code = "sign-mismatch"
	}
	price := p.price.String()
	if p.basis != perOne {
		price += " per " + p.basis.String()
	}
	m.warnAt(code, m.inLine(i, amountSpots), "line %s: a quantity of %s at a price of %s comes to %s, but the line amount is %s", m.lineName(i), p.quantity, price, rounded(due, perOne), l.NetAmount)
	return noObstacle
}

// explainsByRounding reports whether a price that rounds to p.price would give the stated amount instead of the
// calculated one. Prices are taken to have at least two decimal places.
func (p pricing) explainsByRounding(calculated, stated, within Number) bool {
	slack := Number{small: 5, scale: max(p.price.scale, 2) + 1, valid: true}.times(p.quantity).per(p.basis)
	if slack.Sign() < 0 {
		slack = slack.negated()
	}
	return p.price.Sign() != 0 && near(calculated, stated, slack.plus(within))
}

// rounded is an amount for a sentence.
func rounded(n, basis Number) Number { return NumberOf(n.Decimal().DivRound(basis.Decimal(), 2)) }

// adjustment is the sum of allowances (negative) and charges under each reading that guides use.
type adjustment struct {
	all       Number // each percentage is taken from the result of the entries before it
	flat      Number // each percentage is taken from the original amount
	settled   Number // without those that are billed back (UNCL 4471)
	charges   Number // without allowances
	recap     Number // the entries that only sum up others (MOA+131), which the fields above omit
	estimated bool   // an entry has no amount, so a mismatch proves nothing
}

// maxCompounded bounds the percentages that are applied in sequence, since each adds decimal places.
const maxCompounded = 8

// adjust adds up allowances and charges. A percentage without a basis applies to of, and a rate without a quantity to
// quantity; either may be absent. Entries that only describe the price (MOA+509, BT-147) are ignored.
func adjust(list []AllowanceCharge, of, quantity Number) (sum adjustment) {
	for i := range list {
		a := &list[i]
		amount, flat := a.Amount, a.Amount
		switch recap := amountWithRole(a.Amounts, "allowances_and_charges"); {
		case amount.Valid():
		case inPrice(a):
			continue
		case a.Percent.Valid() && a.Basis.Valid():
			amount = a.Basis.times(a.Percent).times(hundredth)
			flat = amount
		case a.Percent.Valid() && of.Valid() && i < maxCompounded:
			amount, flat = of.plus(sum.all).times(a.Percent).times(hundredth), of.times(a.Percent).times(hundredth)
			sum.estimated = sum.estimated || len(list) > 1 || !quantity.Valid()
		case a.Rate.Valid() && (a.Quantity.Valid() || quantity.Valid()):
			if amount = a.Rate.times(quantity); a.Quantity.Valid() {
				amount = a.Rate.times(a.Quantity)
			}
			if a.RateBasis.Sign() > 0 {
				amount = amount.per(a.RateBasis)
			}
			flat, sum.estimated = amount, true
		case recap.Valid():
			if !a.Charge && recap.Sign() > 0 {
				recap = recap.negated()
			}
			sum.recap = sum.recap.plus(recap)
			continue
		default:
			sum.estimated = true
			continue
		}
		if a.Charge {
			sum.charges = sum.charges.plus(amount)
		} else {
			amount, flat = amount.negated(), flat.negated()
		}
		sum.all, sum.flat = sum.all.plus(amount), sum.flat.plus(flat)
		if a.Settlement != "1" && a.Settlement != "01" {
			sum.settled = sum.settled.plus(amount)
		}
	}
	return sum
}

// inPrice reports whether an allowance or charge describes the price rather than the line.
func inPrice(a *AllowanceCharge) bool { return amountWithRole(a.Amounts, "price_discount").Valid() }

func amountWithRole(list []Amount, role string) Number {
	for i := range list {
		if list[i].Role == role {
			return list[i].Amount
		}
	}
	return Number{}
}

var hundredth = Number{small: 1, scale: 2, valid: true}

// checkQuantities looks at what was despatched.
func (m *mapping) checkQuantities() {
	for i := range m.doc.Lines {
		switch q := m.doc.Lines[i].Quantity; {
		case !q.Valid() || q.Sign() > 0:
		case q.Sign() == 0:
			m.warnAt("zero-quantity", m.inLine(i, quantitySpots), "line %s: the despatched quantity is zero", m.lineName(i))
		default:
			m.warnAt("negative-quantity", m.inLine(i, quantitySpots), "line %s: the despatched quantity is negative", m.lineName(i))
		}
	}
}

// AdjustedAmount returns the line's amount after its allowances and charges, and the part of that amount that is
// charges. If the line states no amount, it is calculated from the quantity and price. It is absent if the line has no
// allowance or charge with a value, or if the net price already reflects them.
func (l *Line) AdjustedAmount() (amount, charges Number) {
	if l.Detail == nil || len(l.Detail.AllowanceCharges) == 0 {
		return Number{}, Number{}
	}
	goods, gross := l.pricing().goods(), l.grossPricing().goods()
	a := adjust(l.Detail.AllowanceCharges, goods, l.Quantity)
	switch {
	case l.NetAmount.Valid():
		return l.NetAmount, a.charges
	case !goods.Valid() || !a.settled.Valid() || gross.Valid() && !near(gross, goods, Number{}):
		return Number{}, Number{}
	}
	return goods.plus(a.settled), a.charges
}
