package report

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/scan"
)

var formats = map[string]func(io.Writer, *scan.Result) error{
	"summary": Summary, "text": Text, "csv": CSV, "json": JSON, "html": HTML,
}

func render(t *testing.T, format string, r *scan.Result) string {
	t.Helper()
	var b strings.Builder
	if err := formats[format](&b, r); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func csvRows(t *testing.T, r *scan.Result) [][]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(render(t, "csv", r))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

func cents(n int64) model.Number { return model.NewNumber(n, 2) }

// filledWith returns a result that has text in every field that comes from the input. Its group has an open repeat,
// which a credited one repeats.
func filledWith(text string) *scan.Result {
	source, reason := scan.Source{Path: text, Inside: text}, scan.Reason{Code: "copy", Text: text}
	members := slices.Repeat([]scan.Member{{Source: source, Format: text, Supplier: text, SupplierID: text + "1", Number: text,
		Date: text, Currency: text, Total: cents(100), Order: text, Delivery: text, Entry: text, BookedAs: &source,
		Lines: []scan.Line{{Item: text, Description: text}}, Certain: true, Reason: reason}}, 3)
	members[1].Number, members[1].AtRisk = text+"2", cents(100)
	members[0].Cells, members[1].Cells = []ledgerfile.Cell{{Heading: text}}, []ledgerfile.Cell{{Heading: text, Value: text}}
	members[2].Repeats, members[2].CreditedBy = 1, []scan.Source{source}
	return &scan.Result{Files: 4, Invoices: 3,
		Groups: []scan.Group{{Kind: scan.Invoice, Certain: true, Reason: reason, AtRisk: cents(100), Currency: text, Members: members}},
		AtRisk: []scan.Total{{Currency: text, Certain: cents(100), Possible: cents(0)}},
		Ledgers: []scan.Ledger{{Source: source, Columns: map[string]string{"number": text}, Summary: ledgerfile.Summary{
			Samples: map[string]string{"number": text}, Warnings: []string{text},
			Totals: []ledgerfile.Total{{Class: ledgerfile.Payments, Currency: text, Count: 1, Sum: cents(100)}}}}},
		Unreadable: []scan.Unreadable{{Source: source, Cause: scan.UnknownFormat, Detail: text}},
	}
}

func TestSupplierTextStaysText(t *testing.T) {
	const text = "=1+1;@A1\r\n-2\t\"><i>Müller</i>\x1b[1m\u009b\u202e\x00"
	odd, ordinary := filledWith(text+"\xff"), filledWith("a")
	for _, format := range []string{"summary", "text", "csv", "html"} {
		got := render(t, format, odd)
		if strings.ContainsAny(got, "\x1b\u009b\u202e\x00\t") || !utf8.ValidString(got) || !strings.Contains(got, "Müller") {
			t.Errorf("%s: %q", format, got)
		}
		if strings.Count(got, "\n") != strings.Count(render(t, format, ordinary), "\n") {
			t.Errorf("%s: the text adds lines", format)
		}
	}
	if strings.Count(render(t, "html", odd), "<") != strings.Count(render(t, "html", ordinary), "<") {
		t.Error("the text adds tags")
	}
	formula := regexp.MustCompile(`(^|;)"*[=+@-]`)
	for _, cell := range slices.Concat(csvRows(t, odd)...) {
		if formula.MatchString(cell) {
			t.Errorf("%q has a formula", cell)
		}
	}
	var decoded jsonReport
	err := json.Unmarshal([]byte(render(t, "json", filledWith(text))), &decoded)
	if err != nil || decoded.Groups[0].Members[0].Supplier != text {
		t.Errorf("JSON changes the text: %+v, %v", decoded, err)
	}
}

func TestCSVHasARowForEachRepeatAndSkippedFile(t *testing.T) {
	r := filledWith("a")
	r.Groups[0].Members[2].Total = cents(-100)
	rows := csvRows(t, r)
	for heading, want := range map[string][]string{
		"status": {"certain", "credited", "skipped"}, "at_risk": {"1.00", "", ""}, "original_number": {"a", "a2", ""},
		"reason_code":  {"copy", "copy", "unknown-format"},
		"repeat_total": {"1.00", "-1.00", ""}, "repeat_source": {"a > a", "a > a", "a > a"}, "credited_by": {"", "a > a", ""},
	} {
		got := convert(rows[1:], func(row []string) string { return row[slices.Index(rows[0], heading)] })
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", heading, got, want)
		}
	}
}

func TestOnlyACompleteScanLooksClean(t *testing.T) {
	warning := regexp.MustCompile(`Nothing was compared|incomplete|,skipped,|"complete": false`)
	skipped := filledWith("a").Unreadable
	for r, want := range map[*scan.Result]bool{
		{}: true, {Others: 1}: true, {Unreadable: skipped}: true, {Entries: 2, Unreadable: skipped}: true, {Entries: 2}: false,
	} {
		for format := range formats {
			if got := warning.MatchString(render(t, format, r)); got != want {
				t.Errorf("%s of %+v: warning %t, want %t", format, r, got, want)
			}
		}
	}
}

func TestOnlyRealDifferencesAreMarked(t *testing.T) {
	line := func(item string, n int64) scan.Line { return scan.Line{Item: item, Quantity: model.NewNumber(n, 0)} }
	original := scan.Member{Supplier: "Acme", Number: "1", Total: cents(500), Order: "7", Lines: []scan.Line{line("a", 1), line("a", 2)}}
	for name, c := range map[string]struct {
		repeat scan.Member
		want   []row
	}{
		"less detail":      {scan.Member{Format: "ledger", Supplier: "7", SupplierID: "7", Total: model.NewNumber(5, 0)}, []row{}},
		"another number":   {scan.Member{Number: "01"}, []row{{"Number", "1", "01", true}}},
		"reordered lines":  {scan.Member{Lines: []scan.Line{line("a", 2), line("a", 1)}}, []row{}},
		"another quantity": {scan.Member{Lines: []scan.Line{line("a", 2), line("a", 3)}}, []row{{"Line", "1 × a", "3 × a", true}}},
		"another item": {scan.Member{Lines: []scan.Line{line("b", 1), line("a", 2)}},
			[]row{{"Line", "1 × a", "", true}, {"Line", "", "1 × b", true}}},
		"lines not shown": {scan.Member{Lines: []scan.Line{line("a", 2)}, LineCount: 2}, []row{}},
	} {
		marked := slices.DeleteFunc(sideBySide(original, c.repeat), func(r row) bool { return !r.Differs })
		if diff := cmp.Diff(c.want, marked); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestLongResultsStateTheirOmissions(t *testing.T) {
	r := filledWith("a")
	r.Groups[0].Members = slices.Repeat(r.Groups[0].Members[:1], 1+maxPairsInGroup+7)
	r.Unreadable = slices.Repeat(r.Unreadable, maxSkipped+9)
	if got := render(t, "html", r); !strings.Contains(got, " 7 more") || !strings.Contains(got, " 9 more") {
		t.Error("the page does not count the omitted repeats and files")
	}
	r.Groups = slices.Repeat(r.Groups, 503)
	if p := newPage(r); len(p.Shown) != 500 || p.Omitted != 3 {
		t.Errorf("%d groups are shown and %d omitted", len(p.Shown), p.Omitted)
	}
	r.Ledgers = nil // their columns are never omitted
	if got := render(t, "summary", r); strings.Count(got, "\n") > 50 || !strings.Contains(got, "498 more") {
		t.Errorf("summary:\n%s", got)
	}
	if got := strings.Count(render(t, "text", r), "Repeat "); got != 503*27 {
		t.Errorf("the text lists %d repeats", got)
	}
}

func TestAmountsAreGroupedAndNeverRounded(t *testing.T) {
	for want, n := range map[string]model.Number{
		"": {}, "0.00": cents(0), "-123.40": cents(-12340), "1,234,567.00": model.NewNumber(1234567, 0), "1.005": model.NewNumber(10050, 4),
	} {
		if got := money(n, ""); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestWriteErrorsAreReturned(t *testing.T) {
	r, w := io.Pipe()
	r.Close()
	for name, write := range formats {
		if err := write(w, filledWith("a")); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
