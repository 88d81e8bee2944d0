package documents

import "slices"

// Guides disagree on which allowances and charges change the amount due, and on their sign. The functions in this file
// choose the reading that the invoice's own totals confirm, so that AllowanceCharges holds exactly the entries that count.

// settleAdjustments runs once the totals are known. The invoice's allowances and charges from index summary on were sent
// in the summary section.
func (m *mapping) settleAdjustments(summary int) {
	d, v := m.doc, m.doc.Detail.Invoice
	adjusted := len(v.AllowanceCharges) > 0
	for i := range d.Lines {
		adjusted = adjusted || d.Lines[i].Detail != nil && len(d.Lines[i].Detail.AllowanceCharges) > 0
	}
	if adjusted && m.refused == 0 {
		m.whole = d.inWholeUnits()
		m.unsignAllowances()
		if recap := m.recaps(summary); recap != nil {
			// EANCOM defines the summary's group as a recapitulation; in X12 only the totals can show it.
			m.setAside(m.ic.Syntax != "x12", func(a *AllowanceCharge) bool { return recap[a] })
		}
		m.setAsideTaxes()
		m.setAside(true, func(a *AllowanceCharge) bool { return a.Settlement == informationOnly && m.ic.Syntax == "x12" })
		m.setAside(false, func(a *AllowanceCharge) bool { return a.Settlement != "" && a.Settlement != "2" && a.Settlement != "6" })
		m.setAside(false, func(a *AllowanceCharge) bool { return !a.Charge && a.Code == "95" && m.ic.Syntax == "x12" })
	}
	for i := range d.Lines {
		if l := &d.Lines[i]; !l.Price.Valid() && l.Detail != nil {
			m.priceFromGross(l)
		}
	}
}

// informationOnly is the code of X12 element 331 for an amount that is neither added nor subtracted.
const informationOnly = "15"

// balances reports whether the lines, allowances and charges add up to a stated total. Unlike checkTotals, it accepts
// only one reading.
func (m *mapping) balances() bool {
	d, t := m.doc, m.doc.Totals
	sum := t.Lines
	if !sum.Valid() {
		w := worthOf(d)
		sum = w.own.plus(w.ofLines)
	}
	sum = sum.plus(adjust(d.Detail.Invoice.AllowanceCharges, sum, Number{}).all)
	tax := t.Tax
	if due := m.taxes(); !tax.Valid() {
		if tax = due.document; !tax.Valid() {
			tax = due.lines
		}
	}
	fits := func(n, stated Number) bool { return stated.Valid() && near(n, stated, m.tolerance(len(d.Lines))) }
	return fits(sum, t.TaxExclusive) || fits(sum.plus(tax), t.TaxInclusive) ||
		fits(sum.plus(tax).plus(t.Rounding).minus(t.Prepaid), t.Payable)
}

// adjustmentLists visits the allowances and charges that enter the totals directly: those of the invoice, and those of
// lines that state no amount. The argument aside is the corresponding list of informational entries.
func (m *mapping) adjustmentLists(visit func(list, aside *[]AllowanceCharge)) {
	v := m.doc.Detail.Invoice
	visit(&v.AllowanceCharges, &v.InformationalCharges)
	for i := range m.doc.Lines {
		if l := &m.doc.Lines[i]; l.Detail != nil && !l.NetAmount.Valid() {
			visit(&l.Detail.AllowanceCharges, &l.Detail.InformationalCharges)
		}
	}
}

// setAside moves the matching entries to the informational lists, unless the totals balance with them. If presumed is
// false, the totals must also balance without them.
func (m *mapping) setAside(presumed bool, matches func(*AllowanceCharge) bool) {
	found := false
	m.adjustmentLists(func(list, _ *[]AllowanceCharge) {
		for i := range *list {
			found = found || matches(&(*list)[i])
		}
	})
	if !found || m.balances() {
		return
	}
	if undo := m.moveAside(matches); !presumed && !m.balances() {
		undo()
	}
}

func (m *mapping) moveAside(matches func(*AllowanceCharge) bool) (undo func()) {
	var steps []func()
	m.adjustmentLists(func(list, aside *[]AllowanceCharge) {
		all, before := *list, *aside
		var counted []AllowanceCharge
		for i := range all {
			if matches(&all[i]) {
				*aside = append(*aside, all[i])
			} else {
				counted = append(counted, all[i])
			}
		}
		if len(counted) < len(all) {
			*list, steps = counted, append(steps, func() { *list, *aside = all, before })
		}
	})
	return func() {
		for _, step := range steps {
			step()
		}
	}
}

// recaps returns the summary's entries that equal the sum of the same kind of entry in the header, the lines or both
// (EANCOM INVOIC, segment group 53).
func (m *mapping) recaps(summary int) (found map[*AllowanceCharge]bool) {
	list := m.doc.Detail.Invoice.AllowanceCharges
	if summary >= len(list) {
		return nil
	}
	type kind struct {
		charge, anyCode bool
		code            string
	}
	kinds := func(a *AllowanceCharge) [2]kind {
		return [2]kind{{charge: a.Charge, code: a.Code}, {charge: a.Charge, anyCode: true}}
	}
	header, lines := map[kind]Number{}, map[kind]Number{}
	add := func(sums map[kind]Number, entries []AllowanceCharge) {
		for i := range entries {
			for _, k := range kinds(&entries[i]) {
				sums[k] = sums[k].plus(entries[i].Amount)
			}
		}
	}
	add(header, list[:summary])
	for i := range m.doc.Lines {
		if d := m.doc.Lines[i].Detail; d != nil {
			add(lines, d.AllowanceCharges)
		}
	}
	for i := summary; i < len(list); i++ {
		a := &list[i]
		equal := func(sum Number) bool { return a.Amount.Sign() != 0 && near(sum, a.Amount, Number{}) }
		for _, k := range kinds(a) {
			if equal(header[k]) || equal(lines[k]) || equal(header[k].plus(lines[k])) {
				if found == nil {
					found = map[*AllowanceCharge]bool{}
				}
				found[a] = true
			}
		}
	}
	return found
}

// setAsideTaxes handles tax that is sent as a charge (TX in UNCL 7161). It either repeats the stated tax or is the only
// statement of it.
func (m *mapping) setAsideTaxes() {
	isTax := func(a *AllowanceCharge) bool { return a.Charge && (a.Code == "TX" || taxOfCharge(a.Code) != "") }
	t := &m.doc.Totals
	if due := m.taxes(); t.Tax.Valid() || due.document.Valid() || due.lines.Valid() {
		m.setAside(false, isTax)
		return
	}
	var tax Number
	m.adjustmentLists(func(list, _ *[]AllowanceCharge) {
		for i := range *list {
			if a := &(*list)[i]; isTax(a) {
				tax = tax.plus(a.Amount)
			}
		}
	})
	if !tax.Valid() || t.Charges.Valid() || t.TaxExclusive.Valid() && m.balances() { // the stated totals count it as a charge
		return
	}
	undo := m.moveAside(isTax)
	if t.Tax = tax; !m.balances() {
		undo()
		t.Tax = Number{}
	}
}

// unsignAllowances makes negative allowances positive if the line amount or the totals show that they are deducted.
func (m *mapping) unsignAllowances() {
	var signed []*Number
	collect := func(list, _ *[]AllowanceCharge) {
		for i := range *list {
			if a := &(*list)[i]; !a.Charge && a.Amount.Sign() < 0 {
				signed = append(signed, &a.Amount)
			}
		}
	}
	negate := func() {
		for _, n := range signed {
			*n = n.negated()
		}
	}
	try := func(fits func() bool) {
		if len(signed) > 0 && !fits() {
			if negate(); !fits() {
				negate()
			}
		}
		signed = signed[:0]
	}
	for i := range m.doc.Lines {
		if l := &m.doc.Lines[i]; l.Detail != nil && l.NetAmount.Valid() {
			collect(&l.Detail.AllowanceCharges, nil)
			try(func() bool { return m.includesAdjustments(l) })
		}
	}
	m.adjustmentLists(collect)
	if total := &m.doc.Totals.Allowances; len(signed) > 0 && total.Sign() < 0 {
		signed = append(signed, total)
	}
	try(m.balances)
}

// includesAdjustments reports whether the line's amount is quantity × price plus its allowances and charges.
func (m *mapping) includesAdjustments(l *Line) bool {
	for _, p := range [...]pricing{l.pricing(), l.grossPricing()} {
		if goods := p.goods(); goods.Valid() {
			a := adjust(l.Detail.AllowanceCharges, goods, l.Quantity)
			if a.all.Sign() != 0 && near(goods.plus(a.all), l.NetAmount, m.tolerance(0)) {
				return true
			}
		}
	}
	return false
}

// priceFromGross makes a line's gross price its net price (BT-146) if no discount applies to the price itself: quantity
// × price, with the line's allowances and charges, is the line amount.
func (m *mapping) priceFromGross(l *Line) {
	at := slices.IndexFunc(l.Detail.Prices, func(p Price) bool { return p.Role == "gross" })
	list, goods := l.Detail.AllowanceCharges, l.grossPricing().goods()
	if !goods.Valid() || slices.ContainsFunc(list, func(a AllowanceCharge) bool { return inPrice(&a) }) {
		return
	}
	if l.NetAmount.Valid() && near(goods.plus(adjust(list, goods, l.Quantity).all), l.NetAmount, m.tolerance(0)) ||
		!l.NetAmount.Valid() && len(list) == 0 {
		p := &l.Detail.Prices[at]
		l.Price, l.PriceBasis, l.PriceUnit = p.Price, p.Basis, p.Unit
	}
}
