package docwrite

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
)

// This file lists every way in which the document that was read back may differ from the input. A field that is not
// mentioned here, including any that is added to the model later, must come back equal.

// ignored fields describe the message that a document was received in, or the way in which a value was spelled there.
var ignored = set(`Document.ID Document.MessageType Document.LineCount Document.PackageCount Document.Test Detail.Findings
	Detail.Validation Date.Raw Date.Format Identifier.Raw Currency.Raw AllowanceCharge.RawCode Invoice.RawType Order.RawType LineDetail.RawUnit
	Package.HierarchyID Package.HierarchyParent Package.SSCCValid PackageDetail.RawLevel`)

// unwritable fields hold values whose place and meaning are unknown.
var unwritable = set(`Document.Segments Detail.Other Detail.Unmapped LineDetail.Other LineDetail.Unmapped
	PackageDetail.Other PackageDetail.Unmapped`)

// defaulted fields get a value from the writer if the input has none, because the format requires one.
var defaulted = set(`Document.TypeCode Document.Function Name.ID Name.Name Line.No Identifier.Scheme
	Party.Qualifier Reference.Qualifier Date.Qualifier Amount.Qualifier Quantity.Qualifier Price.Qualifier Text.Subject
	Party.Role Reference.Role Date.Role Amount.Role Quantity.Role Price.Role Text.Role
	Account.Qualifier Contact.Function Measure.Purpose Transport.Stage DeliveryTerms.Function Tax.Function Tax.Type
	Currency.Usage Currency.Function PaymentTerm.Type PaymentTerm.Event PaymentTerm.Relation PaymentTerm.Period PaymentTerm.Of
	Package.Level PackageDetail.Marking`)

// hashTotal is the qualifier of an X12 control total, which belongs to the message that it was computed for.
const hashTotal = "CTT02"

// synonyms maps the units that UN/ECE Recommendations 20 and 21 prescribe for UBL to their usual codes in EDI.
var synonyms = map[string]string{"H87": "PCE", "XBG": "BG", "XBX": "BX", "XCT": "CT", "XPK": "PK"}

// equal compares two leaves. Numbers are equal if their values are, because X12 fixes the scale of some amounts.
func equal(key string, want, got reflect.Value) bool {
	switch w := want.Interface().(type) {
	case model.Number:
		return same(w, got.Interface().(model.Number))
	case string:
		g := got.String()
		return w == g || strings.HasSuffix(key, "Unit") && cmp.Or(synonyms[w], w) == cmp.Or(synonyms[g], g)
	}
	return reflect.DeepEqual(want.Interface(), got.Interface())
}

func same(a, b model.Number) bool {
	return a.Valid() == b.Valid() && a.Decimal().Equal(b.Decimal())
}

// implies reports whether a value or list entry that the input lacks follows from the input or is a default.
func (c *comparison) implies(key string, got reflect.Value) bool {
	d, l := c.doc, c.line
	text := ""
	if got.Kind() == reflect.String {
		text = got.String()
	}
	switch key {
	case "Document.OrderReference", "Line.OrderReference": // from the lines, the references or the header
		return key == "Document.OrderReference" || text == d.OrderReference || text == c.read.OrderReference && d.OrderReference == ""
	case "Document.DueDate", "Despatch.DespatchDate", "Despatch.EstimatedDelivery", "Order.RequestedDelivery",
		"Line.Batch", "Line.BestBefore", "LineDetail.Expiry", "Line.Ordered", "Party.TaxID", "Tax.Exemption", "Tax.ExemptionCode":
		return true // the reader copies these from a list, whose entries are compared themselves
	case "Totals.Lines", "Totals.Allowances", "Totals.Charges", "Totals.TaxExclusive", "Totals.Tax", "Totals.TaxInclusive",
		"Totals.Payable", "Line.NetAmount", "Tax.Basis", "Tax.Amount", "AllowanceCharge.Amount":
		return true // calculated from stated values, and verified by the reader's checks
	case "Line.TaxCategory", "Line.TaxRate", "AllowanceCharge.TaxCategory", "AllowanceCharge.TaxRate", "Tax.Category", "Invoice.Taxes":
		return c.standard == model.FormatUBL && (key != "Invoice.Taxes" || len(d.Detail.Invoice.Taxes) == 0)
	case "Batch.Unit", "Schedule.Unit":
		return cmp.Or(synonyms[text], text) == cmp.Or(synonyms[l.Unit], l.Unit)
	case "Price.Basis", "Price.Unit": // UBL has one basis for the net and the gross price
		return c.standard == model.FormatUBL
	case "Package.Quantity":
		return got.Interface().(model.Number).String() == "1"
	case "AllowanceCharge.Code", "PaymentTerm.Code":
		return text == "ZZZZ" || text == "ZZZ" // mutually defined
	case "Detail.References": // the N9 that an 850 needs in front of its notes
		r := got.Interface().(model.Reference)
		return c.standard == model.FormatX12 && len(d.Detail.Texts) > 0 && r.Qualifier == "L1" && r.Number == "NOTES"
	case "LineDetail.Quantities": // the number of inner packs
		q := got.Interface().(model.Quantity)
		return q.Qualifier == "PO401" && q.Role == "information"
	case "Invoice.PaymentMeans":
		return text == "1" // not defined
	}
	return defaulted[key]
}

// repeats reports whether an entry of a list says no more than the other fields of the input do. Formats differ in
// which of these repetitions they have.
func (c *comparison) repeats(key string, entry any) bool {
	d, l := c.doc, c.line
	switch e := entry.(type) {
	case *model.Date:
		return c.repeatsDate(key, e)
	case *model.Reference:
		plain := e.Line+e.Version+e.Text == "" && len(e.Also)+len(e.Dates) == 0
		return plain && key == "Detail.References" && e.Role == "order" && c.orders[e.Number] ||
			plain && l != nil && e.Role == "batch" && e.Number == l.Batch
	case *model.Quantity: // recalculated for each message
		return key == "Detail.Counts" && (e.Role == "lines" || e.Role == "levels" || e.Qualifier == hashTotal)
	case *model.Currency:
		own := e.Code == d.Currency || d.Detail.Invoice != nil && e.Code == d.Detail.Invoice.TaxCurrency
		usual := slices.Contains([]string{"", "2", "6"}, e.Usage) && slices.Contains([]string{"", "4", "9"}, e.Function)
		return e.Code != "" && own && usual && !e.Rate.Valid() && !e.Base.Valid() && e.Market == ""
	case *model.PaymentTerm: // only the due date
		bare := model.PaymentTerm{Type: e.Type, Dates: e.Dates}
		return l == nil && (e.Type == "1" || e.Type == "3") && reflect.DeepEqual(*e, bare) && len(e.Dates) == 1 &&
			c.repeatsDate("PaymentTerm.Dates", &e.Dates[0])
	case *model.Text:
		return e.Role == "specification" || e.Role == "exemption_reason" && d.Detail.Invoice != nil &&
			slices.ContainsFunc(d.Detail.Invoice.Taxes, func(t model.Tax) bool { return t.Exemption == e.Text && t.ExemptionCode == e.Code })
	case *model.Tax: // X12 states the total tax as a tax of type TX
		return (key == "Invoice.Taxes" || key == "Order.Taxes") && e.Amount.Valid() && same(e.Amount, d.Totals.Tax) &&
			reflect.DeepEqual(*e, model.Tax{Function: e.Function, Type: "TX", Amount: e.Amount})
	case *model.NamedLocation: // the place of delivery of a schedule
		return key == "LineDetail.Locations" && e.Qualifier == "7" && e.Name == "" && e.ID.Value != "" &&
			slices.ContainsFunc(l.Detail.Schedules, func(s model.Schedule) bool { return s.Location.Value == e.ID.Value })
	case *model.AllowanceCharge:
		return l != nil && isPriceDiscount(l, e)
	}
	return false
}

func (c *comparison) repeatsDate(key string, date *model.Date) bool {
	d, day := c.doc, ""
	despatch, order := cmp.Or(d.Detail.Despatch, &model.Despatch{}), cmp.Or(d.Detail.Order, &model.Order{})
	switch l := c.line; {
	case l == nil && (key == "Detail.Dates" || key == "PaymentTerm.Dates" && date.Role == "due"):
		day = map[string]string{"issue": d.IssueDate, "due": d.DueDate, "despatch": despatch.DespatchDate,
			"estimated_delivery": despatch.EstimatedDelivery, "requested_delivery": order.RequestedDelivery}[date.Role]
	case key == "LineDetail.Dates" && date.Role == "best_before":
		day = l.BestBefore
	case key == "LineDetail.Dates" && date.Role == "expiry":
		day = l.Detail.Expiry
	}
	midnight := date.Role == "issue" && date.Value == day+"T00:00" // an 856 must have a time
	return day != "" && (date.Value == day || midnight) && date.End+date.Zone == ""
}

// isPriceDiscount reports whether a is only the difference between the gross and net prices of the line.
func isPriceDiscount(l *model.Line, a *model.AllowanceCharge) bool {
	if len(a.Amounts) != 1 || a.Amounts[0].Role != "price_discount" || !reflect.DeepEqual(*a, model.AllowanceCharge{Amounts: a.Amounts}) {
		return false
	}
	return slices.ContainsFunc(l.Detail.Prices, func(p model.Price) bool {
		return p.Role == "gross" && p.Price.Decimal().Sub(l.Price.Decimal()).Equal(a.Amounts[0].Amount.Decimal())
	})
}

// restate adds values of the input to the document that was read back if that document expresses them in another way.
func (c *comparison) restate() {
	want, got := c.doc, c.read
	if want.Issuer == (model.Identifier{}) { // it follows from the parties
		got.Issuer = want.Issuer
	}
	if fromEnvelope(got.Issuer) { // the placeholder that the message was verified with
		c.report(&want.Issuer, draft.Missing, "in %s the issuer is identified by the id of its party, which has none; give the "+
			"%s the id %s, or remove this field", c.title, msgtype.ClassOf(want.Class).Issuers[0], quote(want.Issuer.Value))
		got.Issuer = want.Issuer
	}
	if c.standard == model.FormatUBL && want.Function == "9" { // every UBL document is an original
		got.Function = want.Function
	}
	for i := range min(len(want.Lines), len(got.Lines)) {
		c.restateLine(&want.Lines[i], &got.Lines[i])
	}
	for i := range min(len(want.Packages), len(got.Packages)) { // a package that was listed below the line it contains
		if w := want.Packages[i].Detail; w != nil && w.Line > 0 && w.Line <= len(got.Lines) && got.Lines[w.Line-1].Package == i+1 {
			rest := *cmp.Or(got.Packages[i].Detail, &model.PackageDetail{})
			rest.Line, got.Packages[i].Detail = w.Line, &rest
		}
	}
	c.restateParties()
	if c.standard == model.FormatX12 {
		c.restateTotals()
		for i := range min(len(want.Packages), len(got.Packages)) {
			restateTare(&want.Packages[i], &got.Packages[i])
		}
	}
}

// restateTare accounts for several cartons that form one outer package. An 856 states them like a pallet of those cartons.
func restateTare(want, got *model.Package) {
	if want.Type == got.Type || got.Type != "PX" || got.Quantity.Valid() || got.Detail == nil {
		return
	}
	rest := *got.Detail
	i := slices.IndexFunc(rest.Quantities, func(q model.Quantity) bool { return q.Role == "packages" })
	if i < 0 {
		return
	}
	got.Type, got.Quantity = rest.Quantities[i].Unit, rest.Quantities[i].Quantity
	rest.Quantities = slices.Concat(rest.Quantities[:i], rest.Quantities[i+1:])
	got.Detail = &rest
}

func (c *comparison) restateLine(want, got *model.Line) {
	if want.OrderReference == c.read.OrderReference {
		got.OrderReference = cmp.Or(got.OrderReference, want.OrderReference)
	}
	if c.standard == model.FormatX12 && !got.NetAmount.Valid() {
		got.NetAmount = got.ImpliedAmount()
	}
	if !got.PriceBasis.Valid() && want.PriceBasis.Decimal().Equal(decimal.NewFromInt(1)) {
		got.PriceBasis = want.PriceBasis
	}
	if got.PriceUnit == "" && want.PriceUnit == want.Unit {
		got.PriceUnit = want.PriceUnit
	}
	// The readers move a single lot without a quantity to the fields of its line.
	if rest := *cmp.Or(got.Detail, &model.LineDetail{}); want.Detail != nil && len(want.Detail.Batches) == 1 && rest.Batches == nil {
		b := model.Batch{Number: got.Batch, BestBefore: got.BestBefore, Expiry: rest.Expiry}
		if len(want.Detail.Serials) == 0 {
			b.Serials, rest.Serials = rest.Serials, nil
		}
		rest.Batches, got.Detail = []model.Batch{b}, &rest
	}
}

// restateParties accounts for an electronic address that is the party's identifier, and for the references that UBL
// attaches to the buyer.
func (c *comparison) restateParties() {
	want, got := &c.doc.Detail, &c.read.Detail
	got.Parties, got.References = slices.Clone(got.Parties), slices.Clip(got.References)
	for i := range got.Parties {
		g := &got.Parties[i]
		at := slices.IndexFunc(want.Parties, func(p model.Party) bool { return p.Role == g.Role && p.ID.Value == g.ID.Value })
		if at < 0 {
			continue
		}
		w := &want.Parties[at]
		if e := cmp.Or(w.Endpoint, g.Endpoint); e.Value == g.ID.Value && e.Scheme == g.ID.Scheme {
			g.Endpoint = w.Endpoint
		}
		if c.standard != model.FormatUBL {
			continue
		}
		g.References = slices.DeleteFunc(slices.Clone(g.References), func(r model.Reference) bool {
			equal := func(o model.Reference) bool { return o.Role == r.Role && o.Number == r.Number }
			inHeader := slices.ContainsFunc(want.References, equal)
			if inHeader {
				got.References = append(got.References, r)
			}
			return inHeader && !slices.ContainsFunc(w.References, equal)
		})
	}
}

// restateTotals calculates the totals that X12 has no place for. The partner can do the same, so a stated total is not
// lost if it equals the calculated one.
func (c *comparison) restateTotals() {
	got := c.read
	var adjustments []model.AllowanceCharge
	var taxes []model.Tax
	if v := got.Detail.Invoice; v != nil {
		adjustments, taxes = v.AllowanceCharges, v.Taxes
	} else if v := got.Detail.Order; v != nil {
		adjustments, taxes = v.AllowanceCharges, v.Taxes
	}
	var lines, allowances, charges, tax decimal.Decimal
	for i := range got.Lines {
		lines = lines.Add(got.Lines[i].NetAmount.Decimal())
	}
	for _, a := range adjustments {
		if a.Charge {
			charges = charges.Add(a.Amount.Decimal())
		} else {
			allowances = allowances.Add(a.Amount.Decimal())
		}
	}
	for _, t := range taxes {
		tax = tax.Add(t.Amount.Decimal())
	}
	w, g := &c.doc.Totals, &got.Totals
	for _, total := range []struct {
		want, got  *model.Number
		calculated decimal.Decimal
	}{
		{&w.Lines, &g.Lines, lines}, {&w.Allowances, &g.Allowances, allowances}, {&w.Charges, &g.Charges, charges},
		{&w.TaxExclusive, &g.TaxExclusive, lines.Sub(allowances).Add(charges)}, {&w.Tax, &g.Tax, tax},
		{&w.TaxInclusive, &g.TaxInclusive, g.Payable.Decimal()},
		{&w.Prepaid, &g.Prepaid, decimal.Zero}, {&w.Rounding, &g.Rounding, decimal.Zero},
	} {
		if total.want.Valid() && !total.got.Valid() {
			*total.got = model.NumberOf(total.calculated)
		}
	}
}
