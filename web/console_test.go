package web

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

var pathName = regexp.MustCompile(`\{\w+\}`)

// pathOf fills in the path of a page with what a filled rig has.
func (r *rig) pathOf(p Page) string {
	there := map[string]string{"{partner}": "acme", "{message_id}": webtest.KeyOf1, "{person}": "p. viewer", "{revision}": "1",
		"{alert_id}":    r.One(`select alert_id::text from drift_alert where kind = 'interchange'`),
		"{document_id}": r.One(`select min(document_id::text) from document`)}
	return pathName.ReplaceAllStringFunc(p.Path, func(name string) string { return url.PathEscape(cmp.Or(there[name], uuid.NewString())) })
}

func (r *rig) nothingFailed() {
	r.T.Helper()
	for line := range strings.Lines(r.Logged.String()) {
		if strings.Contains(line, "request failed") {
			r.T.Error(line)
		}
	}
}

func TestSignIn(t *testing.T) {
	t.Parallel()
	const password = "ledger lantern orchard"
	r := newRig(t)
	l, err := r.Services.Accounts.NewLink(t.Context(), accounts.Identity{Person: "test"}, "p. viewer")
	if err == nil {
		_, err = r.Services.Accounts.UseLink(t.Context(), l.Secret, "", password, "")
	}
	if err != nil {
		t.Fatal(err)
	}
	signIn := func(password, next string) webtest.Response {
		return r.browse("", "POST", "/sign-in", url.Values{"person": {"p. viewer"}, "password": {password}, "next": {next}})
	}
	t.Run("it leads to no other site", func(t *testing.T) {
		for next, want := range map[string]string{"/queue?kind=drift": "/queue?kind=drift", "//evil.example": "/", `/\evil.example`: "/", "/\t/evil.example": "/", "https://evil.example": "/"} {
			if got := signIn(password, next).Header.Get("Location"); got != want {
				t.Errorf("%q leads to %q", next, got)
			}
		}
	})
	t.Run("a session opens no route of the API, and nothing after signing out", func(t *testing.T) {
		session := r.sessionOf(accounts.Admin, 0, 0)
		api := r.browse(session, "GET", api.Prefix+"/users", nil)
		r.browse(session, "POST", "/sign-out", nil)
		if after := r.browse(session, "GET", "/users", nil); api.Status != http.StatusUnauthorized || after.Status != http.StatusSeeOther {
			t.Errorf("%d, %d", api.Status, after.Status)
		}
	})
	t.Run("a live page ends with its session", func(t *testing.T) {
		server, session := httptest.NewServer(r.Handler), r.sessionOf(accounts.Viewer, 0, 0)
		defer server.Close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		req, err := http.NewRequestWithContext(ctx, "GET", server.URL, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Accept", "text/event-stream")
		req.AddCookie(&http.Cookie{Name: sessionCookie, Value: session})
		res, err := server.Client().Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		events := bufio.NewReader(res.Body)
		if first, err := events.ReadString('\n'); err != nil || !strings.HasPrefix(first, "data: ") {
			t.Fatalf("%d %.100s: %v", res.StatusCode, first, err)
		}
		r.browse(session, "POST", "/sign-out", nil)
		if _, err := io.Copy(io.Discard, events); err != nil {
			t.Errorf("it did not end: %v", err)
		}
	})
	t.Run("from a preview it leads to a page that can be opened", func(t *testing.T) {
		for from, want := range map[string]string{"/drift/7/decide?view=raw": "/drift/7", "/tokens/7/revoke": "/tokens",
			"/partners/acme/retention/preview": "/partners/acme/retention", "/messages/acme/a%2Fb?tab=events": "/messages/acme/a%2Fb?tab=events", "/sign-out": ""} {
			if got := r.browse("", "POST", "/deadletters", nil, "Referer", "http://example.com"+from).Header.Get("Location"); got != link("/sign-in", "next", want) {
				t.Errorf("%s leads to %s", from, got)
			}
		}
	})
	t.Run("behind TLS the cookie is the host's alone", func(t *testing.T) {
		r.Services.ConsoleURL = func() string { return "https://example.com" }
		c, err := http.ParseSetCookie(signIn(password, "").Header.Get("Set-Cookie"))
		if err != nil || c.Name != "__Host-edigw_session" || !c.Secure || !c.HttpOnly || c.SameSite != http.SameSiteLaxMode {
			t.Errorf("%v, %v", c, err)
		}
	})
	t.Run("who guesses has to wait, and keeps the person out nowhere else", func(t *testing.T) {
		waits := 0
		for range 2 * guessesOfName {
			if a := signIn("a guess", ""); a.Status == http.StatusTooManyRequests && a.Header.Get("Retry-After") != "" {
				waits++
			}
		}
		r.Services.Client = func(*http.Request) string { return "2001:db8::1" }
		if a := signIn(password, ""); waits < 2*guessesOfName-2*guessesOfBoth || a.Status != http.StatusSeeOther {
			t.Errorf("%d guesses were turned away; the person is told %d", waits, a.Status)
		}
	})
	t.Run("without its database it says so, and signs nobody out", func(t *testing.T) {
		r.Services.ConsoleURL = func() string { return "http://example.com" }
		session := r.sessionOf(accounts.Viewer, 0, 0)
		r.Pool.Close()
		if a := r.browse(session, "GET", "/", nil); a.Status != http.StatusServiceUnavailable || !strings.Contains(a.Body, a.Header.Get("X-Request-Id")) || a.Header.Get("Set-Cookie") != "" {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
}

func TestTheRightToSeePayloads(t *testing.T) {
	t.Parallel()
	r := filled(t)
	raw, drift := at("messages", "acme", webtest.KeyOf1, "raw"), r.pathOf(Page{Path: "/drift/{alert_id}"})
	for _, c := range []struct {
		person, token accounts.Role
		right         accounts.Right
		sees          bool
	}{
		{accounts.Viewer, accounts.Viewer, accounts.ByRole, false},
		{accounts.Viewer, accounts.Viewer, accounts.Granted, true},
		{accounts.Operator, accounts.Operator, accounts.ByRole, true},
		{accounts.Admin, accounts.Admin, accounts.Withheld, false},
		{accounts.Admin, accounts.Viewer, accounts.Granted, false},
	} {
		by, person := accounts.Identity{Person: "test"}, "p. "+string(c.person)
		token, _, err := r.Services.Accounts.FirstToken(t.Context(), by, accounts.NewToken{Person: person, Role: c.token, Label: "right"})
		if err == nil {
			_, err = r.Services.Accounts.SetPayloads(t.Context(), by, person, c.right)
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{raw, drift} {
			if a := r.Ask(token, "GET", path, ""); strings.Contains(a.Body, "MOA+77") != c.sees {
				t.Errorf("%+v: %s is %d", c, path, a.Status)
			}
		}
	}
}
