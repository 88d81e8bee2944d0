package web

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestSetUpLeadsToAnERPDestination(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	admin := r.sessionOf(accounts.Admin, 0, 0)
	page := func(path string) string { return r.browse(admin, http.MethodGet, path, nil).Body }
	expect := func(path, pattern string) {
		t.Helper()
		if body := page(path); !regexp.MustCompile(pattern).MatchString(body) {
			t.Errorf("%s lacks %s:\n%s", path, pattern, body)
		}
	}
	submit := func(path string, form url.Values) {
		t.Helper()
		if a := r.browse(admin, http.MethodPost, path, form); a.Status != http.StatusSeeOther {
			t.Fatalf("%s: status %d:\n%s", path, a.Status, a.Body)
		}
	}
	expect("/", `id="first-erp" href="/erp"`)
	expect("/connections", `id="connect-erp" href="/erp"`)
	for _, kind := range []string{"webhook", "folder", "kafka", "rabbitmq"} {
		expect("/connections/destinations/_new?kind="+kind, `(?s)id="unguarded".*value="payment\.\*"[^>]* (checked|selected)`)
	}

	r.Overbill(99)
	r.Assess()
	r.MustExec(`update payment set status = 'released', attention = false`)
	submit("/erp/destinations/_new", url.Values{"name": {"books"}, "kind": {"scripted"}, "organisation": {"buyer-0"}, "action": {"save"}})
	expect("/erp", `href="/erp/destinations/books#backfill"`)
	submit("/erp/destinations/books/actions",
		url.Values{"action": {"backfill"}, "since": {time.Now().AddDate(0, 0, -2).Format(time.DateOnly)}})
	if strings.Contains(page("/erp"), "#backfill") {
		t.Error("the backfill is still offered")
	}
}
