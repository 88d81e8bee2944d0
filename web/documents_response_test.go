package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestARejectionIsAnnouncedInTheFormAndShownOnTheTimeline(t *testing.T) {
	r := newRig(t)
	page, session := "/documents/"+r.Overbill(10).String(), r.sessionOf(accounts.Admin, 0, 0)
	r.Assess()
	post := func(path string, form url.Values) {
		t.Helper()
		if a := r.browse(session, http.MethodPost, path, form); a.Status != http.StatusSeeOther {
			t.Fatalf("POST %s: %d %s", path, a.Status, a.Body)
		}
		if _, err := r.Services.Responses.Pass(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	shows := func(path, text string, want bool) {
		t.Helper()
		if a := r.browse(session, http.MethodGet, path, nil); a.Status != http.StatusOK || strings.Contains(a.Body, text) != want {
			t.Fatalf("%s has %q: want %v in %d %s", path, text, want, a.Status, a.Body)
		}
	}
	shows(page, `id="response-hint"`, false)
	r.MustApply(strings.Replace(webtest.Supplier(0).Configuration(), "by: folder", "by: folder, on_rejection: notify", 1))
	shows(page, `id="response-hint"`, true)

	post(page+"/payment", url.Values{"decision": {"reject"}, "reason": {"other"}, "note": {"Too expensive"}})
	message := "/sent/" + r.One(`select outbound_id::text from outbound_message`)
	shows(page, `data-step="response"><a href="`+message+`"`, true)
	shows(page, `id="response-sent"`, true)
	shows(message, "APERAK", true)
	shows("/queue", "Contact the supplier", false)

	post(page+"/payment", url.Values{"decision": {"release"}, "reason": {"other"}, "note": {"Agreed after all"}})
	shows("/queue", "Contact the supplier", false) // double billing needs a second person
	session = r.sessionOf(accounts.Approver, 0, 0)
	post(page+"/payment", url.Values{"decision": {"release"}, "reason": {"other"}, "note": {"Confirmed"}})
	shows("/queue", "Contact the supplier", true)
}
