package scan_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/scan"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
	"github.com/edigw/edigw/internal/testkit/twin"
)

// folder holds the content of files by name.
type folder map[string]string

// enter writes the files into a new working directory.
func (f folder) enter(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, content := range f {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

func (f folder) scan(t *testing.T) *scan.Result {
	t.Helper()
	f.enter(t)
	return run(t, scan.Options{}, ".")
}

func run(t *testing.T, o scan.Options, paths ...string) *scan.Result {
	t.Helper()
	r, err := scan.Run(t.Context(), paths, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// expect compares the groups, in the form "certain 150: a | b (credited)", and then the unreadable files.
func expect(t *testing.T, r *scan.Result, want ...string) {
	t.Helper()
	var got []string
	for _, g := range r.Groups {
		var members []string
		for _, m := range g.Members {
			members = append(members, m.Source.String()+map[bool]string{true: " (credited)"}[m.CreditedBy != nil])
		}
		grade := map[bool]string{true: "certain", false: "possible"}[g.Certain]
		got = append(got, fmt.Sprintf("%s %s: %s", grade, g.AtRisk.Decimal(), strings.Join(members, " | ")))
	}
	for _, u := range r.Unreadable {
		got = append(got, fmt.Sprintf("%s: %s", u.Source, u.Cause))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s\n%q", diff, r.Unreadable)
	}
}

func invoice(number, total string) twin.Invoice {
	return twin.Invoice{Number: number, Lines: total + ".00", Total: total + ".00", Date: "2026-11-29"}
}

// zipOf takes names and contents in turn.
func zipOf(pairs ...string) string {
	var members []mailtest.Member
	for i := 0; i < len(pairs); i += 2 {
		members = append(members, mailtest.Member{Name: pairs[i], Content: []byte(pairs[i+1])})
	}
	return string(mailtest.ZIP(members...))
}

func TestRepeatsAreRankedByCertaintyAndAmount(t *testing.T) {
	files := folder{}
	for i, number := range []string{"A-1", "B-2", "C-3", "D-4", "E-5", "F-6", "G-7"} {
		files[number] = invoice(number, fmt.Sprint(i+1, "00")).In("EDIFACT")
	}
	files["identical"] = files["A-1"]
	files["resent"] = invoice("B-2", "200").In("EDIFACT")
	files["ubl"] = invoice("C-3", "300").In("UBL")
	files["respelled"] = invoice("d/04", "400").In("EDIFACT")
	files["renumbered"] = invoice("X-9", "500").In("EDIFACT")
	files["increased"] = invoice("F-6", "650").In("EDIFACT")
	files["other-supplier"] = twin.Invoice{Number: "G-7", Name: "Bolt", VAT: "DE888888888", Account: "-"}.In("CII")
	r := files.scan(t)
	expect(t, r, "certain 300: C-3 | ubl", "certain 200: B-2 | resent", "certain 100: A-1 | identical",
		"possible 600: F-6 | increased", "possible 500: E-5 | renumbered", "possible 400: D-4 | respelled")
	if got := fmt.Sprint(r.Files, r.Invoices, r.AtRisk); got != "14 14 [{EUR 600.00 1500.00}]" {
		t.Errorf("totals: %s", got)
	}
	m := r.Groups[4].Members[1]
	if got := fmt.Sprintln(m.Supplier, m.Number, m.Date, m.Lines[0].Amount, m.Reason.Code); got != "Acme GmbH X-9 2026-11-29 500.00 same-content\n" {
		t.Errorf("member: %s", got)
	}
}

func TestAReplacementIsNoRepeat(t *testing.T) {
	replacement := invoice("R-1", "90")
	replacement.Function = "5"
	expect(t, folder{"a": replacement.In("EDIFACT"), "b": invoice("R-1", "100").In("EDIFACT")}.scan(t))
}

func TestAnInvoiceThatFollowsOnlyItsCancellationPutsNothingAtRisk(t *testing.T) {
	cancellation := invoice("R-1", "100")
	cancellation.Function = "1"
	early := strings.Replace(cancellation.In("EDIFACT"), ":1100+", ":0900+", 1)
	expect(t, folder{"a": early, "b": invoice("R-1", "100").In("EDIFACT")}.scan(t), "possible 0: a | b")
}

func TestOtherTypesAndTestDocumentsAreOnlyCounted(t *testing.T) {
	text := invoice("R-1", "100").In("X12")
	edifact := invoice("R-1", "100").In("EDIFACT")
	r := folder{"a": text, "test": strings.Replace(text, "*P*>", "*T*>", 1),
		"order": orderOfTen.text("9520001000010"), "unmapped": strings.Replace(edifact, "INVOIC", "IFTMIN", 1)}.scan(t)
	expect(t, r)
	if r.Invoices != 1 || r.Orders != 1 || r.Others != 2 {
		t.Errorf("%d invoices, %d orders and %d others, want 1, 1 and 2", r.Invoices, r.Orders, r.Others)
	}
}

func TestAnOrderLinksTwinsThatNameTheirSupplierDifferently(t *testing.T) {
	byGLN, byVAT := twin.Invoice{Number: "R-1", Name: "-", Order: "PO-1"}, twin.Invoice{Number: "X-9", Order: "PO-1"}
	expect(t, folder{"a": byVAT.In("UBL"), "b": byGLN.In("EDIFACT")}.scan(t), "possible 150: a | b")
	byVAT.Number = byGLN.Number
	expect(t, folder{"a": byVAT.In("UBL"), "b": byGLN.In("EDIFACT")}.scan(t), "possible 150: a | b")
}

func TestAnAdviceThatRepeatsPackagesIsFound(t *testing.T) {
	again := advice.Example(advice.X12, 1)
	again.Number = "LS-9"
	r := folder{"a": advice.Example(advice.EANCOM, 1).Text("S", 1), "b": again.Text("S", 2),
		"c": advice.Example(advice.UBL, 2).Text("S", 3)}.scan(t)
	expect(t, r, "possible 0: a | b")
	if g := r.Groups[0]; r.Advices != 3 || g.Kind != scan.DespatchAdvice || g.AtRisk.Valid() {
		t.Errorf("%d advices, group %+v", r.Advices, g)
	}
}

func TestTheCasesOfThePaymentChecks(t *testing.T) {
	for name, want := range map[string]string{
		"large-order": "R-2", "order-number-added": "R-2", "rebill-without-credit": "R-2", "suffix": "R-1A", "readdressed": "R-2",
		"credit-and-rebill": "R-2 credited", "consolidated-invoice": "S1", "delivery-note-billed-again": "R2",
		"energy-period-billed-again": "N2", "branches": "", "leased-vans": "", "two-equal-deliveries": "", "two-meters": "",
		"invoice-list": "",
	} {
		paths, _ := filepath.Glob("../payment/testdata/duplicates/" + name + "*") // the pattern is valid
		r, got := run(t, scan.Options{}, paths...), ""
		for _, g := range r.Groups {
			got += g.Members[1].Number + map[bool]string{true: " credited"}[g.Credited]
		}
		if got != want || r.Invoices < 2 {
			t.Errorf("%s: %q among %d invoices, want %q", name, got, r.Invoices, want)
		}
	}
}

func TestContainersAreOpened(t *testing.T) {
	xml := invoice("R-1", "100").In("CII")
	pdf := pdftest.Hybrid(xml)
	expect(t, folder{
		"a.pdf":    string(pdf),
		"b.zip":    zipOf("x/1.xml", xml, "__MACOSX/._1.xml", "\x00\x05\x16\x07", "inner.zip", zipOf("2.xml", xml)),
		"c.eml":    mail(mailtest.File("r.xml", []byte(xml)), mailtest.File("r.pdf", pdf)),
		"d.eml":    mail(mailtest.File("r.zip", []byte(zipOf("3.xml", xml)))),
		"e.xml.gz": string(mailtest.Gzip([]byte(xml))),
		"f.edi":    invoice("S-2", "7").In("EDIFACT") + invoice("S-2", "7").In("EDIFACT"),
	}.scan(t),
		"certain 500: a.pdf | b.zip > x/1.xml | b.zip > inner.zip > 2.xml | c.eml > r.xml | d.eml > r.zip > 3.xml | e.xml.gz",
		"certain 7: f.edi, message 1 | f.edi, message 2")
}

func TestALargeArchiveGivesTheSameResultEveryTime(t *testing.T) {
	var members []string
	for i := range 1200 { // more than one delivery may have
		members = append(members, "same-name.edi", invoice(fmt.Sprint("R-", i%1100), fmt.Sprint(1+i%1100)).In("EDIFACT"))
	}
	first := folder{"year.zip": zipOf(members...)}.scan(t)
	last := map[scan.Phase]scan.Progress{}
	second := run(t, scan.Options{Progress: func(p scan.Progress) { last[p.Phase] = p }}, ".")
	if same := reflect.DeepEqual(first, second); len(first.Groups) != 100 || !same {
		t.Errorf("%d groups, want 100; same result: %v", len(first.Groups), same)
	}
	if p := last[scan.Reading]; p.Done != 1201 || p.Total != 1201 {
		t.Errorf("progress: %+v", last)
	}
}

func TestUnreadableFilesDoNotStopTheScan(t *testing.T) {
	text := invoice("R-1", "100").In("EDIFACT")
	deep := text
	for range 6 {
		deep = zipOf("z", deep)
	}
	huge := []byte(zipOf("a", text))
	const sizeField = 24 // in a directory entry
	huge[strings.LastIndex(string(huge), "PK\x01\x02")+sizeField+3] = 0x7F
	expect(t, folder{
		"a": text, "b": text, "cut.edi": text[:len(text)/2], "cut.zip": deep[:100], "deep.zip": deep, "empty": "",
		"huge.zip": string(huge), "list.csv": "a,b\n1,2\n", "notes.txt": "Call the supplier.",
		"print.pdf": string(pdftest.PDF{}.Bytes()), "rows.csv": header + "7,R-1,2026-01-01,ten\n",
		"unnumbered.xml": invoice("", "1").In("UBL"),
	}.scan(t), "certain 100: a | b", "cut.edi: invalid document", "cut.zip: cannot be unpacked",
		"deep.zip > z > z > z > z > z > z: over a limit", "empty: unknown format", "huge.zip: over a limit",
		"list.csv: ledger columns not recognised", "notes.txt: unknown format", "print.pdf: PDF without invoice data",
		"rows.csv, row 2: invalid ledger", "unnumbered.xml: invalid document")
}

func TestAFileIsReadOnceWhateverLeadsToIt(t *testing.T) {
	folder{"in/a": invoice("R-1", "100").In("X12")}.enter(t)
	if err := errors.Join(os.Symlink("a", "in/link"), os.Symlink("..", "in/up"), os.Symlink("gone", "in/broken")); err != nil {
		t.Fatal(err)
	}
	r := run(t, scan.Options{}, "in", "in/a", "in/")
	expect(t, r, "in/broken: cannot be opened")
	if r.Invoices != 1 {
		t.Errorf("%d invoices, want 1", r.Invoices)
	}
}

func TestRunFails(t *testing.T) {
	if _, err := scan.Run(t.Context(), []string{"missing"}, scan.Options{}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("missing path: %v", err)
	}
	if _, err := scan.Run(t.Context(), nil, scan.Options{Ledger: ledgerfile.Options{Dates: "ydm"}}); err == nil {
		t.Error("an unknown date order was accepted")
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if _, err := scan.Run(ctx, []string{"."}, scan.Options{Progress: func(scan.Progress) { cancel() }}); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled scan: %v", err)
	}
}
