package complete

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/payment"
)

// conform removes the optional codes that EN 16931 does not list, and the trailing zeros of amounts. They remain in the
// original.
func (c *completion) conform() {
	d, v := c.d, c.d.Detail.Invoice
	d.Detail.Texts = slices.Clone(d.Detail.Texts)
	for i := range d.Detail.Texts {
		conformText(&d.Detail.Texts[i])
	}
	hasAccount := slices.ContainsFunc(d.Detail.Parties, func(p model.Party) bool { return p.Role != "buyer" && len(p.Accounts) > 0 })
	v.PaymentMeans = slices.Clone(v.PaymentMeans)
	for i, code := range v.PaymentMeans {
		v.PaymentMeans[i] = payment.StandardMeans(code) // without it, the ERP would make a transfer
	}
	v.PaymentMeans = slices.DeleteFunc(v.PaymentMeans, func(code string) bool {
		return !codelist.PaymentMeans.Has(code) || (code == "30" || code == "58") && !hasAccount // BR-61
	})
	if !slices.ContainsFunc(d.Detail.Amounts, func(a model.Amount) bool { return a.Role == "tax_in_tax_currency" && a.Amount.Valid() }) {
		v.TaxCurrency = "" // BR-53
	}
	if !codelist.TaxEventsUBL.Has(v.TaxPoint) {
		v.TaxPoint = ""
	}
	c.conformAdjustments(v.AllowanceCharges)
	for i := range d.Lines {
		rest := d.Lines[i].Detail
		if rest == nil {
			continue
		}
		c.conformAdjustments(rest.AllowanceCharges)
		rest.Origin = codelist.Country(rest.Origin)
		rest.Items = slices.DeleteFunc(slices.Clone(rest.Items), func(id model.Identifier) bool { return !codelist.Classifications.Has(id.Scheme) })
	}
	eachAmount(d, func(n *model.Number) { *n = trimmed(n.Decimal(), 2) })
}

// conformText gives a note a subject where its own number signs would be read as one (BR-CL-08).
func conformText(t *model.Text) {
	if t.Subject != "DOC" && (!codelist.SubjectsUBL.Has(t.Subject) || t.Subject == "GEN" || t.Subject == "ZZZ") {
		if t.Subject = ""; strings.Count(t.Text, "#") > 1 {
			t.Subject = "AAI" // general information
		}
	}
	if t.Role == "exemption_reason" && !codelist.Exemptions.Has(strings.ToUpper(t.Code)) {
		t.Code, t.Text = "", cmp.Or(t.Text, t.Code)
	}
}

func (c *completion) conformAdjustments(list []model.AllowanceCharge) {
	for i := range list {
		a, codes, name := &list[i], codelist.AllowanceReasons, "Allowance"
		if a.Charge {
			codes, name = codelist.ChargeReasons, "Charge"
		}
		if !codes.Has(a.Code) {
			a.Code, a.Reason = "", cmp.Or(strings.TrimSpace(a.Reason), a.Code, a.RawCode)
		}
		if a.Code == "" && a.Reason == "" && a.Amount.Valid() {
			a.Reason = name
			c.derive("BT-97", FromInvoice, "%q as the reason of one that has none", name)
		}
	}
}

// eachAmount visits the amounts that a resolved document states.
func eachAmount(d *model.Document, visit func(*model.Number)) {
	each := func(list ...*model.Number) {
		for _, n := range list {
			if n.Valid() {
				visit(n)
			}
		}
	}
	adjustments := func(list []model.AllowanceCharge) {
		for i := range list {
			each(&list[i].Amount, &list[i].Basis)
		}
	}
	t, v := &d.Totals, d.Detail.Invoice
	each(&t.Lines, &t.Allowances, &t.Charges, &t.TaxExclusive, &t.Tax, &t.TaxInclusive, &t.Prepaid, &t.Rounding, &t.Payable)
	adjustments(v.AllowanceCharges)
	for i := range v.Taxes {
		each(&v.Taxes[i].Amount, &v.Taxes[i].Basis)
	}
	d.Detail.Amounts = slices.Clone(d.Detail.Amounts)
	for i := range d.Detail.Amounts {
		each(&d.Detail.Amounts[i].Amount)
	}
	for i := range d.Lines {
		each(&d.Lines[i].NetAmount)
		adjustments(model.LineDetailOf(&d.Lines[i]).AllowanceCharges)
	}
}

// makeCreditPositive reverses the signs of a credit note with a negative total. EDIFACT and X12 senders mean a credit
// by it, but in UBL it would be a debit.
func (c *completion) makeCreditPositive() {
	t := c.d.Totals
	if !c.d.IsCredit() || cmp.Or(t.Payable.Sign(), t.TaxInclusive.Sign()) >= 0 {
		return
	}
	eachAmount(c.d, func(n *model.Number) { *n = model.Neg(*n) })
	for i := range c.d.Lines {
		l := &c.d.Lines[i]
		if l.Price.Sign() < 0 {
			l.Price = model.Neg(l.Price)
		}
		if l.Quantity.Sign()*l.NetAmount.Sign() < 0 {
			l.Quantity = model.Neg(l.Quantity)
		}
	}
	c.reversed = true
	c.derive("BG-22", FromInvoice, "the signs of all amounts, reversed because a UBL credit note is positive")
}
