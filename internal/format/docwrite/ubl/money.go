package ubl

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// amount writes an amount in the document's currency.
func (o *out) amount(name string, n model.Number) {
	o.x.number(name, n, "currencyID", o.d.Currency)
}

// allowance writes BG-20 and BG-21 of the document (line < 0), BG-27 and BG-28 of a line.
func (o *out) allowance(a *model.AllowanceCharge, line int) {
	x := o.x
	amount, _ := amounts.AmountOf(a)
	if !amount.Valid() {
		o.add(LeftOut, "BG-20", line, "an allowance or charge without an amount")
		return
	}
	code, reason := a.Code, a.Reason
	if !a.Charge && !slices.Contains(allowanceCodes, code) || a.Charge && !chargeLike(code) {
		if reason == "" {
			reason = code
		} else if code != "" {
			o.add(LeftOut, "BT-98", line, "the allowance or charge code "+code+", because it is not in the EN 16931 code list")
		}
		code = ""
	}
	if code == "" && reason == "" {
		o.add(Missing, "BT-97", line, "the reason for an allowance or charge")
	}
	x.group("AllowanceCharge", func() {
		x.leaf("ChargeIndicator", strconv.FormatBool(a.Charge))
		x.leaf("AllowanceChargeReasonCode", code)
		x.leaf("AllowanceChargeReason", reason)
		x.number("MultiplierFactorNumeric", a.Percent)
		o.amount("Amount", amount)
		o.amount("BaseAmount", a.Basis)
		if line < 0 {
			o.category("TaxCategory", a.TaxCategory, a.TaxRate, "BT-95", line, nil)
		}
	})
}

// allowanceCodes are those of UNTDID 5189 that EN 16931 takes (BR-CL-19).
var allowanceCodes = []string{"41", "42", "60", "62", "63", "64", "65", "66", "67", "68", "70", "71", "88", "95", "100", "102", "103", "104", "105"}

// chargeLike reports whether a code can be one of UNTDID 7161 (BR-CL-20).
func chargeLike(code string) bool {
	if len(code) < 2 || len(code) > 3 {
		return false
	}
	for i := 0; i < len(code); i++ {
		if code[i] < 'A' || code[i] > 'Z' {
			return false
		}
	}
	return true
}

// taxes writes BG-23, and BT-111 where the tax is said in another currency too.
func (o *out) taxes() {
	x := o.x
	if !o.calc.Totals.Tax.Valid() && o.foreignTotal("tax") == nil {
		return
	}
	if len(o.calc.Taxes) == 0 { // BR-CO-18
		o.tell(Missing, "BG-23", "the tax breakdown")
	}
	x.group("TaxTotal", func() {
		o.total("TaxAmount", o.calc.Totals.Tax, o.foreignTotal("tax"))
		for i := range o.calc.Taxes {
			t := &o.calc.Taxes[i]
			amount, derived := amounts.TaxAmountOf(t)
			if !amount.Valid() {
				o.tell(LeftOut, "BG-23", "a tax without an amount")
				continue
			}
			if derived {
				o.tell(Derived, "BT-117", "the amount of a tax, calculated from its taxable amount and rate")
			}
			if scheme := o.schemeOf(t); scheme != "VAT" {
				o.tell(Missing, "BT-119", "a VAT rate, because the tax is of type %s and EN 16931 covers only VAT", scheme)
			}
			x.group("TaxSubtotal", func() {
				if !t.Basis.Valid() {
					o.tell(Missing, "BT-116", "the taxable amount")
				}
				o.amount("TaxableAmount", t.Basis)
				o.amount("TaxAmount", amount)
				o.category("TaxCategory", t.Category, t.Rate, "BT-118", -1, t)
			})
		}
	})
	currency := o.invoice.TaxCurrency
	if currency == "" || currency == o.d.Currency {
		return
	}
	for i := range o.d.Detail.Amounts {
		if a := &o.d.Detail.Amounts[i]; a.Role == "tax_in_tax_currency" && a.Amount.Valid() {
			x.group("TaxTotal", func() { x.number("TaxAmount", a.Amount, "currencyID", currency) })
			return
		}
	}
	o.tell(Missing, "BT-111", "the tax total in %s", currency)
}

// category writes a tax category. A rate above zero without a category is S, and where
// there is no other tax than one, that is it.
func (o *out) category(name, category string, rate model.Number, term string, line int, of *model.Tax) {
	x := o.x
	if category == "" && !rate.Valid() {
		if only := amounts.OnlyTax(o.invoice); only != nil {
			category, rate = only.Category, only.Rate
			o.add(Derived, term, line, "the tax category and rate, taken from the only tax in the document")
		}
	}
	if category == "" {
		if rate.Sign() > 0 {
			category = "S" // UNTDID 5305: standard rate, of which EN 16931 has any number
			o.add(Derived, term, line, "the tax category, set to S because the rate is above zero")
		} else {
			o.add(Missing, term, line, "the tax category")
		}
	}
	if (category != "" || of != nil) && category != "O" && !rate.Valid() { // BR-48, BR-S-05
		o.add(Missing, rateTerms[term], line, "the tax rate")
	}
	x.must(name, func() {
		x.leaf("ID", category)
		if category != "O" { // BR-O-05: what is outside of tax has no rate
			x.number("Percent", rate)
		}
		if of != nil && needsReason(category) {
			o.reason(of)
		}
		x.group("TaxScheme", func() { x.leaf("ID", o.schemeOf(of)) })
	})
}

// rateTerms are the terms of a rate beside those of its category.
var rateTerms = map[string]string{"BT-95": "BT-96", "BT-118": "BT-119", "BT-151": "BT-152"}

// schemeOf gives the kind of tax: VAT, which lines do not name, unless the document has
// another alone.
func (o *out) schemeOf(t *model.Tax) string {
	if t == nil {
		return amounts.TypeOfTaxes(o.calc.Taxes)
	}
	return cmp.Or(t.Type, "VAT")
}

// needsReason reports whether a category of UNTDID 5305 has a reason why no tax is due
// (BR-AE-10, BR-E-10, BR-G-10, BR-IC-10, BR-O-10).
func needsReason(category string) bool {
	switch category {
	case "AE", "E", "G", "K", "O":
		return true
	}
	return false
}

// reason writes BT-120 and BT-121: the tax's own, else what the document says of all,
// FTX+AGM.
func (o *out) reason(t *model.Tax) {
	code, text := t.ExemptionCode, t.Exemption
	for _, s := range o.texts(whyNoTax) {
		if code == "" && text == "" {
			code, text = s.Code, s.Text
		}
	}
	if code == "" && text == "" {
		o.tell(Missing, "BT-120", "the exemption reason for tax category %s", t.Category)
	}
	o.x.leaf("TaxExemptionReasonCode", code)
	o.x.leaf("TaxExemptionReason", text)
}

// totals writes BG-22.
func (o *out) totals() {
	o.x.group("LegalMonetaryTotal", func() {
		o.total("LineExtensionAmount", o.calc.Totals.Lines, o.foreignTotal("lines"))
		o.total("TaxExclusiveAmount", o.calc.Totals.TaxExclusive, o.foreignTotal("tax_exclusive"))
		o.total("TaxInclusiveAmount", o.calc.Totals.TaxInclusive, o.foreignTotal("tax_inclusive"))
		o.total("AllowanceTotalAmount", o.calc.Totals.Allowances, o.foreignTotal("allowances"))
		o.total("ChargeTotalAmount", o.calc.Totals.Charges, o.foreignTotal("charges"))
		o.total("PrepaidAmount", o.calc.Totals.Prepaid, o.foreignTotal("prepaid"))
		o.total("PayableRoundingAmount", o.calc.Totals.Rounding, o.foreignTotal("rounding"))
		o.total("PayableAmount", o.calc.Totals.Payable, o.foreignPayable())
	})
}
