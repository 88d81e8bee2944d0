package amounts

import (
	"slices"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// A message may give only a percentage or a rate per unit for an allowance or charge. Guides disagree on the base of
// such a percentage, so the one that comes closest to the stated amounts is used.

// maxCompounded bounds the percentages that are applied in sequence.
const maxCompounded = 8

// AmountOf returns the amount of an allowance or charge, and whether it is derived from its percentage and base.
func AmountOf(a *model.AllowanceCharge) (amount model.Number, derived bool) {
	if a.Amount.Valid() || !a.Percent.Valid() || !a.Basis.Valid() {
		return a.Amount, false
	}
	return PercentOf(a.Basis, a.Percent), true
}

// PriceDiscount returns the amount by which an allowance lowers the price (BT-147) rather than the line.
func PriceDiscount(a *model.AllowanceCharge) model.Number {
	if a.Amount.Valid() || a.Charge {
		return absent
	}
	return model.AmountWithRole(a.Amounts, "price_discount")
}

// sumsOf adds up the allowances and the charges. A sum without entries is absent.
func sumsOf(list []model.AllowanceCharge) (allowances, charges model.Number) {
	for i := range list {
		switch amount, _ := AmountOf(&list[i]); {
		case !amount.Valid():
		case list[i].Charge:
			charges = model.Add(charges, amount)
		default:
			allowances = model.Add(allowances, amount)
		}
	}
	return allowances, charges
}

// EffectOf returns the charges in list minus its allowances.
func EffectOf(list []model.AllowanceCharge) model.Number {
	allowances, charges := sumsOf(list)
	return model.Sub(charges, allowances)
}

func lacksAmount(a model.AllowanceCharge) bool {
	amount, _ := AmountOf(&a)
	return !amount.Valid() && !model.InPrice(&a) && (a.Percent.Valid() || a.Rate.Valid())
}

// withAmounts returns a copy of list in which each percentage has a base, and each rate with a quantity has an amount.
// baseOf receives the tax rate of an entry and the effect of the preceding ones.
func withAmounts(list []model.AllowanceCharge, quantity model.Number, baseOf func(rate, before model.Number) model.Number) []model.AllowanceCharge {
	list = slices.Clone(list)
	before := zero
	for i := range list {
		a := &list[i]
		switch units := or(a.Quantity, quantity); {
		case !lacksAmount(*a):
		case a.Percent.Valid():
			a.Basis = round(baseOf(a.TaxRate, before))
		case units.Valid() && a.RateBasis.Sign() > 0:
			a.Amount = round(model.Div(model.Mul(a.Rate, units), a.RateBasis))
		case units.Valid():
			a.Amount = round(model.Mul(a.Rate, units))
		}
		if i < maxCompounded {
			before = model.Add(before, EffectOf(list[i:i+1]))
		}
	}
	return list
}

// pricings returns list with its percentages applied to base in sequence, and with each applied to base itself.
func pricings(list []model.AllowanceCharge, base, quantity model.Number) [][]model.AllowanceCharge {
	return [][]model.AllowanceCharge{
		withAmounts(list, quantity, func(_, before model.Number) model.Number { return model.Add(base, before) }),
		withAmounts(list, quantity, func(_, _ model.Number) model.Number { return base }),
	}
}

// closest returns the pricing whose effect is nearest to one of the stated effects, or the first if none is stated. It
// returns sent, in which the entries have no amount, if the stated effects show that they are only for information.
func closest(sent []model.AllowanceCharge, all [][]model.AllowanceCharge, stated []model.Number) []model.AllowanceCharge {
	if len(stated) == 0 {
		return all[0]
	}
	gap := func(list []model.AllowanceCharge) (least model.Number) {
		effect := EffectOf(list)
		for i, s := range stated {
			if off := abs(model.Sub(effect, s)); i == 0 || less(off, least) {
				least = off
			}
		}
		return least
	}
	best := slices.MinFunc(all, func(a, b []model.AllowanceCharge) int { return model.Sub(gap(a), gap(b)).Sign() })
	if less(model.Hundredth, gap(best)) && !less(model.Hundredth, gap(sent)) {
		return sent
	}
	return best
}

// AdjustmentsOf returns the allowances and charges of a line, with the bases and amounts that its price implies.
func AdjustmentsOf(l *model.Line) []model.AllowanceCharge {
	if l.Detail == nil {
		return nil
	}
	list := l.Detail.AllowanceCharges
	if !slices.ContainsFunc(list, lacksAmount) || !goodsOf(l).Valid() {
		return list
	}
	goods := goodsOf(l)
	var stated []model.Number
	if l.NetAmount.Valid() {
		stated = append(stated, model.Sub(l.NetAmount, goods))
	}
	return closest(list, pricings(list, goods, l.Quantity), stated)
}

// pricedAdjustments is AdjustmentsOf for the document.
func (c *Calculation) pricedAdjustments() []model.AllowanceCharge {
	list, lines := c.invoice.AllowanceCharges, c.lines.total
	if len(c.doc.Lines) == 0 {
		lines = c.stated.Lines
	}
	if !slices.ContainsFunc(list, lacksAmount) || c.MixedCurrencies || !lines.Valid() {
		return list
	}
	all := pricings(list, lines, absent)
	if byRate := c.linesByRate(); len(byRate) > 1 { // an entry with a tax rate applies to the lines that have this rate
		all = slices.Insert(all, 0, withAmounts(list, absent, func(rate, _ model.Number) model.Number {
			return or(byRate[rateKey(rate)], lines)
		}))
	}
	return closest(list, all, c.statedEffects(lines))
}

func (c *Calculation) linesByRate() map[model.Number]model.Number {
	sums := map[model.Number]model.Number{}
	for i := range c.doc.Lines {
		if rate := rateKey(c.doc.Lines[i].TaxRate); rate.Valid() && !c.Tree.Detail(i) {
			sums[rate] = model.Add(sums[rate], c.Net(i))
		}
	}
	return sums
}

// statedEffects returns the charges minus the allowances, once for each total that implies them.
func (c *Calculation) statedEffects(lines model.Number) (effects []model.Number) {
	t := &c.stated
	tax := or(t.Tax, sumOfTaxes(c.statedTaxes()))
	if !tax.Valid() {
		tax = sumOfTaxes(c.lineTaxes())
	}
	untaxed := !c.lines.rated && len(c.invoice.Taxes)+len(c.invoice.DefaultTaxes) == 0
	if gross := c.statedGross(); gross.Valid() && (tax.Valid() || untaxed) {
		effects = append(effects, model.Sub(model.Sub(gross, tax), lines))
	}
	if t.TaxExclusive.Valid() {
		effects = append(effects, model.Sub(t.TaxExclusive, lines))
	}
	if t.Allowances.Valid() || t.Charges.Valid() {
		effects = append(effects, model.Sub(t.Charges, t.Allowances))
	}
	return effects
}

// adjustmentReading is a list of the document's allowances and charges, with the note that explains it.
type adjustmentReading struct {
	list  []model.AllowanceCharge
	note  string
	omits func(model.AllowanceCharge) bool // the entries that it leaves out, or nil
}

// adjustmentReadings returns the readings that differ in their effect, the usual one first.
func (c *Calculation) adjustmentReadings() []adjustmentReading {
	all := c.pricedAdjustments()
	readings := []adjustmentReading{{list: all}}
	offer := func(next adjustmentReading) {
		if !slices.ContainsFunc(readings, func(r adjustmentReading) bool { return equal(EffectOf(r.list), EffectOf(next.list)) }) {
			readings = append(readings, next)
		}
	}
	add := func(list []model.AllowanceCharge, note string) { offer(adjustmentReading{list: list, note: note}) }
	omit := func(matches func(model.AllowanceCharge) bool) {
		offer(adjustmentReading{list: slices.DeleteFunc(slices.Clone(all), matches), omits: matches,
			note: "the allowances and charges, without those that the total does not include"})
	}
	const summed = "an allowance or charge for their stated total"
	add(c.itemised(all), summed)
	omit(func(a model.AllowanceCharge) bool { return a.Settlement == "1" || a.Settlement == "01" }) // billed back
	// TDS01 is the total before the discount of the terms, which some senders repeat in SAC.
	omit(func(a model.AllowanceCharge) bool { return !a.Charge && a.Code == "95" && c.format == model.FormatX12 })
	if recap := model.Adjust(all, absent, absent).Recap; recap.Valid() {
		add([]model.AllowanceCharge{adjustmentFor(recap)}, summed)
		add(append(slices.Clip(all), adjustmentFor(recap)), summed)
	}
	// Some senders repeat the allowances of the lines in the summary.
	repeated := c.lines.adjusted && model.Near(EffectOf(all), c.lines.effect, c.tolerance(len(c.doc.Lines)))
	omit(func(model.AllowanceCharge) bool { return repeated })
	if c.format == msgtype.FatturaPA {
		add(c.withBaseRounding(all), "an allowance or charge for the rounding difference between the lines and a taxable amount")
	}
	return readings
}

func adjustmentFor(effect model.Number) model.AllowanceCharge {
	return model.AllowanceCharge{Charge: effect.Sign() > 0, Amount: abs(effect)}
}

// itemised returns list with an entry for the part of each stated total that list does not account for.
func (c *Calculation) itemised(list []model.AllowanceCharge) []model.AllowanceCharge {
	t := &c.stated
	allowances, charges := sumsOf(list)
	rests := []model.Number{model.Sub(allowances, or(t.Allowances, allowances)), model.Sub(or(t.Charges, charges), charges)}
	if net := c.statedNetEffect(); net.Valid() {
		rests = []model.Number{model.Sub(net, EffectOf(list))}
	}
	for _, rest := range rests {
		if rest.Sign() != 0 {
			list = append(slices.Clip(list), adjustmentFor(rest))
		}
	}
	return list
}

// statedNetEffect returns the sum of the allowances and charges (MOA+131), unless they have totals of their own.
func (c *Calculation) statedNetEffect() model.Number {
	if c.stated.Allowances.Valid() || c.stated.Charges.Valid() {
		return absent
	}
	return model.AmountWithRole(c.doc.Detail.Amounts, "allowances_and_charges")
}

// withBaseRounding returns list with an entry for each rate whose taxable amount is within SdITolerance of its items.
func (c *Calculation) withBaseRounding(list []model.AllowanceCharge) []model.AllowanceCharge {
	excess := c.linesByRate()
	for i := range list {
		rate := rateKey(list[i].TaxRate)
		excess[rate] = model.Add(excess[rate], EffectOf(list[i:i+1]))
	}
	for _, t := range c.invoice.Taxes {
		excess[rateKey(t.Rate)] = model.Sub(excess[rateKey(t.Rate)], t.Basis)
	}
	list = slices.Clip(list)
	for _, t := range c.invoice.Taxes {
		if gap := round(excess[rateKey(t.Rate)]); gap.Sign() != 0 && model.Near(gap, zero, SdITolerance) {
			a := adjustmentFor(model.Neg(gap))
			a.Reason = "Rounding"
			a.TaxCategory, a.TaxRate = t.Category, t.Rate
			list = append(list, a)
		}
		delete(excess, rateKey(t.Rate))
	}
	return list
}
