package cli

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/payables/scan"
	"github.com/edigw/edigw/internal/testkit"
)

const (
	scanExample = "../../docs/examples/scan"
	scanRow     = "Acme,RE-1,2026-11-27,119.00\n"
	scanLedger  = "Vendor name,Invoice No.,Date,Amount\n" + scanRow
)

// scanFolder creates a folder from names and contents in turn.
func scanFolder(t *testing.T, files ...string) string {
	dir := t.TempDir()
	for i := 0; i < len(files); i += 2 {
		testkit.WriteFile(t, filepath.Join(dir, files[i]), []byte(files[i+1]))
	}
	return dir
}

func TestScanFindsTheRepeatsInTheExample(t *testing.T) {
	t.Parallel()
	r := edigw(t, "", nil, "scan", scanExample, "--format", "json")
	var result struct {
		Complete bool
		Groups   []struct {
			Status  string
			AtRisk  string `json:"at_risk"`
			Members []struct{ Number string }
		}
	}
	if err := json.Unmarshal([]byte(r.out), &result); err != nil || r.code != exitFindings || !result.Complete {
		t.Fatalf("%v: %+v", err, r)
	}
	var got [][3]string
	for _, g := range result.Groups {
		got = append(got, [3]string{g.Status, g.Members[1].Number, g.AtRisk})
	}
	want := [][3]string{{"certain", "F-88310", "4165"}, {"certain", "RE-1005", "962.71"}, {"certain", "LS-2001", ""},
		{"possible", "PW-2077", "1904.00"}, {"credited", "2026-311", "0"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestScanExitCodes(t *testing.T) {
	t.Parallel()
	clean := scanFolder(t, "a.csv", scanLedger)
	unusual := scanFolder(t, "a.csv", strings.Replace(scanLedger, "Invoice No.", "Theirs", 1))
	for name, c := range map[string]struct {
		args []string
		code int
		says string
	}{
		"no duplicates":           {[]string{clean}, exitOK, "No duplicates"},
		"a comma in a name":       {[]string{scanFolder(t, "a,b.csv", scanLedger) + "/a,b.csv"}, exitOK, "No duplicates"},
		"duplicates and skipped":  {[]string{scanFolder(t, "a.csv", scanLedger+scanRow), unusual}, exitFindings, "119.00"},
		"some input skipped":      {[]string{clean, scanFolder(t, "a\x1b.txt", "Notes")}, exitPartly, "a�.txt"},
		"all input skipped":       {[]string{unusual}, exitFailed, "--column"},
		"an assigned column":      {[]string{unusual, "--column", "number=Theirs"}, exitOK, "1 ledger entry"},
		"the chosen columns":      {[]string{clean}, exitOK, "Invoice No., such as RE-1"},
		"the sum beside a report": {[]string{clean, "--format", "csv"}, exitOK, "1 invoice (119.00)"},
		"an invalid row":          {[]string{scanFolder(t, "a.csv", scanLedger+"Acme,RE-2,2026-11-27,\n")}, exitPartly, "a.csv, row 3"},
		"an empty folder":         {[]string{scanFolder(t)}, exitFailed, "Nothing"},
		"only an order":           {[]string{"../../docs/examples/order.edi"}, exitFailed, "1 order"},
		"a missing path":          {[]string{clean, "absent\x1b"}, exitFailed, "absent�"},
		"an unknown date order":   {[]string{clean, "--dates", "ymd"}, exitUsage, "dmy"},
		"an unknown format":       {[]string{clean, "--format", "pdf"}, exitUsage, "html"},
		"an unknown extension":    {[]string{clean, "--output-file", "report.xlsx"}, exitUsage, ".csv"},
		"a format as file name":   {[]string{clean, "--output-file", "json"}, exitUsage, "--format json"},
		"a missing output folder": {[]string{clean, "--output-file", "absent/report.csv"}, exitFailed, "absent/report.csv"},
	} {
		r := edigw(t, "", nil, append([]string{"scan"}, c.args...)...)
		if r.code != c.code || !strings.Contains(r.out+r.stderr, c.says) {
			t.Errorf("%s: %+v, want exit %d and %q", name, r, c.code, c.says)
		}
	}
}

func TestScanChoosesTheFormatByExtension(t *testing.T) {
	t.Parallel()
	input, output := scanFolder(t, "a.csv", scanLedger+scanRow), t.TempDir()
	summary := edigw(t, "", nil, "scan", input).out
	for name, format := range map[string]string{"r.HTML": "html", "r.csv": "csv", "r.json": "json", "r.txt": "text"} {
		file := filepath.Join(output, name)
		r := edigw(t, "", nil, "scan", input, "--output-file", file)
		if r.code != exitFindings || r.out != summary || read(t, file) != edigw(t, "", nil, "scan", input, "--format", format).out {
			t.Errorf("%s: %+v\n%s", name, r, read(t, file))
		}
	}
	if r := edigw(t, "", nil, "scan", output); r.code != exitFailed {
		t.Errorf("a report was read as a ledger: %+v", r)
	}
}

func TestScanDoesNotReplaceItsInput(t *testing.T) {
	t.Parallel()
	dir, link := scanFolder(t, "a.csv", scanLedger), filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(dir, link); err != nil {
		t.Fatal(err)
	}
	ledger := filepath.Join(dir, "a.csv")
	for _, c := range [][2]string{{ledger, ledger}, {dir, ledger}, {link, ledger}, {dir, link + "/a.csv"},
		{filepath.Dir(link), ledger}, {filepath.Dir(dir), ledger}} {
		if r := edigw(t, "", nil, "scan", c[0], "--output-file", c[1]); r.code != exitUsage || read(t, ledger) != scanLedger {
			t.Errorf("%v: %+v", c, r)
		}
	}
	if r := edigw(t, "", nil, "scan", ledger, "--output-file", filepath.Join(dir, "r.csv")); r.code != exitOK {
		t.Errorf("beside a scanned file: %+v", r)
	}
}

func TestScanWritesAndReplacesReportsInAScannedFolder(t *testing.T) {
	t.Parallel()
	dir := scanFolder(t, "a.csv", scanLedger)
	for _, name := range []string{"r.html", "r.csv", "r.json", "r.txt"} {
		first := edigw(t, "", nil, "scan", dir, "--output-file", filepath.Join(dir, name))
		again := edigw(t, "", nil, "scan", dir, "--output-file", filepath.Join(dir, name))
		if first.code != exitOK || again.code != exitOK || first.out != again.out || read(t, filepath.Join(dir, name)) == "" {
			t.Errorf("%s: %+v, then %+v", name, first, again)
		}
	}
}

func TestScanKeepsTheOldReportWhenInterrupted(t *testing.T) {
	t.Parallel()
	dir := scanFolder(t, "r.csv", "old")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	code := Run(ctx, []string{"scan", scanExample, "--output-file", dir + "/r.csv"}, nil, io.Discard, io.Discard, lookup(nil))
	if files, _ := os.ReadDir(dir); code != exitFailed || len(files) != 1 || read(t, dir+"/r.csv") != "old" {
		t.Errorf("exit %d, files %v", code, files)
	}
}

func TestScanShowsEachPhaseAtOnceOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	for onTerminal, want := range map[bool]string{true: "\r\x1b[KReading: 0 of 2 files\r\x1b[KComparing: 25%\r\x1b[K", false: ""} {
		var out strings.Builder
		shown := &progress{w: &out, terminal: onTerminal, printedAt: time.Now().Add(time.Hour)}
		advance := scanProgress(shown)
		advance(scan.Progress{Phase: scan.Reading, Total: 2})
		advance(scan.Progress{Phase: scan.Comparing, Done: 1, Total: 4})
		shown.End()
		if out.String() != want {
			t.Errorf("%q, want %q", out.String(), want)
		}
	}
}
