package ubl

import (
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// audit receives every value that the writer emits, and checks BR-CO-10 to BR-CO-17 on those alone. No derivation can
// therefore produce a contradiction without a remark.
type audit struct {
	totals                     map[string]decimal.Decimal // the children of LegalMonetaryTotal
	lines, allowances, charges decimal.Decimal
	charge                     bool // the ChargeIndicator of the current AllowanceCharge

	tax       decimal.Decimal
	taxTotals int // only the first TaxTotal is in the invoice currency
	subtotals []subtotal
}

type subtotal struct {
	basis, amount, rate model.Number
	category            string
}

// open records the start of the last aggregate in path.
func (a *audit) open(path []string) {
	switch {
	case len(path) == 1 && path[0] == "TaxTotal":
		a.taxTotals++
	case len(path) == 2 && path[0] == "TaxTotal":
		a.subtotals = append(a.subtotals, subtotal{})
	}
}

// text records an element with text inside the aggregates of path.
func (a *audit) text(path []string, name, text string) {
	switch {
	case len(path) == 1 && name == "ChargeIndicator":
		a.charge = text == "true"
	case len(path) == 3 && path[0] == "TaxTotal" && name == "ID":
		a.subtotals[len(a.subtotals)-1].category = text
	}
}

// number is like text, for a number.
func (a *audit) number(path []string, name string, n model.Number) {
	if len(path) > 1 && path[0] == "TaxTotal" {
		switch s := &a.subtotals[len(a.subtotals)-1]; name {
		case "TaxableAmount":
			s.basis = n
		case "TaxAmount":
			s.amount = n
		case "Percent":
			s.rate = n
		}
	}
	if len(path) != 1 {
		return
	}
	switch group := path[0]; {
	case group == "LegalMonetaryTotal":
		a.totals[name] = n.Decimal()
	case name == "LineExtensionAmount":
		a.lines = a.lines.Add(n.Decimal())
	case group == "TaxTotal" && a.taxTotals == 1:
		a.tax = n.Decimal()
	case group == "AllowanceCharge" && name == "Amount" && a.charge:
		a.charges = a.charges.Add(n.Decimal())
	case group == "AllowanceCharge" && name == "Amount":
		a.allowances = a.allowances.Add(n.Decimal())
	}
}

// maxTaxDifference is just below the one currency unit that the CEN validation artefacts allow in BR-CO-17.
var maxTaxDifference = decimal.New(1, 0).Sub(decimal.New(1, -40))

// cents rounds to two decimal places as the rules do: a half goes towards positive infinity.
func cents(d decimal.Decimal) decimal.Decimal {
	if d.Exponent() >= -2 {
		return d
	}
	return amounts.Cents(model.NumberOf(d)).Decimal()
}

// verify remarks on each rule that the written amounts violate. An absent total counts as zero.
func (o *out) verify(a *audit) {
	if o.calc.MixedCurrencies {
		o.tell(Inconsistent, "BG-22", "the totals cannot be verified, because the amounts are in different currencies")
		return
	}
	t := a.totals
	expect := func(term, name string, stated decimal.Decimal, formula string, calculated decimal.Decimal) {
		if !stated.Equal(calculated) {
			o.tell(Inconsistent, term, "%s is %s, but %s is %s", name, model.NumberOf(stated), formula, model.NumberOf(calculated))
		}
	}
	expect("BT-106", "the line total", t["LineExtensionAmount"], "the rounded sum of the lines", cents(a.lines))
	allowances, allowed := t["AllowanceTotalAmount"]
	charges, charged := t["ChargeTotalAmount"]
	expect("BT-107", "the allowance total", allowances, "the rounded sum of the allowances", cents(a.allowances))
	expect("BT-108", "the charge total", charges, "the rounded sum of the charges", cents(a.charges))
	net := t["LineExtensionAmount"].Sub(allowances).Add(charges)
	if allowed || charged {
		net = cents(net)
	}
	expect("BT-109", "the total without tax", t["TaxExclusiveAmount"], "lines minus allowances plus charges", net)
	taxes := decimal.Zero
	for _, s := range a.subtotals {
		taxes = taxes.Add(s.amount.Decimal())
	}
	if len(a.subtotals) > 0 { // a missing breakdown has its own remark
		expect("BT-110", "the tax total", a.tax, "the rounded sum of the tax breakdown", cents(taxes))
	}
	expect("BT-112", "the total with tax", t["TaxInclusiveAmount"], "the rounded total without tax plus the tax",
		cents(t["TaxExclusiveAmount"].Add(a.tax)))
	due := t["TaxInclusiveAmount"]
	if prepaid, ok := t["PrepaidAmount"]; ok {
		due = cents(due.Sub(prepaid))
	}
	expect("BT-115", "the amount due", t["PayableAmount"], "the total with tax minus the prepaid amount plus rounding",
		due.Add(t["PayableRoundingAmount"]))
	for _, s := range a.subtotals {
		o.verifyTax(s)
	}
}

// verifyTax checks BR-CO-17. A missing rate or taxable amount has its own remark.
func (o *out) verifyTax(s subtotal) {
	switch untaxed := s.rate.Valid() && s.rate.Sign() == 0 || s.category == "O"; {
	case untaxed && !s.amount.Decimal().Round(0).IsZero():
		o.tell(Inconsistent, "BT-117", "a tax is %s, but its rate is zero", s.amount)
	case s.rate.Valid() && s.basis.Valid() && // like BR-CO-17, this ignores signs
		amounts.PercentOf(s.basis, s.rate).Decimal().Abs().Sub(s.amount.Decimal().Abs()).Abs().GreaterThan(maxTaxDifference):
		o.tell(Inconsistent, "BT-117", "a tax is %s, but %s %% of its taxable amount %s is %s", s.amount, s.rate, s.basis,
			s.basis.Decimal().Mul(s.rate.Decimal()).Shift(-2).StringFixed(2))
	}
}
