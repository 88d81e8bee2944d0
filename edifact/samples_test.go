//go:build integration && samples

package edifact

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/testkit"
)

// TestSamples reads files that no one here wrote: never a panic, bounds
// that hold, and for each file what can be said of it.
func TestSamples(t *testing.T) {
	want := map[string]string{ // interchanges' references, "!" and the code where Split refused
		"01_invoic_d93a_una.edi": "9908021557", "02_invoic_d97b_una.edi": "00000000000778", "04_invoic_d97b.edi": "00000000000778",
		"05_wrapped_invoic_d97b_una.edi": "00000000000778", "07_orders-with-group.edi": "2722166169492",
		"08_other_dialect_term_segments.edi": "00000000000001", "10_pnrgov.edi": "0003", "11_null-pointer-example.edi": "0001",
		"38_edifact.Paiement.Issue139.EDI": "20191007120559", "39_edifact.Issue188.edi": "581575491",
		"41_Apperak_edi_out_issue235.edi": "!unb-incomplete !unb-incomplete", "42_edifact.Issue196.edi": "00000674",
		"44_edifact.D01B.IFCSUM.NewLines.EDI": "!unb-malformed", "45_invoice_with_colon_at_end.edi": "PAYO0012101221",
		"47_patient2.edi": "0902", "48_patient3.edi": "1242", "50_order.edi": "807", "86_d96a_invoic_malformed.edi": "!unb-missing",
		"EDIFACT_EXAMPLE1.TXT": "87846595", "EDIFACT_EXAMPLE2.TXT": "87846595", "EDIFACT_EXAMPLE3.TXT": "87846595",
		"EDIFACT_EXAMPLE4.TXT": "87846595", "EDIFACT_EXAMPLE5.TXT": "87846595", "EDIFACT_EXAMPLE6.TXT": "87846595",
	}
	got := map[string]string{}
	for _, file := range append(samples(t, "edi/*"), samples(t, "edi/en16931/*.TXT")...) {
		raw, err := os.ReadFile(file)
		if err != nil || !Leads(raw) {
			continue // a folder, or X12
		}
		var said []string
		messages := 0
		all, faults := readAll(t, Reader{}, edi.Bytes(raw), func(_ *edi.Interchange, _ int, b *edi.Body) { messages++ })
		for _, ic := range all {
			said = append(said, ic.ControlReference)
			if len(ic.Messages) == 0 || messages == 0 && ic.Complete {
				t.Errorf("%s: no message", file)
			}
		}
		for _, f := range faults {
			said = append(said, "!"+f.Code)
		}
		got[filepath.Base(file)] = strings.Join(said, " ")
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Fatal(d)
	}
}

// samples returns the paths of the third-party samples that match pattern.
func samples(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(testkit.SamplePath(t, pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("no samples match %s: %v", pattern, err)
	}
	return files
}
