package chain

import (
	"cmp"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
)

// billed is an invoice line with its order line. An invoice without lines has one for its total.
type billed struct {
	*Line
	invoice   *member
	citing    *citation       // the invoices that a credit or debit note cites
	found     []*orderLine    // the candidates, of which line is the one whose unit fits
	line      *orderLine      // nil if there is none
	quantity  decimal.Decimal // in base units, less the credits that cite the invoice
	stated    decimal.Decimal // quantity before those credits
	bounded   bool            // the bound of the invoice has it at the ordered price
	unordered bool            // the item is certainly not on the order
	measured  bool            // quantity is known
	estimated bool            // quantity follows from the line's amount
	credited  bool            // in full

	byValue bool            // the line counts towards the value of the order with its own amount
	worth   decimal.Decimal // that amount

	adjustment bool            // the line debits a price difference
	surcharge  decimal.Decimal // added to the price by debit notes, in the order's price basis
}

// bill compares the invoices, which are sorted by Sequence. If documents have been purged, it compares only prices.
//
// A credit first reduces the invoices that it cites. The remainder frees quantity for all invoices, including earlier
// ones, so that a credit note settles the excess that it was issued for.
func (o *order) bill(invoices []*member) {
	index := indexInvoices(invoices)
	index.settle(invoices)
	var credits []*billed
	for _, m := range invoices {
		if !m.settled && m.requestsPayment() && o.accepts(m) {
			credits = append(credits, o.assignLines(m)...)
		}
	}
	byPool, debitNotes := o.findAdjustments(invoices, index)
	values := debitValues{}
	for _, c := range credits {
		c.citing = o.citationOf(c, index)
		if c.invoice.Effect == msgtype.Credit && c.citing.onlyUnknown {
			c.invoice.note(c.Line, NotCounted, "the credited invoice is not on record for order %s, so it was not counted either", o.number)
			c.measured, c.byValue = false, false
		}
		if c.unordered {
			o.rebate(c)
		}
		if c.measured {
			o.credit(c, byPool, debitNotes, values)
		}
	}
	for _, c := range credits {
		if c.byValue {
			o.creditValue(c, values)
			if cited := c.citing.invoices; len(cited) == 1 {
				cited[0].valueCredit = cited[0].valueCredit.Add(c.worth)
			}
		}
	}
	for _, m := range invoices {
		for _, credit := range m.refunds {
			m.rebate = m.rebate.Add(credit.adjustment())
		}
	}
	o.deductRestated(invoices, index)
	o.boundAmounts(invoices, byPool)
	var latest string
	for _, m := range invoices {
		latest = max(latest, m.IssueDate)
		m.countedUntil = latest
		m.precedesAdvices = o.precedesAdvices(m)
		m.predatesAdvices = o.predatesAdvices(m)
		m.loads = o.loadsOf(m)
		for _, b := range m.debits {
			switch {
			case b.line == nil || b.credited:
			case b.adjustment:
				o.checkSurcharge(b, byPool)
			default:
				o.checkLine(b)
			}
		}
		o.checkBound(m)
		o.countDelivered(m)
	}
	if o.Purged {
		return
	}
	o.assignLoads(invoices)
	o.checkValues(invoices)
	o.checkReceipts(invoices)
	for _, m := range invoices {
		o.checkDeliveries(m)
	}
}

// requestsPayment reports whether an invoice is a debit or a credit, and otherwise says why it does not count.
func (m *member) requestsPayment() bool {
	switch m.Effect {
	case msgtype.Debit, msgtype.Credit:
		return true
	case msgtype.NotPayable:
		m.fail(nil, NotCounted, "this document of type %s requests no payment", m.TypeCode)
	default:
		m.fail(nil, NotCounted, "it is not known whether this document of type %s is a debit or a credit", m.TypeCode)
	}
	return false
}

// countsGoods reports whether the quantities of an invoice are those of delivered goods.
func (d *Document) countsGoods() bool { return !d.isPrepayment() && !d.isFinancialAdjustment() }

// accepts adds the findings that are about the order as a whole, and reports whether the lines of m are to be compared.
func (o *order) accepts(m *member) bool {
	debit := m.Effect == msgtype.Debit
	if o.cancelled {
		if debit {
			m.note(nil, ExceedsOrder, "order %s was cancelled", o.number)
			if m.countsGoods() && o.books.lacksAllGoods() {
				m.note(nil, NotReceived, "the ERP has received no goods for order %s", o.number)
			}
		}
		return false
	}
	if o.unapplied != "" && debit {
		m.note(nil, ChangeNotApplied, "order %s has a change that was not applied: %s", o.number, o.unapplied)
	}
	switch {
	case o.Purged:
		m.fail(nil, ChainIncomplete, "quantities were not compared, because documents of order %s have been purged", o.number)
	case m.isPrepayment():
		m.note(nil, NotCounted, "a prepayment invoice bills no delivered goods, so only its value counts")
	case m.isFinancialAdjustment():
		m.note(nil, NotCounted, "a financial adjustment changes no quantities, so only its value counts")
	case len(o.advices) > 1 && o.oversized != "" && debit:
		m.fail(nil, DespatchNotCompared, "despatch advice %s is too large to check whether another one repeats its packages", o.oversized)
	case len(o.advices) == 0 && debit:
		m.note(nil, DespatchNotCompared, "order %s has no despatch advice", o.number)
	}
	return true
}

// assignLines sets the debit lines of an invoice, and returns its credit lines.
func (o *order) assignLines(m *member) (credits []*billed) {
	lines := m.lines
	if len(m.Lines) == 0 {
		lines = []*Line{{Total: m.value()}}
		if m.doubtful {
			m.fail(nil, LineNotCompared, "the document has no priced lines, and does not say which of several orders it is for")
			return nil
		}
	}
	for _, l := range lines {
		switch b := o.assign(m, l); {
		case b == nil:
		case b.unordered && !m.credits(l):
			m.unordered = append(m.unordered, b)
		case !m.credits(l):
			m.debits = append(m.debits, b)
		case b.line == nil && !b.unordered && m.Effect == msgtype.Debit:
			m.negative = m.negative.Add(b.worth)
		default:
			credits = append(credits, b)
		}
	}
	return credits
}

// assign finds the order line of an invoice line, and decides how it is counted. It returns nil if it is not.
func (o *order) assign(m *member, l *Line) *billed {
	b := &billed{Line: l, invoice: m}
	if m.countsGoods() {
		var absent bool
		switch b.found, absent = o.find(l, l.OrderLine); {
		case len(m.Lines) == 0:
			m.note(nil, LineNotCompared, "the document has no priced lines, so only its value counts")
		case absent && !m.credits(l):
			if b.worth, b.unordered = o.worth(m.Document, l); b.unordered {
				return b
			}
			o.reportUnordered(b)
			return nil
		case len(b.found) == 0:
			m.note(l, LineNotCompared, "the line matches no line of order %s by line number, item number or description", o.number)
			if b.unordered = absent; absent {
				return b
			}
		}
	}
	orderValued := o.valued
	if len(b.found) > 0 {
		if b.line, b.quantity, b.measured = o.measured(l, b.found); !b.measured {
			m.noteUnit(l, b.line)
			b.quantity, b.estimated = o.estimate(m, l, b.line)
			b.measured = b.estimated
		}
		b.stated = b.quantity
		p := b.line.pool
		orderValued = p.valued || o.byTotal
		if b.measured && (p.valued && !p.open || !orderValued) {
			return b
		}
	}
	worth, ok := o.worth(m.Document, l)
	switch {
	case ok && orderValued:
		b.byValue, b.worth = true, worth
	case m.credits(l):
	case !orderValued:
		m.fail(l, ValueNotCompared, "neither quantities nor values can be compared, because the value of order %s is not known", o.number)
	default:
		m.fail(l, ValueNotCompared, "the amount is missing or is not in the currency of order %s", o.number)
	}
	return b
}

// findAdjustments marks the lines of debit notes that bill a price difference. It returns the other debit lines,
// and them. An adjustment needs invoices for at least its quantity; otherwise it bills goods.
func (o *order) findAdjustments(invoices []*member, index *invoiceIndex) (byPool, adjustments debitsByPool) {
	byPool, adjustments = debitsByPool{}, debitsByPool{}
	for _, notes := range []bool{false, true} {
		for _, m := range invoices {
			for _, b := range m.debits {
				if b.line == nil || m.isDebitNote() != notes {
					continue
				}
				if notes {
					b.citing = o.citationOf(b, index)
					b.adjustment = o.isSurcharge(b, byPool)
				}
				if b.adjustment {
					adjustments.add(b)
				} else {
					byPool.add(b)
				}
			}
		}
	}
	return byPool, adjustments
}

func (o *order) isSurcharge(b *billed, debits debitsByPool) bool {
	invoiced := debits.invoicedBefore(b)
	c := o.againstOrder(b)
	return c.actual.LessThan(c.expected) && o.adjustsPrice(b, debits) &&
		invoiced.IsPositive() && b.quantity.LessThanOrEqual(plus(invoiced, o.Tolerance))
}

// credit deducts the credit line c from the invoice lines for the same item.
func (o *order) credit(c *billed, debits, adjustments debitsByPool, values debitValues) {
	p := c.line.pool
	o.creditAdjustments(c, adjustments)
	if !c.estimated && o.adjustsPrice(c, debits) {
		c.invoice.add(c.Line, Finding{Code: NotCounted, OrderLine: c.line.label()},
			"the credited price is neither the ordered nor an invoiced price, so the line is a price adjustment and frees no quantity")
		o.rebate(c)
		return
	}
	left := c.quantity
	for cited := debits.citedBy(c); left.IsPositive(); {
		b := cited.firstOpen()
		if b == nil {
			break
		}
		taken := decimal.Min(left, b.quantity)
		left = left.Sub(taken)
		values.deduct(b, taken)
	}
	if c.citing.rejected { // it then frees nothing for others
		return
	}
	p.credited = p.credited.Add(left)
	p.estimated = p.estimated || c.estimated
	p.invoiced, p.deliveries.freed = p.invoiced.Sub(left), p.deliveries.freed.Add(left)
	c.release(left, o.Tolerance)
	if !c.byValue {
		c.worth = left.Mul(p.netValue)
		o.creditValue(c, values) // the cited invoice may have billed the item in a line that was counted by value
	}
}

// creditAdjustments cancels the cited price adjustments that have the quantity and the price of c.
func (o *order) creditAdjustments(c *billed, adjustments debitsByPool) {
	for _, note := range adjustments.citedBy(c).invoices {
		prices := note.withQuantity(c.quantity)
		if prices == nil {
			continue
		}
		for g := prices.agreeing(c, o.Tolerance); g != nil; g = prices.agreeing(c, o.Tolerance) {
			for _, b := range prices.lines[g] {
				b.credited = true
			}
			g.removed = true
		}
	}
}

// creditValue deducts the amount of a credit line from the values of the invoices that it cites, or else of all.
func (o *order) creditValue(c *billed, values debitValues) {
	left := c.worth
	for _, m := range c.citing.withOwn {
		if !left.IsPositive() {
			break
		}
		taken := decimal.Min(left, m.addedWith(values.of(m)))
		left, m.offset = left.Sub(taken), m.offset.Add(taken)
	}
	if !c.citing.rejected {
		o.freed = o.freed.Add(left)
	}
}

// rebate deducts a credit line that takes no ordered goods back from the amount of its invoice.
func (o *order) rebate(c *billed) {
	m := c.invoice
	if m.Effect == msgtype.Credit && len(c.citing.invoices) == 1 {
		m = c.citing.invoices[0]
	}
	if worth, known := o.worth(c.invoice.Document, c.Line); known && !c.byValue {
		m.rebate = m.rebate.Add(worth)
	}
}

func (o *order) reportUnordered(b *billed) {
	item := cmp.Or(b.GTIN, b.BuyerItem, b.SupplierItem, b.itemKey().Value)
	b.invoice.note(b.Line, NotOrdered, "item %s is not on order %s", item, o.number)
}

// adjustsPrice reports whether c, a line of a credit or debit note, is for a price difference. Such a line repeats the
// quantity although no goods move, at a price that was neither ordered nor invoiced.
func (o *order) adjustsPrice(c *billed, debits debitsByPool) bool {
	return o.againstOrder(c).verdict == differs && !debits.hasPriceOf(c, o.Tolerance)
}

// checkLine counts the quantity of b, and compares it and its price.
func (o *order) checkLine(b *billed) {
	if p := b.line.pool; b.measured && b.quantity.IsPositive() {
		if b.estimated {
			p.estimated, p.rounding = true, p.rounding.Add(halfCent.Div(p.unitValue))
		}
		p.invoiced = p.invoiced.Add(b.quantity)
		if o.Rejected[b.invoice.ID] {
			p.rejected = p.rejected.Add(b.quantity)
		}
		if p.history.advance(b.invoice); !o.Purged {
			o.checkQuantity(b)
		}
	}
	o.checkPrice(b)
}

// checkSurcharge adds the price difference that b debits to the price of the invoice that it cites, or else of the
// first invoice for the item, and reports a sum above the order's price.
func (o *order) checkSurcharge(b *billed, debits debitsByPool) {
	b.invoice.add(b.Line, Finding{Code: NotCounted, OrderLine: b.line.label()},
		"the debited price is neither the ordered nor an invoiced price, so the line is a price adjustment and bills no quantity")
	invoices := debits.citedBy(b).invoices
	if len(invoices) == 0 {
		invoices = debits[b.line.pool].invoices
	}
	base := invoices[0].lines[0]
	c, added := o.againstOrder(base), o.againstOrder(b)
	if c.verdict == incomparable || !c.per.Value.Equal(added.per.Value) || c.per.Unit != added.per.Unit {
		b.invoice.fail(b.Line, PriceNotCompared, "the debited price cannot be added to the price in invoice %s", base.invoice.Number)
		return
	}
	base.surcharge = base.surcharge.Add(added.actual)
	if sum := c.actual.Add(base.surcharge); sum.Round(9).GreaterThan(plus(c.expected, o.Tolerance)) {
		f := Finding{Code: PriceDiffers, OrderLine: b.line.label(), Expected: money(c.expected), Actual: money(sum)}
		b.invoice.add(b.Line, f, "the debit raises the price in invoice %s to %s per %s %s, but order %s states %s (tolerance %s%%)",
			base.invoice.Number, f.Actual, rounded(c.per.Value), cmp.Or(c.per.Unit, "piece"), o.number, f.Expected, o.Tolerance)
	}
}

func (b *billed) currency() string { return cmp.Or(b.Currency, b.invoice.Currency) }
