package apiserver

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestMethods(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	viewer := r.Tokens[accounts.Viewer]
	for _, c := range []struct{ path, allow string }{
		{"/partners", "GET, HEAD, PUT, OPTIONS"},
		{"/messages/acme/" + "http:north:a%2Fb", "GET, HEAD, OPTIONS"},
		{"/deadletters/replay", "POST, OPTIONS"},
		{"/tokens/" + uuid.NewString(), "DELETE, OPTIONS"},
	} {
		for _, method := range []string{"TRACE", "PURGE", "PATCH", "OPTIONS"} {
			a := r.Ask(viewer, method, c.path, "")
			if method == "PATCH" && strings.Contains(c.allow, "PATCH") {
				continue
			}
			want := http.StatusMethodNotAllowed
			if method == http.MethodOptions {
				want = http.StatusNoContent
			}
			if a.Status != want || a.Header.Get("Allow") != c.allow {
				t.Errorf("%s %s: %d, Allow %q, want %q", method, c.path, a.Status, a.Header.Get("Allow"), c.allow)
			}
			if want == http.StatusMethodNotAllowed && a.Problem(t).Type != "method-not-allowed" {
				t.Errorf("%s %s: %s", method, c.path, a.Body)
			}
		}
	}
	t.Run("HEAD says what GET would", func(t *testing.T) {
		for token, want := range map[string]int{viewer: http.StatusOK, "": http.StatusUnauthorized} {
			a := r.Ask(token, http.MethodHead, "/partners", "")
			get := r.Ask(token, http.MethodGet, "/partners", "")
			if a.Status != want || a.Header.Get("Content-Length") != get.Header.Get("Content-Length") || a.Header.Get("Content-Type") != get.Header.Get("Content-Type") {
				t.Errorf("%d %v, want as %d %v", a.Status, a.Header, get.Status, get.Header)
			}
		}
	})
	t.Run("every answer has an id of its own", func(t *testing.T) {
		seen := map[string]bool{}
		for _, path := range []string{"/partners", "/partners", "/nothing", "/partners?x=1"} {
			id := r.Ask(viewer, http.MethodGet, path, "").Header.Get("X-Request-Id")
			if uuid.Validate(id) != nil || seen[id] {
				t.Errorf("%s: %q", path, id)
			}
			seen[id] = true
		}
	})
	t.Run("one that fails on our side is found in the log by it", func(t *testing.T) {
		r := newRig(t)
		r.Get(accounts.Admin, "/users", &struct{}{})
		if _, err := r.Pool.Exec(t.Context(), `alter table audit_entry rename to gone; alter table account rename to gone_too`); err != nil {
			t.Fatal(err)
		}
		a := r.Ask(r.Tokens[accounts.Admin], http.MethodGet, "/users", "")
		id := a.Header.Get("X-Request-Id")
		if a.Status != http.StatusInternalServerError || !strings.Contains(a.Body, id) || !strings.Contains(r.Logged.String(), "request_id="+id) {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
}

func TestAccept(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, c := range []struct {
		accept string
		taken  bool
	}{
		{"application/json", true}, {"*/*", true}, {"*", true}, {"application/*;q=0.1, text/html", true}, {"APPLICATION/JSON", true},
		{"text/html, */*;q=0.8", true}, {"application/json; charset=utf-8", true}, {";;;", true}, {"", true},
		{"text/html", false}, {"application/json;q=0", false}, {"application/json;q=0, */*", false}, {"image/*, text/plain", false},
	} {
		a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, "/partners", "", "Accept", c.accept)
		if taken := a.Status == http.StatusOK; taken != c.taken {
			t.Errorf("Accept %q: %d", c.accept, a.Status)
		}
		if !c.taken && (a.Status != http.StatusNotAcceptable || a.Problem(t).Type != "not-acceptable") {
			t.Errorf("Accept %q: %d %s", c.accept, a.Status, a.Body)
		}
	}
	if a := r.Ask("", http.MethodGet, "/partners", "", "Accept", "text/html"); a.Status != http.StatusUnauthorized {
		t.Errorf("a stranger: %d", a.Status)
	}
}

// A body is held against the schema that the document shows: what Go's reader of
// JSON would let pass is told, with its place.
func TestBodiesAreAsDescribed(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, c := range []struct{ name, body, key, detail string }{
		{"null is no value", `{"person":"p","role":null,"label":"l"}`, "role", "null is not one of viewer, consumer, operator, approver, admin"},
		{"keys are spelt as they are", `{"Person":"p","role":"viewer","label":"l"}`, "", "person is missing"},
		{"what is needed is there", `{}`, "", "person is missing"},
		{"a key that nobody knows", `{"person":"p","role":"viewer","label":"l","expires":"1h"}`, "", `unknown field "expires"`},
		{"another type", `{"person":["p"],"role":"viewer","label":"l"}`, "person", `["p"] is not of type string`},
		{"an empty name", `{"person":"","role":"viewer","label":"l"}`, "person", "has 0 characters; the minimum is 1"},
		{"a role of another word", `{"person":"p","role":"root","label":"l"}`, "role", `"root" is not one of viewer, consumer, operator, approver, admin`},
		{"a time of another form", `{"person":"p","role":"viewer","label":"l","expires_at":"tomorrow"}`, "expires_at", `"tomorrow" is not a valid date-time`},
		{"no object", `[]`, "", "[] is not of type object"},
		{"a NUL", `{"person":"p\u0000","role":"viewer","label":"l"}`, "person", "contains a NUL character"},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, "/tokens", c.body, "Content-Type", "application/json")
			p := a.Problem(t)
			if a.Status != http.StatusBadRequest || p.Type != "bad-body" || len(p.Errors) == 0 || p.Errors[0].Key != c.key || p.Errors[0].Detail != c.detail || !strings.Contains(p.Detail, c.detail) {
				t.Errorf("%d %+v", a.Status, p)
			}
		})
	}
	t.Run("a key that stands twice is refused by every route that takes JSON", func(t *testing.T) {
		operations, _ := described(t)
		parameter := regexp.MustCompile(`\{[a-z_]+\}`)
		asked := 0
		for _, rt := range Routes {
			op := operations[rt.Method+" "+rt.Path]
			if op == nil || op.RequestBody == nil {
				continue
			}
			if _, ok := op.RequestBody.Content["application/json"]; !ok {
				continue
			}
			asked++
			path := parameter.ReplaceAllString(strings.ReplaceAll(rt.Path, "{partner}", "acme"), uuid.NewString())
			a := r.Ask(r.Tokens[accounts.Admin], rt.Method, path, `{"note": {"x": 1, "y": [{"x": 1, "x": 2}]}}`, "Content-Type", "application/json")
			p := a.Problem(t)
			if a.Status != http.StatusBadRequest || p.Type != "bad-body" || len(p.Errors) != 1 || p.Errors[0].Key != "note.y[1].x" || !strings.Contains(p.Detail, "duplicate key note.y[1].x") {
				t.Errorf("%s %s: %d %s", rt.Method, rt.Path, a.Status, a.Body)
			}
		}
		if asked < 12 {
			t.Errorf("%d routes take JSON", asked)
		}
	})
	t.Run("an integer may be written as 1.0", func(t *testing.T) {
		a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, "/imports/"+uuid.NewString()+"/rows", `{"first_row":1.0,"rows":[]}`, "Content-Type", "application/json")
		if a.Status != http.StatusNotFound {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	for name, body := range map[string]string{"no JSON": `{`, "two values": `{} {}`, "a brace too many": `{"person":"p. viewer","role":"viewer","label":"l"}}`, "a bracket behind it": `{"person":"p. viewer","role":"viewer","label":"l"}] {`, "nothing": ``, "bytes that are no UTF-8": "{\"person\":\"\xff\"}"} {
		if a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, "/tokens", body, "Content-Type", "application/json"); a.Status != http.StatusBadRequest || a.Problem(t).Type != "bad-body" {
			t.Errorf("%s: %d %s", name, a.Status, a.Body)
		}
	}
}
