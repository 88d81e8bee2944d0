package chain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// This file compares values where lines cannot be compared. A line whose item is known but whose unit does not convert
// gets the quantity that its amount buys at the order's price. Any other line counts towards the value of the whole
// order with its own amount, and the lines that could be compared count at the order's prices.

// amount returns a value with two decimal places.
func amount(value decimal.Decimal) model.Number { return money(value.Round(2)) }

// value returns the document's total without tax or, failing that, with tax.
func (d *Document) value() model.Number { return firstValid(d.NetTotal, d.GrossTotal) }

func firstValid(numbers ...model.Number) model.Number {
	for _, n := range numbers {
		if n.Valid() {
			return n
		}
	}
	return model.Number{}
}

// unitValue returns the price in l of one base unit of the order line o.
func unitValue(l, o *Line) (decimal.Decimal, bool) {
	price := cmp.Or(l.withoutCharges().effective(), l.Net, l.Gross)
	if price == nil {
		return decimal.Zero, false
	}
	per := unitOf(cmp.Or(price.Per.Unit, l.unit(), o.unit()))
	quantity, ok := convert(per.toBase(price.Per.Value), per.dimension, unitOf(o.unit()).dimension, l, o)
	if !ok || !quantity.IsPositive() {
		return decimal.Zero, false
	}
	if quantity.Equal(one) {
		return price.Amount, true
	}
	return price.Amount.DivRound(quantity, 24), true
}

// worth returns the amount of a line of document d in the order's currency, if it is known.
func (o *order) worth(d *Document, l *Line) (decimal.Decimal, bool) {
	if l.Total.Valid() {
		return l.Total.Decimal(), o.inCurrency(d.Currency)
	}
	price, priced := unitValue(l, l)
	quantity, ok := l.quantityFor(l)
	return price.Mul(quantity).Add(l.Charges.Decimal()), priced && ok && o.inCurrency(cmp.Or(l.Currency, d.Currency))
}

func (o *order) inCurrency(currency string) bool {
	return currency == "" || o.currency == "" || currency == o.currency
}

// appraise sets the values of the pools and of the order.
func (o *order) appraise() {
	o.valued = true
	for _, p := range o.pools {
		p.valued = true
		var quantity, price decimal.Decimal
		for _, line := range p.lines {
			reference, currency := line.priceOn("")
			var ok bool
			switch price, ok = unitValue(reference, line.Line); {
			case line.deleted:
				continue
			case len(line.Quantities) == 0: // a lump sum
				p.value, ok = p.value.Add(line.Total.Decimal()), line.Total.Valid()
			default:
				// A response cannot raise the value that the buyer has committed to.
				p.value = p.value.Add(price.Mul(decimal.Min(line.ordered, line.confirmed)))
				quantity = quantity.Add(decimal.Min(line.ordered, line.confirmed))
			}
			if line.Charges.Sign() > 0 {
				p.charges = p.charges.Add(line.Charges.Decimal())
			}
			p.valued = p.valued && ok && o.inCurrency(currency)
		}
		switch {
		case !p.valued:
			p.value, o.valued = decimal.Zero, false
		case p.open:
		case quantity.IsPositive() && len(p.lines) > 1:
			p.unitValue = p.value.DivRound(quantity, 24)
		default:
			p.unitValue = price
		}
		o.value = o.value.Add(p.value)
	}
	o.applyDiscount()
	if o.value = o.value.Add(o.charges); (!o.valued || len(o.pools) == 0) && o.stated.Valid() {
		o.value, o.valued, o.byTotal = o.stated.Decimal(), true, true
	} else if len(o.pools) == 0 {
		o.valued = false
	}
}

// applyDiscount spreads the allowances on the whole order over the values of its lines.
func (o *order) applyDiscount() {
	if o.rate.IsPositive() {
		o.charges = o.charges.Add(o.value.Mul(o.rate))
	} else {
		o.discount = o.rate.Neg()
	}
	if o.valued && o.value.IsPositive() && o.allowances.IsPositive() {
		o.discount = decimal.Min(one, o.discount.Add(o.allowances.Div(o.value)))
	}
	o.value = o.value.Sub(o.value.Mul(o.discount))
	for _, p := range o.pools {
		if p.netValue = p.unitValue; !o.discount.IsZero() {
			p.netValue = p.unitValue.Mul(one.Sub(o.discount))
		}
	}
}

// valueLimit adds the tolerances to a value that the given number of invoices bill.
func (o *order) valueLimit(value decimal.Decimal, invoices int) decimal.Decimal {
	return plus(value, o.Tolerance).Add(o.slack(value)).Add(halfCent.Mul(decimal.NewFromInt(int64(invoices))))
}

// estimate returns the quantity of an order line that the amount of l, a line of invoice m, buys.
func (o *order) estimate(m *member, l *Line, line *orderLine) (decimal.Decimal, bool) {
	price := line.pool.unitValue
	worth, ok := o.worth(m.Document, l)
	if !ok || !price.IsPositive() {
		return decimal.Zero, false
	}
	if len(line.pool.lines) == 1 {
		reference, _ := line.priceOn(m.IssueDate)
		if then, ok := unitValue(reference, line.Line); ok && then.IsPositive() {
			price = then
		}
	}
	return worth.Sub(l.Charges.Decimal()).DivRound(price, 9), true
}

// poolUnit is a unit of an item that does not convert to the order's.
type poolUnit struct {
	pool      *pool
	dimension string
}

// impliedQuantity converts the quantity of a despatch line at the rate that follows from the first invoice in its unit.
func (o *order) impliedQuantity(l *Line, line *orderLine, invoices []*member) (decimal.Decimal, bool) {
	if o.rates == nil {
		o.rates = map[poolUnit]decimal.Decimal{}
		for _, m := range slices.Backward(invoices) {
			for _, billed := range m.lines {
				found, _ := o.find(billed, billed.OrderLine)
				if len(found) == 0 || m.credits(billed) || m.isDebitNote() || !m.countsGoods() {
					continue
				}
				own, _ := billed.quantityFor(billed)
				if quantity, ok := o.estimate(m, billed, found[0]); ok && own.IsPositive() {
					o.rates[poolUnit{found[0].pool, unitOf(billed.unit()).dimension}] = quantity.DivRound(own, 24)
				}
			}
		}
	}
	rate, ok := o.rates[poolUnit{line.pool, unitOf(l.unit()).dimension}]
	quantity, stated := l.quantityFor(l)
	if !ok || !stated {
		return decimal.Zero, false
	}
	line.pool.estimated = true
	return quantity.Mul(rate).Round(9), true
}

// value returns what b adds to the invoiced value of the order.
func (b *billed) value() decimal.Decimal {
	switch {
	case b.byValue:
		return b.worth
	case b.line == nil || b.credited || b.adjustment:
		return decimal.Zero
	}
	return b.quantity.Mul(b.line.pool.netValue)
}

// added returns what an invoice adds to the invoiced value of the order.
func (m *member) added() decimal.Decimal { return m.addedWith(m.debitValue()) }

// addedWith is like added, given the result of debitValue.
func (m *member) addedWith(debits decimal.Decimal) decimal.Decimal {
	return decimal.Max(m.bound.charged.Add(m.bound.tolerated).Sub(m.offset).Add(debits), decimal.Zero)
}

func (m *member) debitValue() (sum decimal.Decimal) {
	for _, b := range m.debits {
		sum = sum.Add(b.value())
	}
	return sum
}

// checkValues compares the value invoiced up to each invoice with the ordered and despatched values. It starts with the
// first invoice that has a line counted by value; until then, the quantities and prices say everything.
func (o *order) checkValues(invoices []*member) {
	byValue := func(m *member) bool { return slices.ContainsFunc(m.debits, func(b *billed) bool { return b.byValue }) }
	started := o.valued && (o.bookedByValue.IsPositive() || o.downPayments.IsPositive())
	if !started && !slices.ContainsFunc(invoices, byValue) {
		return
	}
	limit := func(value decimal.Decimal) decimal.Decimal {
		return o.valueLimit(plus(value, o.QuantityTolerance), len(invoices))
	}
	contents, advised, despatchKnown := o.despatchedValues()
	goods := func(a *advice) decimal.Decimal { return contents[a] }
	received := o.books != nil && len(o.books.Received) > 0 // receipts outrank advices
	content := func(a *advice) (decimal.Decimal, bool) { return contents[a].Add(o.charges), despatchKnown }
	deliveries, invoiced, prepaid := account{freed: o.freed}, o.bookedValue().Sub(o.freed), o.downPayments
	exempt := o.charges.Add(o.bookedValue()) // needs no despatch advice
	released := decimal.Zero                 // has none, but counts as delivered
	h := history{earlier: o.entries}
	for _, m := range invoices {
		deducted := decimal.Min(prepaid, m.deducted)
		prepaid, m.offset = prepaid.Sub(deducted), m.offset.Add(decimal.Min(m.deducted.Sub(deducted), m.negative))
		added := m.added()
		if started = started || byValue(m); !added.IsPositive() {
			continue
		}
		var cited *excess
		if h.advance(m); m.isPrepayment() {
			prepaid = prepaid.Add(added)
		} else {
			invoiced = invoiced.Add(added)
			cited = o.chargeShipment(&deliveries, m, o.allCitedAdvices(m), added, content, limit)
		}
		if m.predatesAdvices && !m.isPrepayment() {
			exempt = exempt.Add(added)
		}
		despatched := advised.Add(exempt)
		required := invoiced.Sub(released)
		if cited != nil { // released goods do not make up for the advices that it cites
			required = invoiced
		}
		inTotal := !received && required.GreaterThan(limit(despatched))
		report := func(code string, total, allowed decimal.Decimal, h *history, subject, verb string) {
			f := Finding{Code: code, Expected: amount(allowed), Actual: amount(total), Shared: len(h.earlier) > 0}
			f.Booked = code == ValueExceedsOrder && len(o.entries) > 0
			m.add(nil, f, "%s invoiced%s, but %s %s %s; values were compared, because some lines could not be",
				strings.TrimSpace(f.Actual.String()+" "+o.currency), h, subject, verb, f.Expected)
		}
		switch {
		case !started || Exceeds(m.findings):
		case invoiced.Add(prepaid).GreaterThan(limit(o.value)):
			report(ValueExceedsOrder, invoiced.Add(prepaid), o.value, &h, "order "+o.number, "is for")
		case m.isPrepayment() || !despatchKnown:
		case inTotal && cited == nil && o.staysConfirmed(m, required.Sub(added).Sub(exempt), advised, goods):
			m.note(nil, GoodsConfirmed, goodsConfirmedText)
		case inTotal:
			report(ValueExceedsDespatch, invoiced, despatched, &h, "the despatched goods of order "+o.number, "are worth")
		case cited != nil && (!received || len(cited.history.earlier) > 0):
			report(ValueExceedsDespatch, cited.invoiced, cited.despatched, &cited.history, "the goods of "+cited.String(), "are worth")
		}
		if despatchKnown && !m.isPrepayment() {
			released = released.Add(o.deliveredValue(m, invoiced.Sub(exempt).Sub(released), goods))
		}
	}
}

// allCitedAdvices returns the despatch advices that the lines of m cite, or nil if one of the lines cites none.
func (o *order) allCitedAdvices(m *member) (list []*advice) {
	for _, b := range m.debits {
		cited := o.citedAdvices(b)
		if len(cited) == 0 {
			return nil
		}
		list = append(list, cited...)
	}
	return distinct(list)
}

// despatchedValues returns the value of the goods of each despatch advice and of all, at the order's prices.
func (o *order) despatchedValues() (contents map[*advice]decimal.Decimal, total decimal.Decimal, known bool) {
	unknown := func(p *pool) bool { return p.despatchUnknown || p.open || !p.valued }
	if len(o.advices) == 0 || o.unidentified || o.byTotal || slices.ContainsFunc(o.pools, unknown) {
		return nil, decimal.Zero, false
	}
	contents = map[*advice]decimal.Decimal{}
	for _, a := range o.advices {
		var value decimal.Decimal
		for p, quantity := range a.quantities {
			value = value.Add(quantity.Mul(p.netValue))
		}
		contents[a], total = value, total.Add(value)
	}
	return contents, total, true
}
