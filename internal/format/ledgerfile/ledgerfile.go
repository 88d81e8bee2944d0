// Package ledgerfile reads an export of an ERP's books, as CSV or as an Excel workbook.
//
// A table of invoices is read twice. The first pass (survey.go) settles the sign and the meaning of the columns, and finds
// the rows that belong together. The second joins those rows into bookings (join.go). A scan takes the bookings from
// [File.Bookings], and an import takes the same ones from [File.Records].
package ledgerfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/platform/table"
)

// Options supplies what a file does not show. All are optional.
type Options struct {
	Columns map[string]string // the heading of a field; an empty heading leaves the field unread
	Dates   string            // the order of 01/02/2026: "dmy" or "mdy"
	Decimal string            // the decimal mark: "." or ","
	Sign    string            // of invoices, as opposed to credit notes: "positive" or "negative"
	Company string            // the companies whose rows are read, separated by semicolons
	Sheet   string
	TempDir string

	SignIsFallback bool // Sign is meant for several files, so it applies only to those that leave their sign in doubt
}

// File is a table in an export.
type File struct {
	Sheet   string            // the name of the worksheet, if the workbook has several
	Columns map[string]string // the heading of each field that is read
	Summary Summary           // complete once the rows have been read

	kind      ledger.Kind
	options   Options
	sheet     *table.Sheet
	header    []string
	positions map[string]int // by field
	unread    unreadColumns
	dates     notation
	numbers   notation
	types     map[string]rowType // by the text of the cell
	layout    layout

	export      *table.File // set by Open
	otherSheets []string    // likewise

	row     table.Row
	line    int          // see Line
	fault   *table.Error // the first in the current row
	err     error        // a fault that ends the reading
	company companyFilter

	currencySign string // the first beside an amount without a currency
	shownCells   int    // see maxShownCells
}

// Open opens the one table of an export. A fault in the file or the options is a *table.Error or a *ColumnsError.
func Open(r io.Reader, kind ledger.Kind, o Options) (*File, error) {
	export, err := openExport(r, kind, o)
	if err != nil {
		return nil, err
	}
	sheet, err := export.Only()
	if err != nil {
		return nil, errors.Join(err, export.Close())
	}
	f := newFile(export, sheet, kind, o)
	if err := f.assignColumns(); err != nil {
		return nil, errors.Join(err, export.Close())
	}
	f.export = export
	for _, other := range export.Sheets {
		if other != sheet {
			f.otherSheets = append(f.otherSheets, other.Name)
		}
	}
	return f, nil
}

// EachSheet calls read for each table in an export of invoices. If the table's columns cannot be assigned, read also gets
// that error, and may use only File.Sheet. The result is a fault in the export as a whole.
func EachSheet(r io.Reader, o Options, read func(*File, error)) error {
	export, err := openExport(r, ledger.Invoices, o)
	if err != nil {
		return err
	}
	for _, sheet := range export.Sheets {
		f := newFile(export, sheet, ledger.Invoices, o)
		read(f, f.assignColumns())
	}
	return export.Close()
}

// HasHeader reports whether a text that begins with head has the header of a ledger, even one that cannot be read.
func HasHeader(head []byte, o Options) bool {
	export, err := openExport(bytes.NewReader(head), ledger.Invoices, o)
	if err != nil {
		return false
	}
	defer export.Close()
	header := export.Sheets[0].Header.Cells
	return isHeader(ledger.Invoices, o.Columns, header) || isGeneralLedger(header)
}

func openExport(r io.Reader, kind ledger.Kind, o Options) (*table.File, error) {
	if err := o.Check(kind); err != nil {
		return nil, err
	}
	return table.Open(r, table.Options{Sheet: o.Sheet, TempDir: o.TempDir,
		IsHeader:   func(names []string) bool { return isHeader(kind, o.Columns, names) },
		IsFallback: func(names []string) bool { return kind == ledger.Invoices && isGeneralLedger(names) }})
}

func newFile(export *table.File, sheet *table.Sheet, kind ledger.Kind, o Options) *File {
	f := &File{kind: kind, options: o, sheet: sheet, header: sheet.Header.Cells, types: map[string]rowType{},
		dates: dateNotation(o.Dates, sheet.Date1904), numbers: numberNotation(o.Decimal)}
	if len(export.Sheets) > 1 {
		f.Sheet = sheet.Name
	}
	return f
}

// Check returns a *table.Error if an option has an unknown value.
func (o Options) Check(kind ledger.Kind) error {
	var err error
	oneOf := func(name, value string, allowed ...string) {
		if value != "" && !slices.Contains(allowed, value) {
			err = &table.Error{Line: 1, Text: fmt.Sprintf("%s %.40q is unknown; use one of %q", name, value, allowed)}
		}
	}
	oneOf("the date order", o.Dates, "dmy", "mdy")
	oneOf("the decimal mark", o.Decimal, ".", ",")
	oneOf("the sign", o.Sign, "positive", "negative")
	var names []string
	for _, field := range Fields(kind) {
		names = append(names, field.Name)
	}
	for field := range o.Columns {
		oneOf("the field", field, names...)
	}
	return err
}

// Close removes the temporary files of a File that Open returned.
func (f *File) Close() error { return f.export.Close() }
