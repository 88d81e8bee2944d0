package chain

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/shopspring/decimal"
)

// priceIndex finds the first of many reference lines whose price agrees with that of an invoice line, or is lower or higher,
// without comparing each. It narrows the search by the price for one base unit; comparePrices then decides. The zero value
// is empty. The tolerance must be the same in every call.
type priceIndex struct {
	size    int
	classes map[priceKind]*priceClass
}

// priceGroup stands for the lines that comparePrices cannot tell apart.
type priceGroup struct {
	position  int // in the order of addition
	reference *Line
	removed   bool // it is no longer found
}

func (g *priceGroup) precedes(other *priceGroup) bool {
	return other == nil || g.position < other.position
}

// priceKind is the part of a reference line that decides which prices are compared, and whether their units convert.
type priceKind struct {
	currency, units string
	per             [priceRoles]string // the dimension that each price is for, or "" if the line lacks it
	effective       bool               // the price follows from the line's amount
	listOnly        bool               // the line has only a gross price
}

// priceRole selects one of the prices of a line.
type priceRole int

const (
	finalPrice  priceRole = iota // after allowances and charges
	barePrice                    // without the charges
	statedPrice                  // net or, failing that, gross
	priceRoles
)

// priceAs returns one of the line's prices, or nil. fromAmount says that it is only as exact as a line amount.
func (l *Line) priceAs(role priceRole) (p *Price, fromAmount bool) {
	if role == barePrice {
		l = l.withoutCharges()
	}
	effective, stated := l.effective(), cmp.Or(l.Net, l.Gross)
	if role == statedPrice || effective == nil {
		return stated, l.isAmount(stated)
	}
	return effective, true
}

func (l *Line) isAmount(p *Price) bool {
	effective := l.effective()
	return p != nil && effective != nil && effective.Amount.Equal(p.Amount)
}

// priceClass holds the groups of one kind.
type priceClass struct {
	kind   priceKind
	groups []*priceGroup
	views  map[priceBasis]*priceView
}

// priceBasis names a price of the reference lines, for the base unit of a dimension.
type priceBasis struct {
	role      priceRole
	dimension string
}

// priceView holds the prices of a class on one basis.
type priceView struct {
	indexed  int         // the number of groups
	trees    []priceTree // each is smaller than the one before
	smallest float64     // of the quantities that the prices are for
}

func (x *priceIndex) add(reference *Line, currency string) *priceGroup {
	kind := priceKind{currency: currency, units: reference.unitsKey(), effective: reference.effective() != nil}
	kind.listOnly = reference.Net == nil && !kind.effective
	for role := range priceRoles {
		if p, _ := reference.priceAs(role); p != nil {
			kind.per[role] = unitOf(cmp.Or(p.Per.Unit, reference.unit())).dimension
		}
	}
	if x.classes == nil {
		x.classes = map[priceKind]*priceClass{}
	}
	if x.classes[kind] == nil {
		x.classes[kind] = &priceClass{kind: kind, views: map[priceBasis]*priceView{}}
	}
	g := &priceGroup{position: x.size, reference: reference}
	x.size++
	x.classes[kind].groups = append(x.classes[kind].groups, g)
	return g
}

// priceKey encodes the values of l that comparePrices reads.
func priceKey(l *Line, currency string) string {
	key := fmt.Appendf(nil, "%q %q", currency, l.unit())
	for _, p := range []*Price{l.Net, l.Gross} {
		if key = append(key, ';'); p != nil {
			key = fmt.Appendf(key, "%s %s %q", p.Amount, p.Per.Value, p.Per.Unit)
		}
	}
	if l.Amount.Valid() || len(l.Quantities) > 1 { // otherwise the quantity neither gives a price nor converts one
		key = fmt.Appendf(key, ";%s;%s", l.Amount, l.Charges)
		for _, q := range l.Quantities {
			key = fmt.Appendf(key, ";%s %q", q.Value, q.Unit)
		}
	}
	return string(key)
}

// outcome says how the price of an invoice line compares with a reference price, from the best to the worst.
type outcome int

const (
	samePrice outcome = iota
	lowerPrice
	higherPrice
	unknownPrice
)

func (c priceComparison) outcome() outcome {
	switch {
	case c.verdict == agrees:
		return samePrice
	case c.verdict == incomparable:
		return unknownPrice
	case c.higher():
		return higherPrice
	}
	return lowerPrice
}

// first returns the first group against which b has one of the outcomes, or nil. The search for an outcome other than
// samePrice is fast only if no group agrees.
func (x *priceIndex) first(b *billed, tolerance decimal.Decimal, outcomes ...outcome) (best *priceGroup) {
	for _, class := range x.classes {
		pairs, deciding := class.pairsWith(b)
		for _, wanted := range outcomes {
			accept := func(g *priceGroup) bool {
				return comparePrices(b.Line, b.currency(), g.reference, class.kind.currency, tolerance).outcome() == wanted
			}
			search := func(p pricePair) {
				v := class.view(p.priceBasis, tolerance)
				s := p.spanIn(v, wanted)
				for _, t := range v.trees {
					// The first candidate is nearly always accepted, so the search compares others only if it is not.
					if g := t.search(1, s, best, func(*priceGroup) bool { return true }); g == best || accept(g) {
						best = g
					} else {
						best = t.search(1, s, best, accept)
					}
				}
			}
			switch {
			case wanted == samePrice:
				for _, p := range pairs {
					search(p)
				}
			case wanted == unknownPrice && deciding == nil:
				search(pricePair{priceBasis: priceBasis{role: finalPrice}})
			case wanted != unknownPrice && deciding != nil:
				search(*deciding)
			}
		}
	}
	return best
}

// pricePair is a price of an invoice line on the basis of the reference prices that it is compared with.
type pricePair struct {
	priceBasis
	span
	rate float64 // at which the invoice line converts the base unit, or 1
}

// pairsWith returns the pairs of prices that comparePrices can find to agree. If none does, deciding gives its result, and
// is nil if that is incomparable.
func (class *priceClass) pairsWith(b *billed) (pairs []pricePair, deciding *pricePair) {
	o, currency := class.groups[0].reference, class.kind.currency
	if !b.priced() || !o.priced() || b.currency() != "" && currency != "" && b.currency() != currency {
		return nil, nil
	}
	add := func(role priceRole, price *Price, fromAmount bool) *pricePair {
		p := class.pair(role, b.Line, price, fromAmount)
		if p != nil {
			pairs = append(pairs, *p)
		}
		return p
	}
	addAs := func(role priceRole) *pricePair {
		price, fromAmount := b.priceAs(role)
		return add(role, price, fromAmount)
	}
	if class.kind.listOnly && b.Gross != nil {
		deciding = add(statedPrice, b.Gross, b.isAmount(b.Gross))
		return pairs, deciding
	}
	deciding = addAs(finalPrice)
	bothState := cmp.Or(b.Net, b.Gross) != nil && class.kind.per[statedPrice] != ""
	switch {
	case class.kind.effective && deciding != nil:
		addAs(barePrice)
	case bothState && (b.effective() != nil || class.kind.effective):
		deciding = addAs(statedPrice)
	}
	return pairs, deciding
}

// pair returns nil if the units do not convert. As in convert, the rate of l takes precedence over that of each reference.
func (class *priceClass) pair(role priceRole, l *Line, price *Price, fromAmount bool) *pricePair {
	o, dimension := class.groups[0].reference, class.kind.per[role]
	per := unitOf(cmp.Or(price.Per.Unit, l.unit(), o.unit()))
	p := &pricePair{priceBasis: priceBasis{role, dimension}, rate: 1}
	if dimension != per.dimension {
		if rate, stated := l.rate(dimension, per.dimension, o.unit()); stated {
			p.rate = rate
		} else if _, stated := o.rate(dimension, per.dimension, o.unit()); stated {
			p.dimension = per.dimension
		} else {
			return nil
		}
	}
	p.span = spanOf(price, per.toBase(price.Per.Value).InexactFloat64()/p.rate, 0, fromAmount)
	return p
}

// rate returns the base units of one dimension for each base unit of another, if the line states its quantity in both.
func (l *Line) rate(from, to, fallback string) (float64, bool) {
	a, _ := l.measure(from, fallback)
	b, _ := l.measure(to, fallback)
	if a.IsZero() || b.IsZero() {
		return 0, false
	}
	return b.InexactFloat64() / a.InexactFloat64(), true
}

// minQuantity is the smallest converted quantity whose rounding in convert the margin of spanOf covers.
const minQuantity = 1e-6

// spanIn returns the reference prices against which the pair can have the outcome.
func (p pricePair) spanIn(v *priceView, wanted outcome) span {
	switch {
	case wanted == unknownPrice || v.smallest*p.rate < minQuantity:
		return anyPrice
	case wanted == lowerPrice:
		return span{p.low, anyPrice.high}
	case wanted == higherPrice:
		return span{anyPrice.low, p.high}
	}
	return p.span
}

// spanOf returns the span around a price for the given number of base units. It is never narrower than comparePair allows.
func spanOf(p *Price, quantity, percent float64, fromAmount bool) span {
	const margin = 1e-9 // covers the rounding in comparePair, and that of float64
	price := p.Amount.InexactFloat64()
	slack := math.Abs(price)*(percent/100+margin) + margin
	if fromAmount {
		slack += 0.005
	}
	s := span{(price - slack) / quantity, (price + slack) / quantity}
	if width := s.high - s.low; math.IsNaN(width) || math.IsInf(width, 0) || width <= 0 {
		return anyPrice
	}
	return s
}

// view returns the prices of all groups on a basis. Without a dimension, it lists the groups regardless of their prices.
func (class *priceClass) view(basis priceBasis, tolerance decimal.Decimal) *priceView {
	v := class.views[basis]
	if v == nil {
		v = &priceView{smallest: math.Inf(1)}
		class.views[basis] = v
	}
	if v.indexed == len(class.groups) {
		return v
	}
	var leaves []priceNode
	for _, g := range class.groups[v.indexed:] {
		leaf := priceNode{anyPrice, g}
		if o := g.reference; basis.dimension != "" {
			price, fromAmount := o.priceAs(basis.role)
			per := unitOf(cmp.Or(price.Per.Unit, o.unit()))
			quantity := per.toBase(price.Per.Value).InexactFloat64()
			if per.dimension != basis.dimension {
				rate, _ := o.rate(per.dimension, basis.dimension, o.unit())
				quantity *= rate
			}
			if quantity >= minQuantity {
				leaf.span = spanOf(price, quantity, tolerance.InexactFloat64(), fromAmount)
				v.smallest = min(v.smallest, quantity)
			}
		}
		leaves = append(leaves, leaf)
	}
	v.indexed = len(class.groups)
	// Debit notes add lines between searches, so only trees of similar size are merged.
	for n := len(v.trees); n > 0 && len(v.trees[n-1].leaves()) <= 2*len(leaves); n-- {
		leaves = append(leaves, slices.DeleteFunc(v.trees[n-1].leaves(), func(leaf priceNode) bool { return leaf.first == nil })...)
		v.trees = v.trees[:n-1]
	}
	v.trees = append(v.trees, newPriceTree(leaves))
	return v
}
