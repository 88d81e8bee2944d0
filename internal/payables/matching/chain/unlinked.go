package chain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// This file has the comparisons for an invoice whose order is not on record.

var numberPart = regexp.MustCompile(`\pL+|\d+`)

// Stems returns the order numbers that a cited number may be a variant of: itself, itself without a prefix or a suffix,
// and its digits after PO. The stems of PO-7/1 include PO-7. Fewer than four digits alone are equal by chance too often.
func Stems(cited string) []string {
	stems := []string{cited}
	parts := numberPart.FindAllString(cited, 8)
	for from := range parts {
		for to := from + 1; to <= len(parts); to++ {
			stem := strings.Join(parts[from:to], "-")
			switch digitsOnly := strings.Trim(stem, "0123456789-") == ""; {
			case !strings.ContainsAny(stem, "123456789"):
			case !digitsOnly:
				stems = append(stems, stem)
			case len(stem) >= 4 || from == 0:
				stems = append(stems, stem, "PO-"+stem)
			}
		}
	}
	return stems
}

// whole returns d as a member with all of its lines.
func whole(d *Document) *member {
	m := &member{Document: d, state: d.State}
	for i := range d.Lines {
		m.lines = append(m.lines, &d.Lines[i])
	}
	return m
}

// DeliveriesOf returns the despatch advices and delivery notes that a line cites.
func DeliveriesOf(l *model.Line) []string {
	if l.Detail == nil {
		return nil
	}
	return deliveriesIn(l.Detail.References)
}

// OpenOrder holds the items of an order that have not been invoiced in full.
type OpenOrder struct {
	Number string
	items  *order
}

// NewOpenOrder returns the open part of the order that has the given totals.
func NewOpenOrder(number string, totals []Total) OpenOrder {
	d := &Document{}
	for _, t := range totals {
		if t.Invoiced.Decimal().GreaterThanOrEqual(t.Ordered.Decimal()) {
			continue
		}
		l := Line{Item: t.Item, Quantities: []Quantity{{t.Ordered.Decimal().Sub(t.Invoiced.Decimal()), t.Unit}}}
		if len(t.Prices) == 0 {
			d.Lines = append(d.Lines, l)
		}
		for _, p := range t.Prices {
			l.Net, l.Currency = priceOf(p.Ordered, p.Per, p.Unit), p.Currency
			d.Lines = append(d.Lines, l)
		}
	}
	return OpenOrder{number, newOrder(whole(d), Options{})}
}

// MayBeBilledBy reports false only if the invoice is certainly for other items.
func (o OpenOrder) MayBeBilledBy(invoice *Document) bool {
	return len(invoice.Lines) == 0 || slices.ContainsFunc(invoice.Lines, func(l Line) bool {
		_, absent := o.items.find(&l, "")
		return !absent && !freight.MatchString(l.Description)
	})
}

// Undercuts returns the number of an open order for an item that the invoice bills at a higher price than any of the orders
// state, or "".
func Undercuts(orders []OpenOrder, invoice *Document, tolerance decimal.Decimal) string {
	m := whole(invoice)
	for _, l := range m.lines {
		b := &billed{Line: l, invoice: m}
		var number string
		for _, o := range orders {
			if found, _ := o.items.find(l, ""); len(found) > 0 {
				b.found = append(b.found, found...)
				number = o.Number
			}
		}
		if !m.credits(l) && b.bestPrice(referencesOf(b.found, m.IssueDate), tolerance).higher() {
			return number
		}
	}
	return ""
}

// Covers reports whether the order has some or all of the invoice's goods open. Freight and credits do not count. A line in
// the supplier's own words counts among some if its price or amount fits.
func (o OpenOrder) Covers(invoice *Document) (some, all bool) {
	m := whole(invoice)
	billed := map[*orderLine]decimal.Decimal{}
	offersFor := map[bool]offers{} // lines with and without a GTIN
	all = true
	for _, l := range m.lines {
		if m.credits(l) || freight.MatchString(l.Description) {
			continue
		}
		found, absent := o.items.find(l, "")
		if len(found) == 0 {
			if !absent && !some {
				coded := l.GTIN != ""
				if offersFor[coded] == nil {
					offersFor[coded] = o.offers(coded)
				}
				some = offersFor[coded].include(l)
			}
			all = false
			continue
		}
		line, quantity, measured := o.items.measured(l, found)
		billed[line] = billed[line].Add(quantity)
		some = true
		all = all && measured && billed[line].LessThanOrEqual(line.ordered)
	}
	return some, some && all
}

// offer is the price of a base unit of a dimension or, without a dimension, the amount of a whole line.
type offer struct{ dimension, price string }

// offers has the largest open quantity for each offer.
type offers map[offer]decimal.Decimal

// offersOf returns the offers of a line, if it has a price, and its quantity in base units.
func offersOf(l *Line) (each, whole offer, quantity decimal.Decimal, ok bool) {
	price, _ := unitValue(l, l)
	quantity, _ = l.quantityFor(l)
	each = offer{unitOf(l.unit()).dimension, price.Round(10).String()}
	return each, offer{price: price.Mul(quantity).Round(2).String()}, quantity, price.IsPositive()
}

// offers returns those of the open goods. With uncodedOnly, it omits the goods that have a GTIN.
func (o OpenOrder) offers(uncodedOnly bool) offers {
	list := offers{}
	for _, line := range o.items.lines {
		if uncodedOnly && line.GTIN != "" || freight.MatchString(line.Description) {
			continue
		}
		if each, whole, quantity, ok := offersOf(line.Line); ok {
			list[each], list[whole] = decimal.Max(list[each], quantity), quantity
		}
	}
	return list
}

// include reports whether l has the price of an open line and at most its quantity, or the amount of one.
func (list offers) include(l *Line) bool {
	each, whole, quantity, ok := offersOf(l)
	_, hasAmount := list[whole]
	return ok && quantity.IsPositive() && (hasAmount || quantity.LessThanOrEqual(list[each]))
}
