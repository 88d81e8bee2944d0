package scan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/billing"
)

// sortEntries drops the entries that do not count, and orders the rest by their values, so that the order of the rows does
// not affect the groups.
func (s *scan) sortEntries() {
	slices.SortFunc(s.entries, func(a, b *item) int {
		if order := compareValues(a, b); order != 0 {
			return order
		}
		return cmp.Or(strings.Compare(a.row.company, b.row.company), trueFirst(a.row.voucher != "", b.row.voucher != ""),
			len(a.row.voucher)-len(b.row.voucher), strings.Compare(a.row.voucher, b.row.voucher),
			cmp.Compare(a.at, b.at))
	})
	read, several := len(s.entries), len(s.result.Ledgers) > 1
	if several {
		s.dropRelistedVouchers()
	}
	s.entries = slices.DeleteFunc(s.entries, func(x *item) bool { return x.row.cancelled })
	s.result.Entries = len(s.entries)
	s.result.Others += read - len(s.entries)

	for rest := s.entries; several && len(rest) > 0; {
		n := 1
		for n < len(rest) && compareValues(rest[0], rest[n]) == 0 && sameCompany(rest[0], rest[n]) {
			n++
		}
		markRelisted(rest[:n])
		rest = rest[n:]
	}
}

// compareValues makes equal entries neighbours. A number precedes its forms with a prefix or suffix, whose probes find it.
// Drafts and entries without a number come late, so that they are the repeats.
func compareValues(a, b *item) int {
	if a.Date != b.Date || a.row.draft != b.row.draft {
		return cmp.Or(trueFirst(b.row.draft, a.row.draft), strings.Compare(a.Date, b.Date))
	}
	if a.Number != b.Number {
		return cmp.Or(trueFirst(a.row.numbered, b.row.numbered), len(a.Number)-len(b.Number), strings.Compare(a.Number, b.Number))
	}
	return cmp.Or(slices.Compare(a.supplier.aliases.Own, b.supplier.aliases.Own), cmp.Compare(b.kind, a.kind),
		compareAmounts(b.Total, a.Total), strings.Compare(a.Currency, b.Currency))
}

// dropRelistedVouchers keeps one listing of a voucher that is in several exports. It is cancelled if any listing is.
func (s *scan) dropRelistedVouchers() {
	listed := map[[5]string][]*item{}
	s.entries = where(s.entries, func(x *item) bool {
		if x.row.voucher == "" {
			return true
		}
		key := [5]string{x.row.voucher, x.supplier.partner, strings.TrimLeft(x.Number, "0"), x.Date, string(x.kind)}
		var same *item
		for _, earlier := range listed[key] {
			if !sameExport(earlier, x) && sameCompany(earlier, x) && (same == nil || earlier.row.cancelled == x.row.cancelled) {
				same = earlier
			}
		}
		if same == nil {
			listed[key] = append(listed[key], x)
			return true
		}
		same.row.cancelled = same.row.cancelled || x.row.cancelled
		return false
	})
}

// markRelisted takes equal entries. Only those in one export, or those with vouchers, are known to be separate bookings.
// It moves the largest such set to the front, and marks the others.
func markRelisted(equal []*item) {
	setOf := func(x *item) position {
		if x.row.voucher != "" {
			return ""
		}
		return x.at.parent()
	}
	sizes, largest := map[position]int{}, setOf(equal[0])
	for _, x := range equal {
		if sizes[setOf(x)]++; sizes[setOf(x)] > sizes[largest] {
			largest = setOf(x)
		}
	}
	first := equal[slices.IndexFunc(equal, func(x *item) bool { return setOf(x) == largest })]
	for _, x := range equal {
		x.row.relisted = setOf(x) != largest && !sameExport(first, x)
	}
	slices.SortStableFunc(equal, func(a, b *item) int { return trueFirst(b.row.relisted, a.row.relisted) })
}

func sameExport(a, b *item) bool { return a.at.parent() == b.at.parent() }

// sameCompany is also true if either company is unknown.
func sameCompany(a, b *item) bool {
	return a.row.company == b.row.company || a.row.company == "" || b.row.company == ""
}

// compareEntries compares each entry without a document with the entries that have one, and with the earlier ones.
func (s *scan) compareEntries() {
	b := s.indexBills(slices.Concat(
		where(s.entries, func(x *item) bool { return x.books != nil }),
		where(s.entries, func(x *item) bool { return x.books == nil && !x.row.mayBePayment })))
	s.each(len(b.items), func(i int) {
		x := b.items[i]
		if x.books != nil {
			return
		}
		candidates, crowded := b.nearest(x, i, x.bill.VendorlessKeys("")...)
		matches := slices.DeleteFunc(b.matches(x, candidates), match.ofOtherCompany)
		if len(matches) == 0 {
			candidates, crowded = b.before(i, billing.MaxCrowd, crowded...)
			matches = slices.DeleteFunc(b.matches(x, candidates), match.ofOtherCompany)
		}
		if len(matches) == 0 {
			if len(crowded) > 0 {
				s.partlyCompared(x, billing.MaxCrowd)
			}
			return
		}
		best := slices.MinFunc(matches, func(a, b match) int { return cmp.Or(trueFirst(a.certain(), b.certain()), closerFirst(a, b)) })
		x.repeats(cmp.Or(best.other.books, best.other), best.certain(), best.reason())
		x.Rule = best.rule()
		x.remark(doubtAbout(best.other, x))
		x.remark(differingColumns(best.other.Cells, x.Cells))
		if best.Verdict == billing.Same && x.supplier != best.other.supplier {
			x.remark("The vendor records differ.")
		}
	})
}

// ofOtherCompany rules out a pair, because companies may share the cost of an invoice, or give one vendor number to different
// suppliers.
func (m match) ofOtherCompany() bool { return !sameCompany(m.item, m.other) && !m.sameTotal() }
