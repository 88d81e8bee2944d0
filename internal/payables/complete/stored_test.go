//go:build integration && long

package complete_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// Another profile takes the place of a release that did not know the BDEW conventions.
func TestInvoiceStoredWithUTCDaysIsCompletedWithGermanDays(t *testing.T) {
	r := webtest.New(t)
	text, err := os.ReadFile("../../store/documents/testdata/industry/13-energy-dates.edi")
	if err != nil {
		t.Fatal(err)
	}
	const partner = "kind: Organisation\nid: grid\n---\nkind: Partner\nid: grid\norganisation: grid\nidentifiers: [{qualifier: ZZ, id: W13}]\n"
	r.MustApply(partner + "documents: {profile: eancom}\n")
	r.Receive("grid", "", string(text))
	r.MustApply(partner)
	id := uuid.MustParse(r.One(`select document_id::text from document where due_date = '2026-12-27'`))
	result, err := r.Services.ERP.Completion.Complete(t.Context(), "grid", id)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"IssueDate>2026-12-11<", "DueDate>2026-12-28<", "StartDate>2026-11-01<", "EndDate>2026-11-30<"} {
		if !strings.Contains(string(result.UBL), want) {
			t.Errorf("the UBL lacks %s; missing: %v", want, result.Missing)
		}
	}
}

func TestStoredInvoiceWithTooManyLinesIsCompleted(t *testing.T) {
	r := webtest.New(t)
	const lines = complete.MaxLines + 1
	r.Receive("acme", "", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+261101:1200+1'UNH+1+INVOIC:D:96A:UN'BGM+380+L1+9'"+
		"DTM+137:20261101:102'NAD+SU+9520001000010::9++Acme'CUX+2:EUR:4'%sUNS+S'MOA+77:%d'UNT+%d+1'UNZ+1+1'",
		strings.Repeat("LIN+1'MOA+203:1'", lines), lines, 2*lines+8))
	result, err := r.Services.ERP.Completion.Complete(t.Context(), "acme", uuid.MustParse(r.One(`select document_id::text from document`)))
	if err != nil {
		t.Fatal(err)
	}
	if d := result.Document; d == nil || len(d.Lines) != 1 || d.Lines[0].NetAmount.Decimal().IntPart() != lines {
		t.Errorf("got %+v; missing: %v", d, result.Missing)
	}
}
