package billing

import (
	"slices"
	"strings"
	"unicode"

	"github.com/edigw/edigw/internal/doc/docnumber"
)

// MaxCandidates is the number of bills to read at first for one key. If it has more, see [Bill.FurtherProbes].
const MaxCandidates = 16

const (
	maxBilledMonths = 11 * 12 // a longer period, such as one that ends in 9999, is the term of a contract
	termMonths      = 36      // of such a term that have keys
	maxKeys         = 10_000  // of one bill, for orders by day and for subjects by month
)

// Keys returns the keys under which to store b, for each name of its supplier.
func (b *Bill) Keys(organisation string, suppliers ...string) []int64 {
	return scoped(append(b.keys(), b.roleKeys()...), organisation, suppliers)
}

// Probes returns the keys under which the candidates for b, and the credits that cite it, are stored.
func (b *Bill) Probes(organisation string, suppliers ...string) []int64 {
	return scoped(b.probes(), organisation, suppliers)
}

func (b *Bill) probes() []digest {
	keys := b.keys()
	if groups := b.number.groups; b.total != 0 && len(groups) > 1 { // without a numeric suffix or prefix
		last := len(groups) - 1
		keys = append(keys, digitsKey(b.total, strings.Join(groups[:last], "")), digitsKey(b.total, groups[last]))
	}
	for _, total := range b.totals() {
		keys = append(keys, dayKey(b.day, total).text("unnumbered"))
		for _, m := range b.deliveriesBilledOnce() { // a ledger entry is stored under its references
			keys = append(keys, digitsKey(total, docnumber.Split(m.label)))
		}
	}
	if !b.bare() { // the original may lack a reference or a suffix
		for _, stem := range []string{b.number.stem(1), b.number.stem(2)} {
			if significant(stem) {
				keys = append(keys, seed.text("number").text(stem))
			}
		}
		for k := range kinds {
			if b.parts[0].of(k) != nil {
				keys = append(keys, b.contentKey(k))
			}
		}
	}
	for i := range b.parts {
		keys = b.parts[i].appendRespelledProbes(keys)
	}
	return keys
}

// VendorlessKeys returns the keys under which to store and to look up b across vendor records; see [OtherVendor].
func (b *Bill) VendorlessKeys(organisation string) []int64 {
	if b.day == 0 || !significant(b.Number) || b.numberedByDate() {
		return nil
	}
	var keys []digest
	for _, total := range b.totals() {
		keys = append(keys, digitsKey(total, strings.ReplaceAll(b.number.Split, "0", "")).int(b.day))
	}
	return scoped(keys, organisation, []string{""})
}

func scoped(keys []digest, organisation string, suppliers []string) []int64 {
	list := make([]int64, 0, len(keys)*len(suppliers))
	for _, supplier := range suppliers {
		scope := seed.text(organisation).text(supplier)
		for _, key := range keys {
			list = append(list, int64(scope.int(int64(key))))
		}
	}
	return set(list)
}

// totals returns the amounts with which a ledger may list b.
func (b *Bill) totals() []int64 {
	return slices.DeleteFunc(set([]int64{b.total, b.due}), func(n int64) bool { return n == 0 })
}

func dayKey(day, total int64) digest { return seed.text("day").int(day).int(total) }

func deliveryKey(id uint64) digest { return seed.text("delivery").int(int64(id)) }

func orderKey(id uint64, day mark) digest {
	return seed.text("order").int(int64(id)).int(int64(day.id))
}

func digitsKey(total int64, number string) digest {
	return seed.text("digits").int(total).text(only(unicode.IsDigit, number))
}

// contentKey covers the date, total and lines, and the place of each part.
func (b *Bill) contentKey(without kind) digest {
	var values digest
	for i := range b.parts {
		values += b.parts[i].place(without)
	}
	return dayKey(b.day, b.total).int(int64(b.lines)).int(int64(values))
}

// narrowing lists the kinds that may be all that tells apart many equal invoices, the most specific first.
var narrowing = [...][]kind{{meter}, {object}, {serial}, {account}, {siteID}, {siteAddress},
	{siteName, contract, project, buyerReference, costCentre, buyerID, buyerVAT, itemFigures, order, callOff}, {department}}

// place returns a digest of the most specific marks, ignoring one kind, or seed if there are none.
func (p *part) place(without kind) digest {
	for _, group := range narrowing {
		if d := seed.marks(p.marks, func(k kind) bool { return k != without && slices.Contains(group, k) }); d != seed {
			return d
		}
	}
	return seed
}

func (b *Bill) keys() []digest {
	keys := make([]digest, 0, 24) // with room for the usual probes
	addNumber := func(n number) {
		if n.Joined != "" {
			keys = append(keys, seed.text("number").text(n.Joined), seed.text("number").text(n.Split))
		}
	}
	addNumber(b.number)
	for _, cited := range b.cites {
		addNumber(parseNumber(cited))
	}
	for _, total := range b.totals() {
		keys = append(keys, dayKey(b.day, total), digitsKey(total, b.number.Split))
		for _, reference := range b.references {
			keys = append(keys, digitsKey(total, reference.Split))
		}
		if b.unnumbered() {
			keys = append(keys, dayKey(b.day, total).text("unnumbered"))
		}
	}
	if !b.bare() {
		keys = append(keys, b.contentKey(kinds))
		// A numeric ending is usually the serial number, and its stem is that of all of the supplier's invoices.
		if stem := b.number.stem(1); significant(stem) && !significant(b.number.Split[len(stem):]) {
			keys = append(keys, seed.text("number").text(stem))
		}
	}
	if days := b.deliveryDays(); days != nil {
		keys = append(keys, b.parts[0].place(order).text("delivered").int(int64(days[0].id)).int(int64(b.lines)))
	}
	for i := range b.parts {
		keys = b.parts[i].appendKeys(keys, b.is(truncated))
	}
	return keys
}

func (p *part) appendKeys(keys []digest, limited bool) []digest {
	place := seed.marks(p.marks, func(k kind) bool { return k == siteID || k == siteAddress && p.of(siteID) == nil })
	add := func(broad, narrow digest) {
		if limited && len(keys) >= maxKeys {
			return
		}
		if keys = append(keys, broad); narrow != seed {
			keys = append(keys, broad.int(int64(narrow)))
		}
	}
	for _, m := range p.marks {
		switch {
		case m.kind.isDelivery():
			add(deliveryKey(m.id), place)
			if m.split != 0 {
				add(deliveryKey(m.split), seed)
			}
		case m.kind == order && len(keys) < maxKeys:
			for _, day := range p.of(deliveryDay) {
				add(orderKey(m.id, day), place)
			}
		}
	}
	if p.from == 0 {
		return keys
	}
	add(seed.text("period").int(p.from).int(p.to).int(abs(p.amount)), place)
	place = p.place(kinds)
	subjects := p.subjects()
	first, last := p.months()
	for month := first; month <= last; month++ {
		add(seed.text("month").int(month), place) // the repeated item need not be the main one
		if place == seed {                        // for a repeat that adds a place
			add(seed.text("month").int(month).text("anywhere"), seed)
		}
		add(seed.text("item").int(month).int(int64(p.main)), place)
		for _, m := range subjects {
			add(seed.text("subject").int(month).int(int64(m.id)), seed)
		}
	}
	return keys
}

// subjects returns the marks for which a period is billed.
func (p *part) subjects() []mark {
	sites := p.of(siteID)
	if sites == nil {
		sites = p.of(siteAddress)
	}
	return slices.Concat(p.of(meter), p.of(object), p.of(account), sites)
}

// months returns the range of the months that have keys. It is empty without a period.
func (p *part) months() (first, last int64) {
	if p.from == 0 {
		return 1, 0
	}
	first, last = monthOf(p.from), monthOf(p.to-1)
	if last-first >= maxBilledMonths {
		return last - termMonths + 1, last
	}
	return first, last
}

func monthOf(day int64) int64 {
	year, month, _ := timeOf(day).Date()
	return int64(year)*12 + int64(month)
}
