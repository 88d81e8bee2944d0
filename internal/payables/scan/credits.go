package scan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/docnumber"
)

// applyCredits marks the repeats that credit notes have cancelled.
func (s *scan) applyCredits() {
	items := slices.Concat(s.documents, s.entries)
	// A credit note that was sent twice is one credit, but one that was booked twice is two.
	notes := s.indexBills(where(items, func(x *item) bool {
		if x.message == nil {
			return x.kind == CreditNote && x.books == nil && !x.row.draft && !x.row.relisted
		}
		return x.kind == CreditNote && !x.void && (x.original == nil || x.BookedAs != nil)
	}))
	if len(notes.items) == 0 {
		return
	}
	repeats := where(items, func(x *item) bool {
		return x.original != nil && x.kind == Invoice && x.bill != nil && !x.harmless
	})
	slices.SortStableFunc(repeats, func(a, b *item) int { return trueFirst(a.Certain, b.Certain) })
	for _, x := range repeats {
		if x.overlaps != nil {
			x.credit(notes.cancellingRebill(x))
		}
	}
	// A credit note cites a number, which all copies share, so it counts for only one of them.
	for _, x := range repeats {
		if x.overlaps == nil {
			x.credit(notes.cancelling(x, x.canSpend))
		}
	}
	for _, x := range repeats {
		if x.overlaps == nil && x.CreditedBy == nil && x.original.bill != nil {
			x.credit(notes.cancelling(x.original, x.canSpend))
		}
	}
	open := func(x *item) bool { return x.CreditedBy == nil }
	for _, x := range where(repeats, open) {
		notes.deductParts(x)
	}
	nameEqualDebits(where(repeats, open), where(notes.items, func(note *item) bool { return note.message == nil && !note.spent }))
}

// indexCreditNotes has workers of its own, because those of the scan may all be waiting for it.
func (s *scan) indexCreditNotes() bills {
	return s.indexBillsWith(newWorkers(s.ctx), where(s.documents, func(x *item) bool { return x.kind == CreditNote && x.live }))
}

// isCredited reports whether scanned credit notes cancel an invoice in full.
func (s *scan) isCredited(x *item) bool {
	return s.creditNotes().cancelling(x, func(*item) bool { return true }) != nil
}

func (x *item) canSpend(note *item) bool { return !note.spent && x.canUse(note) }

// canUse reports whether a note is known to be a credit, and fits the company and the time of x. A ledger's credit has
// only the invoice number, which the supplier may use again in the next year.
func (x *item) canUse(note *item) bool {
	if note.row.mayBePayment || !x.inCompanyOf(note) || note.Date != "" && note.Date < x.firstBilled() {
		return false
	}
	counted := func(c *item) bool {
		return c == note || note.message == nil && c.booking == nil && compareAmounts(c.Total, note.Total) == 0
	}
	if slices.ContainsFunc(x.counted, counted) {
		return false
	}
	billed, err := time.Parse(time.DateOnly, x.Date)
	return note.message != nil || err != nil || note.Date < billed.AddDate(0, 0, docnumber.ReuseDays).Format(time.DateOnly)
}

func (x *item) inCompanyOf(note *item) bool {
	return sameCompany(note, cmp.Or(x.booking, x)) || sameCompany(note, cmp.Or(x.original.booking, x.original))
}

// firstBilled returns the earliest date of a repeat and the invoices that it repeats.
func (x *item) firstBilled() string {
	date := min(x.Date, x.original.Date)
	for _, earlier := range x.overlaps {
		date = min(date, earlier.Date)
	}
	return date
}

// deductParts sets the smaller credits that cite x, or are booked under its number, against its amount at risk.
func (b bills) deductParts(x *item) {
	debts := []*item{x, x.booking}
	if x.original.bill != nil && x.original.bill.IsDeposit() {
		debts = append(debts, x.original)
	}
	for _, owed := range debts {
		if owed == nil {
			continue
		}
		for _, n := range b.all(owed) {
			note := b.items[n]
			named := note.bill.Credits(owed.bill) || note.row.numbered && note.Number == owed.Number
			if named && x.canSpend(note) && owed.supplier.is(note.supplier) && sameCurrency(x, note) &&
				note.Total.Sign() != 0 && x.atRisk().Sign() > 0 && (x.part.Valid() || compareAmounts(note.Total, x.atRisk()) <= 0) {
				note.spent = true
				x.partCredits = append(x.partCredits, note)
			}
		}
	}
	if x.partCredits != nil && x.atRisk().Sign() <= 0 {
		x.credit(x.partCredits)
		return
	}
	for _, note := range x.partCredits {
		x.remark(fmt.Sprintf("A partial credit of %s is deducted (%s).", unsigned(note.Total), note.Source))
	}
}

func sameCurrency(a, b *item) bool {
	return a.Currency == b.Currency || a.Currency == "" || b.Currency == ""
}

// nameEqualDebits points each repeat to a later entry with its vendor and total, such as a credit under its own number.
// That proves no refund, so the amount stays at risk. The debits are in order of date.
func nameEqualDebits(repeats, debits []*item) {
	keyOf := func(x *item) [2]string { return [2]string{x.supplier.partner, x.Total.Decimal().Abs().String()} }
	equal := map[[2]string][]*item{}
	for _, debit := range debits {
		equal[keyOf(debit)] = append(equal[keyOf(debit)], debit)
	}
	for _, x := range repeats {
		owed := cmp.Or(x.booking, x)
		key := keyOf(owed)
		list := equal[key]
		from, _ := slices.BinarySearchFunc(list, x.firstBilled(), func(d *item, date string) int { return strings.Compare(d.Date, date) })
		i := slices.IndexFunc(list[from:min(len(list), from+billing.MaxCandidates)], func(debit *item) bool {
			return owed.supplier.is(debit.supplier) && sameCurrency(owed, debit) && x.inCompanyOf(debit)
		})
		if i < 0 {
			continue
		}
		debit, name := list[from+i], "credit"
		if debit.row.mayBePayment {
			name = "credit or payment"
		}
		x.remark(fmt.Sprintf("A %s has the same total, and is not deducted (%s).", name, debit.Source))
		equal[key] = slices.Delete(list, from+i, from+i+1)
	}
}

func (x *item) credit(notes []*item) {
	for _, note := range notes {
		note.spent = true
		x.CreditedBy = append(x.CreditedBy, note.Source)
	}
}

// cancellingRebill returns the credit notes for which the payment checks would release x: those that cite and cancel it,
// or else those that cancel every invoice that it overlaps.
func (b bills) cancellingRebill(x *item) (notes []*item) {
	own := func(note *item) bool { return x.canUse(note) && (note.bill.Cites(x.bill) || note.message == nil) }
	if notes = b.cancelling(x, own); notes != nil {
		return notes
	}
	for _, earlier := range x.overlaps {
		more := b.cancelling(earlier, func(note *item) bool { return x.canUse(note) && !slices.Contains(notes, note) })
		if more == nil {
			return nil
		}
		notes = append(notes, more...)
	}
	return notes
}

// cancelling returns the usable credit notes that together cancel x in full, or nil.
func (b bills) cancelling(x *item, usable func(note *item) bool) []*item {
	for _, owed := range []*item{x, x.booking} { // a ledger may name the supplier in another way
		if owed == nil {
			continue
		}
		var notes []*item
		var credits billing.Credits
		for _, n := range b.all(owed) {
			if note := b.items[n]; usable(note) && owed.supplier.is(note.supplier) {
				notes = append(notes, note)
				credits = append(credits, note.bill)
			}
		}
		if credits.Cancel(owed.bill) {
			return slices.DeleteFunc(notes, func(note *item) bool { return slices.Contains(credits, note.bill) })
		}
	}
	return nil
}
