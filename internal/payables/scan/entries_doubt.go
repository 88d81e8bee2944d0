package scan

// This file decides whether equal ledger entries are certainly two bookings.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/format/ledgerfile"
)

// certain reports whether two entries have the same vendor, number, date and total, and are known to be separate bookings.
func (m match) certain() bool {
	return m.Verdict == billing.Same && m.item.supplier == m.other.supplier && m.sameNumber() && m.sameDate() &&
		m.item.Currency == m.other.Currency && doubtAbout(m.other, m.item) == ""
}

// doubtAbout explains why two similar entries may not be a double booking, or returns "".
func doubtAbout(a, b *item) string {
	switch {
	case a.row.draft || b.row.draft:
		return "One entry is a draft or awaits approval."
	case a.row.mayBeReversed || b.row.mayBeReversed:
		return "One entry is marked as reversed, but its export has no refund."
	case !sameCompany(a, b):
		return "The entries belong to different companies."
	case !sameCurrency(a, b):
		return "The booked currencies differ."
	case compareAmounts(a.Total, b.Total) != 0:
		return "The booked totals differ."
	case a.Total.Sign() == 0:
		return "The booked totals are zero."
	case a.Date == "" || b.Date == "":
		return "An entry has no date."
	case a.row.typeName != b.row.typeName:
		return "The entries have different types."
	case a.Number != b.Number || a.Date != b.Date:
		return ""
	}
	return doubtAboutEqual(a, b)
}

// doubtAboutEqual returns "" only if there is evidence that entries with the same values are two bookings of one invoice.
func doubtAboutEqual(a, b *item) string {
	hasVouchers := a.row.voucher != "" && b.row.voucher != ""
	codingIsComparable := sameExport(a, b) || a.row.coding != 0 && b.row.coding != 0
	switch {
	case !a.row.numbered || isFreeText(a.Number):
		return "The number may be a placeholder or a description."
	case a.row.relisted || b.row.relisted || !sameExport(a, b) && !hasVouchers:
		return "Different exports may list one entry twice."
	case !hasVouchers:
		return "No voucher numbers show that they are separate bookings."
	case a.row.voucher == b.row.voucher:
		return "The rows belong to one voucher."
	case a.row.mayBeLine || b.row.mayBeLine:
		return "The export seems to have a voucher for each line or payment."
	case codingIsComparable && a.row.coding != b.row.coding:
		return "Their items, accounts or due dates differ, so they may be parts of one invoice."
	}
	return ""
}

var (
	separateWord = regexp.MustCompile(`(?i)(^|\s)(\pL{4,}|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|fee|tax)(\s|$)`)
	numberLabel  = regexp.MustCompile(`(?i)^(invoice|bill|rechnung)\s`)
)

// isFreeText reports whether a number is a phrase, such as "Rent March 2026".
func isFreeText(number string) bool {
	return separateWord.MatchString(numberLabel.ReplaceAllString(number, ""))
}

// doubtSharedNumbers lowers a certain repeat to a possible one if other entries show that its number does not stand for one
// amount. Registers often have a transaction number for each line or payment, and cite an account or batch as the invoice.
func (s *scan) doubtSharedNumbers() {
	type key struct {
		partner, number string
		kind            Kind
	}
	keyOf := func(x *item) key { return key{x.supplier.partner, x.Number, x.kind} }
	repeats := where(s.entries, func(x *item) bool { return x.Certain })
	sharing := map[key][]*item{}
	for _, x := range repeats {
		sharing[keyOf(x)] = nil
	}
	for _, x := range s.entries {
		if list, wanted := sharing[keyOf(x)]; wanted && !x.row.mayBePayment {
			sharing[keyOf(x)] = append(list, x)
		}
	}
	doubts := map[key]string{}
	for k, list := range sharing {
		doubts[k] = doubtAboutNumber(list)
	}
	for _, x := range repeats {
		if doubt := doubts[keyOf(x)]; doubt != "" {
			x.Certain = false
			x.remark(doubt)
		}
	}
}

// doubtAboutNumber takes the entries with one supplier and number.
func doubtAboutNumber(entries []*item) string {
	const maxCopies = 3
	first := entries[0]
	switch {
	case slices.ContainsFunc(entries, func(x *item) bool { return compareAmounts(x.Total, first.Total) != 0 }):
		return "The number also occurs with other amounts, so the entries may be lines or payments."
	case len(where(entries, func(x *item) bool { return !x.row.relisted })) > maxCopies:
		return "The number occurs so often that it may name an account or a batch of equal payments."
	}
	return ""
}

// listRepeatedRows reports the rows that the reader took for lines although they may be copies, unless a scanned invoice
// confirms the booking's total.
func (s *scan) listRepeatedRows() {
	for _, x := range where(s.entries, func(x *item) bool { return x.row.repeats != nil && !x.row.mayBePayment }) {
		if x.books != nil && compareAmounts(x.books.Total, x.Total) == 0 {
			continue
		}
		for _, r := range x.row.repeats {
			repeat := &item{Member: x.asOriginal(), at: x.at, kind: x.kind, supplier: x.supplier, bill: x.bill}
			repeat.Source.Row, repeat.Rows, repeat.Total, repeat.Cells = r.Row, nil, r.Amount, r.Cells
			likeness := fmt.Sprintf("The row has the vendor, number, date and amount of row %d.", r.Of)
			if r.Miskeyed {
				likeness = fmt.Sprintf("The row has the vendor, number and date of row %d, and their amounts differ by a tax "+
					"rate or by two exchanged digits.", r.Of)
			}
			repeat.repeats(x, false, Reason{"repeated-row", likeness + " It may be another line of that invoice, or a copy."})
			repeat.remark(differingColumns(x.Cells, r.Cells))
			s.entries = append(s.entries, repeat)
		}
	}
}

// differingColumns returns a sentence that names the unread columns in which two rows differ, or "".
func differingColumns(a, b []ledgerfile.Cell) string {
	const listed = 5
	var names []string
	for i := range min(len(a), len(b)) {
		if a[i].Heading == b[i].Heading && a[i].Value != b[i].Value && len(names) < listed {
			names = append(names, fmt.Sprintf("%.40q", a[i].Heading))
		}
	}
	if names == nil {
		return ""
	}
	return "The rows differ in " + strings.Join(names, ", ") + "."
}
