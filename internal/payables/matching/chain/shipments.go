package chain

import (
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"
)

// This file balances shipments without reading an order. The despatch advices take its place, and order.chargeQuantity
// keeps the same account for each shipment and item as with an order.

// BalanceWithoutOrder returns the warnings of an invoice that by itself bills more than was despatched. advices must be all
// that it cites, or else those under its bills of lading; one that is not live lists nothing. If options has the invoice as
// released, only the sum of the advices limits it.
func BalanceWithoutOrder(invoice *Document, advices []*Document, options Options) []Finding {
	m := whole(invoice)
	if len(advices) == 0 || !m.countsGoods() {
		return nil
	}
	o, numbers := orderOfAdvices(advices, options)
	if numbers == nil {
		m.note(nil, ExceedsDespatch, "despatch advice %s was cancelled or replaced, and no live advice takes its place", advices[0].Number)
		return m.findings
	}
	credits, unlisted := o.assignShipped(m)
	last := map[*pool]*Line{}
	for _, b := range slices.Concat(m.debits, credits) {
		p := b.line.pool
		if last[p] == nil || b.Position >= last[p].Position {
			last[p] = b.Line
		}
		if m.credits(b.Line) {
			p.invoiced = p.invoiced.Sub(b.quantity)
			p.deliveries.freed = p.deliveries.freed.Add(b.quantity)
		} else {
			p.invoiced = p.invoiced.Add(b.quantity)
		}
	}
	subject := "despatch advice " + strings.Join(numbers, " with ")
	for _, p := range o.pools {
		if !p.open && p.invoiced.GreaterThan(o.quantityLimit(p, p.ordered)) {
			m.reportShipped(last[p], p, p.invoiced, p.ordered, &history{}, subject)
		}
	}
	if m.findings == nil && !o.Released[m.ID] {
		o.chargeShipped(m)
		if m.debits != nil { // otherwise the documents may only number their items differently
			o.reportUnlisted(m, unlisted, subject)
		}
	}
	return m.findings
}

// Balance is the result of [BalanceShipments].
type Balance struct {
	// Warnings report the shipments and items that the invoice exceeds together with the others.
	Warnings []Finding
	// Beside lists the other invoices whose goods the advices list in addition to all of the invoice's.
	Beside []uuid.UUID
	// SeparateLoad is set if the invoice has one of several loads of its day to itself.
	SeparateLoad bool
	// Incomplete is set if there were too many invoices or lines to add them all up.
	Incomplete bool
}

// BalanceShipments adds an invoice to the other invoices and credit notes for its shipments. advices must be those of all.
// It omits the warnings that [BalanceWithoutOrder] gives.
func BalanceShipments(invoice *Document, others, advices []*Document, options Options) (balance Balance) {
	own := whole(invoice)
	if !own.countsGoods() {
		return balance
	}
	released := options.Released
	options.Released = nil // a bill of lading counts also after a release
	o, numbers := orderOfAdvices(advices, options)
	var invoices []*member
	for _, d := range others {
		if m := whole(d); m.countsGoods() {
			invoices = append(invoices, m)
		}
	}
	invoices = append(invoices, own)
	unlisted := o.assignAllShipped(invoices)
	for _, m := range invoices {
		covered := o.chargeShipped(m) && unlisted[m] == nil
		switch {
		case covered && m != own:
			balance.Beside = append(balance.Beside, m.ID)
		case !covered && m == own:
			balance.Beside = nil
		}
	}
	own.findings = slices.DeleteFunc(own.findings, func(f Finding) bool { return !f.Shared })
	if own.debits == nil && slices.ContainsFunc(invoices, func(m *member) bool { return m.debits != nil }) {
		o.reportUnlisted(own, unlisted[own], "despatch advice "+strings.Join(numbers, " with "))
	}
	balance.Warnings = slices.Clone(own.findings)

	for _, m := range invoices {
		o.assignForLoads(m)
	}
	o.Released = released
	o.assignLoads(invoices)
	balance.SeparateLoad = HasSeparateLoad(own.findings)
	return balance
}

// assignAllShipped calls assignShipped for each document, and frees the credited quantities. A credit note at a price that
// was not invoiced takes no goods back.
func (o *order) assignAllShipped(invoices []*member) (unlisted map[*member][]*Line) {
	unlisted = map[*member][]*Line{}
	debits := debitsByPool{}
	var credits []*billed
	for _, m := range invoices {
		var own []*billed
		own, unlisted[m] = o.assignShipped(m)
		credits = append(credits, own...)
		for _, b := range m.debits {
			debits.add(b)
		}
	}
	for _, c := range credits {
		if c.invoice.Bills() || debits.hasPriceOf(c, o.Tolerance) {
			account := &c.line.pool.deliveries
			account.freed = account.freed.Add(c.quantity)
		}
	}
	return unlisted
}

// orderOfAdvices returns an order for all that the live advices list, with their goods despatched, and their numbers. The
// other advices add their names and items, but no quantity.
func orderOfAdvices(advices []*Document, options Options) (o *order, numbers []string) {
	o = newOrder(whole(&Document{}), options)
	var pages, void []*member
	for _, d := range advices {
		// Only packages tell the versions of an advice from its pages, and they are not read.
		page := *d
		page.Function = addition
		if d.State != Live {
			void = append(void, whole(&page))
			continue
		}
		pages = append(pages, whole(&page))
		numbers = append(numbers, d.Number)
	}
	for _, m := range slices.Concat(pages, void) {
		for _, l := range m.lines {
			if l.Negative {
				continue
			}
			if line := o.add(m, l); m.state != Live {
				line.ordered = decimal.Zero
			}
		}
	}
	clear(o.byNo) // the documents cite the lines of another order
	o.poolLines()
	for _, m := range pages {
		o.despatch(m, nil, nil)
	}
	for _, m := range void {
		o.adviceOf(m)
	}
	return o, numbers
}

// assignShipped sets the loads of m, and its debits for the items of the advices. It returns its credits for those items,
// and its lines for items that the advices certainly lack. An invoice's lines count only if they name a shipment.
func (o *order) assignShipped(m *member) (credits []*billed, unlisted []*Line) {
	citesDelivery := func(l *Line) bool { return len(l.Deliveries)+len(m.Deliveries) > 0 }
	if !slices.ContainsFunc(m.lines, citesDelivery) {
		m.loads = o.loadsOf(m)
	}
	for _, l := range m.lines {
		if namesShipment := citesDelivery(l) || m.loads != nil; !namesShipment && m.Bills() {
			continue
		}
		switch b, absent := o.shipped(m, l); {
		case b != nil && m.credits(l):
			credits = append(credits, b)
		case b != nil:
			m.debits = append(m.debits, b)
		case absent && !m.credits(l) && !freight.MatchString(l.Description):
			unlisted = append(unlisted, l)
		}
	}
	return credits, unlisted
}

// assignForLoads sets the debits of an invoice that names no shipment, for order.assignLoads.
func (o *order) assignForLoads(m *member) {
	if m.debits != nil || !m.Bills() {
		return
	}
	for _, l := range m.lines {
		b, _ := o.shipped(m, l)
		if b == nil {
			b = &billed{Line: l, invoice: m}
		}
		if !m.credits(l) {
			m.debits = append(m.debits, b)
		}
	}
}

// shipped returns a line of m with its item in the advices, or nil and whether they certainly lack it. The quantity is zero
// if the unit does not convert.
func (o *order) shipped(m *member, l *Line) (b *billed, absent bool) {
	found, absent := o.find(l, "")
	if len(found) == 0 {
		return nil, absent
	}
	b = &billed{Line: l, invoice: m, found: found}
	b.line, b.quantity, b.measured = o.measured(l, found)
	b.stated = b.quantity
	return b, false
}

// chargeShipped adds the debits of m to the balances of their shipments. It reports whether m has debits, and the advices
// are known to cover them all.
func (o *order) chargeShipped(m *member) (covered bool) {
	unknown := func(number string) bool { return o.byDelivery.Find(number) == nil }
	covered = len(m.debits) > 0 && !o.unidentified
	for _, b := range m.debits {
		if slices.ContainsFunc(b.citedDeliveries(), unknown) { // it may be any of the advices
			covered = false
			continue
		}
		e := o.chargeQuantity(b)
		if e != nil {
			m.reportShipped(b.Line, b.line.pool, e.invoiced, e.despatched, &e.history, e.String())
		}
		compared := b.measured && !b.line.pool.despatchUnknown
		covered = covered && compared && e == nil
	}
	return covered
}

func (m *member) reportShipped(l *Line, p *pool, invoiced, listed decimal.Decimal, h *history, subject string) {
	f := Finding{Code: ExceedsDespatch, Expected: p.unit.number(listed), Actual: p.unit.number(invoiced), Shared: len(h.earlier) > 0}
	m.add(l, f, "%s invoiced%s, but %s lists %s", strings.TrimSpace(f.Actual.String()+" "+p.lines[0].unit()), h, subject, f.Expected)
}

// reportUnlisted reports the lines for items that the advices lack, unless they are worth no more than a fee may be.
func (o *order) reportUnlisted(m *member, unlisted []*Line, subject string) {
	var sum decimal.Decimal
	for _, l := range unlisted {
		worth, _ := o.worth(m.Document, l)
		sum = sum.Add(worth)
	}
	if sum.LessThanOrEqual(o.AmountTolerance) {
		return
	}
	for _, l := range unlisted {
		m.note(l, ExceedsDespatch, "%s does not list item %s", subject, l.itemKey().Value)
	}
}
