package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/payables/scan"
)

// row is one field of an original and its repeat.
type row struct {
	Label, Original, Repeat string
	Differs                 bool
}

// sideBySide returns the fields that either member states. A field that only one states is no difference, because
// formats and ledgers vary in their detail.
func sideBySide(a, b scan.Member) []row {
	compared := func(label, x, y string) row { return row{label, x, y, x != y && x != "" && y != ""} }
	rows := []row{
		{"Found in", a.Source.String(), b.Source.String(), false},
		{"Format", a.Format, b.Format, false},
		compared("Supplier", supplierName(a), supplierName(b)),
		compared("Supplier ID", a.SupplierID, b.SupplierID),
		compared("Number", a.Number, b.Number),
		compared("Date", a.Date, b.Date),
		compared("Total", money(a.Total, ""), money(b.Total, "")),
		compared("Currency", a.Currency, b.Currency),
		compared("Order", a.Order, b.Order),
		compared("Delivery note", a.Delivery, b.Delivery),
		compared("Voucher", a.Entry, b.Entry),
		{"Rows", rowList(a), rowList(b), false},
		{"Booked in", bookedAs(a), bookedAs(b), false},
		{"Credited by", creditedBy(a), creditedBy(b), false},
	}
	for i := range min(len(a.Cells), len(b.Cells)) {
		if x, y := a.Cells[i], b.Cells[i]; x.Heading == y.Heading && x.Value != y.Value {
			rows = append(rows, row{x.Heading, x.Value, y.Value, true})
		}
	}
	rows = append(rows, lineRows(a, b)...)
	rows = append(rows, compared("Lines not shown", omittedLines(a), omittedLines(b)))
	return slices.DeleteFunc(rows, func(r row) bool { return r.Original == "" && r.Repeat == "" })
}

// rowList returns the first rows of an entry that takes several.
func rowList(m scan.Member) string {
	shown, omitted := first(m.Rows, scan.MaxLines)
	names := convert(shown, strconv.Itoa)
	if omitted > 0 {
		names = append(names, count(omitted)+" more")
	}
	return enumerate(names)
}

// lineRows pairs equal lines first and then those with the same item, so that their order does not count.
func lineRows(a, b scan.Member) []row {
	// A line without a counterpart is a difference only if all lines of the other member are known.
	listsAll := func(m scan.Member) bool { return len(m.Lines) > 0 && omittedLines(m) == "" }
	rows := convert(a.Lines, func(l scan.Line) row { return row{"Line", lineText(l), "", listsAll(b)} })
	rest := slices.Clone(b.Lines)
	for _, key := range []func(scan.Line) string{lineText, itemOf} {
		for i, l := range a.Lines {
			j := slices.IndexFunc(rest, func(other scan.Line) bool { return key(other) == key(l) })
			if j >= 0 && rows[i].Repeat == "" {
				rows[i].Repeat = lineText(rest[j])
				rows[i].Differs = rows[i].Original != rows[i].Repeat
				rest = slices.Delete(rest, j, j+1)
			}
		}
	}
	return append(rows, convert(rest, func(l scan.Line) row { return row{"Line", "", lineText(l), listsAll(a)} })...)
}

func itemOf(l scan.Line) string { return cmp.Or(l.Item, l.Description) }

// lineText returns a form such as "10 × Espresso beans (4711) = 189.00".
func lineText(l scan.Line) string {
	text := itemOf(l)
	if l.Item != "" && l.Description != "" {
		text = l.Description + " (" + l.Item + ")"
	}
	if l.Quantity.Valid() {
		text = l.Quantity.Decimal().String() + " × " + text
	}
	if l.Amount.Valid() {
		text += " = " + money(l.Amount, "")
	}
	return strings.TrimSpace(text)
}

func omittedLines(m scan.Member) string {
	if m.LineCount <= len(m.Lines) {
		return ""
	}
	return count(m.LineCount - len(m.Lines))
}
