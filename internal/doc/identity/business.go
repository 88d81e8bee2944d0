package identity

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/msgtype"
)

// A sender may correct any party, as when a supplier moves to a factor or ships from another warehouse. Another issuer
// therefore shows another document only together with other business.

// mayHaveChangedIssuer reports whether two documents may be one, even if they name different issuers.
func (p *pair) mayHaveChangedIssuer() bool {
	return p.scope != OtherPartner && p.near() && !p.otherBusiness()
}

// otherBusiness reports whether the orders or goods are evidence of two documents.
func (p *pair) otherBusiness() bool {
	e, l := p.e, p.l
	claimsOriginal := l.refersBack() || l.Revision == documents.RevisionCopy
	headerOrders := compareText(e.order, l.order)
	switch {
	case p.onlyHeaders && l.Class != msgtype.Despatch:
		return p.totals() != agree && (headerOrders != agree || msgtype.ClassOf(l.Class).FromBuyer())
	case e.Class == msgtype.Generic || l.Class == msgtype.Generic: // neither orders nor goods are mapped
		return !claimsOriginal && e.Content != l.Content && e.Content != [32]byte{} && l.Content != [32]byte{}
	case headerOrders == differ && p.totals() == differ && !claimsOriginal: // this spares a hub from loading most candidates
		return true
	case !e.Whole() || !l.Whole():
		return false
	}
	orders, items, amounts := compareSets(e.body.orders, l.body.orders), p.items(), p.amounts()
	switch {
	case orders == differ && !(claimsOriginal && items == agree):
		return true
	case orders == agree: // an order is placed with one supplier
		return items == differ && amounts == differ
	case items == agree && (claimsOriginal || p.supplier.indirect || p.supplier.warehouse):
		return false // one supplier may have several factors and warehouses, and an amount may have been corrected too
	}
	return items == differ || amounts == differ
}

// ordersOf returns the orders that d names anywhere, without placeholders such as N/A. An order names only itself, which
// says nothing about its issuer.
func ordersOf(d *documents.Document) []string {
	if msgtype.ClassOf(d.Class).FromBuyer() {
		return nil
	}
	orders := []string{d.OrderReference}
	for _, r := range d.Detail.References {
		if r.Role == "order" {
			orders = append(orders, r.Number)
		}
	}
	for i := range d.Lines {
		orders = append(orders, d.Lines[i].OrderReference)
	}
	isPlaceholder := func(number string) bool { return !strings.ContainsAny(strings.TrimLeft(number, "0"), "0123456789") }
	orders = slices.DeleteFunc(set(orders), isPlaceholder)
	for i, number := range orders {
		orders[i] = reference(number)
	}
	return slices.Clone(set(orders)) // without the spare capacity
}

func compareSets(a, b []string) outcome {
	switch {
	case len(a) == 0 || len(b) == 0:
		return unknown
	case overlap(a, b):
		return agree
	}
	return differ
}

// items compares the items of two whole documents. They agree if any kind of identifier does. A description counts only if
// there is no item number to compare, because two suppliers may both bill "Services".
func (p *pair) items() outcome {
	lines := min(len(p.e.body.lines), len(p.l.body.lines))
	numbers, mostShared := 0, 0
	for _, number := range [...]func(*line) string{
		func(l *line) string { return l.gtin },
		func(l *line) string { return l.item },
		func(l *line) string { return l.buyerItem },
	} {
		shared, stated := p.sharedValues(number)
		numbers += stated
		mostShared = max(mostShared, shared)
	}
	if numbers == 0 {
		mostShared, numbers = p.sharedValues(func(l *line) string { return compact(l.description) })
	}
	if numbers == 0 {
		return unknown
	}
	return majority(mostShared, lines)
}

// amounts compares the totals and the values of the lines. They agree if either does, because freight may have been added.
func (p *pair) amounts() outcome {
	totals := p.totals()
	lines := majority(p.sharedValues(func(l *line) string { return strings.TrimLeft(l.amount(), "-0") }))
	if totals == agree || lines == agree {
		return agree
	}
	return max(totals, lines)
}

// majority grades the lines that two documents share. A few, such as freight or a deposit, show nothing either way.
func majority(shared, lines int) outcome {
	switch {
	case 2*shared > lines:
		return agree
	case shared == 0 && lines > 0:
		return differ
	}
	return unknown
}

// sharedValues counts the lines with a value that the other document has too, and the lines that state a value in the
// document that has fewer of them.
func (p *pair) sharedValues(value func(*line) string) (shared, stated int) {
	count := func(lines []line) (byValue map[string]int, total int) {
		byValue = map[string]int{}
		for i := range lines {
			if v := value(&lines[i]); v != "" {
				byValue[v]++
				total++
			}
		}
		return byValue, total
	}
	a, statedA := count(p.e.body.lines)
	b, statedB := count(p.l.body.lines)
	for v, n := range a {
		shared += min(n, b[v])
	}
	return shared, min(statedA, statedB)
}
