package ubl

import (
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/documents"
)

// UBL requires the amount of an allowance or charge, but a message may give only a percentage or a rate per unit. Guides
// disagree on the base of such a percentage, so the reading that comes closest to the stated amounts is used.

// maxCompounded bounds the percentages that are applied in sequence.
const maxCompounded = 100

// lacksAmount reports whether the amount of a is neither stated nor follows from its own percentage and base.
func lacksAmount(a documents.AllowanceCharge) bool {
	amount, _ := amountOf(&a)
	return !amount.Valid() && !discount(&a).Valid() && (a.Percent.Valid() || a.Rate.Valid())
}

// withAmounts returns a copy of list in which each percentage has a base and each rate an amount, as far as baseOf and
// quantity provide them. The second argument of baseOf is the effect of the preceding entries.
func withAmounts(list []documents.AllowanceCharge, quantity documents.Number,
	baseOf func(a *documents.AllowanceCharge, before decimal.Decimal) documents.Number) []documents.AllowanceCharge {
	list = slices.Clone(list)
	before := decimal.Zero
	for i := range list {
		a, units := &list[i], quantity
		if a.Quantity.Valid() {
			units = a.Quantity
		}
		switch {
		case !lacksAmount(*a):
		case a.Percent.Valid():
			a.Basis = baseOf(a, before)
		case units.Valid():
			a.Amount = documents.NumberOf(a.Rate.Decimal().Mul(units.Decimal()).DivRound(orOne(a.RateBasis), 2))
		}
		if i < maxCompounded {
			before = before.Add(effectOf(list[i : i+1]))
		}
	}
	return list
}

// effectOf returns the charges in list minus its allowances.
func effectOf(list []documents.AllowanceCharge) (sum decimal.Decimal) {
	for i := range list {
		if amount, _ := amountOf(&list[i]); list[i].Charge {
			sum = sum.Add(amount.Decimal())
		} else {
			sum = sum.Sub(amount.Decimal())
		}
	}
	return sum
}

// readings returns list with its percentages applied to base in sequence, and with each applied to base itself.
func readings(list []documents.AllowanceCharge, base decimal.Decimal, quantity documents.Number) [][]documents.AllowanceCharge {
	return [][]documents.AllowanceCharge{
		withAmounts(list, quantity, func(_ *documents.AllowanceCharge, before decimal.Decimal) documents.Number {
			return documents.NumberOf(base.Add(before).Round(2))
		}),
		withAmounts(list, quantity, func(*documents.AllowanceCharge, decimal.Decimal) documents.Number {
			return documents.NumberOf(base.Round(2))
		}),
	}
}

// closest returns the reading whose effect is nearest to one of the stated effects, or the first if none is stated. It
// returns sent, in which the entries have no amount, if the stated effects show that they are only for information.
func closest(sent []documents.AllowanceCharge, all [][]documents.AllowanceCharge, stated []decimal.Decimal) []documents.AllowanceCharge {
	if len(stated) == 0 {
		return all[0]
	}
	gap := func(list []documents.AllowanceCharge) decimal.Decimal {
		effect := effectOf(list)
		least := effect.Sub(stated[0]).Abs()
		for _, s := range stated[1:] {
			least = decimal.Min(least, effect.Sub(s).Abs())
		}
		return least
	}
	best := slices.MinFunc(all, func(a, b []documents.AllowanceCharge) int { return gap(a).Cmp(gap(b)) })
	if cent := decimal.New(1, -2); gap(best).GreaterThan(cent) && gap(sent).LessThanOrEqual(cent) {
		return sent
	}
	return best
}

// goodsOf returns quantity × price ÷ base quantity, and false if the line lacks one of the first two.
func goodsOf(l *documents.Line) (decimal.Decimal, bool) {
	goods := l.PricedQuantity().Decimal().Mul(l.Price.Decimal())
	if l.PriceBasis.Sign() > 0 {
		goods = goods.Div(l.PriceBasis.Decimal())
	}
	return goods, l.PricedQuantity().Valid() && l.Price.Valid()
}

// lineAdjustments returns BG-27 and BG-28 of a line.
func lineAdjustments(l *documents.Line) []documents.AllowanceCharge {
	if l.Detail == nil {
		return nil
	}
	list := l.Detail.AllowanceCharges
	if !slices.ContainsFunc(list, lacksAmount) {
		return list
	}
	goods, known := goodsOf(l)
	if !known {
		return list
	}
	var stated []decimal.Decimal
	if l.NetAmount.Valid() {
		stated = append(stated, l.NetAmount.Decimal().Sub(goods))
	}
	return closest(list, readings(list, goods, l.Quantity), stated)
}

// deriveAdjustments sets BG-20 and BG-21. It needs the amounts of the lines.
func (o *out) deriveAdjustments() {
	list := o.invoice.AllowanceCharges
	if o.adjustments = list; !slices.ContainsFunc(list, lacksAmount) || o.mixedCurrencies() {
		return
	}
	lines, byRate := o.sumLines().Decimal(), map[string]decimal.Decimal{}
	for i := range o.d.Lines {
		if rate := o.d.Lines[i].TaxRate; rate.Valid() && !o.tree.detail(i) {
			byRate[rateKey(rate)] = byRate[rateKey(rate)].Add(o.net(i).Decimal())
		}
	}
	all := readings(list, lines, documents.Number{})
	if len(byRate) > 1 { // an entry with a tax rate applies to the lines that have this rate
		all = slices.Insert(all, 0, withAmounts(list, documents.Number{}, func(a *documents.AllowanceCharge, _ decimal.Decimal) documents.Number {
			if base, ok := byRate[rateKey(a.TaxRate)]; ok {
				return documents.NumberOf(base.Round(2))
			}
			return documents.NumberOf(lines.Round(2))
		}))
	}
	o.adjustments = closest(list, all, o.statedEffects(lines))
}

// statedEffects returns the charges minus the allowances, once for each total that implies them.
func (o *out) statedEffects(lines decimal.Decimal) (effects []decimal.Decimal) {
	t, tax := &o.d.Totals, o.d.Totals.Tax
	if !tax.Valid() {
		tax = sumOfTaxes(o.invoice.Taxes)
	}
	if !tax.Valid() {
		tax = sumOfTaxes(o.lineTaxes())
	}
	untaxed := !slices.ContainsFunc(o.d.Lines, func(l documents.Line) bool { return l.TaxRate.Sign() != 0 }) &&
		len(o.invoice.Taxes)+len(o.invoice.DefaultTaxes) == 0
	if gross := o.statedGross(); gross.Valid() && (tax.Valid() || untaxed) {
		effects = append(effects, gross.Decimal().Sub(tax.Decimal()).Sub(lines))
	}
	if t.TaxExclusive.Valid() {
		effects = append(effects, t.TaxExclusive.Decimal().Sub(lines))
	}
	if t.Allowances.Valid() || t.Charges.Valid() {
		effects = append(effects, t.Charges.Decimal().Sub(t.Allowances.Decimal()))
	}
	return effects
}

// statedGross returns the total with tax as it is stated, or as the amount due implies it.
func (o *out) statedGross() documents.Number {
	t := &o.d.Totals
	if t.TaxInclusive.Valid() || !t.Payable.Valid() {
		return t.TaxInclusive
	}
	return documents.NumberOf(t.Payable.Decimal().Add(t.Prepaid.Decimal()).Sub(t.Rounding.Decimal()))
}

// remarkCalculated remarks on the values that written has and sent lacks. A line below 0 denotes the document.
func (o *out) remarkCalculated(sent, written []documents.AllowanceCharge, line int) {
	for i := range sent {
		switch {
		case written[i].Basis.Valid() && !sent[i].Basis.Valid():
			o.add(Derived, "BT-93", line, "the base amount of an allowance or charge that has only a percentage")
		case written[i].Amount.Valid() && !sent[i].Amount.Valid():
			o.add(Derived, "BT-92", line, "the amount of an allowance or charge, calculated from its rate and quantity")
		}
	}
}
