package segments

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/draft"
)

// x850 composes an 850.
func (c *composer) x850() {
	d, o := c.doc, cmp.Or(c.doc.Detail.Order, &model.Order{})
	taxType := commonTaxType(model.AllTaxes, o.Taxes, o.DefaultTaxes)
	purpose := c.purpose()
	purpose.Text = cmp.Or(purpose.Text, "00")
	release := referenceWith(d.Detail.References, "order_release", "")
	c.add(d, "BEG", purpose, c.orderTypeCode(o), &d.Number, &release.Number, compactDay(&d.IssueDate))
	c.cur("BY", o.Currencies)
	c.refs(d.Detail.References, release)
	c.headerPERs()
	c.fobs()
	c.sacs(o.AllowanceCharges, "")
	c.itds(o.Terms, &d.DueDate)
	c.dtmOfDayX12("requested_delivery", &o.RequestedDelivery, d.Detail.Dates)
	c.dtmsX12(d.Detail.Dates)
	c.measX12(d.Detail.Measures)
	c.td5s(d.Detail.Transport)
	c.txis(o.DefaultTaxes, taxType)
	c.txis(o.Taxes, taxType)
	if len(o.Taxes) == 0 && d.Totals.Tax.Sign() != 0 {
		c.add(&d.Totals.Tax, "TXI", model.AllTaxes, &d.Totals.Tax)
	}
	c.amts(d.Detail.Amounts)
	if len(d.Detail.Texts) > 0 {
		c.add(&d.Detail.Texts, "N9", "L1", "NOTES") // letters or notes
		c.messages(d.Detail.Texts)
	}
	c.n1Loops(d.Detail.Parties)
	for i := range d.Lines {
		c.po1Loop(i, taxType)
	}
	c.add(&d.Lines, "CTT", strconv.Itoa(len(d.Lines)))
	switch t := &d.Totals; { // the CTT loop has room for one amount
	case t.Payable.Valid():
		c.add(&t.Payable, "AMT", "TT", &t.Payable)
	case t.TaxInclusive.Valid():
		c.add(&t.TaxInclusive, "AMT", "TT", &t.TaxInclusive)
	case t.Lines.Valid():
		c.add(&t.Lines, "AMT", "1", &t.Lines)
	}
}

// orderTypeCode returns BEG02.
func (c *composer) orderTypeCode(o *model.Order) draft.Value {
	code := codeX12(&c.doc.TypeCode, orderType, cmp.Or(o.RawType, "SA"), "SA", "BK", "RO", "RL", "CN")
	if code.Text = cmp.Or(code.Text, "SA"); len(code.Text) != 2 { // SA: stand-alone order
		c.problem(&c.doc.TypeCode, draft.NoPlace, "X12 has no equivalent of the type %s; use 220, 221, 224, 226 or 227", model.Shorten(code.Text))
	}
	return code
}

// messages writes free text. Version 005010 replaced MSG with MTX, which has a subject.
func (c *composer) messages(list []model.Text) {
	for i := range list {
		t := &list[i]
		if c.Type.Release == "004010" {
			c.add(t, "MSG", &t.Text)
		} else if subject, ok := c.qualifier(roles.Texts, cmp.Or(t.Role, "note"), &t.Subject); ok {
			c.add(t, "MTX", subject, &t.Text)
		}
	}
}

func (c *composer) po1Loop(i int, taxType string) {
	l, rest := &c.doc.Lines[i], model.LineDetailOf(&c.doc.Lines[i])
	unit := c.unit(&l.Unit)
	pairs := c.itemPairs(l, 10, slices.Concat(lotPairs(batchNumbers(l)), serialPairs(rest.Serials)))
	c.add(l, "PO1", append(composite{c.lineNumber(i), &l.Quantity, unit, &l.Price, c.priceBasisCode(l)}, pairs...)...)
	c.ctps(rest.Prices)
	c.measX12(rest.Measures)
	c.pids(l)
	c.po4(rest)
	c.refs(rest.References)
	c.sacs(rest.AllowanceCharges, "")
	c.itds(rest.Terms, new(string))
	unitOf := func(s *model.Schedule) draft.Value { return derived(&s.Unit, cmp.Or(c.unit(&s.Unit).Text, unit.Text)) }
	for j := range rest.Schedules {
		if s := &rest.Schedules[j]; s.Location.Value != "" {
			c.add(s, "SDQ", unitOf(s), idQualifier(&s.Location), &s.Location.Value, &s.Quantity)
		}
	}
	c.dtmOfDayX12("expiry", &rest.Expiry, rest.Dates)
	c.dtmsX12(rest.Dates)
	c.messages(rest.Texts)
	if hasOwnTax(l) {
		c.rateTXI(&l.TaxCategory, &l.TaxRate, taxType)
	}
	c.txis(rest.Taxes, taxType)
	c.qtysX12(rest.Quantities)
	for j := range rest.Schedules {
		if s := &rest.Schedules[j]; s.Location.Value == "" {
			c.add(&s.Dates, "SCH", append(composite{&s.Quantity, unitOf(s), "", ""}, c.scheduleDates(s.Dates)...)...)
		}
	}
	c.n1Loops(rest.Parties)
	if l.NetAmount.Valid() && !sameAmount(l.NetAmount, l.ImpliedAmount()) {
		c.add(&l.NetAmount, "AMT", "1", &l.NetAmount)
	}
	c.amts(rest.Amounts)
}

// scheduleDates returns the qualifier, date and time of the two dates that SCH has room for.
func (c *composer) scheduleDates(list []model.Date) (elements composite) {
	for i := range list[:min(len(list), 2)] {
		d := &list[i]
		q, ok := c.qualifier(roles.Dates, d.Role, &d.Qualifier)
		if digits := digitsOfDate.Replace(d.Value); ok && len(digits) >= 8 {
			elements = append(elements, q, derived(&d.Value, digits[:8]), derived(&d.Value, digits[8:]))
		}
	}
	return elements
}
