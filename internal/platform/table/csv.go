package table

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/edigw/edigw/internal/platform/textfile"
)

// headerSearchBytes is how far into a CSV file the header is searched for.
const headerSearchBytes = 64 << 10

const quotingRemedy = "enclose a value that contains a quotation mark in quotation marks, and double each one inside it"

func (f *File) openCSV(file io.ReaderAt, o Options) error {
	sheet := &Sheet{rows: func(yield func(Row, error) bool) {
		if err := readCSV(io.NewSectionReader(file, 0, MaxBytes), o, yield); err != nil {
			yield(Row{}, err)
		}
	}}
	f.Sheets = []*Sheet{sheet}
	for row, err := range sheet.rows {
		if row.Fault != "" {
			return fault(row.Line, "%s", row.Fault)
		}
		if err != nil || !row.blank() {
			sheet.Header = row
			return err
		}
	}
	return nil
}

// readCSV yields the rows of a file from its header on. A cell that is not valid UTF-8 is read as Windows-1252.
func readCSV(file io.Reader, o Options, yield func(Row, error) bool) error {
	r, err := NewCSVReader(file, o)
	if err != nil {
		return err
	}
	for {
		row, err := r.Read()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		for i, cell := range row.Cells {
			if !utf8.ValidString(cell) {
				row.Cells[i], _ = charmap.Windows1252.NewDecoder().String(cell) // it decodes every byte
			}
		}
		if !yield(row, nil) {
			return nil
		}
	}
}

// findCSVHeader returns the line of the header, and the text before it.
func findCSVHeader(head string, o Options) (title, header string) {
	for _, accepts := range []func([]string) bool{o.IsHeader, o.isFallback, isWide} {
		found := false
		title, header = textfile.FindHeader(head, func(names []string) bool {
			found = accepts(names)
			return found
		})
		if found {
			break
		}
	}
	return title, header
}

func tooLong(line int) *Error { return fault(line, "%v; %s", textfile.ErrLongRecord, quotingRemedy) }

// CSVReader reads a stream of RFC 4180 rows, and also accepts a quotation mark inside an unquoted value, as in 24" monitor. The
// LazyQuotes option of encoding/csv is no substitute, because it lets a malformed quoted value swallow the following rows silently.
//
// Unlike a Sheet, it has no limit on the size of the file, omits only empty lines, and returns invalid UTF-8 unchanged.
type CSVReader struct {
	StrictQuotes bool // a quotation mark inside an unquoted value is a fault

	lines      *bufio.Scanner
	separator  string
	trim       bool // leading spaces
	line       int  // the number of lines read
	width      int  // of the previous row
	pastHeader bool

	rest string // of the current line
	size int    // of the current row, in bytes
}

// NewCSVReader skips the titles of a file, and takes the separator from its header. It uses only o.IsHeader and o.IsFallback.
func NewCSVReader(file io.Reader, o Options) (*CSVReader, error) {
	in := bufio.NewReaderSize(textfile.NewReader(file), headerSearchBytes)
	head, err := in.Peek(headerSearchBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	title, header := findCSVHeader(string(head), o)
	_, _ = in.Discard(len(title)) // the title is in the buffer
	r := &CSVReader{lines: bufio.NewScanner(in), line: strings.Count(title, "\n"), separator: ","}
	r.lines.Buffer(nil, textfile.MaxRecord)
	if separator, ok := textfile.Separator(header); ok {
		r.separator = string(separator)
		r.trim = separator != '\t' // it would also skip empty cells
	}
	return r, nil
}

// Read returns the next row, beginning with the header, or io.EOF. A fault that ends the reading is an *Error.
func (r *CSVReader) Read() (Row, error) {
	for r.lines.Scan() && r.lines.Err() == nil { // after an error, the scanner still returns the incomplete line
		switch line := r.lines.Bytes(); {
		case len(line) == 0:
			r.line++
		case !r.pastHeader && slices.Contains(line, 0):
			return Row{}, fault(r.line+1, "%v", textfile.ErrNUL)
		default:
			r.pastHeader = true
			return r.row()
		}
	}
	if err := r.lines.Err(); errors.Is(err, bufio.ErrTooLong) {
		return Row{}, tooLong(r.line + 1)
	} else if err != nil {
		return Row{}, fmt.Errorf("read the file: %w", err)
	}
	return Row{}, io.EOF
}

func (r *CSVReader) takeLine() {
	r.line++
	r.rest = r.lines.Text()
	r.size += len(r.rest) + 1
}

// row reads the row that begins with the line that has been scanned.
func (r *CSVReader) row() (Row, error) {
	r.size = 0
	r.takeLine()
	row := Row{Line: r.line, Cells: make([]string, 0, r.width)}
	for more := true; more; {
		if r.trim {
			r.rest = strings.TrimLeftFunc(r.rest, unicode.IsSpace)
		}
		var cell string
		if strings.HasPrefix(r.rest, `"`) {
			var closed bool
			cell, closed = r.quoted()
			if r.size > textfile.MaxRecord {
				return Row{}, tooLong(row.Line)
			}
			r.rest, more = strings.CutPrefix(r.rest, r.separator)
			if !closed || !more && strings.TrimSpace(r.rest) != "" {
				return r.malformed(row.Line), nil
			}
		} else {
			cell, r.rest, more = strings.Cut(r.rest, r.separator)
			if r.StrictQuotes && strings.Contains(cell, `"`) {
				return Row{Line: row.Line, Fault: "an unquoted value contains a quotation mark; " + quotingRemedy}, nil
			}
		}
		row.Cells = append(row.Cells, cell)
	}
	r.width = len(row.Cells)
	return row, nil
}

// quoted reads a value from its opening quotation mark to its closing one, which may be on a later line.
func (r *CSVReader) quoted() (value string, closed bool) {
	var text strings.Builder
	for r.rest = r.rest[1:]; r.size <= textfile.MaxRecord; {
		part, rest, found := strings.Cut(r.rest, `"`)
		text.WriteString(part)
		switch {
		case found && strings.HasPrefix(rest, `"`):
			text.WriteByte('"')
			r.rest = rest[1:]
		case found:
			r.rest = rest
			return text.String(), true
		case r.lines.Scan():
			text.WriteByte('\n')
			r.takeLine()
		default:
			return "", false
		}
	}
	return "", false
}

func (r *CSVReader) malformed(line int) Row {
	text := "a quoted value does not end before the next separator"
	if r.line > line {
		text = fmt.Sprintf("a quoted value is not closed, so the rows up to %d cannot be read", r.line)
	}
	return Row{Line: line, Fault: text + "; " + quotingRemedy}
}
