//go:build integration && linux

package browser_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/edigw/edigw/internal/testkit"
)

// openScanReport scans a folder and opens the report from disk.
func openScanReport(t *testing.T, dir string, wantExit int) *browser {
	t.Helper()
	file := filepath.Join(t.TempDir(), "report.html")
	cmd := exec.Command(testkit.FaultBinary(t), "scan", ".", "--output-file", file)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != wantExit {
		t.Fatalf("%v, want exit status %d:\n%s", err, wantExit, out)
	}
	b := (&site{t: t, blame: t.Error}).browser()
	b.strict = true
	b.open("file://" + file)
	return b
}

// showsExactly fails unless that many elements of a selector are visible.
func (b *browser) showsExactly(want int, selector string) {
	b.t.Helper()
	if got := eval[int](b, `(s) => [...document.querySelectorAll(s)].filter((e) => e.checkVisibility()).length`, selector); got != want {
		b.t.Errorf("%d of %s are visible, want %d", got, selector, want)
	}
}

func TestScanReportShowsPairsSideBySide(t *testing.T) {
	t.Parallel()
	b := openScanReport(t, "../../docs/examples/scan", 3)
	b.sees("5,127.71 EUR", "reminder.eml > RE-1005.xml", "ledger.csv, row 4")
	if got := b.text(".group.possible mark"); got != "PW-2040 PW-2077 2026-11-30 2026-12-14" {
		t.Errorf("marked as different: %s", got)
	}
	b.look("scan")

	b.click("#collapse")
	b.showsExactly(0, "table")
	b.click("#expand")
	b.showsExactly(5, "table")
	eval[bool](b, `() => {
		const status = document.querySelector("#status");
		status.value = "certain";
		return status.dispatchEvent(new Event("change"));
	}`)
	b.showsExactly(3, ".group")

	_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
	check(t, err)
	b.showsExactly(0, "#filters")
	b.sees("3 of 5") // a filtered printout says so
}

func TestScanReportIsReadableWithoutScripts(t *testing.T) {
	t.Parallel()
	b := openScanReport(t, "../../docs/examples/scan", 3)
	b.withoutScripts()
	b.open(eval[string](b, `() => location.href`))
	b.showsExactly(5, "table")
	b.showsExactly(0, "#filters")
}

func TestScanReportKeepsSupplierTextAsText(t *testing.T) {
	t.Parallel()
	const markup = "<img src=x onerror=console.error(1)>"
	dir, supplier := t.TempDir(), "</td></table>"+markup+strings.Repeat("W", 100)
	ledger := "Vendor name,Invoice No.,Date,Amount\n" + strings.Repeat(supplier+",<i>1,2026-11-27,119.00\n", 2)
	testkit.WriteFile(t, filepath.Join(dir, markup+".csv"), []byte(ledger))
	testkit.WriteFile(t, filepath.Join(dir, markup+".txt"), []byte("Notes"))
	b := openScanReport(t, dir, 3)
	b.sees(supplier, "<i>1", markup+".csv", markup+".txt")
	b.showsExactly(0, "img, i")
	b.look("scan-markup")
}

func TestScanReportSearchesThousandsOfGroups(t *testing.T) {
	t.Parallel()
	dir, ledger := t.TempDir(), []byte("Vendor No.,Invoice No.,Date,Amount\n")
	for i := range 4000 {
		ledger = fmt.Appendf(ledger, "V%d,RE-%[1]d,2026-11-27,%[1]d.50\n", 1000+i/2)
	}
	testkit.WriteFile(t, filepath.Join(dir, "ledger.csv"), ledger)
	b := openScanReport(t, dir, 3)
	b.showsExactly(2000, ".group")
	b.click("#search")
	b.press("1007.5")
	b.showsExactly(1, ".group")
	b.click("#expand")
	b.awaits("ledger.csv, row 17")
}
