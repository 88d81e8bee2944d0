package scan_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/payables/scan"
)

// licence returns invoice n, which bills one item for November.
func licence(n int, item string, total int) string {
	return fmt.Sprintf("UNH+%d+INVOIC:D:96A:UN'BGM+380+R-%[1]d+9'DTM+137:20261130:102'DTM+263:2026110120261130:718'"+
		"NAD+SU+9520001000010::9++Acme GmbH'CUX+2:EUR:4'LIN+1++%s'QTY+47:1'MOA+203:%d'UNS+S'MOA+77:%[3]d'UNT+12+%[1]d'", n, item, total)
}

func TestAPeriodWithManyInvoicesIsComparedInFull(t *testing.T) {
	// The first has a GTIN, which may be another name for any item. Its amount differs slightly, so no narrow key finds it.
	messages := []string{licence(1, "9520000001018:EN", 5001)}
	for n := 2; n <= billing.MaxCrowd+50; n++ {
		messages = append(messages, licence(n, fmt.Sprintf("A%d:SA", n), 100))
	}
	secondLine := strings.NewReplacer("UNS+S'MOA+77:700'UNT+12", "LIN+2++A2:SA'QTY+47:1'MOA+203:100'UNS+S'MOA+77:800'UNT+15")
	messages = append(messages, licence(9001, "B:SA", 5000), secondLine.Replace(licence(9002, "C:SA", 700)))
	text := fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+261130:0914+1'%sUNZ+%d+1'", strings.Join(messages, ""), len(messages))
	expect(t, folder{"a": text}.scan(t), "possible 5000: a, message 1 | a, message 2051", "possible 100: a, message 2 | a, message 2052")
}

func TestAnInvoiceWithTooManyEntriesIsReportedOnce(t *testing.T) {
	rows := strings.Repeat("Acme GmbH,R-1,2026-11-29,100.00\n", billing.MaxCrowd+1)
	r := folder{"a": invoice("R-1", "100").In("UBL"), "l.csv": "Vendor name,Invoice No.,Date,Amount\n" + rows}.scan(t)
	if u := r.Unreadable; len(u) != 1 || u[0].Source.Path != "a" || u[0].Cause != scan.OverLimit {
		t.Errorf("unreadable: %v", u)
	}
}

func TestAnEntryIsComparedBeyondItsNearestCandidates(t *testing.T) {
	ledger := func(others int) folder {
		rows := header + "7,ABCD-2026-123456,2026-11-29,100.00\n" // cut to 16 characters
		for n := range others {
			rows += fmt.Sprintf("7,WXYZ-2026-%d,2026-11-29,100.00\n", 7_000_000+n)
		}
		return folder{"l.csv": rows + "7,ABCD-2026-12345678,2026-11-29,100.00\n"}
	}
	expect(t, ledger(40).scan(t), "possible 100: l.csv, row 2 | l.csv, row 43")
	expect(t, ledger(billing.MaxCrowd).scan(t), "l.csv, row 2002: over a limit", "l.csv, row 2003: over a limit")
}

func TestADocumentIsComparedBeyondTheNearestOtherSuppliers(t *testing.T) {
	// All have one number and total. The last repeats the first, with the supplier's name cut short.
	invoices := func(others int) folder {
		names := []string{"Brennholm Feinkost"}
		for n := range others {
			names = append(names, fmt.Sprintf("Supplier %04d", n))
		}
		f := folder{}
		for n, name := range append(names, "Brennholm Fein") {
			f[fmt.Sprintf("%04d", n)] = fmt.Sprintf("UNB+UNOC:3+SENDER%d+BUYER+261130:0914+1'UNH+1+INVOIC:D:96A:UN'BGM+380+R-1+9'"+
				"DTM+137:20261130:102'NAD+SU+++%s'CUX+2:EUR:4'LIN+1++A:SA'QTY+47:1'MOA+203:100'UNS+S'MOA+77:100'UNT+11+1'UNZ+1+1'", n, name)
		}
		return f
	}
	expect(t, invoices(3).scan(t), "possible 100: 0000 | 0004")
	expect(t, invoices(40).scan(t), "possible 100: 0000 | 0041")
	expect(t, invoices(1000).scan(t), "1000: over a limit", "1001: over a limit")
}

func TestManyCopiesAreNotOverALimit(t *testing.T) {
	f, text := folder{}, invoice("R-1", "100").In("UBL")
	for n := range 1010 {
		f[fmt.Sprint(n)] = text
	}
	if r := f.scan(t); len(r.Unreadable) > 0 || len(r.Groups) != 1 || len(r.Groups[0].Members) != len(f) {
		t.Errorf("%d groups; unreadable: %v", len(r.Groups), r.Unreadable)
	}
}
