package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestPagesShowLegalEntitiesAccountTermsAndOverpayments(t *testing.T) {
	r := newRig(t)
	page, admin := "/documents/"+r.Overbill(10).String(), r.sessionOf(accounts.Admin, 0, 0)
	r.Assess()
	r.MustExec(`update payment set status = 'released', legal_entity = 'logistics', reasons = '[{"code": "overpaid"}]' where attention`)
	r.MustApply(`{kind: Organisation, id: north, approval_limits: [500 EUR], legal_entities: [{id: logistics, name: North Logistics}]}`)
	if _, err := r.Services.Suppliers.Apply(t.Context(), r.Services.Accounts, accounts.Identity{Person: "admin"}, suppliers.Load{
		Organisation: "north", Suppliers: []suppliers.Supplier{{VendorNumber: "1", Name: "Acme", Blocked: true, Accounts: []string{"123"},
			Terms: []suppliers.AccountTerms{{Account: "123", ValidFrom: "2026-12-01", Factor: "Brightwater"}}}},
	}); err != nil {
		t.Fatal(err)
	}
	for path, texts := range map[string][]string{
		page:                                   {"Money to recover", "Mark as settled", `id="legal-entity"`},
		"/organisation?organisation=north":     {"North Logistics", "500 EUR"},
		"/suppliers?organisation=north":        {"Blocked", "Brightwater", "2026-12-01"},
		"/erp/destinations/_new?kind=scripted": {"entity:logistics"},
	} {
		a := r.browse(admin, http.MethodGet, path, nil)
		for _, text := range texts {
			if a.Status != http.StatusOK || !strings.Contains(a.Body, text) {
				t.Errorf("%s: status %d, want a page with %q", path, a.Status, text)
			}
		}
	}
}

func TestAReleaseForLaterInvoicesIsListedAndRevoked(t *testing.T) {
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(s.Configuration())
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "DEBIT-1", Header: "PAI+::49'", Quantity: 1}.Text(s))
	r.Assess()
	operator := r.sessionOf(accounts.Operator, 0, 0)
	shows := func(path, text string) {
		t.Helper()
		if a := r.browse(operator, http.MethodGet, path, nil); a.Status != http.StatusOK || !strings.Contains(a.Body, text) {
			t.Fatalf("%s: status %d, want a page with %q", path, a.Status, text)
		}
	}
	page := "/documents/" + r.One(`select document_id::text from payment where number = 'DEBIT-1'`)
	shows(page, `name="standing"`)
	r.browse(operator, http.MethodPost, page+"/payment", url.Values{"decision": {"release"}, "reason": {"other"}, "note": {"mandate"}, "standing": {"true"}})
	revoke := standingPath + "/" + r.One(`select release_id::text from payment_standing_release`) + "/revoke"
	shows(standingPath, revoke)
	r.browse(operator, http.MethodPost, revoke, url.Values{"why": {"ended"}})
	shows(standingPath, `class="empty"`)
}
