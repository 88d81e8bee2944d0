package segments

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/draft"
	"github.com/edigw/edigw/internal/format/mapping"
)

// x810 composes an 810.
func (c *composer) x810() {
	d, v := c.doc, cmp.Or(c.doc.Detail.Invoice, &model.Invoice{})
	taxType := commonTaxType(model.AllTaxes, v.Taxes, v.DefaultTaxes)
	order := &model.Reference{}
	if d.OrderReference != "" {
		order = referenceWith(d.Detail.References, "order", d.OrderReference)
	}
	release := referenceWith(d.Detail.References, "order_release", "")
	c.add(d, "BIG", compactDay(&d.IssueDate), &d.Number, dayOfRole(order.Dates, "reference"), &d.OrderReference,
		&release.Number, "", c.transactionType(v), c.purpose())
	c.ntes()
	c.cur("SE", v.Currencies)
	c.refs(d.Detail.References, order, release)
	c.headerPERs()
	c.n1Loops(d.Detail.Parties)
	c.itds(v.Terms, &d.DueDate)
	for i, date := range d.Detail.Dates {
		if date.Role != "due" || date.Value != d.DueDate { // ITD holds the due date
			c.dtmsX12(d.Detail.Dates[i : i+1])
		}
	}
	c.fobs()
	c.measX12(d.Detail.Measures)
	for i := range d.Lines {
		c.it1Loop(i, taxType)
	}
	c.tds()
	c.txis(v.Taxes, taxType)
	if len(v.Taxes) == 0 && d.Totals.Tax.Sign() != 0 {
		c.add(&d.Totals.Tax, "TXI", model.AllTaxes, &d.Totals.Tax)
	}
	for i := range d.Detail.Transport {
		t := &d.Detail.Transport[i]
		c.add(t, "CAD", c.modeX12(&t.Mode), "", &t.Vehicle, &t.Carrier.Value, &t.Name, "", onlyIf(t.Reference != "", "CN"), &t.Reference)
	}
	c.amts(d.Detail.Amounts)
	c.sacs(v.AllowanceCharges, taxType)
	c.issLoop()
	c.add(&d.Lines, "CTT", strconv.Itoa(len(d.Lines)))
}

// transactionType returns BIG07.
func (c *composer) transactionType(v *model.Invoice) draft.Value {
	read := msgtype.TypeOfX12
	code := codeX12(&c.doc.TypeCode, read, cmp.Or(v.RawType, "DI"), "DI", "CR", "DR", "CI", "CE")
	if model.IsDigits(code.Text) && len(code.Text) > 2 {
		c.problem(&c.doc.TypeCode, draft.NoPlace, "X12 has no equivalent of the type %s; use 380, 381, 383, 385 or 262", model.Shorten(code.Text))
	}
	code.Text = cmp.Or(code.Text, "DI")
	return code
}

func (c *composer) ntes() {
	for i := range c.doc.Detail.Texts {
		t := &c.doc.Detail.Texts[i]
		if subject, ok := c.qualifier(roles.Texts, cmp.Or(t.Role, "note"), &t.Subject); ok {
			c.add(t, "NTE", subject, &t.Text)
		}
	}
}

// cur writes the document's currency as that of a party.
func (c *composer) cur(party string, list []model.Currency) {
	if d := c.doc; d.Currency != "" {
		own := &model.Currency{}
		if i := slices.IndexFunc(list, func(k model.Currency) bool { return k.Code == d.Currency }); i >= 0 {
			own = &list[i]
		}
		c.add(&d.Currency, "CUR", party, &d.Currency, &own.Rate)
	}
}

// itds writes the payment terms. A discount shares its ITD with the net term that follows it. The first net term
// without a due date of its own gets due.
func (c *composer) itds(list []model.PaymentTerm, due *string) {
	pending := *due != "" && !slices.ContainsFunc(list, func(t model.PaymentTerm) bool {
		return t.Type != mapping.TermDiscount && hasDay(t.Dates, "due", *due)
	})
	for i := 0; i < len(list); i++ {
		first, discount, net := &list[i], &model.PaymentTerm{}, &list[i]
		if first.Type == mapping.TermDiscount {
			discount, net = first, &model.PaymentTerm{}
			if i+1 < len(list) && list[i+1].Type != mapping.TermDiscount && list[i+1].Code == first.Code && list[i+1].Event == first.Event {
				i++
				net = &list[i]
			}
		}
		netDue := dayOfRole(net.Dates, "due")
		if pending && netDue.Text == "" && net == &list[i] {
			netDue, pending = compactDay(due), false
		}
		event := codeX12(&first.Event, termsEvent, "1", "2", "3", "4", "5", "6", "7", "8", "09", "15")
		if event.Text == "" && discount.Count+net.Count != "" {
			event.Text = "3" // the invoice date
		}
		c.add(first, "ITD", &first.Code, event, &discount.Percent, dayOfRole(discount.Dates, "discount_until"), &discount.Count,
			netDue, &net.Count, c.cents(amountWith(discount.Amounts, "discount")), dayOfRole(net.Dates, "deferred"),
			c.cents(amountWith(net.Amounts, "deferred")), &net.Percent, &net.Text, &net.Day)
	}
	if pending {
		c.add(due, "ITD", "", "", "", "", "", compactDay(due))
	}
}

// amountWith returns the first amount of a role, or an absent number.
func amountWith(list []model.Amount, role string) *model.Number {
	for i := range list {
		if list[i].Role == role {
			return &list[i].Amount
		}
	}
	return &model.Number{}
}

func (c *composer) it1Loop(i int, taxType string) {
	l, rest := &c.doc.Lines[i], model.LineDetailOf(&c.doc.Lines[i])
	more := slices.Concat(lotPairs(batchNumbers(l)), serialPairs(rest.Serials))
	if l.OrderReference != "" {
		more = append(composite{"PO", &l.OrderReference}, more...)
	}
	c.add(l, "IT1", append(composite{c.lineNumber(i), &l.Quantity, c.unit(&l.Unit), &l.Price, c.priceBasisCode(l)}, c.itemPairs(l, 10, more)...)...)
	c.qtysX12(rest.Quantities)
	if hasOwnTax(l) {
		c.rateTXI(&l.TaxCategory, &l.TaxRate, taxType)
	}
	c.txis(rest.Taxes, taxType)
	c.ctps(rest.Prices)
	if l.NetAmount.Valid() && !sameAmount(l.NetAmount, l.ImpliedAmount()) { // few guides have PAM, so it is avoided
		c.add(&l.NetAmount, "PAM", "", "", "", "1", &l.NetAmount)
	}
	c.measX12(rest.Measures)
	c.pids(l)
	c.po4(rest)
	c.itds(rest.Terms, new(string))
	c.refs(rest.References)
	c.dtmOfDayX12("expiry", &rest.Expiry, rest.Dates)
	c.dtmsX12(rest.Dates)
	c.sacs(rest.AllowanceCharges, taxType)
	c.n1Loops(rest.Parties)
}

// priceBasisCode returns element 639, which names the quantity and unit that the price refers to.
func (c *composer) priceBasisCode(l *model.Line) draft.Value {
	basis, unit := l.PriceBasis, l.PriceUnit
	if model.Near(basis, model.PerOne, model.Number{}) {
		basis = model.Number{}
	}
	if unit == l.Unit {
		unit = ""
	}
	for _, code := range []string{"", "PN", "PD", "HP", "TP", "TT", "HT", "HF", "TF", "PS", "PF", "PY", "PP", "PO", "PT", "PG", "PK", "PL"} {
		if n, of := priceBasis(code, l.Unit); model.Near(n, basis, model.Number{}) && of == unit {
			return derived(&l.PriceBasis, code)
		}
	}
	if basis.Valid() {
		c.problem(&l.PriceBasis, draft.NoPlace, "X12 has no code for a price per %s; state the price per 1, 10, 12, 100 or 1000", basis)
	}
	return draft.Value{}
}

func (c *composer) qtysX12(list []model.Quantity) {
	for i := range list {
		q := &list[i]
		if qualifier, ok := c.qualifier(roles.Quantities, q.Role, &q.Qualifier); ok && !isPackSize(*q) && !isInnerPack(*q) {
			c.add(q, "QTY", qualifier, &q.Quantity, c.unit(&q.Unit))
		}
	}
}

func (c *composer) ctps(list []model.Price) {
	for i := range list {
		p := &list[i]
		if q, ok := c.qualifier(roles.Prices, p.Role, &p.Qualifier); ok {
			c.add(p, "CTP", "", q, &p.Price, "", "", "", "", "", "", "", &p.Basis)
		}
	}
}

// exemptionCode returns a tax category as a code of element 441.
func (c *composer) exemptionCode(category *string) draft.Value {
	code := codeX12(category, taxCategory, "0", "1", "2")
	if taxCategory(code.Text) != *category {
		c.problem(category, draft.NoPlace, "X12 has no equivalent of the tax category %q; use S, E or G, or omit it", model.Shorten(*category))
	}
	return code
}

func taxTypeX12(field *string, fallback string) draft.Value {
	kind := cmp.Or(*field, fallback)
	return derived(field, codeX12(&kind, taxType, "VA", "GS").Text)
}

func (c *composer) rateTXI(category *string, rate *model.Number, taxType string) {
	c.add(rate, "TXI", taxTypeX12(new(string), taxType), "", rate, "", "", c.exemptionCode(category))
}

func (c *composer) txis(list []model.Tax, taxType string) {
	for i := range list {
		t := &list[i]
		c.add(t, "TXI", taxTypeX12(&t.Type, taxType), &t.Amount, &t.Rate, &t.Jurisdiction.Scheme, &t.Jurisdiction.Value,
			c.exemptionCode(&t.Category), "", &t.Basis, &t.PartyID)
	}
}

// sacs writes the allowances and charges. An entry that only explains how the net price arose is left to CTP.
// An empty TaxType means that the SAC loop has no TXI.
func (c *composer) sacs(list []model.AllowanceCharge, taxType string) {
	for i := range list {
		a := &list[i]
		if !a.Amount.Valid() && !a.Percent.Valid() && !a.Rate.Valid() {
			continue
		}
		kind := "A"
		if a.Charge {
			kind = "C"
		}
		code := codeX12(&a.Code, chargeCode, "D240", "D500", "G760", "G830", "C310")
		if code.Text = cmp.Or(code.Text, "ZZZZ"); len(code.Text) != 4 { // ZZZZ: mutually defined
			c.problem(&a.Code, draft.NoPlace, "X12 has no equivalent of the code %q; use 95, FC, HD, SU, SAA or a "+
				"four-character SAC02 code, or omit it", model.Shorten(a.Code))
		}
		c.add(a, "SAC", kind, code, "", "", c.cents(&a.Amount), onlyIf(a.Percent.Valid(), "Z"), &a.Percent, &a.Rate,
			c.unit(&a.RateUnit), &a.Quantity, "", codeX12(&a.Settlement, settlement, "0"+a.Settlement), &a.Reference, "", &a.Reason)
		if taxType != "" && (a.TaxCategory != "" || a.TaxRate.Valid()) {
			c.rateTXI(&a.TaxCategory, &a.TaxRate, taxType)
		}
	}
}

// tds writes the total, which is both the total with tax and the amount due.
func (c *composer) tds() {
	t, amounts := &c.doc.Totals, c.doc.Detail.Amounts
	total := &t.TaxInclusive
	if !total.Valid() {
		total = &t.Payable
	}
	for _, n := range []*model.Number{&t.Prepaid, &t.Rounding} {
		if n.Sign() != 0 {
			c.problem(n, draft.NoPlace, "an 810 has a single total; state this amount as an allowance or charge instead")
		}
	}
	c.add(t, "TDS", c.cents(total), c.cents(amountWith(amounts, "discount_basis")),
		c.cents(amountWith(amounts, "discounted_total")), c.cents(amountWith(amounts, "discount")))
}

func (c *composer) amts(list []model.Amount) {
	for i := range list {
		a := &list[i]
		if q, ok := c.qualifier(roles.Amounts, a.Role, &a.Qualifier); ok {
			c.add(a, "AMT", q, &a.Amount)
		}
	}
}

// issLoop writes the number of units, weight and volume that were shipped.
func (c *composer) issLoop() {
	d, units := &c.doc.Detail, &model.Quantity{}
	if i := slices.IndexFunc(d.Counts, func(q model.Quantity) bool { return q.Role == "despatched" }); i >= 0 {
		units = &d.Counts[i]
	}
	weight, volume := measureWith(d.Measures, "ISS", "G"), measureWith(d.Measures, "ISS", "VOL")
	if units.Quantity.Valid() || weight.Value.Valid() || volume.Value.Valid() {
		c.add(&d.Counts, "ISS", &units.Quantity, c.unit(&units.Unit), &weight.Value, c.unit(&weight.Unit), &volume.Value, c.unit(&volume.Unit))
	}
}

// measureWith returns the first measurement of a purpose and dimension, or an empty one.
func measureWith(list []model.Measure, purpose, dimension string) *model.Measure {
	for i := range list {
		if m := &list[i]; m.Purpose == purpose && m.Dimension == dimension {
			return m
		}
	}
	return &model.Measure{}
}
