//go:build integration

package web

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/terms"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// blockedRig has an invoice that is blocked for newAccount, and an object for every path of walk.
func blockedRig(t *testing.T) (r *rig, page string) {
	r = newRig(t)
	page = r.receiveNewAccount()
	r.Receive("acme", "", billedTo(usualAccount, "1", "111"))
	r.MustApply(webtest.Buyer)
	r.Submit("1", webtest.BareInvoice("OUT-1", "10.00"))
	r.Dispatch("unavailable")
	return r, page
}

func TestWithheldBankAccountsAreMasked(t *testing.T) {
	t.Parallel()
	r, page := blockedRig(t)
	session := r.sessionOf(accounts.Admin, 0, 0)
	stored := r.One(`select reasons::text from payment where attention`)
	if !strings.Contains(stored, newAccount) || !strings.Contains(r.browse(session, http.MethodGet, "/queue", nil).Body, newAccount) {
		t.Fatalf("the account is not shown by default; reasons: %s", stored)
	}
	if _, err := r.Services.Accounts.SetPayloads(t.Context(), accounts.Identity{Person: "test"}, "p. admin", accounts.Withheld); err != nil {
		t.Fatal(err)
	}
	answers := r.walk(session)
	for request, a := range answers {
		if at := strings.Index(a.Body, newAccount); at >= 0 {
			t.Errorf("%s: …%s", request, a.Body[max(0, at-200):at+len(newAccount)])
		}
	}
	for _, request := range []string{"GET /queue", "GET /payments", "GET /payments/export", "GET /invoices", "GET /invoices/export",
		"GET /documents", "GET " + page + "/payment", "page /queue", "page /invoices", "page " + page} {
		if !strings.Contains(answers[request].Body, "GB82…5432") {
			t.Errorf("%s lacks the masked account: %d", request, answers[request].Status)
		}
	}
	if now := r.One(`select reasons::text from payment where attention`); now != stored {
		t.Errorf("the stored reasons changed to %s", now)
	}
	r.nothingFailed()
}

func TestNoPageHasPaymentTermsAfterSwitchingOff(t *testing.T) {
	t.Parallel()
	r, _ := blockedRig(t)
	r.MustApply(strings.Replace(webtest.Configuration, "name: North\n", "name: North\npayment_checks: \"off\"\n", 1))
	// These name the setting or the settings of the process.
	naming := []string{"page /organisation", "page /organisation/payment-checks", "page /settings"}
	for request, a := range r.walk(r.sessionOf(accounts.Admin, 0, 0)) {
		if !strings.HasPrefix(a.Header.Get("Content-Type"), "text/html") || slices.Contains(naming, request) {
			continue
		}
		explains := strings.Contains(a.Body, `id="payment-checks-off"`)
		section, _, _ := strings.Cut(strings.TrimPrefix(request, "page /"), "/")
		if payables := slices.Contains([]string{"invoices", "suppliers", "mappings", "standing-releases", "erp"}, section); explains != payables {
			t.Errorf("%s explains how to switch on: %t, want %t", request, explains, payables)
		}
		showsPastEvents := strings.HasSuffix(request, "?tab=events")
		if found := terms.PaymentInPage(a.Body); found != nil && !explains && !showsPastEvents {
			t.Errorf("%s has payment terms: %q", request, found)
		}
	}
	for _, path := range []string{"/invoices", "/payments", "/invoices/totals", "/payments/totals", "/documents"} {
		if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, path, ""); a.Status != http.StatusOK || strings.Contains(a.Body, `"status"`) {
			t.Errorf("GET %s: %d %s", path, a.Status, a.Body)
		}
	}
	r.nothingFailed()
}
