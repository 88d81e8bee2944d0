package segments

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
)

// invoic composes an INVOIC.
func (c *composer) invoic() {
	d, v := c.doc, cmp.Or(c.doc.Detail.Invoice, &model.Invoice{})
	taxType := commonTaxType("VAT", v.Taxes, v.DefaultTaxes)
	c.heading("380")
	c.dtms(d.Detail.Dates)
	c.pai(v.PaymentMeans)
	c.ftxs(d.Detail.Texts)
	c.exemptionFTX(v.Taxes)
	if c.Type.Release != "96A" {
		c.locs(d.Detail.Locations)
	}
	c.headerRFFs(&d.OrderReference)
	c.nads(d.Detail.Parties, true)
	c.taxGroups(v.DefaultTaxes, taxType, sectionHeader)
	c.cux(v.Currencies)
	if v.TaxCurrency != "" {
		c.add(&v.TaxCurrency, "CUX", composite{"6", &v.TaxCurrency})
	}
	c.duePAT(v.Terms)
	c.pats(v.Terms)
	c.tdts(d.Detail.Transport)
	c.tods()
	c.alcs(v.AllowanceCharges, taxType)
	for i := range d.Lines {
		c.invoicLine(i, taxType)
	}
	c.add(d, "UNS", "S")
	c.cnts()
	c.totalMOAs(mapping.AmountToPay)
	c.taxGroups(v.Taxes, taxType, sectionSummary)
}

func (c *composer) invoicLine(i int, taxType string) {
	l, rest := &c.doc.Lines[i], model.LineDetailOf(&c.doc.Lines[i])
	c.linGroup(i, batchNumbers(l))
	c.lineQTYs(l, c.preferred(roles.Quantities, "invoiced", "47"))
	c.ali(rest)
	c.lineDTMs(l)
	c.serialGINs(&rest.Serials)
	c.gins(rest.Identifiers)
	c.lineFTXs(rest)
	c.lineMOAs(l)
	c.pats(rest.Terms)
	c.pris(l)
	c.lineRFFs(l)
	c.locs(rest.Locations)
	c.lineTAXs(l, taxType)
	c.nads(rest.Parties, false)
	c.alcs(rest.AllowanceCharges, taxType)
}

func (c *composer) lineDTMs(l *model.Line) {
	rest := model.LineDetailOf(l)
	c.dtmOfDay("best_before", &l.BestBefore, rest.Dates)
	c.dtmOfDay("expiry", &rest.Expiry, rest.Dates)
	c.dtms(rest.Dates)
}

func (c *composer) lineFTXs(rest *model.LineDetail) {
	c.ftxs(rest.Texts)
	for i := range rest.Attributes {
		a := &rest.Attributes[i]
		c.add(a, "FTX", "ACF", "", "", composite{&a.Name, &a.Value})
	}
}

func (c *composer) lineMOAs(l *model.Line) {
	rest := model.LineDetailOf(l)
	if l.NetAmount.Valid() {
		c.add(&l.NetAmount, "MOA", composite{c.preferred(roles.Amounts, "line_net", "203"), &l.NetAmount, &rest.NetAmountCurrency})
	}
	c.moas(rest.Amounts)
}

func (c *composer) pris(l *model.Line) {
	if l.Price.Valid() {
		c.add(&l.Price, "PRI", composite{c.preferred(roles.Prices, "net", "AAA"), &l.Price, "", "", &l.PriceBasis, &l.PriceUnit})
	}
	prices := model.LineDetailOf(l).Prices
	for i := range prices {
		p := &prices[i]
		if q, ok := c.qualifier(roles.Prices, p.Role, &p.Qualifier); ok {
			c.add(p, "PRI", composite{q, &p.Price, &p.Type, &p.Specification, &p.Basis, &p.Unit})
		}
	}
}

// hasOwnTax reports whether the line has a category or rate that its list of taxes does not repeat.
func hasOwnTax(l *model.Line) bool {
	return (l.TaxCategory != "" || l.TaxRate.Valid()) && !slices.ContainsFunc(model.LineDetailOf(l).Taxes, func(t model.Tax) bool {
		return t.Category == l.TaxCategory && t.Rate == l.TaxRate
	})
}

func (c *composer) lineTAXs(l *model.Line, taxType string) {
	if hasOwnTax(l) {
		c.rateTAX(&l.TaxCategory, &l.TaxRate, taxType)
	}
	c.taxGroups(model.LineDetailOf(l).Taxes, taxType, sectionLines)
}

func (c *composer) rateTAX(category *string, rate *model.Number, taxType string) {
	c.add(rate, "TAX", "7", taxType, "", "", composite{"", "", "", rate}, category)
}

// taxGroups writes a TAX group for each tax. Outside the summary, D.96A allows only one MOA in the group, so the basis
// goes into the TAX segment.
func (c *composer) taxGroups(list []model.Tax, taxType string, in section) {
	for i := range list {
		t := &list[i]
		inSegment := in != sectionSummary
		c.add(t, "TAX", orDefault(&t.Function, "7"), orDefault(&t.Type, taxType), &t.Account, onlyIf(inSegment, &t.Basis),
			composite{"", "", "", &t.Rate}, &t.Category, &t.PartyID)
		if !inSegment {
			c.moa("125", &t.Basis)
		}
		c.moa("124", &t.Amount)
		c.moas(t.Amounts)
	}
}

// exemptionFTX writes the reason for a tax exemption. A message has one reason for all its exempt categories.
func (c *composer) exemptionFTX(taxes []model.Tax) {
	if slices.ContainsFunc(c.doc.Detail.Texts, func(t model.Text) bool { return t.Role == "exemption_reason" }) {
		return
	}
	if i := slices.IndexFunc(taxes, func(t model.Tax) bool { return t.Exemption+t.ExemptionCode != "" }); i >= 0 {
		t := &taxes[i]
		c.ftx(&t.Exemption, "AGM", &t.ExemptionCode, &t.Exemption, "")
	}
}

func (c *composer) moa(qualifier string, amount *model.Number) {
	if amount.Valid() {
		c.add(amount, "MOA", composite{qualifier, amount})
	}
}

func (c *composer) moas(list []model.Amount) {
	for i := range list {
		a := &list[i]
		if q, ok := c.qualifier(roles.Amounts, a.Role, &a.Qualifier); ok {
			c.add(a, "MOA", composite{q, &a.Amount, &a.Currency})
		}
	}
}

// totalMOAs writes the amounts of the summary, with the given qualifier for the amount due.
func (c *composer) totalMOAs(payable string) {
	t := &c.doc.Totals
	c.moa(c.preferred(roles.Totals, "lines", "79"), &t.Lines)
	c.moa(c.preferred(roles.Totals, "allowances", "260"), &t.Allowances)
	c.moa(c.preferred(roles.Totals, "charges", "259"), &t.Charges)
	c.moa(c.preferred(roles.Totals, "tax_exclusive", "125"), &t.TaxExclusive)
	c.moa(c.preferred(roles.Totals, "tax", "124"), &t.Tax)
	c.moa(c.preferred(roles.Totals, "tax_inclusive", "77"), &t.TaxInclusive)
	if !slices.ContainsFunc(c.doc.Detail.Amounts, func(a model.Amount) bool { return a.Qualifier == "113" }) {
		c.moa(c.preferred(roles.Totals, "prepaid", "113"), &t.Prepaid) // otherwise it is the sum of those instalments
	}
	c.moa(c.preferred(roles.Totals, "rounding", "165"), &t.Rounding)
	c.moa(c.preferred(roles.Totals, "payable", payable), &t.Payable)
	c.moas(c.doc.Detail.Amounts)
}

// pai writes the means of payment. A message has at most one.
func (c *composer) pai(means []string) {
	if len(means) > 0 {
		c.add(&means[0], "PAI", composite{"", "", &means[0]})
	}
}

// cux writes the document's currency, with the exchange rate and target currency if the list has them.
func (c *composer) cux(list []model.Currency) {
	d := c.doc
	if d.Currency == "" {
		return
	}
	own := &model.Currency{}
	if i := slices.IndexFunc(list, func(k model.Currency) bool { return k.Code == d.Currency }); i >= 0 {
		own = &list[i]
	}
	function := "4" // 6343: invoicing currency
	if d.Class != model.ClassInvoice {
		function = "9" // order currency
	}
	target := composite{}
	if i := slices.IndexFunc(list, func(k model.Currency) bool { return k.Usage == "3" && k.Code != d.Currency }); i >= 0 {
		target = composite{"3", &list[i].Code, &list[i].Function, &list[i].Base}
	}
	c.add(&d.Currency, "CUX", composite{"2", &d.Currency, orDefault(&own.Function, function), &own.Base}, target, &own.Rate, &own.Market)
}

// hasDueDate reports whether the document's dates or the terms state its due date.
func (c *composer) hasDueDate(terms []model.PaymentTerm) bool {
	d := c.doc
	return hasDay(d.Detail.Dates, "due", d.DueDate) ||
		slices.ContainsFunc(terms, func(t model.PaymentTerm) bool { return hasDay(t.Dates, "due", d.DueDate) })
}

func (c *composer) duePAT(terms []model.PaymentTerm) {
	if due := &c.doc.DueDate; *due != "" && !c.hasDueDate(terms) {
		c.add(due, "PAT", "3") // 4279: fixed date
		c.dtmOfDay("due", due, nil)
	}
}

func (c *composer) pats(list []model.PaymentTerm) {
	for i := range list {
		t := &list[i]
		var text, period composite
		if t.Code+t.Text != "" {
			text = append(composite{orDefault(&t.Code, "ZZZ"), "", ""}, c.split(&t.Text, 35, 2)...)
		}
		if t.Count != "" { // by default, days after the invoice date
			period = composite{orDefault(&t.Event, "5"), orDefault(&t.Relation, "3"), orDefault(&t.Period, "D"), &t.Count}
		} else {
			period = composite{&t.Event, &t.Relation, &t.Period}
		}
		c.add(t, "PAT", orDefault(&t.Type, "1"), text, period)
		c.dtms(t.Dates)
		if t.Percent.Valid() {
			kind := map[string]string{mapping.TermDiscount: "12", mapping.TermPenalty: "15"}[t.Type]
			c.add(&t.Percent, "PCD", composite{orDefault(&t.Of, cmp.Or(kind, "7")), &t.Percent})
		}
		c.moas(t.Amounts)
	}
}

func (c *composer) alcs(list []model.AllowanceCharge, taxType string) {
	for i := range list {
		a := &list[i]
		kind, rateKind := "A", "1"
		if a.Charge {
			kind, rateKind = "C", "2"
		}
		var number, service any = "", &a.Code // 5189 has numeric codes, and 7161 has letters
		switch {
		case a.Code == "95" && !a.Charge:
			service = derived(&a.Code, "DI")
		case model.IsDigits(a.Code):
			number, service = &a.Code, ""
		}
		c.add(a, "ALC", kind, composite{"", number}, &a.Settlement, &a.Sequence, append(composite{service, "", ""}, c.split(&a.Reason, 35, 2)...))
		if a.Quantity.Valid() {
			c.add(&a.Quantity, "QTY", composite{"1", &a.Quantity, &a.Unit})
		}
		if a.Percent.Valid() {
			c.add(&a.Percent, "PCD", composite{"3", &a.Percent})
		}
		c.moa("8", &a.Amount)
		c.moa("25", &a.Basis)
		c.moas(a.Amounts)
		if a.Rate.Valid() {
			c.add(&a.Rate, "RTE", composite{rateKind, &a.Rate, &a.RateBasis, &a.RateUnit})
		}
		if a.TaxCategory != "" || a.TaxRate.Valid() {
			c.rateTAX(&a.TaxCategory, &a.TaxRate, taxType)
		}
	}
}
