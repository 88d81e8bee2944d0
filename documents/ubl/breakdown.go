package ubl

import (
	"cmp"
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/documents"
)

// allTaxes is the type of an X12 tax that is the sum of the others.
const allTaxes = "TX"

// rateKey is the same for 19 and 19.00, and "" for an absent rate.
func rateKey(rate documents.Number) string {
	if !rate.Valid() {
		return ""
	}
	return rate.Decimal().String()
}

// taxGroups adds up taxes by type, category and rate, in the order of their first occurrence.
type taxGroups struct {
	list []documents.Tax
	at   map[[3]string]int
}

func (g *taxGroups) add(t documents.Tax) {
	key := [3]string{t.Type, t.Category, rateKey(t.Rate)}
	at, known := g.at[key]
	if !known {
		if g.at == nil {
			g.at = map[[3]string]int{}
		}
		g.at[key], g.list = len(g.list), append(g.list, t)
		return
	}
	sum := &g.list[at]
	sum.Basis = documents.NumberOf(sum.Basis.Decimal().Add(t.Basis.Decimal()))
	if t.Amount.Valid() {
		sum.Amount = documents.NumberOf(sum.Amount.Decimal().Add(t.Amount.Decimal()))
	}
}

// lineTaxes returns the breakdown of the tax amounts that the lines state.
func (o *out) lineTaxes() []documents.Tax {
	var groups taxGroups
	kind := o.schemeOf(nil)
	isTax := func(a documents.Amount) bool {
		return a.Role == "tax" && cmp.Or(a.Currency, o.d.Currency) == o.d.Currency
	}
	isSum := func(t documents.Tax) bool { return t.Type == allTaxes && t.Amount.Valid() }
	for i := range o.d.Lines {
		l := &o.d.Lines[i]
		if l.Detail == nil || o.tree.omits(i) {
			continue
		}
		taxes := l.Detail.Taxes
		if at := slices.IndexFunc(l.Detail.Amounts, isTax); at >= 0 && !sumOfTaxes(taxes).Valid() { // of the line's own rate
			taxes = []documents.Tax{{Type: kind, Category: l.TaxCategory, Rate: l.TaxRate, Amount: l.Detail.Amounts[at].Amount}}
		}
		summed := slices.ContainsFunc(taxes, isSum)
		for _, t := range taxes {
			if !t.Amount.Valid() || summed && !isSum(t) {
				continue
			}
			if !t.Basis.Valid() {
				t.Basis = o.net(i)
			}
			groups.add(t)
		}
	}
	return groups.list
}

// ratedTaxes returns the breakdown that the rates of the lines, allowances and charges imply, with taxable amounts but
// without tax amounts. It returns nil if one of them has no rate.
func (o *out) ratedTaxes() []documents.Tax {
	var groups taxGroups
	only, kind := o.onlyTax(), o.schemeOf(nil)
	add := func(category string, rate documents.Number, amount decimal.Decimal) bool {
		switch {
		case rate.Valid():
		case only != nil && category == "":
			category, rate = only.Category, only.Rate
		case category == "" && len(groups.list) == 1:
			category, rate = groups.list[0].Category, groups.list[0].Rate
		}
		groups.add(documents.Tax{Type: kind, Category: category, Rate: rate, Basis: documents.NumberOf(amount)})
		return rate.Valid()
	}
	for i := range o.d.Lines {
		if l := &o.d.Lines[i]; !o.tree.detail(i) && !add(l.TaxCategory, l.TaxRate, o.net(i).Decimal()) {
			return nil
		}
	}
	for i := range o.adjustments {
		a := &o.adjustments[i]
		if effect := effectOf(o.adjustments[i : i+1]); !effect.IsZero() && !add(a.TaxCategory, a.TaxRate, effect) {
			return nil
		}
	}
	return groups.list
}

// deriveBreakdown sets BG-23. If the summary states no tax amounts, or not all, they are taken from the lines or
// calculated from the rates, provided that the totals agree. net is the total without tax.
func (o *out) deriveBreakdown(net documents.Number) {
	stated, due := o.invoice.Taxes, o.d.Totals.Tax
	if gross := o.statedGross(); !due.Valid() && gross.Valid() {
		due = documents.NumberOf(gross.Decimal().Sub(net.Decimal()))
	}
	fits := func(list []documents.Tax) bool {
		sum := sumOfTaxes(list)
		if o.d.Totals.Tax.Valid() {
			return sum.Valid() && same(sum, due)
		}
		return sum.Valid() && (!due.Valid() || sum.Decimal().Sub(due.Decimal()).Abs().LessThanOrEqual(maxRounding))
	}
	o.breakdown = o.withBases(stated, net)
	if fits(o.breakdown) {
		return
	}
	ofLines, summary := o.lineTaxes(), sumOfTaxes(stated).Valid()
	switch rated := o.ratedTaxes(); {
	case ofLines != nil && summary && fits(slices.Concat(o.breakdown, ofLines)):
		o.breakdown = slices.Concat(o.breakdown, ofLines)
	case summary:
		return
	case fits(ofLines):
		o.breakdown = ofLines
	case fits(o.invoice.DefaultTaxes):
		o.breakdown = o.withBases(o.invoice.DefaultTaxes, net)
	case fits(rated):
		o.breakdown = rated
	case ofLines != nil && !o.d.Totals.Tax.Valid():
		o.breakdown = ofLines
	default:
		o.breakdown = stated
		return
	}
	o.tell(Derived, "BG-23", "the tax breakdown, calculated from the taxes of the lines and the header")
}

// withBases returns list with the missing taxable amounts that the lines imply and the tax amounts confirm.
func (o *out) withBases(list []documents.Tax, net documents.Number) []documents.Tax {
	if !slices.ContainsFunc(list, func(t documents.Tax) bool { return t.Rate.Valid() && !t.Basis.Valid() }) {
		return list
	}
	bases := map[string]decimal.Decimal{}
	for _, t := range o.ratedTaxes() {
		bases[rateKey(t.Rate)] = bases[rateKey(t.Rate)].Add(t.Basis.Decimal())
	}
	uses := map[[2]string]int{}
	for _, t := range list {
		uses[[2]string{t.Type, rateKey(t.Rate)}]++
	}
	list = slices.Clone(list)
	for i := range list {
		t := &list[i]
		base, rated := bases[rateKey(t.Rate)]
		if !rated {
			base = net.Decimal()
		}
		confirmed := t.Amount.Sign() != 0 && taxFits(base, t.Rate.Decimal(), t.Amount.Decimal(), maxRounding)
		if t.Rate.Valid() && !t.Basis.Valid() && uses[[2]string{t.Type, rateKey(t.Rate)}] == 1 &&
			(confirmed || rated && t.Amount.Sign() == 0 && (!t.Amount.Valid() || t.Rate.Sign() == 0)) {
			t.Basis = documents.NumberOf(base)
			o.tell(Derived, "BT-116", "a taxable amount, calculated from the lines, allowances and charges")
		}
	}
	return list
}

// taxFits reports whether a tax differs from base × rate by at most slack. Like BR-CO-17, it ignores signs.
func taxFits(base, rate, tax, slack decimal.Decimal) bool {
	return base.Abs().Mul(rate).Shift(-2).Round(2).Sub(tax.Abs()).Abs().LessThanOrEqual(slack)
}

func sumOfTaxes(list []documents.Tax) (sum documents.Number) {
	for i := range list {
		if amount, _ := taxAmountOf(&list[i]); amount.Valid() {
			sum = documents.NumberOf(sum.Decimal().Add(amount.Decimal()))
		}
	}
	return sum
}
