//go:build integration

package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// markedAmount matches the amounts of markedRig in any formatting, and no ID, digest or time.
var markedAmount = regexp.MustCompile(`98\D{0,6}765\D{0,6}43\d[.,]\d`)

// everyPath fills the parameters of a path with each matching object of the rig.
func (r *rig) everyPath(pattern string) []string {
	paths := []string{pattern}
	for name, sql := range map[string]string{
		"{message_id}":  `select message_id from inbox`,
		"{alert_id}":    `select alert_id from drift_alert`,
		"{invoice_id}":  `select document_id from document union all select invoice_id from invoice_unposted where position >= 0`,
		"{document_id}": `select document_id from document`,
		"{delivery_id}": `select delivery_id from delivery`,
		"{outbound_id}": `select outbound_id from outbound_message`,
		"{entry_id}":    `select entry_id from outbound_entry`,
		"{event_id}":    `select event_id from outbox`,
	} {
		if !strings.Contains(pattern, name) {
			continue
		}
		var filled []string
		for id := range strings.SplitSeq(r.One(`select string_agg(distinct id::text, E'\n') from (`+sql+`) ids (id)`), "\n") {
			for _, path := range paths {
				filled = append(filled, strings.Replace(path, name, url.PathEscape(id), 1))
			}
		}
		paths = filled
	}
	for i, path := range paths {
		paths[i] = pathName.ReplaceAllString(strings.Replace(path, "{partner}", "acme", 1), "1")
	}
	return paths
}

// walk requests every route and page as the administrator, and returns the responses by request.
func (r *rig) walk(session string) map[string]webtest.Response {
	answers := map[string]webtest.Response{}
	trial, _ := json.Marshal(map[string]any{"payload": []byte(billed("1", "RE-1", "1.00"))}) // cannot fail
	bodies := map[string]string{
		"/partners/{partner}/test":               string(trial),
		"/drift/{alert_id}/decide":               `{"decision": "complete", "reason": "corrected", "dry_run": true}`,
		"/drift/{alert_id}/approve?dry_run=true": "",
		"/messages/re-evaluate":                  `{"letters": [{"partner": "acme", "message_id": "` + webtest.KeyOf1 + `"}], "dry_run": true}`,
	}
	for pattern, body := range bodies {
		for _, path := range r.everyPath(pattern) {
			answers["POST "+path] = r.Ask(r.Tokens[accounts.Admin], "POST", path, body, "Content-Type", "application/json")
		}
	}
	for _, rt := range apiserver.Routes {
		if rt.Method != http.MethodGet || rt.Role == "" {
			continue
		}
		for _, path := range r.everyPath(rt.Path) {
			if rt.Path == "/documents/export" {
				path += "?partner=acme&number=RE-1"
			}
			answers["GET "+path] = r.Ask(r.Tokens[accounts.Admin], "GET", path, "")
		}
	}
	views := map[string][]string{
		"/drift/{alert_id}": {"?view=raw", "?view=unified&show=all"},
		"/messages/{partner}/{message_id}": {"?tab=content", "?tab=receptions", "?tab=acknowledgements", "?tab=documents",
			"?tab=events", "?tab=audit"},
		"/messages": {"?q=RE-1"},
	}
	for _, p := range Pages {
		if p.Method != http.MethodGet {
			continue
		}
		for _, path := range r.everyPath(p.Path) {
			for _, query := range append(views[p.Path], "") {
				answers["page "+path+query] = r.browse(session, "GET", path+query, nil)
			}
		}
	}
	return answers
}

func TestWithheldAmountsAppearNowhere(t *testing.T) {
	t.Parallel()
	r := markedRig(t)
	session := r.sessionOf(accounts.Admin, 0, 0)
	token, _, err := r.Services.Accounts.FirstToken(t.Context(), accounts.Identity{Person: "test"},
		accounts.NewToken{Person: "second", Role: accounts.Admin, Label: "test"})
	if err != nil {
		t.Fatal(err)
	}
	set := func(token, right string) webtest.Response {
		return r.Ask(token, "POST", "/users/p.%20admin/amounts", fmt.Sprintf(`{"amounts": %q}`, right), "Content-Type", "application/json")
	}

	before := r.walk(session)
	var showing []string
	for request, a := range before {
		if markedAmount.MatchString(a.Body) {
			showing = append(showing, request)
		}
	}
	for _, want := range []string{"GET /documents", "GET /drift", "GET /messages/acme/", "GET /deliveries/", "GET /events/",
		"GET /documents/export", "page /drift/", "page /documents/", "page /messages/", "GET /outbound/messages/", "page /sent/"} {
		if !slices.ContainsFunc(showing, func(request string) bool { return strings.HasPrefix(request, want) }) {
			t.Errorf("%s shows no amount by default, so the test proves nothing about it", want)
		}
	}

	if a := set(token, "withheld"); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	for request, a := range r.walk(session) {
		if at := markedAmount.FindStringIndex(a.Body); at != nil {
			t.Errorf("%s: …%s", request, a.Body[max(0, at[0]-200):at[1]])
		}
		if was, ok := before[request]; ok && a.Status != was.Status && a.Status != http.StatusForbidden {
			t.Errorf("%s: status %d, was %d", request, a.Status, was.Status)
		}
		if kind := a.Header.Get("Content-Type"); a.Status == http.StatusOK && strings.Contains(kind, "zip") {
			t.Errorf("%s returns %s, which can hide an amount from this test", request, kind)
		}
	}
	for _, path := range []string{"/", "/queue", "/messages", r.everyPath("/drift/{alert_id}")[0], r.everyPath("/documents/{document_id}")[0]} {
		if a := r.browse(session, "GET", path, nil); a.Status != http.StatusOK {
			t.Errorf("page %s: %d", path, a.Status)
		}
	}
	for _, request := range []string{"GET /documents?partner=acme&amount_from=98765431", "POST /users/second/link", "POST /tokens",
		"POST /users/p.%20admin/amounts", "PUT /subscriptions/mine", "POST /partners/acme/test"} {
		method, path, _ := strings.Cut(request, " ")
		if a := r.Ask(r.Tokens[accounts.Admin], method, path, "{}", "Content-Type", "application/json"); a.Status != http.StatusForbidden {
			t.Errorf("%s: %d", request, a.Status)
		}
	}
	if a := r.Ask(token, "POST", "/users/second/amounts", `{"amounts": "withheld"}`, "Content-Type", "application/json"); a.Status != http.StatusConflict {
		t.Errorf("withholding amounts from the last administrator: %d", a.Status)
	}
	if a := set(token, "by_role"); a.Status != http.StatusBadRequest {
		t.Errorf("an invalid right: %d", a.Status)
	}
	set(token, "granted")
	if a := r.Ask(r.Tokens[accounts.Admin], "GET", "/documents", ""); !markedAmount.MatchString(a.Body) {
		t.Errorf("access is not restored: %s", a.Body)
	}
	r.nothingFailed()
}
