package scenarios_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestDecisionOnARowNamesItsDocumentsAndLeavesOutAWithdrawnOne(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\nfour_eyes: \"off\"", 1))
	for n := range 3 {
		r.Receive("acme", "", invoice("acme", n))
		r.Receive("acme", "", strings.NewReplacer("NAD+BY", "RFF+CT:K-7'NAD+BY", "UNT+14", "UNT+15").Replace(renumbered(n, n+100)))
	}
	r.Receive("acme", "", renumbered(1, 200))
	got := r.resolve(accounts.Operator, r.rows("drift")[0].ID, "replace", "corrected")
	kept := r.One(`select number from document where superseded_by is null and supersedes is null`)
	names := api.ListNumbers(got.Names)
	if got.Resolved != 2 || got.Left() != 1 || len(got.Covered) != 2 || !strings.HasSuffix(kept, "1") || strings.Contains(names, kept) {
		t.Errorf("%s is kept, and the result is %+v", kept, got)
	}
}

func TestEqualChangesAreOneRowAlsoInXMLAndInCorrections(t *testing.T) {
	t.Parallel()
	ubl, err := os.ReadFile("../../../../docs/examples/invoice.xml")
	if err != nil {
		t.Fatal(err)
	}
	for want, versions := range map[string]func(n int) (string, string){
		"DueDate 30 → 31 December in 3 invoices": func(n int) (string, string) {
			text := strings.Replace(string(ubl), "RE-", fmt.Sprint("RE-", n), 1)
			return text, strings.Replace(text, "2026-12-30", "2026-12-31", 1)
		},
		"Payee added, message function 9 → 5 in 3 invoices": func(n int) (string, string) {
			return invoice("acme", n), strings.NewReplacer("+9'", "+5'", "::9'NAD+BY", "::9'NAD+PE+9520003000018::9'NAD+BY", "UNT+14", "UNT+15").
				Replace(renumbered(n, n+100))
		},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.Gateway.Formats = append(r.Gateway.Formats, formats.XML())
			r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\nfour_eyes: \"off\"", 1))
			for n := range 3 {
				original, changed := versions(n)
				r.Receive("acme", "", original)
				r.Receive("acme", "", changed)
			}
			rows := r.rows("drift")
			if len(rows) != 1 || rows[0].Summary != want {
				t.Fatalf("%d rows, of which the first says %q", len(rows), rows[0].Summary)
			}
			if got := r.resolve(accounts.Operator, rows[0].ID, "keep_original", "wrong_content"); got.Resolved != 3 {
				t.Errorf("%+v", got)
			}
		})
	}
}
