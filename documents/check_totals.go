package documents

import (
	"strings"

	"github.com/edigw/edigw/edi"
)

// A comparison is what a total may add up to: guides differ in what stands in which
// total, and so more than one sum may be right. The first is the one told.
type comparison struct {
	sums   []Number
	within Number
	doubt  obstacle // if set, the sums are estimates and a mismatch is inconclusive
}

// add adds n to each sum.
func (c comparison) add(n Number) comparison {
	sums := make([]Number, len(c.sums))
	for i := range sums {
		sums[i] = c.sums[i].plus(n)
	}
	return comparison{sums, c.within, c.doubt}
}

// fits reports whether one of the sums is near what was said.
func (c comparison) fits(said Number) bool {
	for _, sum := range c.sums {
		if near(sum, said, c.within) {
			return true
		}
	}
	return false
}

// compare warns where no sum is near what was said: under code, or as a sign that is
// wrong. text tells the sum and what was said.
func (m *mapping) compare(c comparison, said Number, code string, at edi.Location, text string) {
	m.compareAt(c, said, code, func() edi.Location { return at }, text)
}

// compareAt compares with what is said somewhere.
func (m *mapping) compareAt(c comparison, said Number, code string, at somewhere, text string) {
	switch {
	case !said.Valid() || len(c.sums) == 0 || c.fits(said):
	case c.doubt.kind != noObstacle:
		if !m.totalSkipped {
			m.totalSkipped = true
			m.noteAt("check-skipped", at, "the %s check was skipped: %s", code, m.explain(c.doubt))
		}
	case c.fits(said.negated()):
		m.warnAt("sign-mismatch", at, text, brief(c.sums[0]), said)
	default:
		m.warnAt(code, at, text, brief(c.sums[0]), said)
	}
}

// brief prepares a sum for a message. It rounds a calculated value to two decimal places, and shows an empty sum as 0.
func brief(n Number) Number {
	if !n.Valid() {
		return Number{valid: true}
	}
	if n.scale > 4 {
		return NumberOf(n.Decimal().Round(2))
	}
	return n
}

// worth is the sum of an invoice's lines.
type worth struct {
	all, own Number   // with and without sub-lines
	stated   bool     // every line states its net amount
	ofLines  Number   // allowances and charges of the lines whose amount is derived from quantity and price
	adjusted bool     // some line has allowances or charges
	doubt    obstacle // the first line whose amount is unknown
}

// worthOf adds up the lines.
func worthOf(d *Document) worth {
	w := worth{stated: true}
	doubt := func(kind obstacleKind, line int) {
		if w.doubt.kind == noObstacle {
			w.doubt = obstacle{kind, line}
		}
	}
	for i := range d.Lines {
		l := &d.Lines[i]
		amount := l.NetAmount
		currency, priced := l.Currencies()
		w.adjusted = w.adjusted || l.Detail != nil && len(l.Detail.AllowanceCharges) > 0
		if !amount.Valid() {
			w.stated = w.stated && l.SubOf != ""
			p := l.pricing()
			switch amount, currency = p.goods(), priced; {
			case amount.Valid() && l.Detail != nil:
				a := adjust(l.Detail.AllowanceCharges, amount, l.Quantity)
				if w.ofLines = w.ofLines.plus(a.all); a.estimated {
					doubt(lineAllowance, i)
				}
			case amount.Valid(), l.SubOf != "":
			case p.price.Valid() && l.Quantity.Valid():
				doubt(priceUnit, i)
			default:
				doubt(noLineAmount, i)
			}
		}
		if currency != "" {
			doubt(lineCurrency, i)
		}
		if !amount.Valid() {
			continue
		}
		w.all = w.all.plus(amount)
		if l.SubOf == "" {
			w.own = w.own.plus(amount)
		}
	}
	return w
}

// sums returns the values that the total of the lines may have.
func (w *worth) sums() []Number {
	if w.stated && !w.ofLines.Valid() {
		return []Number{w.own, w.all}
	}
	return []Number{w.own.plus(w.ofLines), w.own, w.all.plus(w.ofLines), w.all}
}

// checkTotals compares the totals with each other and with the lines (BR-CO-10 to BR-CO-16). A total that was not sent
// is replaced by the sum of its parts.
func (m *mapping) checkTotals() {
	d, at := m.doc, &m.places.totals
	t := d.Totals
	w := worthOf(d)
	lines := m.tolerance(len(d.Lines))
	if len(d.Lines) > 0 && t.Lines.Valid() {
		m.compare(comparison{w.sums(), lines, w.doubt}, t.Lines, "line-total", at[totalLines], "the lines add up to %s, but the line total is %s")
	}
	m.checkAdjustments()

	exclusive := m.exclusive(&w)
	m.compare(exclusive, t.TaxExclusive, "tax-exclusive-total", at[totalTaxExclusive], "lines, allowances and charges add up to %s, but the total without tax is %s")
	if t.TaxExclusive.Valid() {
		exclusive = comparison{sums: []Number{t.TaxExclusive}, within: exclusive.within}
	}
	due := m.taxes()
	if t.Tax.Valid() {
		due.document, due.known = t.Tax, true
	}
	inclusive := exclusive.add(due.document)
	if due.lines.Valid() {
		inclusive.sums = append(inclusive.sums, exclusive.add(due.document.plus(due.lines)).sums...)
	}
	if !due.known && inclusive.doubt.kind == noObstacle {
		inclusive.doubt.kind = noTaxAmount
	}
	if len(d.Detail.Invoice.ForeignTotals) > 0 {
		inclusive.doubt.kind = totalCurrency
	}
	inclusive.within = m.tolerance(due.said)
	open := t.Rounding.minus(t.Prepaid)
	switch fromLines := !t.Lines.Valid() && !t.TaxExclusive.Valid(); {
	case fromLines:
		said, where := t.TaxInclusive, at[totalTaxInclusive]
		if inclusive.within = lines; !said.Valid() {
			inclusive, said, where = inclusive.add(open), t.Payable, at[totalPayable]
		}
		m.compare(inclusive, said, "invoice-total", where, "lines, allowances, charges and taxes add up to %s, but the invoice total is %s")
	case t.TaxInclusive.Valid():
		m.compare(inclusive, t.TaxInclusive, "tax-inclusive-total", at[totalTaxInclusive], "the total without tax and the tax amount add up to %s, but the total with tax is %s")
	default:
		m.compare(inclusive.add(open), t.Payable, "payable-total", at[totalPayable], payableText)
	}
	if t.TaxInclusive.Valid() {
		left := comparison{sums: []Number{t.TaxInclusive.plus(open)}, within: m.tolerance(0)}
		m.compare(left, t.Payable, "payable-total", at[totalPayable], payableText)
	}
}

const payableText = "the other totals imply that %s is payable, but the amount due is %s"

// exclusive derives the total without tax from the lines and the document's allowances and charges. It has no sums if
// the invoice has neither lines nor a line total.
func (m *mapping) exclusive(w *worth) comparison {
	t, list := m.doc.Totals, m.doc.Detail.Invoice.AllowanceCharges
	base := comparison{within: m.tolerance(0)}
	switch {
	case t.Lines.Valid():
		base.sums = []Number{t.Lines}
	case len(m.doc.Lines) > 0:
		base = comparison{w.sums(), m.tolerance(len(m.doc.Lines)), w.doubt}
	default:
		return comparison{}
	}
	a := adjust(list, base.sums[0], Number{})
	stated := amountWithRole(m.doc.Detail.Amounts, "allowances_and_charges")
	if t.Allowances.Valid() || t.Charges.Valid() {
		stated = t.Charges.minus(t.Allowances)
	}
	if stated.Valid() {
		c := base.add(stated)
		if w.adjusted && !a.estimated { // the stated sums may include those of the lines, which are in the line total
			c.sums = append(c.sums, base.add(a.all).sums...)
		}
		return c
	}
	if len(list) == 0 {
		return base
	}
	c := base.add(a.all)
	if a.estimated && c.doubt.kind == noObstacle {
		c.doubt.kind = documentAllowance
	}
	others := []Number{a.settled, a.flat, m.undiscounted()}
	if a.recap.Valid() {
		others = append(others, a.recap, a.all.plus(a.recap))
	}
	for _, other := range others {
		if !near(other, a.all, Number{}) {
			c.sums = append(c.sums, base.add(other).sums...)
		}
	}
	if !t.Lines.Valid() && w.ofLines.Valid() { // some senders repeat the allowances of the lines after TDS
		c.sums = append(c.sums, w.own.plus(w.ofLines), w.all.plus(w.ofLines))
	}
	return c
}

// undiscounted is what the document's own allowances and charges come to without
// discounts. QUIRK: TDS01 is the total before the discount of the terms, which some
// say in SAC as well.
func (m *mapping) undiscounted() (sum Number) {
	for _, a := range m.doc.Detail.Invoice.AllowanceCharges {
		switch {
		case a.Charge:
			sum = sum.plus(a.Amount)
		case a.Code != "95" || m.ic.Syntax != "x12":
			sum = sum.minus(a.Amount)
		}
	}
	return sum
}

// checkAdjustments compares the document's own allowances and charges with what it
// says they come to (BR-CO-11, BR-CO-12). Some count those of the lines among them.
func (m *mapping) checkAdjustments() {
	t := m.doc.Totals
	list := m.doc.Detail.Invoice.AllowanceCharges
	if len(list) == 0 {
		return
	}
	var own, all [2]Number // allowances, charges
	add := func(to *[2]Number, list []AllowanceCharge) bool {
		for i := range list {
			a := &list[i]
			switch {
			case inPrice(a):
			case !a.Amount.Valid():
				return false
			case a.Charge:
				to[1] = to[1].plus(a.Amount)
			default:
				to[0] = to[0].plus(a.Amount)
			}
		}
		return true
	}
	if !add(&own, list) {
		return
	}
	all = own
	for i := range m.doc.Lines {
		if l := m.doc.Lines[i].Detail; l != nil && !add(&all, l.AllowanceCharges) {
			return
		}
	}
	within := m.tolerance(len(list))
	m.compare(comparison{sums: []Number{own[0], all[0]}, within: within}, t.Allowances, "allowance-total", m.places.totals[totalAllowances], "the allowances add up to %s, but the allowance total is %s")
	m.compare(comparison{sums: []Number{own[1], all[1]}, within: within}, t.Charges, "charge-total", m.places.totals[totalCharges], "the charges add up to %s, but the charge total is %s")
	if net := amountWithRole(m.doc.Detail.Amounts, "allowances_and_charges"); net.Valid() && !t.Allowances.Valid() && !t.Charges.Valid() {
		m.compareAt(comparison{sums: []Number{own[1].minus(own[0]), all[1].minus(all[0])}, within: within}, net,
			"charge-total", m.inMessage(netSpots), "allowances and charges add up to %s, but their stated total is %s")
	}
}

// checkSign notes totals whose sign contradicts the type: a credit note carries
// positive amounts, and nothing is flipped.
func (m *mapping) checkSign() {
	m.checkPayable()
	total, at := m.doc.Totals.Payable, m.places.totals[totalPayable]
	if !total.Valid() {
		total, at = m.doc.Totals.TaxInclusive, m.places.totals[totalTaxInclusive]
	}
	switch {
	case total.Sign() >= 0:
	case credits(m.doc.TypeCode):
		m.warn("negative-total", at, "the credit note has a negative total, so it is unclear whether it is a credit or a debit")
	case strings.HasPrefix(m.doc.TypeCode, "x12:"):
		m.warn("negative-total", at, "the document of type %s has a negative total, so it is unclear whether it is a credit or a debit", shorten(m.doc.TypeCode))
	default:
		m.note("negative-total", at, "the total is negative")
	}
}

// credits reports whether a code of 1001 is a credit note.
func credits(code string) bool { return IsCreditNote(code) }
