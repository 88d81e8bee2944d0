package chain

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"sort"

	"github.com/shopspring/decimal"
)

// priceIndex finds the debit lines whose price agrees with that of a credit or debit note's line, without comparing each.
// It narrows the search to the lines whose price for one base unit is near enough; comparePrices then decides.
type priceIndex struct {
	added   []*billed // not yet indexed, because most orders never need a search
	byPrice map[string]*priceGroup
	classes map[priceKind]*priceClass
}

// priceGroup holds the lines that comparePrices cannot tell apart.
type priceGroup struct {
	reference *Line
	lines     []*billed // a group that has been emptied is no longer found
}

// priceKind is the part of a debit line that decides which prices of another line are compared with it, and in which unit.
type priceKind struct {
	currency, unit string
	dimension      string // of the unit that the price is for
	effective      bool   // the price follows from the line's amount
	listOnly       bool   // the line has only a gross price
}

// priceClass holds the groups of one kind.
type priceClass struct {
	groups   []*priceGroup
	unsorted []priceRange
	runs     [][]priceRange // each is sorted by low, and less than half as long as the one before
}

// priceRange covers the prices for one base unit that may agree with one price.
type priceRange struct {
	low, high float64
	reach     float64 // the highest high in its run, up to here
	group     *priceGroup
}

func (x *priceIndex) add(b *billed) { x.added = append(x.added, b) }

// agreeing yields the groups whose price agrees with that of c. A group can be yielded more than once. The tolerance must
// be the same in every call.
func (x *priceIndex) agreeing(c *billed, tolerance decimal.Decimal) iter.Seq[*priceGroup] {
	for _, b := range x.added {
		x.insert(b, tolerance)
	}
	x.added = nil
	return func(yield func(*priceGroup) bool) {
		for kind, class := range x.classes {
			for g := range class.candidates(c, kind) {
				if len(g.lines) == 0 {
					continue
				}
				if comparePrices(c.Line, c.currency(), g.reference, kind.currency, tolerance).verdict == agrees && !yield(g) {
					return
				}
			}
		}
	}
}

func (x *priceIndex) insert(b *billed, tolerance decimal.Decimal) {
	if !b.priced() {
		return
	}
	if x.byPrice == nil {
		x.byPrice = map[string]*priceGroup{}
		x.classes = map[priceKind]*priceClass{}
	}
	reference := *b.Line
	reference.Quantities = withPackSizes(b.Line, b.line.Line)
	key := priceKey(&reference, b.currency())
	if g := x.byPrice[key]; g != nil {
		g.lines = append(g.lines, b)
		return
	}
	g := &priceGroup{reference: &reference, lines: []*billed{b}}
	x.byPrice[key] = g

	effective := reference.effective()
	prices := []*Price{cmp.Or(effective, b.Net, b.Gross)}
	if effective != nil && b.Charges.Sign() != 0 {
		prices = append(prices, reference.withoutCharges().effective())
	}
	per := unitOf(cmp.Or(prices[0].Per.Unit, b.unit()))
	kind := priceKind{currency: b.currency(), unit: b.unit(), dimension: per.dimension,
		effective: effective != nil, listOnly: effective == nil && b.Net == nil}
	class := x.classes[kind]
	if class == nil {
		class = &priceClass{}
		x.classes[kind] = class
	}
	class.groups = append(class.groups, g)
	for _, price := range prices {
		r := rangeOf(price, per, tolerance.InexactFloat64(), kind.effective)
		r.group = g
		class.unsorted = append(class.unsorted, r)
	}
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

// rangeOf returns the range around a price for the given unit. It is never narrower than comparePair allows. fromAmount says
// that the price is only as exact as a line amount.
func rangeOf(p *Price, per unit, percent float64, fromAmount bool) priceRange {
	const margin = 1e-9 // covers the rounding in comparePair, and that of float64
	price, quantity := p.Amount.InexactFloat64(), per.toBase(p.Per.Value).InexactFloat64()
	slack := math.Abs(price)*(percent/100+margin) + margin
	if fromAmount {
		slack += 0.005
	}
	r := priceRange{low: (price - slack) / quantity, high: (price + slack) / quantity}
	if width := r.high - r.low; math.IsNaN(width) || math.IsInf(width, 0) || width <= 0 {
		return priceRange{low: math.Inf(-1), high: math.Inf(1)}
	}
	return r
}

// candidates yields at least the groups whose price agrees with that of c.
func (class *priceClass) candidates(c *billed, kind priceKind) iter.Seq[*priceGroup] {
	if currency := c.currency(); !c.priced() || currency != "" && kind.currency != "" && currency != kind.currency {
		return func(func(*priceGroup) bool) {}
	}
	var wanted []priceRange
	for _, price := range kind.comparedPrices(c.Line) {
		per := unitOf(cmp.Or(price.Per.Unit, c.unit(), kind.unit))
		if per.dimension != kind.dimension { // each pair of lines may convert at its own rate
			return slices.Values(class.groups)
		}
		wanted = append(wanted, rangeOf(price, per, 0, c.effective() != nil))
	}
	class.sort()
	return func(yield func(*priceGroup) bool) {
		for _, w := range wanted {
			for _, run := range class.runs {
				i := sort.Search(len(run), func(i int) bool { return run[i].reach >= w.low })
				for ; i < len(run) && run[i].low <= w.high; i++ {
					if run[i].high >= w.low && !yield(run[i].group) {
						return
					}
				}
			}
		}
	}
}

// comparedPrices returns the prices of l that comparePrices can compare with a line of this kind.
func (kind priceKind) comparedPrices(l *Line) []*Price {
	stated, effective := cmp.Or(l.Net, l.Gross), l.effective()
	switch {
	case kind.listOnly && l.Gross != nil:
		return []*Price{l.Gross}
	case effective == nil:
		return []*Price{stated}
	case kind.effective:
		return []*Price{effective, l.withoutCharges().effective()}
	case stated == nil:
		return []*Price{effective}
	}
	return []*Price{effective, stated}
}

// sort makes the new ranges searchable. Debit notes add lines between searches, so it merges only runs of similar length.
func (class *priceClass) sort() {
	run := class.unsorted
	if len(run) == 0 {
		return
	}
	class.unsorted = nil
	for n := len(class.runs); n > 0 && len(class.runs[n-1]) <= 2*len(run); n-- {
		run = append(class.runs[n-1], run...)
		class.runs = class.runs[:n-1]
	}
	slices.SortFunc(run, func(a, b priceRange) int { return cmp.Compare(a.low, b.low) })
	reach := math.Inf(-1)
	for i := range run {
		reach = max(reach, run[i].high)
		run[i].reach = reach
	}
	class.runs = append(class.runs, run)
}
