package keyimport

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/table"
	"github.com/edigw/edigw/internal/platform/textfile"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/partners"
)

// rowFile reads the rows of a key file, which is CSV (RFC 4180) as spreadsheets save it.
type rowFile struct {
	name       string
	csv        *table.CSVReader
	headerLine int
	columns    []gateway.ImportColumn // by position; the zero value is a column without a name
	ignored    []int                  // positions of the columns with unknown names, which have no Value
}

// readRows reads a file up to and including its header. Nothing is guessed, because a misread key would match no resend.
func readRows(name string, r io.Reader) (*rowFile, error) {
	in := bufio.NewReader(r)
	head, err := in.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if textfile.IsWorkbook(head) {
		return nil, fmt.Errorf("%s is a spreadsheet workbook or an archive: save it as CSV", name)
	}
	csv, err := table.NewCSVReader(in, table.Options{
		IsHeader:   func(names []string) bool { return slices.Contains(names, "partner") && slices.Contains(names, "kind") },
		IsFallback: func([]string) bool { return true }, // the first line
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	csv.StrictQuotes = true
	f := &rowFile{name: name, csv: csv}
	header, err := f.read()
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	f.headerLine = max(header.Line, 1)
	return f, f.parseHeader(header.Cells)
}

func short(s string) string { return display.Shorten(strings.ToValidUTF8(s, "�"), 60) }

func (f *rowFile) parseHeader(names []string) error {
	var known []string
	for _, c := range gateway.ImportColumns {
		known = append(known, c.Name)
	}
	has := func(name string) bool {
		return slices.ContainsFunc(f.columns, func(c gateway.ImportColumn) bool { return c.Name == name })
	}
	fail := func(format string, args ...any) error {
		return fmt.Errorf("%s:%d: %s", f.name, f.headerLine, fmt.Sprintf(format, args...))
	}
	if len(names) < 2 {
		return fail("expected a header with column names separated by commas, semicolons or tabs, not %q",
			short(strings.TrimSpace(strings.Join(names, ""))))
	}
	for i, cell := range names {
		name := textfile.ColumnName(cell)
		at := slices.Index(known, name)
		switch {
		case name == "":
			f.columns = append(f.columns, gateway.ImportColumn{})
		case at < 0 && resembled(name, known, names) != "":
			return fail("column %d: unknown column %q; did you mean %s?", i+1, short(name), resembled(name, known, names))
		case at < 0:
			f.columns = append(f.columns, gateway.ImportColumn{Name: name})
			f.ignored = append(f.ignored, i)
		case has(name):
			return fail("column %d: duplicate column %s", i+1, name)
		default:
			f.columns = append(f.columns, gateway.ImportColumns[at])
		}
	}
	for _, required := range []string{"partner", "kind"} {
		if !has(required) {
			return fail("the required column %s is missing", required)
		}
	}
	return nil
}

// resembled returns the known column that an unknown name may stand for, or "". The name is a misspelling, or has a word of
// a column that the header lacks, as is_test and testflag have test. That word may also begin or end a compound.
func resembled(name string, known, header []string) string {
	if nearest := partners.Nearest(name, known); nearest != "" {
		return nearest
	}
	words := strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	words = append(words, strings.Join(words, ""))
	for _, column := range known {
		inHeader := slices.ContainsFunc(header, func(cell string) bool { return textfile.ColumnName(cell) == column })
		sharesWord := slices.ContainsFunc(strings.Split(column, "_"), func(word string) bool {
			return len(word) > len("id") && slices.ContainsFunc(words, func(compound string) bool {
				return strings.HasPrefix(compound, word) || strings.HasSuffix(compound, word)
			})
		})
		if !inHeader && sharesWord {
			return column
		}
	}
	return ""
}

// warnings names each column that is ignored.
func (f *rowFile) warnings() (list []string) {
	for _, i := range f.ignored {
		list = append(list, fmt.Sprintf("%s:%d: column %d: unknown column %q is ignored", f.name, f.headerLine, i+1, short(f.columns[i].Name)))
	}
	return list
}

// read returns the next record or io.EOF. Malformed quoting is an error, because the following rows may be misread too.
func (f *rowFile) read() (table.Row, error) {
	record, err := f.csv.Read()
	if bad, ok := errors.AsType[*table.Error](err); ok {
		record = table.Row{Line: bad.Line, Fault: bad.Text}
	}
	if record.Fault != "" {
		return record, fmt.Errorf("%s:%d: %s", f.name, record.Line, record.Fault)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return record, fmt.Errorf("%s: %w", f.name, err)
	}
	return record, err
}

// next returns the next row and the line on which it starts, or io.EOF. A row that does not fit the header has
// Unread set. A row of only separators is returned empty, not dropped: an interrupted import resumes by row number.
func (f *rowFile) next() (row gateway.ImportRow, line int, err error) {
	record, err := f.read()
	if err != nil {
		return row, 0, err
	}
	for i, v := range record.Cells {
		unread := ""
		switch v = strings.TrimSpace(v); {
		case v == "":
		case i >= len(f.columns):
			unread = fmt.Sprintf("the row has %d values, but the header has %d columns: quote values that contain the separator",
				len(record.Cells), len(f.columns))
		case f.columns[i].Name == "":
			unread = fmt.Sprintf("the row has a value in column %d, which has no name in the header", i+1)
		case f.columns[i].Value == nil: // an ignored column
		case !utf8.ValidString(v):
			unread = fmt.Sprintf("%s is not valid UTF-8: save the file as UTF-8", f.columns[i].Name)
		case strings.ContainsRune(v, 0): // the API refuses a whole request for it
			unread = fmt.Sprintf("%s contains a NUL character: remove it", f.columns[i].Name)
		default:
			*f.columns[i].Value(&row) = v
		}
		if unread != "" {
			return gateway.ImportRow{Unread: unread}, record.Line, nil
		}
	}
	return row, record.Line, nil
}

// countRows returns the digest of a file and its number of rows. It finds faults in the header and in quoting
// before anything is imported.
func countRows(name string, r io.Reader) (sum [32]byte, rows int64, err error) {
	digest := sha256.New()
	in := io.TeeReader(r, digest)
	f, err := readRows(name, in)
	if err != nil {
		return sum, 0, err
	}
	empty := true
	for ; ; rows++ {
		row, _, err := f.next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return sum, 0, err
		}
		empty = empty && row == gateway.ImportRow{}
	}
	if empty {
		return sum, 0, usage.Errorf("%s has no rows", name)
	}
	return [32]byte(digest.Sum(nil)), rows, nil
}
