package scan

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/billing"
)

// family is an invoice or credit note followed by its certain copies. A ledger cannot tell them apart, so they take its
// entries in order.
type family struct {
	documents []*item
	booked    int     // the number of documents that have an entry
	matches   []match // with entries, the closest first
}

func (s *scan) families() (list []*family, of map[*item]*family) {
	of = map[*item]*family{}
	for _, x := range where(s.documents, func(x *item) bool { return x.bill != nil }) {
		f := of[x.original]
		if f == nil || !x.Certain {
			f = &family{}
			list = append(list, f)
		}
		f.documents = append(f.documents, x)
		of[x] = f
	}
	return list, of
}

// findBookings pairs each invoice with its own entry, the closest pairs first. A further entry repeats the invoice.
func (s *scan) findBookings() {
	if len(s.documents) == 0 || len(s.entries) == 0 {
		return
	}
	families, familyOf := s.families()
	entries := s.indexBills(where(s.entries, func(x *item) bool { return !x.row.relisted }))
	s.each(len(families), func(i int) { families[i].search(entries) })

	var matches []match
	for _, f := range families {
		if !f.documents[0].void {
			matches = append(matches, f.matches...)
		}
	}
	slices.SortStableFunc(matches, closerFirst)
	for _, m := range matches {
		f := familyOf[m.item]
		if f.booked < len(f.documents) && m.other.books == nil && m.Reasons[0].Code != billing.NotDeducted {
			f.book(m.other)
		}
	}
	for _, m := range matches {
		if m.other.unexplained() {
			m.other.repeats(m.item, false, m.reason())
			m.other.Rule = m.rule()
		}
	}
	for _, f := range families {
		if f.documents[0].void {
			f.judgeVoid()
		} else if f.booked > 0 {
			f.judgeCopies()
		}
	}
	s.result.Booked = len(where(s.entries, func(x *item) bool { return x.books != nil }))
}

func (x *item) unexplained() bool { return x.books == nil && x.original == nil && !x.row.mayBePayment }

// search finds the entries that match any of the ways in which the documents name their supplier.
func (f *family) search(entries bills) {
	limit := billing.MaxCandidates + len(f.documents)
	var searched []*supplier
	for _, x := range f.documents {
		if slices.Contains(searched, x.supplier) {
			continue
		}
		searched = append(searched, x.supplier)
		vendorless, _ := entries.before(len(entries.items), limit, x.bill.VendorlessKeys("")...)
		list := entries.matches(x, distinct(append(vendorless, entries.all(x)...)))
		slices.SortStableFunc(list, closerFirst)
		f.matches = append(f.matches, list[:min(len(list), limit)]...)
	}
}

// book gives the entry to the next document.
func (f *family) book(entry *item) {
	x := f.documents[f.booked]
	f.booked++
	x.booking = entry
	x.BookedAs = new(entry.Source)
	x.Entry = entry.Entry
	entry.books = x
}

// judgeCopies sets the risk of each copy by its entry.
func (f *family) judgeCopies() {
	for _, x := range f.documents[1:f.booked] {
		if doubt := doubtAbout(f.documents[0].booking, x.booking); doubt != "" {
			x.Certain = false
			x.remark(doubt)
		}
	}
	for _, x := range f.documents[f.booked:] {
		x.harmless = true
		if f.booked == 1 {
			x.remark("The ledger books it only once.")
		} else {
			x.remark("This copy has no ledger entry of its own.")
		}
	}
}

// judgeVoid reports the entries of a cancelled or replaced invoice, unless they book its replacement. The entries then
// carry the risk, in place of the copies.
func (f *family) judgeVoid() {
	listed := false
	for _, m := range f.matches {
		if m.Reasons[0].Code != billing.SameNumber {
			continue
		}
		listed = true
		if m.other.unexplained() {
			m.other.repeats(f.documents[0], false,
				Reason{"cancelled-but-booked", "The supplier cancelled or replaced this document, but the ledger books it."})
		}
	}
	for _, x := range f.documents[1:] {
		x.harmless = listed
	}
}
