package facts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/documents"
)

// Unapplied names the details in which b differs from the earlier document a, and that Diff does not compare. They do
// not prevent b from being a duplicate, so they have no effect and the user must be warned of them.
func Unapplied(a, b *Facts) (names []string) {
	item, quantity, price := billedDifferences(a.lines, b.lines)
	for _, d := range []struct {
		name    string
		differs bool
	}{
		{"payee", changesPayee(a, b)},
		{"buyer", a.buyer.relationTo(&b.buyer) == different}, // names alone vary too much between formats
		{"due date", differ(a.due, b.due)},
		{"item", item && a.Class == documents.ClassInvoice},
		{"quantity", quantity},
		{"price", price},
	} {
		if d.differs {
			names = append(names, d.name)
		}
	}
	return names
}

func payeeName(d *documents.Document) string {
	for i := range d.Detail.Parties {
		if p := &d.Detail.Parties[i]; p.Role == "payee" {
			return p.Name
		}
	}
	return ""
}

// changesPayee reports whether b names a payee other than the party that a pays, which by default is its supplier.
func changesPayee(a, b *Facts) bool {
	own := b.payee.relationTo(&b.supplier)
	if a.payee.String() != "" && a.payee.relationTo(&a.supplier) != same {
		return a.payee.relationTo(&b.payee) <= doubtful
	}
	earlier := a.supplier.relationTo(&b.payee)
	return own != same && earlier != same && min(own, earlier) <= doubtful
}

// billed holds the quantity of an invoice line and its price per unit, each empty if it is not stated. Both are
// unsigned, because formats put the sign of a credit on either.
type billed struct{ unit, quantity, price string }

func billedOf(l *documents.Line) billed {
	b := billed{unit: cmp.Or(unit(l.Unit), "C62")}
	if l.Quantity.Valid() {
		b.quantity = l.Quantity.Decimal().Abs().String()
	}
	if l.Price.Valid() && (l.PriceUnit == "" || unit(l.PriceUnit) == b.unit) {
		price := l.Price.Decimal().Abs()
		if l.PriceBasis.Sign() > 0 {
			price = price.Div(l.PriceBasis.Decimal())
		}
		b.price = price.String()
	}
	return b
}

// billedDifferences compares corresponding lines. Quantities are compared only in the same unit. Prices are compared
// only if the quantities differ: otherwise the same amount shows that one price is rounded or includes an allowance.
func billedDifferences(a, b []line) (item, quantity, price bool) {
	// Lines with equal amounts may be paired arbitrarily, so a value differs only if no such line of a has it.
	type key struct{ name, amount, value string }
	stated := map[key]bool{}
	for i := range a {
		x := &a[i]
		amount := x.amount()
		stated[key{"gtin", amount, x.gtin}], stated[key{"item", amount, itemNumber(x)}] = true, true
		stated[key{"quantity", amount, x.billed.quantity}] = true
	}
	counterpart, _ := pairLines(a, b)
	for j, x := range counterpart {
		if x == nil {
			continue
		}
		y := &b[j]
		changed := func(name, before, after string) bool {
			return differ(before, after) && !stated[key{name, y.amount(), after}]
		}
		if x.gtin != "" && y.gtin != "" {
			item = item || changed("gtin", x.gtin, y.gtin)
		} else {
			item = item || changed("item", itemNumber(x), itemNumber(y))
		}
		if x.billed.unit == y.billed.unit && changed("quantity", x.billed.quantity, y.billed.quantity) {
			quantity, price = true, price || differ(x.billed.price, y.billed.price)
		}
	}
	return item, quantity, price
}

func itemNumber(l *line) string { return strings.TrimLeft(compact(l.item), "0") }

// unappliedIn lists the names that Unapplied returns for any of the pairs.
func unappliedIn(pairs []Pair) string {
	var all []string
	for _, p := range pairs {
		if p.Before == nil || p.After == nil {
			continue
		}
		for _, name := range Unapplied(p.Before, p.After) {
			if !slices.Contains(all, name) {
				all = append(all, name)
			}
		}
	}
	return strings.Join(all, ", ")
}
