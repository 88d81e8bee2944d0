package cli

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"text/tabwriter"
	"time"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/cli/outfile"
	"github.com/edigw/edigw/internal/platform/display"
)

// json writes v, indented, to standard output.
func (a *app) json(v any) error {
	text, err := display.IndentedJSON(v)
	if err != nil {
		return err
	}
	_, err = a.stdout.Write(text)
	return err
}

// rawJSON prints an API response unchanged.
func (a *app) rawJSON(body []byte) error {
	_, err := a.stdout.Write(append(bytes.TrimRight(body, "\n"), '\n'))
	return err
}

// openOutput resolves --output-file. It returns a stream for a pipe or device, a path for a regular file, and neither
// for standard output.
func (a *app) openOutput(file string) (to outfile.Path, stream *os.File, err error) {
	if file == "" || file == "-" || outfile.IsFile(a.stdout, file) {
		return outfile.Path{}, nil, nil
	}
	if to, err = outfile.Resolve(file); err != nil || to.IsRegular() {
		return to, nil, err
	}
	stream, err = to.OpenStream(a.ctx)
	return to, stream, err
}

// tableSpaces keeps a value with line breaks or tabs in its cell.
var tableSpaces = strings.NewReplacer("\r\n", " ", "\n", " ", "\t", " ")

// The limits of a table's cells, in characters. IDs, digests and ordinary messages are below them.
const (
	maxCell       = 300  // a cell widens every line of the table
	maxWideCell   = 2048 // of a URL, and in the last column, which widens only its own line
	shortenedCell = 80   // what is left of a cell that exceeds its limit
)

var urlCell = regexp.MustCompile(`^[a-z][a-z0-9+.-]*://\S+$`)

// fitCell shortens an over-long value.
func fitCell(text string, isLast bool) string {
	length := utf8.RuneCountInString(text)
	if length <= maxCell || length <= maxWideCell && (isLast || urlCell.MatchString(text)) {
		return text
	}
	return display.Shorten(text, shortenedCell)
}

// table prints rows in aligned columns. Values come from partners, so control characters are replaced and over-long
// values are shortened.
func (a *app) table(titles []string, rows [][]string) error {
	titles, rows = withoutUnusedInvoiceStatus(titles, rows)
	var padded strings.Builder
	w := tabwriter.NewWriter(&padded, 0, 0, 2, ' ', 0)
	line := func(cells []string) error {
		clean := make([]string, len(cells))
		for i, c := range cells {
			clean[i] = fitCell(display.Printable(tableSpaces.Replace(c)), i == len(cells)-1)
		}
		_, err := fmt.Fprintln(w, strings.Join(clean, "\t"))
		return err
	}
	if err := line(titles); err != nil {
		return err
	}
	for _, r := range rows {
		if err := line(r); err != nil {
			return err
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	// Empty cells are trimmed only now, because a row without them would end their columns.
	for row := range strings.Lines(padded.String()) {
		if _, err := fmt.Fprintln(a.stdout, strings.TrimRight(row, " \n")); err != nil {
			return err
		}
	}
	return nil
}

// progress prints a status line on standard error.
func (a *app) progress(format string, args ...any) {
	fmt.Fprintf(a.stderr, format+"\n", args...)
}

// formatTimestamp is like display.Time, for a time that the API returns as RFC 3339 text.
func formatTimestamp(text string) string {
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return text
	}
	return display.Time(t)
}

func formatDate(t *time.Time) string {
	if t == nil {
		return "never"
	}
	return t.UTC().Format(time.DateOnly)
}
