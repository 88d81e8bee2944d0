package billing

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/doc/docnumber"
)

// This file compares the deliveries, periods, meters, sites and objects of two invoices. A value that only one of them
// states is no evidence either way.

// supplies finds a delivery or period that both invoices bill.
func (p *pair) supplies() Result {
	a, b := p.a, p.b
	switch {
	case a.total == 0 || b.total == 0 || p.adjustDifferentInvoices():
		return Result{}
	case !p.sameTotal && p.debitNotesForGoods():
		return p.reissuedDebitNote()
	case (a.traits|b.traits)&(credit|adjustment|instalment) != 0 && (!p.sameTotal || a.is(deposit) != b.is(deposit)):
		return Result{} // several of these may concern one supply
	case p.oneDeductsOther():
		return Result{}
	}
	return p.commonSupply()
}

func (p *pair) oneDeductsOther() bool {
	deducts := func(a, b *Bill) bool { return (a.prepaid >= b.net || a.Cites(b)) && a.Deducts(b) }
	return deducts(p.a, p.b) || deducts(p.b, p.a)
}

func (p *pair) commonSupply() Result {
	// A hire invoice cites the same delivery in every period. A monthly invoice for goods cites new ones.
	hire := p.sameDeliveries()
	for i := range p.a.parts {
		for j := range p.b.parts {
			x, y := &p.a.parts[i], &p.b.parts[j]
			if hire && otherPeriod(x, y) {
				continue
			}
			if r := strongest(p.shipment(x, y), p.period(x, y)); r.Duplicate() {
				return r
			}
		}
	}
	return Result{}
}

// sameDeliveries reports whether both bills cite the same deliveries, in either form of their numbers.
func (p *pair) sameDeliveries() bool {
	a, b := deliveriesOf(p.a), deliveriesOf(p.b)
	return a.joined == b.joined || a.split == b.split
}

type deliveryDigests struct{ joined, split digest }

func deliveriesOf(b *Bill) deliveryDigests {
	d := deliveryDigests{seed, seed}
	for i := range b.parts {
		p := &b.parts[i]
		d.joined = d.joined.marks(p.marks, kind.isDelivery)
		var sum digest // because the marks are sorted by their joined forms
		for _, m := range p.marks[:p.firstFrom(billOfLading+1)] {
			sum += seed.int(int64(m.kind)).int(int64(m.splitID()))
		}
		if sum != 0 {
			d.split = d.split.int(int64(sum))
		}
	}
	return d
}

// byDescription is the value of part.naming if no line has an item code.
const byDescription = 1 << 3

// otherGoods reports whether two parts bill different items of one delivery. Only codes of one kind prove that.
func (p *pair) otherGoods(x, y *part) bool {
	switch a, b := abs(x.amount), abs(y.amount); {
	case otherItems(x, y) == "":
		return false
	case x.naming != y.naming:
		return min(a, b) < max(a, b)/2 // a supplement, such as freight
	default:
		return x.naming != byDescription || !p.equalAmounts(x, y)
	}
}

func (p *pair) period(x, y *part) Result {
	if x.from == 0 || y.from == 0 || otherSupply(x, y) != "" {
		return Result{}
	}
	subject := "the same items"
	m := cmp.Or(shared(x.of(meter), y.of(meter)), shared(x.of(object), y.of(object)))
	switch {
	case m != nil && (p.equalAmounts(x, y) || otherItems(x, y) == "" || p.reworded(x, y) && similarRates(x, y)):
		subject = kindNames[m.kind] + " " + m.label
	case p.sameDay && differ(x, y, department):
		return Result{}
	case otherReference(x, y) != "" || differ(x, y, deliveryDay) && !p.datedByIssue(x, y):
		return Result{}
	case sameItems(x, y) && similarRates(x, y): // a corrected price, or a quarter that includes a billed month
	case repricedFee(x, y):
	case !p.repeats(x, y) && (shared(x.of(account), y.of(account)) == nil || otherItems(x, y) != ""):
		return Result{}
	}
	return result(Overlap, SamePeriod, fmt.Sprintf("Both bill %s from %s to %s.", subject,
		timeOf(max(x.from, y.from)).Format(time.DateOnly), timeOf(min(x.to, y.to)).Format(time.DateOnly)))
}

// repricedFee reports whether two parts bill the same items under one contract for exactly the same period. One that costs
// less than half of the other is a supplement.
func repricedFee(x, y *part) bool {
	a, b := abs(x.amount), abs(y.amount)
	sameTerm := shared(x.of(contract), y.of(contract)) != nil && x.from == y.from && x.to == y.to
	return sameTerm && len(x.items) > 0 && slices.Equal(x.items, y.items) && min(a, b) >= max(a, b)/2
}

// datedByIssue reports whether the delivery dates only repeat the issue dates, and one lies outside its period.
func (p *pair) datedByIssue(x, y *part) bool {
	repeatsIssue := func(b *Bill, z *part) bool {
		var issue part
		issue.add(deliveryDay, timeOf(b.day).Format(time.DateOnly))
		return shared(issue.marks, z.of(deliveryDay)) != nil
	}
	return repeatsIssue(p.a, x) && repeatsIssue(p.b, y) && (p.a.day > x.to || p.b.day > y.to)
}

// equalAmounts reports whether two parts have the same amount, within 0.1% or a cent.
func (p *pair) equalAmounts(x, y *part) bool {
	const cent = 10
	a, b := abs(x.amount), abs(y.amount)
	return p.sameTotal && min(len(p.a.parts), len(p.b.parts)) == 1 || a != 0 && abs(a-b) <= max(min(a, b)/1000, cent)
}

// similarRates reports whether two parts with periods cost the same per day, within 10% because months differ in length.
func similarRates(x, y *part) bool {
	a, b := abs(x.amount)/(x.to-x.from+1), abs(y.amount)/(y.to-y.from+1)
	return a != 0 && abs(a-b) <= min(a, b)/10
}

// sameItems reports whether one part may have all the items of the other.
func sameItems(x, y *part) bool { return common(x.items, y.items) == min(len(x.items), len(y.items)) }

// reworded reports whether different descriptions may name the same items. Within one day's billing run, they do not.
func (p *pair) reworded(x, y *part) bool {
	return x.naming&y.naming&byDescription != 0 && !p.sameDay && !differ(x, y, itemFigures)
}

// repeats reports whether one part may have all the lines of the other, or their amounts agree and their items may.
func (p *pair) repeats(x, y *part) bool {
	tooLong := func(z *part) bool { return z.amount != 0 && len(z.charges) == 0 }
	switch n := common(x.charges, y.charges); {
	case n > 0 && (n == min(len(x.charges), len(y.charges)) || x.merged|y.merged != 0):
		return true
	case (tooLong(x) || tooLong(y)) && otherItems(x, y) == "":
		return true
	}
	return p.equalAmounts(x, y) && (x.naming != y.naming || sameItems(x, y) || p.reworded(x, y))
}

// difference returns the name of a value that differs, if test finds one between every two parts that may have an
// item in common.
func (p *pair) difference(test func(x, y *part) string) (name string) {
	// A part that is marked less than the others, such as a fee, says nothing.
	for _, x := range p.a.marked() {
		for _, y := range p.b.marked() {
			found := test(&x, &y)
			if found == "" && (x.naming != y.naming || otherItems(&x, &y) == "") {
				return ""
			}
			name = cmp.Or(name, found)
		}
	}
	return name
}

// marked returns the parts that name a delivery, place or period, or all parts if none does.
func (b *Bill) marked() []part {
	if len(b.parts) == 1 {
		return b.parts
	}
	parts := slices.DeleteFunc(slices.Clone(b.parts), func(p part) bool {
		return p.from == 0 && (len(p.marks) == 0 || p.marks[0].kind > account)
	})
	if len(parts) == 0 {
		return b.parts
	}
	return parts
}

func otherItems(x, y *part) string {
	if x.naming != 0 && y.naming != 0 && len(x.items) > 0 && len(y.items) > 0 && common(x.items, y.items) == 0 {
		return "item"
	}
	return ""
}

// otherPlace compares by the most precise kind that both parts state.
func otherPlace(x, y *part) string {
	for _, k := range [...]kind{meter, object, serial, account, siteID, siteAddress} {
		switch {
		case differ(x, y, k):
			return kindNames[k]
		case (k == meter || k == siteID) && x.of(k) != nil && y.of(k) != nil:
			return ""
		}
	}
	return ""
}

// otherPeriod allows one common day, because a meter reading ends one period and begins the next.
func otherPeriod(x, y *part) bool {
	return x.from != 0 && y.from != 0 && (x.to <= y.from || y.to <= x.from)
}

// otherSupply returns the evidence that a reissue would not change.
func otherSupply(x, y *part) string {
	if m, other := sharedDelivery(x, y); other || m == nil && differ(x, y, billOfLading) {
		return "delivery"
	}
	if otherPeriod(x, y) {
		return "period"
	}
	return otherPlace(x, y)
}

// otherReference returns the weaker evidence, which a supplier may also correct in a reissue.
func otherReference(x, y *part) string {
	if differ(x, y, order) {
		return kindNames[order]
	}
	return otherShare(x, y)
}

// otherShare returns a reference other than the order by which the goods of one truck may be divided, such as a buying store.
func otherShare(x, y *part) string {
	for _, k := range [...]kind{callOff, contract, transport, project, buyerReference, costCentre, buyerVAT, buyerID, itemFigures} {
		if differ(x, y, k) {
			return kindNames[k]
		}
	}
	if differ(x, y, siteName) && shared(x.of(siteID), y.of(siteID)) == nil {
		return kindNames[siteName]
	}
	return ""
}

func anyDifference(x, y *part) string {
	if name := otherSupply(x, y); name != "" {
		return name
	}
	if differ(x, y, deliveryDay) {
		return kindNames[deliveryDay]
	}
	return otherReference(x, y)
}

// sharedDelivery returns a delivery that both parts cite, or reports that they cite different ones. Delivery notes
// decide before despatch advices. EN 16931 has one field for both.
func sharedDelivery(x, y *part) (m *mark, other bool) {
	if a, b := x.of(deliveryNote), y.of(deliveryNote); a != nil && b != nil {
		m = shared(a, b)
		return m, m == nil
	}
	a, b := x.of(despatchAdvice), y.of(despatchAdvice)
	m = cmp.Or(shared(a, b), shared(a, y.of(deliveryNote)), shared(x.of(deliveryNote), b))
	return m, m == nil && a != nil && b != nil
}

// differ reports whether both parts have marks of a kind, and share none.
func differ(x, y *part, k kind) bool {
	a := x.of(k)
	return a != nil && y.of(k) != nil && shared(a, y.of(k)) == nil
}

// shared returns a mark of b whose value may be in a, or nil. Ambiguous numbers count, so they never clear a duplicate.
func shared(a, b []mark) *mark {
	if m := sharedID(a, b); m != nil {
		return m
	}
	return sharedRespelled(a, b)
}

func sharedID(a, b []mark) *mark {
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0].id < b[0].id:
			a = a[1:]
		case a[0].id > b[0].id:
			b = b[1:]
		default:
			return &b[0]
		}
	}
	return nil
}

// common counts the values that two sets share.
func common(a, b []uint32) (n int) {
	if len(a) > len(b) {
		a, b = b, a
	}
	for _, value := range a {
		if _, found := slices.BinarySearch(b, value); found {
			n++
		}
	}
	return n
}

// FirstSupply returns the earliest delivery date or start of a period in any line or the header, as CCYY-MM-DD. It returns
// "" if none is before the issue date.
func (b *Bill) FirstSupply() string {
	first := b.day
	var delivered []mark
	for i := range b.parts {
		first = min(first, cmp.Or(b.parts[i].from, first))
		delivered = append(delivered, b.parts[i].of(deliveryDay)...)
	}
	const maxDays = 11 * 366
	for _, day := range b.daysOf(delivered, maxDays) {
		first = min(first, day)
	}
	if first == b.day {
		return ""
	}
	return timeOf(first).Format(time.DateOnly)
}

// daysOf returns those of the delivery dates that lie within a number of days of the issue date. Only their digests are
// stored, so it tries each day, nearest first.
func (b *Bill) daysOf(dates []mark, within int64) (days []int64) {
	wanted := map[uint64]bool{}
	for _, m := range dates {
		wanted[m.id] = true
	}
	for n := int64(0); n < within && len(wanted) > 0; n++ {
		for _, day := range [...]int64{b.day - n, b.day + n} {
			if id := uint64(seed.text(docnumber.Joined(timeOf(day).Format(time.DateOnly)))); wanted[id] {
				delete(wanted, id)
				days = append(days, day)
			}
		}
	}
	return days
}
