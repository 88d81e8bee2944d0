package chain

import (
	"cmp"
	"fmt"

	"github.com/shopspring/decimal"
)

// tier adds up the order lines that have the same item and price.
type tier struct {
	line *orderLine      // the first of them
	left decimal.Decimal // the quantity that has not been invoiced, in base units
}

// tiers holds the tiers of a pool in the order of their first lines.
type tiers struct {
	list []*tier
	all  *priceIndex // nil until it is needed
	open *priceIndex // likewise; finds only those that have a quantity left
}

// priceTiers returns the pool's tiers, or nil if it has only one price or states no quantity.
func (p *pool) priceTiers() *tiers {
	if len(p.lines) == 1 {
		return nil
	}
	if p.tiers == nil {
		p.tiers = &tiers{}
		byPrice := map[string]*tier{}
		for _, line := range p.lines {
			key := ""
			if price := cmp.Or(line.effective(), line.Net, line.Gross); price != nil {
				key = fmt.Sprintln(price.Amount.Div(price.Per.Value), cmp.Or(price.Per.Unit, line.unit()), line.currency)
			}
			if byPrice[key] == nil {
				byPrice[key] = &tier{line: line}
				p.tiers.list = append(p.tiers.list, byPrice[key])
			}
			byPrice[key].left = byPrice[key].left.Add(line.confirmed)
		}
	}
	if len(p.tiers.list) == 1 || p.open {
		return nil
	}
	return p.tiers
}

func (ts *tiers) newIndex(omitUsedUp bool) *priceIndex {
	x := &priceIndex{}
	for _, t := range ts.list {
		x.add(t.line.Line, t.line.currency).removed = omitUsedUp && !t.left.IsPositive()
	}
	return x
}

// giveBack adds a quantity to the first tier of the first rank that has one for b.
func (ts *tiers) giveBack(b *billed, quantity, tolerance decimal.Decimal, ranks [][]outcome) {
	if ts.all == nil {
		ts.all = ts.newIndex(false)
	}
	for _, outcomes := range ranks {
		if g := ts.all.first(b, tolerance, outcomes...); g != nil {
			t := ts.list[g.position]
			if !t.left.IsPositive() {
				ts.open = nil
			}
			t.left = t.left.Add(quantity)
			return
		}
	}
}

// tierRanks gives the order in which a line uses the tiers: those with its price, those with a higher or unknown one, and
// those with a lower one.
var tierRanks = [][]outcome{{samePrice}, {lowerPrice, unknownPrice}, {higherPrice}}

// release returns a credited quantity to the tier that has the price of the credit line c.
func (c *billed) release(quantity, tolerance decimal.Decimal) {
	if ts := c.line.pool.priceTiers(); ts != nil {
		ts.giveBack(c, quantity, tolerance, tierRanks[:1])
	}
}

// checkTiers reports a line that bills an ordered price for more than was ordered at that price or a higher one, while
// the order has a lower price for the rest. Exceeding the order as a whole is reported by checkQuantity.
func (o *order) checkTiers(b *billed, tolerance decimal.Decimal) {
	ts, rest := b.line.pool.priceTiers(), b.quantity
	if ts == nil {
		return
	}
	if rest.IsNegative() { // estimated from an amount that is less than its charges
		ts.giveBack(b, rest.Neg(), tolerance, tierRanks)
		return
	}
	if ts.open == nil {
		ts.open = ts.newIndex(true)
	}
	for _, outcomes := range tierRanks {
		for rest.IsPositive() {
			g := ts.open.first(b, tolerance, outcomes...)
			if g == nil {
				break
			}
			t := ts.list[g.position]
			taken := decimal.Min(rest, t.left)
			rest = rest.Sub(taken)
			t.left = t.left.Sub(taken)
			g.removed = t.left.IsZero()
			if outcomes[0] == higherPrice {
				o.reportTier(b, t, taken)
			}
		}
	}
}

func (o *order) reportTier(b *billed, t *tier, taken decimal.Decimal) {
	c := comparePrices(b.Line, b.currency(), t.line.Line, t.line.currency, o.Tolerance)
	f := Finding{Code: PriceDiffers, OrderLine: t.line.label(), Expected: money(c.expected), Actual: money(c.actual)}
	b.invoice.add(b.Line, f, "the price is %s per %s %s, but the quantity ordered at that price is used up; for %s of the "+
		"invoiced quantity, line %s of order %s states %s", f.Actual, rounded(c.per.Value), cmp.Or(c.per.Unit, "piece"),
		b.line.pool.unit.number(taken), f.OrderLine, o.number, f.Expected)
}
