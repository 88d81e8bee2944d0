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
	sameDelivery := compareText(e.deliveries, l.deliveries) == agree && !isPlaceholder(e.deliveries)
	switch {
	case p.onlyHeaders && l.Class != msgtype.Despatch:
		return p.totals() != agree && (headerOrders != agree || msgtype.ClassOf(l.Class).FromBuyer())
	case e.Class == msgtype.Generic || l.Class == msgtype.Generic: // neither orders nor goods are mapped
		return !claimsOriginal && e.Content != l.Content && e.Content != [32]byte{} && l.Content != [32]byte{}
	case headerOrders == differ && p.totals() == differ && !claimsOriginal:
		return true // this spares a hub from loading most candidates
	case !e.Whole() || !l.Whole():
		return false
	}
	orders, items, amounts := compareSets(e.body.orders, l.body.orders), p.items(), p.amounts()
	switch {
	case orders == differ: // the order may have been corrected too
		sameGoods := p.link != unlinked && items != differ && p.lines() == agree
		return !sameGoods && !(claimsOriginal && items == agree)
	case orders == agree || sameDelivery: // an order is placed with one supplier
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
	orders = slices.DeleteFunc(set(orders), isPlaceholder)
	for i, number := range orders {
		orders[i] = reference(number)
	}
	return slices.Clone(set(orders)) // without the spare capacity
}

func isPlaceholder(number string) bool {
	return !strings.ContainsAny(strings.TrimLeft(number, "0"), "0123456789")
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

// items compares the items of two whole documents, by any number that both state for some line. A description counts only
// if there is no such number, because two suppliers may both bill "Services".
func (p *pair) items() outcome {
	byNumber := p.compareLines(func(l *line) string { return l.gtin }, func(l *line) string { return l.item },
		func(l *line) string { return l.buyerItem })
	if byNumber.stated == 0 {
		return p.compareLines(func(l *line) string { return compact(l.description) }).outcome()
	}
	return byNumber.outcome()
}

// amounts compares the totals and the values of the lines. They agree if either does, because freight may have been added.
func (p *pair) amounts() outcome {
	totals := p.totals()
	lines := p.compareLines(func(l *line) string { return strings.TrimLeft(l.amount(), "-0") }).outcome()
	if totals == agree || lines == agree {
		return agree
	}
	return max(totals, lines)
}

// commonLines counts the lines that state a value, and those that share one, each in the document that has fewer.
type commonLines struct{ stated, shared int }

// outcome is unknown if only a few lines are shared, such as freight or a deposit.
func (c commonLines) outcome() outcome {
	switch {
	case 2*c.shared > c.stated:
		return agree
	case c.shared == 0 && c.stated > 0:
		return differ
	}
	return unknown
}

// compareLines compares the lines by those of the values that both documents state.
func (p *pair) compareLines(values ...func(*line) string) commonLines {
	a, b := p.e.body.lines, p.l.body.lines
	valuesOf := func(lines []line, value func(*line) string) map[string]bool {
		found := map[string]bool{}
		for i := range lines {
			found[value(&lines[i])] = true
		}
		delete(found, "")
		return found
	}
	count := func(lines, others []line) (c commonLines) {
		known := make([]map[string]bool, len(values))
		for k, value := range values {
			known[k] = valuesOf(others, value)
		}
		for i := range lines {
			stated, shared := 0, 0
			for k, value := range values {
				if v := value(&lines[i]); known[k][v] {
					stated, shared = 1, 1
				} else if v != "" && len(known[k]) > 0 {
					stated = 1
				}
			}
			c.stated += stated
			c.shared += shared
		}
		return c
	}
	x, y := count(a, b), count(b, a)
	return commonLines{min(x.stated, y.stated), min(x.shared, y.shared)}
}
