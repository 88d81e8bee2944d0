package chain

import (
	"slices"
	"strconv"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/ledger"
)

// bill assigns the lines of an invoice or credit note. It counts the order's other invoices and credits even if the ERP does
// not have them yet, so that the result does not depend on which is handed over first.
func (x *orderAssigner) bill() {
	x.allowRounding()
	coming := x.coming()
	if !x.subject.dependsOnOthers() && !slices.ContainsFunc(coming, (*member).dependsOnOthers) {
		x.invoices, coming = []*member{x.subject}, nil // Billed says enough about the others
	}
	o := x.order
	index := indexInvoices(x.invoices)
	index.settle(x.invoices)
	credits := map[*member][]*billed{}
	for _, m := range x.invoices {
		if m.Effect == msgtype.Debit || m.Effect == msgtype.Credit || m == x.subject {
			credits[m] = o.assignLines(m)
		}
	}
	byPool, _ := o.findAdjustments(x.invoices, index)
	for _, list := range credits {
		for _, c := range list {
			c.adjustment = c.measured && !c.estimated && o.adjustsPrice(c, byPool)
		}
	}
	var comingDebits, comingCredits []*billed
	for _, m := range coming {
		comingDebits = append(comingDebits, m.debits...)
		comingCredits = append(comingCredits, credits[m]...)
	}
	debits := x.subject.debits
	x.identifyByPrice(slices.Concat(debits, credits[x.subject]))
	x.debit(slices.DeleteFunc(slices.Clone(debits), (*billed).isFree), quantitiesByPool(comingCredits))
	x.expect(quantitiesByPool(comingDebits))
	x.debitFree(debits)
	x.credit(credits[x.subject])
}

// coming returns the order's other invoices and credit notes that the ERP has yet to get.
func (x *orderAssigner) coming() []*member {
	var entries NumberSet
	for _, entry := range x.Invoices {
		entries.Add(entry.Number)
	}
	return slices.DeleteFunc(slices.Clone(x.invoices), func(m *member) bool {
		return m == x.subject || x.Booked[m.ID] || entries.Has(m.Number)
	})
}

// dependsOnOthers reports whether an invoice has credits, price adjustments or free goods, whose quantities follow from the
// order's other invoices.
func (m *member) dependsOnOthers() bool {
	return m.Effect == msgtype.Credit || m.isDebitNote() ||
		slices.ContainsFunc(m.lines, func(l *Line) bool { return l.Negative || l.Total.Valid() && l.Total.Sign() == 0 })
}

// isFree reports whether b asks nothing for goods that the order has a price for.
func (b *billed) isFree() bool {
	return b.line != nil && b.Total.Sign() == 0 && b.line.pool.unitValue.IsPositive()
}

func quantitiesByPool(list []*billed) map[*pool]decimal.Decimal {
	sums := map[*pool]decimal.Decimal{}
	for _, b := range list {
		if b.measured && !b.adjustment {
			sums[b.line.pool] = sums[b.line.pool].Add(b.quantity)
		}
	}
	return sums
}

// identifyByPrice finds the order lines for items in the supplier's own words. Among the order lines that the document's other
// lines do not settle, that is the only one with the price, or the one at the cited position. If the document and the order
// have one line each, a line that settles the order line needs no such price. Freight is never taken for goods.
func (x *orderAssigner) identifyByPrice(list []*billed) {
	settled := x.settledPools(list)
	offerOf := func(dimension string, amount, quantity decimal.Decimal) offer {
		return offer{dimension, amount.DivRound(quantity, 10).String()}
	}
	byOffer := map[offer][]*orderLine{}
	for _, line := range x.order.lines {
		if s := x.byLine[line]; s != nil && !settled[line.pool] {
			key := offerOf(line.pool.unit.dimension, s.Price.Decimal(), s.size)
			byOffer[key] = append(byOffer[key], line)
		}
	}
	alone := len(x.document.Lines) == 1 && len(x.order.lines) == 1
	for _, b := range list {
		own, _ := b.quantityFor(b.Line)
		if b.line != nil || b.Position == 0 || !own.IsPositive() {
			continue
		}
		found := byOffer[offerOf(unitOf(b.unit()).dimension, b.Total.Decimal(), own)]
		position, _ := strconv.Atoi(b.OrderLine) // 0 is no position
		if len(found) > 1 {
			at, cited := slices.BinarySearchFunc(found, position, func(line *orderLine, n int) int { return line.Position - n })
			if cited {
				found = found[at : at+1]
			}
		}
		lumpSum := alone && len(found) == 0 && !b.Negative
		if lumpSum {
			found = x.order.lines
		}
		if len(found) != 1 || found[0].contradicts(b.numbers()) {
			continue
		}
		s := x.byLine[found[0]]
		if s == nil || x.postings[b.Position-1].isFreight() && !s.mayBeCharge() {
			continue
		}
		line, quantity, measured := x.order.measured(b.Line, found)
		if lumpSum {
			if quantity, measured = s.settledBy(quantity, b.Total.Decimal()); !measured {
				continue
			}
		}
		b.found, b.line, b.quantity, b.measured = found, line, quantity, measured
	}
}

// settledPools returns the items that some of the lines have found, unless received goods are left to bill, or returned ones to
// credit.
func (x *orderAssigner) settledPools(list []*billed) map[*pool]bool {
	left := map[*pool]decimal.Decimal{}
	for _, s := range x.slots {
		if s.line == nil {
			continue
		}
		due := s.unbilled().Add(s.refundable())
		if s.isReturn {
			due = s.open()
		}
		left[s.line.pool] = left[s.line.pool].Add(due)
	}
	settled := map[*pool]bool{}
	for _, b := range list {
		switch {
		case b.line == nil:
		case b.Negative:
			left[b.line.pool] = left[b.line.pool].Add(b.quantity)
			settled[b.line.pool] = !left[b.line.pool].IsNegative()
		default:
			left[b.line.pool] = left[b.line.pool].Sub(b.quantity)
			settled[b.line.pool] = !left[b.line.pool].IsPositive()
		}
	}
	return settled
}

// settledBy returns the received or else the open quantity of a slot, if a line has its value, or states that quantity at more
// than half of its value.
func (s *slot) settledBy(stated, amount decimal.Decimal) (decimal.Decimal, bool) {
	for _, quantity := range []decimal.Decimal{s.unbilled(), s.open()} {
		value := s.value(quantity)
		statesIt := stated.Equal(quantity) && amount.Add(amount).GreaterThan(value)
		if quantity.IsPositive() && (statesIt || amount.Equal(value)) {
			return quantity, true
		}
	}
	return decimal.Zero, false
}

// quantityOf returns the quantity of b in base units, if that is certain.
func (x *orderAssigner) quantityOf(b *billed) (decimal.Decimal, bool) {
	p, s := b.line.pool, x.byLine[b.line]
	worth := b.Total.Decimal()
	if s != nil && s.Factor.Valid() && worth.IsPositive() {
		// The amount shows that the supplier has counted packs, whatever it calls them.
		if packs := b.Quantities[0].Value.Mul(s.size); s.value(packs).Equal(worth) {
			return packs, true
		}
	}
	if !b.estimated {
		return b.quantity, b.measured
	}
	places := int32(3)
	if p.unit.dimension == pieces {
		places = 0
	}
	quantity := p.unit.toBase(p.unit.number(b.quantity).Decimal().Round(places))
	return quantity, quantity.Mul(p.unitValue).Round(2).Equal(worth)
}

// place assigns a line from the shelves, and returns its result and assigned quantity. The result is nil unless it has one.
func (x *orderAssigner) place(b *billed, shelves map[*pool]*shelf, shortage Cause) (*assigned, decimal.Decimal) {
	if b.line == nil || b.Position == 0 {
		return nil, decimal.Zero
	}
	quantity, certain := x.quantityOf(b)
	switch {
	case b.adjustment || b.isFree() && b.Negative:
		x.results[b.Position-1].placed = true
		return nil, decimal.Zero
	case !certain:
		x.record(b.Line, decimal.Zero, nil, NoUnit)
		return nil, decimal.Zero
	}
	var cited *slot
	if len(b.found) == 1 && !b.Negative {
		cited = x.byLine[b.line]
	}
	portions := shelves[b.line.pool].take(cited, priceKeyOf(b.line.pool, b.Total.Decimal(), quantity), quantity)
	var sum decimal.Decimal
	for _, p := range portions {
		sum = sum.Add(p.quantity)
		p.slot.used = true
		if b.Negative {
			p.slot.billed = p.slot.billed.Sub(p.quantity)
		} else {
			p.slot.billed = p.slot.billed.Add(p.quantity)
		}
	}
	return x.record(b.Line, quantity, portions, shortage), sum
}

// billable is the capacity of a slot for an invoice. More may have arrived than was ordered.
func billable(s *slot) (due, room decimal.Decimal) {
	if s.isReturn {
		return due, room
	}
	limit := decimal.Max(s.ordered, s.kept)
	return s.kept.Sub(s.billed), decimal.Min(limit, limit.Sub(s.billed))
}

// debit assigns the lines that bill goods. covered starts with the quantities of the credits that the ERP has yet to get.
func (x *orderAssigner) debit(list []*billed, covered map[*pool]decimal.Decimal) {
	shelves := x.shelves(billable)
	for _, s := range x.byLine {
		covered[s.line.pool] = covered[s.line.pool].Add(s.kept).Sub(s.billed)
	}
	for _, b := range list {
		if r, quantity := x.place(b, shelves, NotOpen); r != nil {
			covered[b.line.pool] = covered[b.line.pool].Sub(quantity)
			for i := range r.list {
				r.list[i].Unreceived = covered[b.line.pool].IsNegative()
			}
		}
	}
}

// expect spreads the quantities of the invoices that the ERP has yet to get over the slots.
func (x *orderAssigner) expect(coming map[*pool]decimal.Decimal) {
	if len(coming) == 0 {
		return
	}
	for p, h := range x.shelves(billable) {
		for _, taken := range h.take(nil, "", coming[p]) {
			taken.slot.expected = taken.quantity
		}
	}
}

// debitFree assigns free goods to the received quantities that no other line bills. Any excess is a gift beyond the order.
func (x *orderAssigner) debitFree(list []*billed) {
	if !slices.ContainsFunc(list, (*billed).isFree) {
		return
	}
	shelves := x.shelves(func(s *slot) (due, room decimal.Decimal) {
		due, room = billable(s)
		due = decimal.Min(due.Sub(s.expected), room)
		return due, due
	})
	for _, b := range list {
		if b.isFree() && b.Position > 0 {
			x.place(b, shelves, NotOpen)
			x.results[b.Position-1].short = false
		}
	}
}

// credit assigns the lines that take goods back. A linked credit makes its quantity billable again, so it is limited to the
// goods that were returned or never received, unless it cancels its invoice.
func (x *orderAssigner) credit(list []*billed) {
	if len(list) == 0 {
		return
	}
	shelves := x.shelves(func(s *slot) (due, room decimal.Decimal) {
		billed := s.billed.Add(s.expected)
		switch {
		case s.isReturn:
			return billed.Sub(s.ordered), billed.Sub(s.ordered)
		case x.subject.settled:
			return billed.Sub(s.kept), billed
		}
		return billed.Sub(s.kept), billed.Sub(s.kept)
	})
	for _, c := range list {
		x.place(c, shelves, NotReturned)
	}
}

// assignAmounts assigns the charges, allowances and prepayments, and the lines that have found no item. Each takes an open
// service, freight line, discount, return or down payment of exactly its amount. Freight also takes an open freight line, and
// a negative line the refundable goods of its amount.
func (a *assigner) assignAmounts() {
	open, refunds := map[string][]*slot{}, map[string][]*slot{} // by value
	var freights []*slot
	for _, x := range a.orders {
		for _, s := range x.slots {
			switch value := s.value(s.open()); {
			case s.used:
			case s.deducts() && value.IsNegative(), !s.deducts() && s.mayBeCharge() && value.IsPositive():
				open[value.String()] = append(open[value.String()], s)
				if value.IsPositive() && freight.MatchString(s.Description) {
					freights = append(freights, s)
				}
			}
			if value := s.value(s.refundable()); value.IsNegative() {
				refunds[value.String()] = append(refunds[value.String()], s)
			}
		}
	}
	next := func(queue []*slot) []*slot {
		for len(queue) > 0 && queue[0].used {
			queue = queue[1:]
		}
		return queue
	}
	first := func(queues map[string][]*slot, value decimal.Decimal) *slot {
		key := value.String()
		if queues[key] = next(queues[key]); len(queues[key]) > 0 {
			return queues[key][0]
		}
		return nil
	}
	for i, p := range a.postings {
		r := &a.results[i]
		if r.placed {
			continue
		}
		s := first(open, p.Amount)
		switch freights = next(freights); {
		case s != nil:
		case p.Part == ledger.Prepayment: // the order has it without tax
			s = first(open, p.Amount.DivRound(a.document.taxFactor(), 2))
		case p.Amount.IsNegative() && p.Part == ledger.Line:
			s = first(refunds, p.Amount)
		case p.Amount.IsPositive() && p.isFreight() && len(freights) > 0:
			s = freights[0]
		}
		if s == nil {
			continue
		}
		if quantity, ok := s.quantityForAmount(p); ok {
			s.billed, s.used, r.placed = s.billed.Add(quantity), true, true
			r.list = []ledger.Assignment{s.assignment(p, quantity, one)}
		}
	}
}

// quantityForAmount returns the quantity of a slot that an amount settles: all that is open or refundable, or whole units. One
// unit is a lump sum, whatever the amount.
func (s *slot) quantityForAmount(p Posting) (decimal.Decimal, bool) {
	open := s.open()
	switch {
	case !s.deducts() && p.Amount.IsNegative():
		return s.refundable(), true
	case s.deducts() || s.value(open).Equal(p.Amount) || open.Equal(s.size):
		return open, true
	}
	quantity := p.Amount.DivRound(s.Price.Decimal(), 0).Mul(s.size)
	return quantity, s.value(quantity).Equal(p.Amount) && quantity.LessThan(open)
}
