package chain

import (
	"slices"

	"github.com/shopspring/decimal"
)

// This file indexes the order lines for one item, so that a line of another document does not read them all.

// listID identifies a result of order.find. Those lists only grow.
type listID struct {
	first **orderLine
	n     int
}

func idOf(found []*orderLine) listID { return listID{&found[0], len(found)} }

// lineCursors remembers how many leading lines of each list a document has used.
type lineCursors map[**orderLine]int

// firstUnused returns the first of the lines that is not used, or else the first. used only grows between calls.
func (c lineCursors) firstUnused(found []*orderLine, used map[*orderLine]bool) *orderLine {
	if len(found) == 1 {
		return found[0]
	}
	for i := c[&found[0]]; i < len(found); i++ {
		if !used[found[i]] {
			c[&found[0]] = i
			return found[i]
		}
	}
	c[&found[0]] = len(found)
	return found[0]
}

// measured returns the first of the order lines whose unit l's quantity converts to, and that quantity.
func (o *order) measured(l *Line, found []*orderLine) (line *orderLine, quantity decimal.Decimal, ok bool) {
	if quantity, ok := l.quantityFor(found[0].Line); ok || len(found) == 1 {
		return found[0], quantity, ok
	}
	for _, line := range o.withDistinctUnits(found) {
		if quantity, ok := l.quantityFor(line.Line); ok {
			return line, quantity, true
		}
	}
	return found[0], decimal.Zero, false
}

// withDistinctUnits returns the first line for each unitsKey.
func (o *order) withDistinctUnits(found []*orderLine) []*orderLine {
	id := idOf(found)
	if o.byUnits[id] == nil {
		if o.byUnits == nil {
			o.byUnits = map[listID][]*orderLine{}
		}
		seen := map[string]bool{}
		for _, line := range found {
			if key := line.unitsKey(); !seen[key] {
				seen[key] = true
				o.byUnits[id] = append(o.byUnits[id], line)
			}
		}
	}
	return o.byUnits[id]
}

// itemPrices holds the prices that some order lines allow for an invoice of one date.
type itemPrices struct {
	references []reference // the current price of each line, followed by the one on that date
	index      priceIndex  // of references, once there has been a search
	indexed    []reference // by priceGroup.position
	values     map[*pool]*unitValues
}

// reference is a line that states an ordered price.
type reference struct {
	*Line
	currency string
}

// unitValues holds the prices of one base unit.
type unitValues struct {
	byValue map[string]decimal.Decimal
	highest decimal.Decimal
}

// pricesID identifies an itemPrices.
type pricesID struct {
	listID
	until string // the date of the next change to a price, or ""
}

// pricesOf returns the prices of the lines for an invoice of the given date. The lines must not change afterwards.
func (o *order) pricesOf(found []*orderLine, date string) *itemPrices {
	if o.prices == nil {
		o.prices = map[pricesID]*itemPrices{}
		for _, line := range o.lines {
			for _, p := range line.past {
				o.priceChanges = append(o.priceChanges, p.until)
			}
		}
		slices.Sort(o.priceChanges)
		o.priceChanges = slices.Compact(o.priceChanges)
	}
	id := pricesID{listID: idOf(found)}
	next, onThatDay := slices.BinarySearch(o.priceChanges, date)
	if onThatDay {
		next++
	}
	if date != "" && next < len(o.priceChanges) {
		id.until = o.priceChanges[next]
	}
	if o.prices[id] == nil {
		o.prices[id] = &itemPrices{references: referencesOf(found, date)}
	}
	return o.prices[id]
}

func referencesOf(found []*orderLine, date string) (list []reference) {
	for _, line := range found {
		for _, date := range []string{"", date}[:1+min(1, len(line.past))] {
			l, currency := line.priceOn(date)
			if l != line.Line {
				packed := *l
				packed.Quantities = withPackSizes(l, line.Line)
				l = &packed
			}
			list = append(list, reference{l, currency})
		}
	}
	return list
}

// fewReferences is the number of prices that it is cheaper to compare than to index.
const fewReferences = 4

// candidatesFor returns references among which bestPrice finds the same as among all.
func (p *itemPrices) candidatesFor(b *billed, tolerance decimal.Decimal) []reference {
	if len(p.references) <= fewReferences {
		return p.references
	}
	if p.indexed == nil {
		seen := map[string]bool{}
		for _, r := range p.references {
			if key := priceKey(r.Line, r.currency); !seen[key] {
				seen[key] = true
				p.index.add(r.Line, r.currency)
				p.indexed = append(p.indexed, r)
			}
		}
	}
	for _, wanted := range []outcome{samePrice, lowerPrice, higherPrice} {
		if g := p.index.first(b, tolerance, wanted); g != nil {
			return p.indexed[g.position:][:1]
		}
	}
	return p.references[:1]
}

// unitValuesOf returns the prices that the candidates of b allow in its pool and in the order's currency.
func (o *order) unitValuesOf(b *billed) *unitValues {
	prices, p := o.pricesOf(b.found, b.invoice.IssueDate), b.line.pool
	if known := prices.values[p]; known != nil {
		return known
	}
	v := &unitValues{byValue: map[string]decimal.Decimal{}}
	for _, line := range b.found {
		for _, date := range []string{"", b.invoice.IssueDate} {
			l, currency := line.priceOn(date)
			price, ok := unitValue(l, line.Line)
			if !ok || line.pool != p || !o.inCurrency(currency) {
				continue
			}
			if _, known := v.byValue[price.String()]; !known {
				v.byValue[price.String()] = price
			}
			v.highest = decimal.Max(v.highest, price)
		}
	}
	if prices.values == nil {
		prices.values = map[*pool]*unitValues{}
	}
	prices.values[p] = v
	return v
}
