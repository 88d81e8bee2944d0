package ubl

import (
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/documents"
)

// maxRounding is the greatest difference in the amount due that is attributed to rounding.
var maxRounding = decimal.New(5, -2)

// balance makes the totals add up (BR-CO-10 to BR-CO-16) where it can; verify remarks on the rest. It never changes a
// line, a tax or the amount due.
func (o *out) balance() {
	if o.mixedCurrencies() || o.recalculate() {
		return
	}
	if o.itemise(); !o.recalculate() {
		o.absorbRounding()
	}
}

// absorbRounding attributes a small difference in the amount due to rounding, unless a rounding amount is stated. It
// reports whether the amount due then follows from the other totals.
func (o *out) absorbRounding() bool {
	s := &o.sums
	if same(s.payable, s.due()) {
		return true
	}
	gap := s.payable.Decimal().Sub(s.due().Decimal())
	if s.rounding.Valid() || gap.Abs().GreaterThan(maxRounding) {
		return false
	}
	s.rounding = documents.NumberOf(gap)
	o.tell(Derived, "BT-114", "the rounding amount %s, by which the amount due differs from the other totals", s.rounding)
	return true
}

// equation is a total with the calculation that it must equal.
type equation struct {
	term, name, formula string
	total               *documents.Number
	calculate           func() documents.Number
}

// equations returns the equations of o.sums. Each depends only on those before it.
func (o *out) equations() []equation {
	s := &o.sums
	allowances, charges := o.sumAllowances()
	return []equation{
		{"BT-106", "the line total", "the sum of the lines", &s.lines, o.sumLines},
		{"BT-107", "the allowance total", "the sum of the allowances", &s.allowances, func() documents.Number { return allowances }},
		{"BT-108", "the charge total", "the sum of the charges", &s.charges, func() documents.Number { return charges }},
		{"BT-109", "the total without tax", "lines minus allowances plus charges", &s.exclusive, s.net},
		{"BT-110", "the tax total", "the sum of the tax breakdown", &s.tax, func() documents.Number {
			if sum := o.sumTaxes(); sum.Valid() {
				return sum
			}
			return s.tax // the missing breakdown has its own remark
		}},
		{"BT-112", "the total with tax", "the total without tax plus the tax", &s.inclusive, s.gross},
	}
}

// recalculate replaces the subtotals that contradict their parts, provided that the parts add up to the amount due.
// Message guides define subtotals in different ways; some include the allowances of the lines, for example. It reports
// whether the totals now add up.
func (o *out) recalculate() bool {
	stated, subtotals := o.sums, o.equations()
	before := make([]documents.Number, len(subtotals))
	for i, e := range subtotals {
		if before[i] = *e.total; !same(*e.total, e.calculate()) {
			*e.total = e.calculate()
		}
	}
	if !o.absorbRounding() {
		o.sums = stated
		return false
	}
	for i, e := range subtotals {
		if !same(before[i], *e.total) {
			o.tell(Derived, e.term, "%s, calculated as %s in place of %s, so that the totals add up to the amount due",
				e.name, e.formula, orZero(before[i]))
		}
	}
	return true
}

// itemise adds an allowance or charge for a total that the document states without listing any.
func (o *out) itemise() {
	allowances, charges := o.sumAllowances()
	if !allowances.Valid() && o.sums.allowances.Sign() != 0 {
		o.adjustments = append(slices.Clip(o.adjustments), documents.AllowanceCharge{Amount: o.sums.allowances})
		o.tell(Derived, "BG-20", "an allowance for the stated allowance total")
	}
	if !charges.Valid() && o.sums.charges.Sign() != 0 {
		o.adjustments = append(slices.Clip(o.adjustments), documents.AllowanceCharge{Charge: true, Amount: o.sums.charges})
		o.tell(Derived, "BG-21", "a charge for the stated charge total")
	}
}

// same reports whether two amounts are equal when rounded to two decimal places. An absent amount is zero.
func same(a, b documents.Number) bool { return a.Decimal().Round(2).Equal(b.Decimal().Round(2)) }

func orZero(n documents.Number) documents.Number { return documents.NumberOf(n.Decimal()) }
