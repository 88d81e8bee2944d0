package amounts

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
)

// lineSum is the sum of the lines that count.
type lineSum struct {
	total    model.Number
	untaxed  model.Number // of the lines that state that they bear no tax
	adjusted bool         // a derived amount includes allowances or charges
	rated    bool         // a line has a tax rate above zero
	effect   model.Number // of the allowances and charges in derived amounts
	doubt    Doubt
}

// goodsOf returns the amount of a line before its allowances and charges. It is absent if it is unknown.
func goodsOf(l *model.Line) model.Number {
	goods := model.PricingOf(l).Goods()
	if !goods.Valid() && l.Detail != nil && len(l.Detail.AllowanceCharges)+len(l.Detail.InformationalCharges) > 0 {
		return model.AmountWithRole(l.Detail.Amounts, "goods")
	}
	return goods
}

// isFree reports whether a line has only a quantity of free goods, or the quantity 0.
func isFree(l *model.Line) bool {
	free := func(q model.Quantity) bool { return q.Role == "free" }
	return l.Quantity.Sign() == 0 && (l.Quantity.Valid() || slices.ContainsFunc(model.LineDetailOf(l).Quantities, free))
}

// Net returns the amount of line i (BT-131). It is 0 if the line has neither an amount nor a price, as with free goods
// and headings; the totals show whether that is right.
func (c *Calculation) Net(i int) model.Number { return or(c.net(i), zero) }

func (c *Calculation) net(i int) model.Number {
	l := &c.doc.Lines[i]
	if l.NetAmount.Valid() {
		return l.NetAmount
	}
	goods := goodsOf(l)
	effect := EffectOf(c.LineAdjustments(i))
	if !goods.Valid() && (effect.Sign() == 0 || l.Price.Valid()) {
		return absent
	}
	net := round(model.Add(goods, effect))
	if c.shares != nil {
		net = model.Add(net, c.shares[i])
	}
	return net
}

// LineAdjustments returns the allowances and charges of line i that count (BG-27, BG-28).
func (c *Calculation) LineAdjustments(i int) []model.AllowanceCharge {
	l := &c.doc.Lines[i]
	if c.unadjusted && !l.NetAmount.Valid() {
		return nil
	}
	return AdjustmentsOf(l)
}

// LineCurrency returns the currency of a line's amount, or "" for the invoice currency. A derived amount has the
// currency of the price.
func LineCurrency(l *model.Line) string {
	net, price := l.Currencies()
	if !l.NetAmount.Valid() {
		return price
	}
	return net
}

func (c *Calculation) addLines() {
	sum := lineSum{total: zero}
	doubt := func(cause Cause, line int) {
		if sum.doubt.Cause == NoDoubt {
			sum.doubt = Doubt{cause, line}
		}
	}
	c.MixedCurrencies = len(c.invoice.ForeignTotals) > 0
	c.Unpriced = 0
	for i := range c.doc.Lines {
		l := &c.doc.Lines[i]
		if currency := LineCurrency(l); currency != "" && currency != c.doc.Currency {
			c.MixedCurrencies = true
			doubt(ForeignLine, i)
		}
		if c.Tree.Detail(i) {
			continue
		}
		net := c.net(i)
		sum.total = model.Add(sum.total, net)
		if rate := chargedRate(l.TaxCategory, l.TaxRate); rate.Valid() && rate.Sign() == 0 {
			sum.untaxed = model.Add(sum.untaxed, net)
		}
		sum.rated = sum.rated || l.TaxRate.Sign() != 0
		switch {
		case l.NetAmount.Valid(), !net.Valid() && (l.SubOf != "" || isFree(l)):
		case !net.Valid():
			if c.Unpriced == 0 {
				c.Unpriced = i + 1
			}
			switch priced := model.PricingOf(l).Price.Valid(); {
			case priced && l.Quantity.Valid():
				doubt(PriceUnit, i)
			case priced || l.Quantity.Valid(): // a line with neither is only text
				doubt(NoLineAmount, i)
			}
		case l.Detail != nil && len(l.Detail.AllowanceCharges) > 0:
			sum.adjusted = true
			sum.effect = model.Add(sum.effect, EffectOf(c.LineAdjustments(i)))
			if model.Adjust(l.Detail.AllowanceCharges, net, l.Quantity).Estimated {
				doubt(LineAllowance, i)
			}
		}
	}
	c.lines = sum
}

// lineReadings returns c under each reading of its lines.
func (c Calculation) lineReadings() []Calculation {
	list := []Calculation{c}
	if c.Tree != nil && !slices.ContainsFunc(c.doc.Lines, func(l model.Line) bool { return !model.Counts(&l, true) }) {
		c.Tree = nil
		c.Flattened = true
		c.addLines()
		list = append(list, c)
	}
	for _, other := range list {
		if other.lines.adjusted {
			other.unadjusted = true
			other.addLines()
			list = append(list, other)
		}
	}
	return list
}

// spread adds gap to the lines that state no amount, and reports whether rounded prices can explain it. A price may be
// off by half of its last decimal place, which is at least the second, and by at most 1%.
func (c *Calculation) spread(gap model.Number) bool {
	shares := make([]model.Number, len(c.doc.Lines))
	room := zero
	for i := range c.doc.Lines {
		l := &c.doc.Lines[i]
		p := model.PricingOf(l)
		if l.NetAmount.Valid() || c.Tree.Detail(i) || p.Goods().Sign() == 0 {
			continue
		}
		slack := model.NewNumber(5, min(max(model.ScaleOf(p.Price), 2), model.MaxDigits)+1)
		if p.Price = abs(model.Mul(p.Price, model.Hundredth)); less(slack, p.Price) {
			p.Price = slack
		}
		shares[i] = abs(p.Goods())
		room = model.Add(room, shares[i])
	}
	if gap.Sign() == 0 || less(room, abs(gap)) {
		return false
	}
	c.PriceRounding = gap
	for i, slack := range shares {
		if slack.Sign() != 0 {
			shares[i] = round(model.Div(model.Mul(gap, slack), room))
			gap = model.Sub(gap, shares[i])
			room = model.Sub(room, slack)
		}
	}
	c.shares = shares
	c.addLines()
	c.note("BT-131", "the shares of the lines in a difference of %s, which rounded prices explain", c.PriceRounding)
	return true
}

// impliedLines returns the line total of an invoice without lines. effect is that of its allowances and charges.
func (c *Calculation) impliedLines(effect model.Number) model.Number {
	t := &c.stated
	net := t.TaxExclusive
	if !net.Valid() {
		net = model.Sub(c.statedGross(), or(t.Tax, sumOfTaxes(c.statedTaxes())))
	}
	return or(t.Lines, model.Sub(net, effect))
}
