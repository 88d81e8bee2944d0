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
	headerOrders := p.headerOrders()
	switch {
	case p.onlyHeaders && l.Class != msgtype.Despatch:
		return p.totals() != agree && (headerOrders != agree || msgtype.ClassOf(l.Class).FromBuyer())
	case e.Class == msgtype.Generic || l.Class == msgtype.Generic: // neither orders nor goods are mapped
		return !claimsOriginal && e.Content != l.Content && e.Content != [32]byte{} && l.Content != [32]byte{}
	case headerOrders == differ && p.totals() == differ && !claimsOriginal:
		return true // this spares a hub from loading most candidates
	case e.cancelsWithoutGoods() && !claimsOriginal && headerOrders != agree:
		namesOther := p.supplier.named && p.supplier.relation < unknownParty
		return namesOther || headerOrders == differ || e.Date != "" && l.Date > e.Date
	case !e.Whole() || !l.Whole():
		return false
	}
	orders, items, amounts := p.orders(), p.items(), p.amounts()
	mayCoincide := p.supplier.named && !claimsOriginal && !p.sharesArticle() && !truncated(e.supplier.name, l.supplier.name)
	switch {
	case orders == differ: // the order may have been corrected too
		sameGoods := p.link != unlinked && items != differ && p.lines() == agree
		return !sameGoods && !(claimsOriginal && items == agree) || mayCoincide && p.ordinaryGoods()
	case orders == agree || p.sameDelivery(): // an order is placed with one supplier
		otherGoods := p.ordinaryGoods() && p.otherAccount() || p.supplier.relation < unknownParty && p.namesItemsDifferently()
		return amounts == differ && (items == differ || mayCoincide && otherGoods)
	case items == agree && (claimsOriginal || p.supplier.indirect || p.supplier.warehouse):
		return false // one supplier may have several factors and warehouses, and an amount may have been corrected too
	case p.supplier.relation == unknownParty && p.equalOnOneDay():
		return false // a converter may cut or translate the descriptions
	case p.cancelsOtherTotal() && items != agree:
		return true
	case p.supplier.relation == unknownParty && p.sharesArticle(), l.Corrects():
		return items == differ
	case items == differ || amounts == differ:
		return true
	case p.lines() == differ:
		return mayCoincide && (p.days > 0 || items != agree)
	}
	listedPrice := slices.ContainsFunc(l.body.lines, func(x line) bool { return x.gtin != "" })
	common := len(l.body.lines) <= 1 && (!msgtype.ClassOf(l.Class).Payable || listedPrice || l.hasRoundTotal())
	unrelated := p.supplier.relation == otherParty && !overlap(e.accounts, l.accounts)
	return mayCoincide && p.days > 0 && (common || unrelated && p.ordinaryGoods())
}

// cancelsOtherTotal reports whether the later document is another supplier's cancellation of another amount. Unlike a
// replacement, a cancellation repeats the total of its original.
func (p *pair) cancelsOtherTotal() bool {
	statesTotal := p.l.total() != "" && p.l.total() != "0"
	return p.l.Revision == documents.RevisionCancel && p.supplier.relation == otherParty && statesTotal && p.totals() == differ
}

// mayShareNumber reports whether only their suppliers could tell two documents apart, as with the fees of franchisees.
func (p *pair) mayShareNumber() bool {
	a, b := &p.e.supplier, &p.l.supplier
	if compareText(a.name, b.name) == agree || truncated(a.name, b.name) || compareVAT(a.vat, b.vat) == agree {
		return false
	}
	return p.supplier.named && p.supplier.relation <= unknownParty && p.link <= respelled && p.link != unlinked &&
		p.l.Revision == documents.RevisionOriginal && p.e.Whole() && p.l.Whole() && p.equalOnOneDay() &&
		p.orders() != agree && !p.sameDelivery()
}

// equalOnOneDay reports whether the documents have the same date, and the same goods as far as they are known.
func (p *pair) equalOnOneDay() bool {
	statesGoods := p.totals() == agree || p.e.LineCount > 0 && p.l.LineCount > 0
	return compareText(p.e.Date, p.l.Date) == agree && statesGoods && !p.otherGoods()
}

// mayBeChangedCopy reports whether the later document may be a version of another partner's, whose supplier cannot be
// compared. That needs the same items, and the same order, the same date or the mark of a correction.
func (p *pair) mayBeChangedCopy() bool {
	orders := p.headerOrders()
	sameOrder := p.citesSameOrder()
	sameDate := compareText(p.e.Date, p.l.Date) == agree
	switch {
	case p.onlyHeaders, orders == differ, !sameOrder && !sameDate && !p.l.Corrects():
		return false
	case !p.e.Whole() || !p.l.Whole():
		return true
	case p.l.Corrects():
		return p.items() != differ
	case sameOrder:
		return p.items() == agree
	}
	return p.sharesArticle()
}

// LinkedOnlyByOrder reports whether two documents with one order number are not known to have one supplier. The caller
// should then find out whether to set SharedOrder.
func LinkedOnlyByOrder(earlier, later *Facts) bool {
	p := pair{e: earlier, l: later}
	return p.citesSameOrder() && earlier.Class == later.Class && p.supplierRelation().relation <= unknownParty
}

// headerOrders compares the orders in the headers. An equal one says nothing if many suppliers cite it.
func (p *pair) headerOrders() outcome {
	result := compareText(p.e.order, p.l.order)
	if result == agree && (p.l.SharedOrder || isPlaceholder(p.l.order)) {
		return unknown
	}
	return result
}

// citesSameOrder reports whether the headers link the documents by an order. The number of an order itself does not.
func (p *pair) citesSameOrder() bool {
	return p.headerOrders() == agree && !msgtype.ClassOf(p.l.Class).FromBuyer()
}

// orders is like headerOrders for all orders of two whole documents.
func (p *pair) orders() outcome {
	a, b := p.e.body.orders, p.l.body.orders
	if p.l.SharedOrder && slices.Contains(a, p.l.order) {
		b = missing(b, []string{p.l.order})
	}
	return compareSets(a, b)
}

func (p *pair) sameDelivery() bool {
	return compareText(p.e.deliveries, p.l.deliveries) == agree && !isPlaceholder(p.e.deliveries) &&
		p.l.deliveries != reference(p.l.Number) // that is the number which the two share anyway
}

// otherAccount reports whether different suppliers ask to be paid to different accounts.
func (p *pair) otherAccount() bool {
	return p.supplier.relation == otherParty && compareSets(p.e.accounts, p.l.accounts) == differ
}

// sharesArticle reports whether two whole documents count pieces of an item with the same supplier's item number.
func (p *pair) sharesArticle() bool {
	return p.compareLines(func(l *line) string {
		if l.single() {
			return ""
		}
		return l.item
	}).outcome() == agree
}

// ordinaryGoods reports whether the later document is so plain that another supplier's may equal it: it has one line at
// most, or only fees.
func (p *pair) ordinaryGoods() bool {
	lines := p.l.body.lines
	return len(lines) <= 1 || !slices.ContainsFunc(lines, func(l line) bool { return !l.single() })
}

// single reports whether the line is for one piece, or is an amount without a quantity.
func (l *line) single() bool {
	if l.invoiced {
		return l.quantity == "" || l.quantity == "1"
	}
	return l.amount() == "1"
}

// hasRoundTotal reports whether a total, with or without tax, is a multiple of ten.
func (f *Facts) hasRoundTotal() bool {
	return slices.ContainsFunc([]string{f.net, f.gross, f.due}, func(total string) bool {
		return total != "0" && strings.HasSuffix(total, "0") // there is none after a decimal point
	})
}

// cancelsWithoutGoods reports whether nothing but its number says what a cancellation is about. A total alone does not,
// because it may be that of a later version.
func (f *Facts) cancelsWithoutGoods() bool {
	return f.Revision == documents.RevisionCancel && f.LineCount == 0 && (f.total() == "" || f.total() == "0" || f.supplier.empty())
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

// isPlaceholder recognises values such as N/A, 0 and 999999.
func isPlaceholder(number string) bool {
	const minRepeats = 6
	repeatsDigit := len(number) >= minRepeats && strings.Trim(number, number[:1]) == ""
	return repeatsDigit || !strings.ContainsAny(strings.TrimLeft(number, "0"), "0123456789")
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

// namesItemsDifferently reports whether two whole documents identify their items, but never by the same kind of value, as
// when one states GTINs and the other only descriptions.
func (p *pair) namesItemsDifferently() bool {
	identifies := func(l line) bool { return l.gtin != "" || l.item != "" || l.buyerItem != "" || l.description != "" }
	common := p.compareLines(func(l *line) string { return l.gtin }, func(l *line) string { return l.item },
		func(l *line) string { return l.buyerItem }, func(l *line) string { return compact(l.description) })
	return common.stated == 0 && slices.ContainsFunc(p.e.body.lines, identifies) && slices.ContainsFunc(p.l.body.lines, identifies)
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
