package ubl

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// What of dates and references is written, by their roles.
var (
	writtenDates      = []string{"issue", "invoice", "due", "tax_point", "delivery", "period", "period_start", "period_end"}
	writtenReferences = []string{
		"order", "supplier_order", "despatch_advice", "receiving_advice", "invoice", "contract", "project", "tender",
		"payment", "customer_reference", "invoiced_object", "meter", "buyer_accounting",
	}
)

// writtenAmounts are written, or are sums of what is.
var writtenAmounts = []string{"tax_in_tax_currency", "allowances_and_charges", "total", "tax", "taxable", model.ThirdPartyPayment,
	amounts.Withholding, amounts.SplitPaymentTax}

// leftOutOfDocument remarks what of the document as a whole has no place.
func (o *out) leftOutOfDocument() {
	detail := &o.d.Detail
	for i := range detail.Dates {
		if d := &detail.Dates[i]; !slices.Contains(writtenDates, d.Role) {
			o.tell(LeftOut, "", "a date of type %s", kind(d.Role, d.Qualifier))
		}
	}
	despatch := slices.ContainsFunc(detail.References, func(r model.Reference) bool { return r.Role == "despatch_advice" })
	for i := range detail.References {
		r := &detail.References[i]
		if !slices.Contains(writtenReferences, r.Role) && (r.Role != "delivery_note" || despatch) {
			o.tell(LeftOut, "", "a reference of type %s", kind(r.Role, r.Qualifier))
		}
	}
	if slices.ContainsFunc(detail.Amounts, func(a model.Amount) bool { return !slices.Contains(writtenAmounts, a.Role) }) {
		o.tell(LeftOut, "", "document-level amounts other than the totals")
	}
	if slices.ContainsFunc(o.invoice.AllowanceCharges, func(a model.AllowanceCharge) bool { return a.Rate.Valid() }) {
		o.tell(LeftOut, "", "the per-unit rate of an allowance or charge")
	}
	for i := range o.invoice.Currencies {
		c := &o.invoice.Currencies[i]
		if c.Rate.Valid() || c.Base.Valid() || c.Market != "" {
			o.tell(LeftOut, "", "the exchange rate")
		}
		if c.Code != o.d.Currency && c.Code != o.invoice.TaxCurrency {
			o.tell(LeftOut, "", "an additional currency")
		}
	}
	if len(detail.DeliveryTerms) > 0 || len(detail.Transport) > 0 || len(detail.Equipment) > 0 || len(detail.Locations) > 0 {
		o.tell(LeftOut, "", "delivery terms, transport and locations")
	}
	if len(o.invoice.InformationalCharges) > 0 {
		o.tell(LeftOut, "BG-21", "allowances and charges that do not change the totals")
	}
	if len(detail.Measures) > 0 {
		o.tell(LeftOut, "", "document-level measurements")
	}
	if len(detail.Other) > 0 || len(detail.Unmapped) > 0 {
		o.tell(LeftOut, "", "unmapped values")
	}
}

// kind names a role, else the qualifier that was sent.
func kind(role, qualifier string) string {
	if role != "" {
		return strings.ReplaceAll(role, "_", " ")
	}
	return qualifier
}

// leftOut remarks what UBL under EN 16931 has no place for.
func (o *out) leftOut(l *model.Line, rest *model.LineDetail, i int) {
	for _, f := range []struct {
		said bool
		what string
	}{
		{l.Ordered.Valid() || len(rest.Quantities) > 0, "additional quantities, such as ordered or delivered"},
		{l.Batch != "" || len(rest.Batches) > 0 || l.BestBefore != "" || rest.Expiry != "" || len(rest.Serials) > 0, "batches, best-before and expiry dates, and serial numbers"},
		{slices.ContainsFunc(rest.Items, func(id model.Identifier) bool { return !classification(id.Scheme) }), "additional item numbers"},
		{len(rest.Parties) > 0, "line-level parties"},
		{len(rest.Locations) > 0, "line-level locations"},
		{len(rest.Measures) > 0, "line-level measurements"},
		{len(rest.Other) > 0 || len(rest.Unmapped) > 0, "unmapped values of the line"},
		{len(rest.Taxes) > 0, "line tax amounts and additional line taxes, because EN 16931 has only one rate per line"},
		{len(rest.InformationalCharges) > 0, "allowances and charges that do not change the line amount"},
		{len(rest.Terms) > 0, "line-level payment terms"},
		{slices.ContainsFunc(rest.Amounts, func(a model.Amount) bool { return a.Role != "line_net" }), "additional line amounts"},
	} {
		if f.said {
			o.add(LeftOut, "", i, f.what)
		}
	}
}
