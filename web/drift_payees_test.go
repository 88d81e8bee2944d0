//go:build integration

package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/webtest"
)

// invoiceFile returns an interchange of the invoices I1 to I40. Those that accounts does not list have the usual account.
func invoiceFile(reference, due string, accounts map[int]string) string {
	header, _, _ := strings.Cut(payable(reference, "100.00", usualAccount, due), "UNH")
	text := header
	for n := 1; n <= 40; n++ {
		account, listed := accounts[n]
		if !listed {
			account = usualAccount
		}
		_, message, _ := strings.Cut(payable(fmt.Sprint("I", n), fmt.Sprint(100+n), account, due), "UNH+1")
		message, _, _ = strings.Cut(message, "UNT")
		text += fmt.Sprintf("UNH+%d%sUNT+16+%[1]d'", n, message)
	}
	return text + "UNZ+40+" + reference + "'"
}

func TestEveryNewAccountInAFileIsShownAndConfirmed(t *testing.T) {
	t.Parallel()
	const thirdAccount = "NL91ABNA0417164300"
	for name, reference := range map[string]string{"new reference": "2", "same reference": "1"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReviewer(t)
			r.twoEyes()
			r.Receive("acme", "", invoiceFile("1", "20270101", nil))
			r.Assess()
			path := r.drift("", invoiceFile(reference, "20270201", map[int]string{25: thirdAccount, 26: thirdAccount, 33: newAccount}))

			page := r.open(path)
			_, warning, _ := strings.Cut(page.Body, `id="fraud"`)
			warning, _, _ = strings.Cut(warning, "</div>")
			position := 0
			for _, want := range []string{say("drift.pay_to_in", "I33"), newAccount, say("drift.pay_to_in", "I25, I26"), thirdAccount} {
				found := strings.Index(warning[position:], want)
				if found < 0 {
					t.Fatalf("%q is missing or out of order in %s", want, warning)
				}
				position += found
			}
			if strings.Contains(warning, usualAccount) {
				t.Errorf("the unchanged account is among the new ones: %s", warning)
			}
			if _, comparison, _ := strings.Cut(page.Body, `id="comparison"`); !strings.Contains(comparison, newAccount) {
				t.Error("the comparison omits the new account")
			}

			if a := r.send(webtest.Response{}, path+"/decide", "decision", "replace"); a.Status != http.StatusUnprocessableEntity {
				t.Errorf("without a confirmation: %d", a.Status)
			}
			r.decide(path, "replace", "confirmation", "By phone")
			r.Assess()
			r.wantCount("payment join document d using (document_id) where status = 'released' and d.revision = 2 "+
				"and d.number in ('I25', 'I26', 'I33')", 3)
		})
	}
}
