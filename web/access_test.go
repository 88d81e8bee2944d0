//go:build integration

package web

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/mailtest"
)

func TestConsoleAPIAndUsersPageAgreeOnWhoSeesADocument(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive("acme", "", mailtest.INVOIC(1, "A1", mailtest.IBAN))
	document, by := at("documents", r.One(`select document_id::text from document`)), accounts.Identity{Person: "test"}
	admin := r.sessionOf(accounts.Admin, 0, 0)
	for _, role := range []accounts.Role{accounts.Viewer, accounts.Consumer, accounts.Operator} {
		person, session := "p. "+string(role), r.sessionOf(role, 0, 0)
		cell := regexp.MustCompile(`(?s)>` + person + `</a>.*?data-label="Sees documents">(\w+)<`)
		for _, noAmounts := range []bool{false, true} {
			for _, right := range accounts.Rights {
				if _, err := r.Services.Accounts.SetPayloads(t.Context(), by, person, right); err != nil {
					t.Fatal(err)
				}
				if _, err := r.Services.Accounts.WithholdAmounts(t.Context(), by, person, noAmounts); err != nil {
					t.Fatal(err)
				}
				sees := right != accounts.Withheld && !noAmounts
				answer := r.Ask(r.Tokens[role], "GET", document, "")
				for where, got := range map[string]bool{
					"API status": answer.Status != http.StatusForbidden,
					"API":        strings.Contains(answer.Body, mailtest.IBAN),
					"page":       strings.Contains(strings.ReplaceAll(r.browse(session, "GET", document, nil).Body, " ", ""), mailtest.IBAN),
					"download":   strings.Contains(r.browse(session, "GET", document+"/download", nil).Body, mailtest.IBAN),
					"Users page": cell.FindStringSubmatch(r.browse(admin, "GET", "/users", nil).Body)[1] == "Yes",
				} {
					if got != sees {
						t.Errorf("%s, payloads %s, amounts withheld %t: %s says %t", role, right, noAmounts, where, got)
					}
				}
				for _, list := range []string{r.Ask(r.Tokens[role], "GET", "/documents", "").Body, r.browse(session, "GET", "/documents", nil).Body} {
					if strings.Contains(list, "119.00") == noAmounts {
						t.Errorf("%s, payloads %s, amounts withheld %t: list %.200s", role, right, noAmounts, list)
					}
				}
			}
		}
	}
}
