package documents

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/documents/roles"
	"github.com/edigw/edigw/edi"
)

// openLine reads IT1: 01 number, 02 to 05 quantity, unit, price and its basis, from 06
// on item numbers in pairs.
func (m *x810) openLine(s *segment) {
	m.section, m.place = sectionLines, placeOpen
	l := m.doc.addLine()
	m.openedLine()
	m.line = l
	m.items++
	m.item, m.sub = len(m.doc.Lines), false
	l.No = trimBlanks(s.get(1, 1))
	l.Quantity, l.Price = m.real(s, 2), m.real(s, 4)
	m.unit(l, s.get(3, 1))
	m.priceBasis(l, s.get(5, 1))
	itemsX12(l, s, 6)
}

// priceBasis reads element 639. A code that yields no basis or unit is kept with the price in the detail.
func (m *x810) priceBasis(l *Line, code string) {
	switch code {
	case "", "PE", "PU", "UM", "NT":
		return
	}
	if l.PriceBasis, l.PriceUnit = priceBasis(code, l.Unit); !l.PriceBasis.Valid() {
		l.detail().Prices = append(l.detail().Prices, Price{Price: l.Price, Specification: code})
	}
}

// openSubLine reads SLN, a part of the last item: 01 number, 03 whether it is included
// in it or added, 04 to 07 quantity, unit, price and its basis, from 09 on item numbers in pairs.
func (m *x810) openSubLine(s *segment) {
	if m.item == 0 || m.doc.Lines[m.item-1].No == "" { // without its number no part could say whose it is
		m.place = placeOther
		m.other(s)
		return
	}
	m.place, m.sub = placeOpen, true
	l := m.doc.addLine()
	m.line = l
	m.openedLine()
	l.No, l.SubOf = trimBlanks(s.get(1, 1)), m.doc.Lines[m.item-1].No
	switch how := s.get(3, 1); how { // 662
	case "I", "":
	case "A":
		l.detail().Action = "1" // 1229: added
	case "D":
		l.detail().Action = "2" // deleted
	default:
		l.detail().Action = "x12:" + how
	}
	l.Quantity, l.Price = m.real(s, 4), m.real(s, 6)
	m.unit(l, s.get(5, 1))
	m.priceBasis(l, s.get(7, 1))
	itemsX12(l, s, 9)
}

// leaveSubLine goes back to the item where a segment is none that stands beneath SLN.
func (m *x810) leaveSubLine(tag string) {
	if !m.sub || m.line == nil {
		return
	}
	switch tag {
	case "SLN", "DTM", "REF", "PID", "SAC", "ITA", "TC2", "TXI", "MSG":
	default:
		m.line, m.sub, m.place = &m.doc.Lines[m.item-1], false, placeOpen
	}
}

// unit sets the line's unit, and keeps the code as sent where it is another.
func (m *x810) unit(l *Line, raw string) {
	if l.Unit = unitX12(raw); l.Unit != raw {
		l.detail().RawUnit = raw
	}
}

// ctp reads CTP, a further price of the line, or its price if IT104 is empty. CTP03 is the price of one CTP05, unless
// CTP09 or CTP11 gives a basis. CTP04 is the quantity that the price applies to, not a basis.
func (m *x810) ctp(s *segment) {
	p := Price{Role: m.role(roles.Prices, s.get(2, 1)), Qualifier: s.get(2, 1), Price: m.real(s, 3), Unit: unitX12(s.get(5, 1))}
	l, quantity := m.line, m.real(s, 4)
	if l == nil || !p.Price.Valid() {
		m.other(s)
		return
	}
	if p.Basis = m.real(s, 11); !p.Basis.Valid() {
		var unit string
		if p.Basis, unit = priceBasis(s.get(9, 1), cmp.Or(p.Unit, l.Unit)); !p.Basis.Valid() && unit == "" {
			s.code(9, 1, "PE")
		}
		p.Unit = cmp.Or(unit, p.Unit)
	}
	own := !l.Price.Valid() && (p.Role == "net" || p.Qualifier == "")
	if quantity.Valid() {
		q := Quantity{Role: "information", Qualifier: "CTP04", Quantity: quantity, Unit: unitX12(s.get(5, 1))}
		if own {
			q.Role = "priced"
		}
		l.detail().Quantities = append(l.detail().Quantities, q)
	}
	if own {
		l.Price, l.PriceBasis, l.PriceUnit = p.Price, p.Basis, p.Unit
		return
	}
	l.detail().Prices = append(l.detail().Prices, p)
}

// qty reads QTY of a line. The billed quantity is used if IT102 is empty.
func (m *x810) qty(s *segment) {
	q := Quantity{Role: m.role(roles.Quantities, s.get(1, 1)), Qualifier: s.get(1, 1), Quantity: m.real(s, 2), Unit: unitX12(s.get(3, 1))}
	switch l := m.line; {
	case l == nil || !q.Quantity.Valid():
		m.other(s)
	case q.Role == "invoiced" && !l.Quantity.Valid():
		if l.Quantity = q.Quantity; q.Unit != "" && q.Unit != l.Unit {
			if l.Unit != "" && l.PriceUnit == "" { // IT103 remains the unit of the price
				l.PriceUnit = l.Unit
			}
			l.Unit = q.Unit
		}
	default:
		l.detail().Quantities = append(l.detail().Quantities, q)
	}
}

// pam reads PAM: amounts of a line, PAM05 by PAM04; 1 is the line's total.
func (m *x810) pam(s *segment) {
	a := Amount{Role: m.role(roles.Amounts, s.get(4, 1)), Qualifier: s.get(4, 1), Amount: m.real(s, 5)}
	if m.line == nil || m.place == placeOther || !a.Amount.Valid() {
		m.other(s)
		return
	}
	if a.Role == "line_net" && !m.line.NetAmount.Valid() {
		m.line.NetAmount = a.Amount
		return
	}
	m.line.detail().Amounts = append(m.line.detail().Amounts, a)
}

// sac reads SAC: an allowance or a charge of the line, or of the invoice. SAC05 has
// implied decimals, SAC08 has not.
func (m *x810) sac(s *segment) {
	kind := s.get(1, 1)
	if tax := taxOfCharge(s.get(2, 1)); kind == "N" && tax != "" && m.section == sectionSummary {
		if amount, fault := parseNumber(s.get(5, 1)); fault == nil { // for information only, so it must not reject the message
			m.statedTax = m.statedTax.plus(amount.times(hundredth))
			m.other(s)
			m.keep(m.wholeSegment(s))
			s.read.exempt = true // setTaxTotal uses the amount
			return
		}
	}
	if kind != "A" && kind != "C" || m.place == placeOther { // N neither, P promotion and others are no money of the invoice
		m.other(s)
		return
	}
	if tax := taxOfCharge(s.get(2, 1)); tax != "" && kind == "C" && m.section != sectionHeader && s.peek(12, 1) != informationOnly {
		m.place, m.taxCharge = placeOpen, tax != allTaxes
		m.addTax(Tax{Function: "7", Type: tax, Amount: m.implied(s, 5), Rate: m.real(s, 7)}, s.Location(5, 1))
		return
	}
	a := AllowanceCharge{
		Charge:     kind == "C",
		RawCode:    s.get(2, 1),
		RateUnit:   unitX12(s.get(9, 1)),
		Reference:  s.get(13, 1),
		Amount:     m.implied(s, 5),
		Percent:    m.real(s, 7),
		Rate:       m.real(s, 8),
		Quantity:   m.real(s, 10),
		Settlement: settlement(s.get(12, 1)),
		Reason:     trimBlanks(s.get(15, 1)),
	}
	if a.RawCode == "" { // 559 and 1301: by the code of an agency
		a.RawCode = s.get(4, 1)
	}
	a.Code = chargeCode(a.RawCode)
	if a.Code == a.RawCode {
		a.RawCode = ""
	}
	m.addAllowance(a)
}

// ita reads ITA, which precedes SAC in the history of X12: 03 and 14 code, 04 settlement, 05 reference, 06 rate,
// 07 amount with implied decimals, 09 percentage, 10 and 11 quantity, 13 description.
func (m *x810) ita(s *segment) {
	kind := s.get(1, 1)
	if kind != "A" && kind != "C" || m.place == placeOther {
		m.other(s)
		return
	}
	m.addAllowance(AllowanceCharge{
		Charge:     kind == "C",
		RawCode:    cmp.Or(s.get(14, 1), s.getIf(s.peek(14, 1) == "", 3, 1)),
		Settlement: settlement(s.get(4, 1)),
		Reference:  s.get(5, 1),
		Rate:       m.real(s, 6),
		Amount:     m.implied(s, 7),
		Percent:    m.real(s, 9),
		Quantity:   m.real(s, 10),
		RateUnit:   unitX12(s.get(11, 1)),
		Reason:     trimBlanks(s.get(13, 1)),
	})
}

func (m *x810) addAllowance(a AllowanceCharge) {
	m.place = placeAllowance
	list := &m.invoice.AllowanceCharges
	if m.line != nil {
		list = &m.line.detail().AllowanceCharges
	} else if m.section != sectionSummary {
		m.summarized = len(*list) + 1
	}
	*list = append(*list, a)
}

// chargeCode gives the code of UNTDID 7161 or 5189 for one of X12's 1300 where one
// surely says the same, else the code as sent.
func chargeCode(code string) string {
	switch code {
	case "D240":
		return "FC" // freight
	case "D500":
		return "HD" // handling
	case "G760":
		return "SU" // set-up
	case "G830":
		return "SAA" // shipping and handling
	case "C310":
		return "95" // discount
	}
	return code
}

// txi reads TXI: 01 type, 02 amount, 03 per cent, 04 and 05 whose tax, 06 exemption, 08 basis, 09 tax number.
func (m *x810) txi(s *segment) {
	t := Tax{Function: "7", Type: taxType(s.get(1, 1)), Amount: m.real(s, 2), Rate: m.real(s, 3), Basis: m.real(s, 8)}
	t.Category, t.PartyID = taxCategory(s.get(6, 1)), trimBlanks(s.get(9, 1))
	if t.Category == "" {
		s.unread(6, 1)
	}
	if t.Jurisdiction.Value = trimBlanks(s.get(5, 1)); t.Jurisdiction.Value != "" {
		t.Jurisdiction.Scheme = s.get(4, 1)
	}
	switch {
	case m.place == placeOther:
		m.other(s)
	case m.place == placeAllowance:
		a := m.lastAllowance()
		if s.unreadElements(1, 4, 5, 8, 9); a.TaxCategory == "" && !a.TaxRate.Valid() {
			a.TaxCategory, a.TaxRate = t.Category, t.Rate
		} else {
			s.unreadElements(3, 6)
		}
		if t.Amount.Valid() {
			a.Amounts = append(a.Amounts, Amount{Role: "tax", Qualifier: "TXI02", Amount: t.Amount})
			if m.section == sectionSummary {
				m.chargeTaxes, m.chargeTaxesAt = append(m.chargeTaxes, t), append(m.chargeTaxesAt, s.Location(2, 1))
			}
		}
	case m.line != nil && !t.Amount.Valid() && !t.Basis.Valid() && m.lineTax.offer(m.line, &t):
		s.code(1, 1, "VA")
		s.unreadElements(4, 5, 9)
	default:
		if m.taxCharge && t.Amount.Valid() { // the TXI segments under a tax sent as SAC are its breakdown
			m.dropLastTax()
		}
		m.addTax(t, s.Location(2, 1))
	}
	m.taxCharge = false
}

func (m *x810) addTax(t Tax, at edi.Location) {
	switch {
	case m.line != nil:
		m.line.detail().Taxes = append(m.line.detail().Taxes, t)
	case m.section == sectionHeader:
		m.invoice.DefaultTaxes = append(m.invoice.DefaultTaxes, t)
	default:
		m.invoice.Taxes, m.places.taxes = append(m.invoice.Taxes, t), append(m.places.taxes, at)
	}
}

// dropLastTax moves the last tax, which a SAC stated, to the informational charges.
func (m *x810) dropLastTax() {
	taxes, aside := &m.invoice.Taxes, &m.invoice.InformationalCharges
	if m.line != nil {
		taxes, aside = &m.line.Detail.Taxes, &m.line.Detail.InformationalCharges
	} else {
		m.places.taxes = m.places.taxes[:len(*taxes)-1]
	}
	t := (*taxes)[len(*taxes)-1]
	*taxes = (*taxes)[:len(*taxes)-1]
	*aside = append(*aside, AllowanceCharge{Charge: true, Code: "TX", RawCode: t.Type, Amount: t.Amount, Percent: t.Rate})
}

// setTaxTotal takes the tax total from the entry for all taxes, which then leaves the breakdown, or from the only tax.
func (m *x810) setTaxTotal() {
	v := m.invoice
	if len(v.Taxes) == 0 && len(m.chargeTaxes) > 0 && !m.taxes().lines.Valid() { // the only tax follows a summary SAC
		v.Taxes, m.places.taxes = m.chargeTaxes, m.chargeTaxesAt
	}
	if i := taxSum(v.Taxes); i >= 0 {
		m.doc.Totals.Tax, m.places.totals[totalTax] = v.Taxes[i].Amount, m.places.taxes[i]
		if t := v.Taxes[i]; t.Rate.Valid() || t.Basis.Valid() || t.Category != "" || t.PartyID != "" || t.Jurisdiction.Value != "" {
			m.keepSegmentAt(m.places.taxes[i])
		}
		v.Taxes, m.places.taxes = slices.Delete(v.Taxes, i, i+1), slices.Delete(m.places.taxes, i, i+1)
	} else if len(v.Taxes) == 1 {
		m.doc.Totals.Tax = v.Taxes[0].Amount
	} else if len(v.Taxes) == 0 && m.statedTax.Valid() && near(m.statedTax, m.taxes().lines, m.tolerance(len(m.doc.Lines))) {
		m.doc.Totals.Tax = m.statedTax
	}
}

// scaleRates converts tax rates that were sent as fractions to per cent. Senders use both 13 and 0.13 in TXI03, and
// only the tax amount shows which.
func (m *x810) scaleRates() {
	scale := func(taxes []Tax, base Number) {
		for i := range taxes {
			t, of := &taxes[i], base
			if t.Basis.Valid() {
				of = t.Basis
			}
			if t.Rate.Sign() <= 0 || t.Rate.minus(perOne).Sign() >= 0 || t.Amount.Sign() == 0 || of.Sign() == 0 {
				continue
			}
			// The two readings differ by a factor of 100, so a factor of 10 separates them.
			if t.Amount.Decimal().Abs().Shift(1).GreaterThan(of.times(t.Rate).Decimal().Abs()) {
				t.Rate = NumberOf(t.Rate.Decimal().Shift(2))
			}
		}
	}
	if taxes := m.invoice.Taxes; len(taxes) > 0 {
		scale(taxes, m.doc.Totals.TaxInclusive)
	}
	for i := range m.doc.Lines {
		if l := &m.doc.Lines[i]; l.Detail != nil && len(l.Detail.Taxes) > 0 {
			scale(l.Detail.Taxes, l.pricing().goods())
		}
	}
}

// taxType gives the code of 5153 for one of X12's 963, else the code as sent.
func taxType(code string) string {
	switch code {
	case "VA":
		return "VAT"
	case "GS":
		return "GST"
	}
	return code
}

func (m *x810) lastAllowance() *AllowanceCharge {
	list := m.invoice.AllowanceCharges
	if m.line != nil {
		list = m.line.Detail.AllowanceCharges
	}
	return &list[len(list)-1]
}

// tds reads TDS, four amounts with implied decimals: 01 the invoice's total, 02 what
// of it a discount is reckoned from, 03 the total less discount, 04 the discount.
func (m *x810) tds(s *segment) {
	if m.total.rank > 0 {
		m.warn("total-repeated", s.Location(0, 0), "TDS occurs more than once; the first is used")
		m.other(s)
		return
	}
	d := m.doc
	m.total = total{Amount: Amount{Qualifier: "TDS01", Amount: m.implied(s, 1)}, at: s.Location(1, 1), rank: 1}
	d.Totals.TaxInclusive, d.Totals.Payable = m.total.Amount.Amount, m.total.Amount.Amount
	m.places.totals[totalTaxInclusive], m.places.totals[totalPayable] = m.total.at, m.total.at
	for e, role := range []string{"", "", "discount_basis", "discounted_total", "discount"} {
		if e < 2 {
			continue
		}
		if amount := m.implied(s, e); amount.Valid() {
			d.Detail.Amounts = append(d.Detail.Amounts, Amount{Role: role, Qualifier: "TDS0" + string(rune('0'+e)), Amount: amount})
		}
	}
}

// amt reads AMT: 01 what it is, 02 the amount.
func (m *x810) amt(s *segment) {
	a := Amount{Role: m.role(roles.Amounts, s.get(1, 1)), Qualifier: s.get(1, 1), Amount: m.real(s, 2)}
	switch {
	case !a.Amount.Valid():
		m.other(s)
	case m.line != nil && a.Role == "line_net" && !m.line.NetAmount.Valid():
		m.line.NetAmount = a.Amount
	case m.line != nil:
		m.line.detail().Amounts = append(m.line.detail().Amounts, a)
	default:
		m.doc.Detail.Amounts = append(m.doc.Detail.Amounts, a)
	}
}
