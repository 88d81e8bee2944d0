package httpapi_test

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/httpapi"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/httpproxy"
)

const (
	id          = "0b9f4c1e-7d52-8a30-9c11-5e2f6a7b8c9d"
	echo        = `{"idempotency_key": "` + id + `"`
	maintenance = "<!DOCTYPE html><html><body>Back soon</body></html>"
	secret      = "s3cr3t/value"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var env = adapter.Env{Guard: must(targets.NewGuard([]string{"127.0.0.1"})), Secret: func(string) (string, error) { return secret, nil }}

// open starts an HTTPS server, and returns an adapter for it. In a setting, a leading slash stands for the server.
func open(t *testing.T, env adapter.Env, handler http.HandlerFunc, settings ...string) (adapter.Adapter, *httptest.Server) {
	server := httptest.NewTLSServer(handler)
	t.Cleanup(server.Close)
	s := adapter.Settings{"url": server.URL + "/in", "ca": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))}
	for _, setting := range settings {
		name, value, _ := strings.Cut(setting, "=")
		if s[name] = value; strings.HasPrefix(value, "/") {
			s[name] = server.URL + value
		}
	}
	kind := httpapi.Kind()
	return must(kind.Open(must(kind.Complete(s, env)), env)), server
}

// reply closes the connection if status is 0.
func reply(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if _, _ = io.Copy(io.Discard, r.Body); status == 0 {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("Retry-After", "90")
		w.Header().Set("Location", "/login")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

func invoice() *adapter.Invoice {
	x := &adapter.Invoice{Ref: adapter.Ref{ID: uuid.MustParse(id), Key: uuid.Max, Number: "A&b=1 #/..{id}"}, UBL: []byte("<Invoice/>")}
	x.Remember = func(_ context.Context, notes []string) error { x.Notes = notes; return nil }
	return x
}

func class(err error) string {
	switch {
	case err == nil:
		return "delivered"
	case errors.Is(err, adapter.ErrNotDone):
		return "not done"
	case errors.Is(err, adapter.ErrFinal):
		return "final"
	}
	return "uncertain"
}

func TestADeliveryNeedsPositiveEvidenceEitherWay(t *testing.T) {
	for _, c := range []struct {
		status              int
		body, setting, want string
	}{
		{201, `{"id": 7}`, "", "delivered"},
		{202, "", "", "delivered"},
		{204, "", "", "delivered"},
		{200, echo + "}", "", "delivered"},
		{200, "OK", "accept_200=always", "delivered"},
		{409, echo + `, "found": true}`, "", "delivered"},
		{200, "Down for maintenance", "", "uncertain"},
		{200, echo + `, "found": false}`, "accept_200=always", "uncertain"},
		{200, maintenance, "accept_200=always", "uncertain"},
		{202, maintenance, "", "uncertain"},
		{202, `{"found": false}`, "", "uncertain"},
		{202, echo + `, "found": "no"}`, "", "uncertain"},
		{201, `{"idempotency_key": "` + uuid.Max.String() + `"}`, "", "uncertain"},
		{422, echo + `, "found": true}`, "", "uncertain"},
		{422, `{"title": "Idempotency-Key was sent with a different payload"}`, "", "uncertain"},
		{400, `{"error": {"type": "idempotency_error"}}`, "", "uncertain"},
		{422, echo + `, "note": "The total is different from the order's"}`, "", "final"},
		{0, "", "", "uncertain"},
		{303, "", "", "uncertain"},
		{409, "in progress", "", "uncertain"},
		{500, "", "", "uncertain"},
		{503, maintenance, "", "uncertain"},
		{422, "This invoice already exists", "", "uncertain"},
		{400, maintenance, "", "not done"},
		{401, "", "", "not done"},
		{404, "", "", "not done"},
		{429, "", "", "not done"},
		{413, maintenance, "", "final"},
		{422, "Unknown tax code", "", "final"},
	} {
		var requests atomic.Int32
		a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) { requests.Add(1); reply(c.status, c.body)(w, r) }, strings.Fields(c.setting)...)
		_, err := a.Deliver(t.Context(), invoice())
		if class(err) != c.want || requests.Load() != 1 {
			t.Errorf("%+v: %s after %d requests: %v", c, class(err), requests.Load(), err)
		}
		if retry, ok := errors.AsType[*outbox.RetryError](err); (c.status == 429 || c.status == 503) && (!ok || retry.After != 90*time.Second) {
			t.Errorf("%d: Retry-After was lost: %v", c.status, err)
		}
	}
}

func TestTheRejectionOfARepeatSaysNothingAboutTheEarlierAttempt(t *testing.T) {
	a, _ := open(t, env, reply(422, "Invalid key"), "key_lifetime=forever")
	x := invoice()
	x.Attempted = time.Now()
	if _, err := a.Deliver(t.Context(), x); class(err) != "uncertain" {
		t.Error(err)
	}
}

func TestAFailedHandshakeIsNotDone(t *testing.T) {
	a, _ := open(t, env, reply(201, ""), "ca=", "url=/in?code="+secret)
	if _, err := a.Deliver(t.Context(), invoice()); class(err) != "not done" || strings.Contains(err.Error(), secret) {
		t.Error(err)
	}
}

func TestTheRequestCarriesTheKeysThroughTheProxy(t *testing.T) {
	proxy, proxied := httpproxy.New(t), env
	proxy.Start()
	credentials := filepath.Join(t.TempDir(), "proxy")
	if err := os.WriteFile(credentials, []byte(httpproxy.Credentials), 0o600); err != nil {
		t.Fatal(err)
	}
	proxied.Guard = must(env.Guard.WithProxy(targets.Proxy{URL: proxy.URL, CredentialsFile: credentials}))
	a, server := open(t, proxied, func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		if body, _ := io.ReadAll(r.Body); string(body) != "<Invoice/>" || r.Header.Get("Idempotency-Key") != `"`+id+`"` ||
			r.Header.Get("Edigw-Document-Key") != uuid.Max.String() || user != "edigw" || password != secret {
			t.Errorf("%v: %s", r.Header, body)
		}
		reply(201, echo+`, "id": 7, "number": "B-7", "status": "Posted", "total": 119.50, "currency": "EUR", "note": null}`)(w, r)
	}, "auth=basic", "user=edigw", "password=stored:password")
	proxy.Route(server.Listener.Addr().String(), server.Listener.Addr().String())
	e := must(a.Deliver(t.Context(), invoice()))
	if e.ID != "7" || e.Number != "B-7" || e.Status != "posted" || e.Total.Decimal().StringFixed(2) != "119.50" || e.Currency != "EUR" || e.Note != "" {
		t.Errorf("%+v", e)
	}
	if got := proxy.Requests(); len(got) != 1 {
		t.Errorf("proxy: %q", got)
	}
}

func TestALookupNeedsPositiveEvidence(t *testing.T) {
	const askAgain adapter.Presence = -1
	for _, c := range []struct {
		status    int
		body      string
		attempted time.Duration // ago
		want      adapter.Presence
	}{
		{200, echo + `, "found": true}`, time.Second, adapter.Found},
		{200, "\uFEFF" + echo + `, "found": true, "status": "parked", "total": "1e999999999"}`, time.Hour, adapter.Found},
		{200, echo + `, "found": false}`, time.Hour, adapter.Absent},
		{404, echo + `, "found": false}`, time.Hour, adapter.Absent},
		{404, echo + `, "found": false, "other": {"number": "B-1"}}`, time.Hour, adapter.Other},
		{404, echo + `, "found": false}`, time.Second, askAgain},
		{404, "", time.Hour, askAgain},
		{404, `{"found": false}`, time.Hour, askAgain},
		{404, echo + `}`, time.Hour, askAgain},
		{404, echo + `, "found": true}`, time.Hour, askAgain},
		{200, `{"idempotency_key": "` + uuid.Max.String() + `", "found": false}`, time.Hour, askAgain},
		{200, echo + `, "found": "no"}`, time.Hour, askAgain},
		{200, maintenance, time.Hour, askAgain},
		{200, "[]", time.Hour, askAgain},
		{204, "", time.Hour, askAgain},
		{302, "", time.Hour, askAgain},
		{500, echo + `, "found": false}`, time.Hour, askAgain},
		{0, "", time.Hour, askAgain},
	} {
		x := invoice()
		x.Attempted = time.Now().Add(-c.attempted)
		a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) {
			if q := r.URL.Query(); r.URL.Path != "/in/"+id || len(q) != 1 || q.Get("number") != x.Number {
				t.Errorf("request for %s", r.URL)
			}
			reply(c.status, c.body)(w, r)
		}, "lookup_url=/in/{id}?number={number}")
		got, err := a.Lookup(t.Context(), &x.Ref)
		if err != nil {
			got.Presence = askAgain
		}
		if got.Presence != c.want || got.Entry.Status != "" || got.Entry.Total.Valid() {
			t.Errorf("%+v: %+v, %v", c, got, err)
		}
	}
}

func TestACachedAnswerCountsFromItsCreation(t *testing.T) {
	for age, absent := range map[string]bool{"0": true, "60": true, "soon": true, "3300": false, "99999999999999999999": false} {
		a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Age", age)
			reply(404, echo+`, "found": false}`)(w, r)
		}, "lookup_url=/in/{id}")
		x := invoice()
		if got, err := a.Lookup(t.Context(), &x.Ref); err != nil || got.Presence != adapter.Absent {
			t.Errorf("age %s, before any attempt: %+v, %v", age, got, err)
		}
		x.Attempted = time.Now().Add(-time.Hour)
		if got, err := a.Lookup(t.Context(), &x.Ref); (err == nil) != absent || (got.Presence == adapter.Absent) != absent {
			t.Errorf("age %s: %+v, %v", age, got, err)
		}
	}
}

func TestSpacesInAQueryArePercentEncoded(t *testing.T) {
	a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery != "filter=number%20eq%20RE%201%2B2" {
			t.Errorf("request for %s", r.URL)
		}
		reply(200, echo+`, "found": true}`)(w, r)
	}, "lookup_url=/in/{id}?filter=number eq {number}")
	x := invoice()
	x.Number = "RE 1+2"
	if _, err := a.Lookup(t.Context(), &x.Ref); err != nil {
		t.Error(err)
	}
}

func TestOnlyABearerTokenIsUsedAndAForbiddenOneIsReplaced(t *testing.T) {
	var issued atomic.Int32
	a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) {
		switch token := r.Header.Get("Authorization"); {
		case r.URL.Path == "/token":
			n, kind := issued.Add(1), "BEARER"
			if n == 1 {
				kind = "DPoP"
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"access_token": "token-%d", "token_type": %q}`, n, kind)
		case token == "Bearer token-2":
			reply(403, "")(w, r)
		default:
			reply(201, "")(w, r)
		}
	}, "auth=oauth2", "token_url=/token", "client_id=edigw", "client_secret=stored:client_secret")
	for i, want := range []string{"not done", "not done", "delivered", "delivered"} {
		if _, err := a.Deliver(t.Context(), invoice()); class(err) != want {
			t.Errorf("attempt %d: %v", i, err)
		}
	}
	if issued.Load() != 3 {
		t.Errorf("%d tokens were issued", issued.Load())
	}
}

func TestAUserWithAColonIsRefused(t *testing.T) {
	kind := httpapi.Kind()
	_, err := kind.Complete(adapter.Settings{"url": "https://erp.example/in", "auth": "basic", "user": "a:b", "password": "stored:password"}, env)
	if e, ok := errors.AsType[*adapter.SettingError](err); !ok || e.Field != "user" {
		t.Error(err)
	}
}

func TestWithoutALookupOnlyALiveKeyIsRepeated(t *testing.T) {
	ago := func(d time.Duration) []string { return []string{time.Now().Add(-d).Format(time.RFC3339)} }
	for _, c := range []struct {
		lifetime string
		notes    []string
		want     adapter.Presence
	}{
		{"", ago(0), adapter.CannotTell},
		{"24h", ago(23 * time.Hour), adapter.Repeatable},
		{"24h", ago(24*time.Hour - time.Minute), adapter.CannotTell},
		{"forever", ago(1000 * time.Hour), adapter.Repeatable},
		{"forever", nil, adapter.CannotTell}, // after a restore
	} {
		a, _ := open(t, env, reply(500, ""), "key_lifetime="+c.lifetime)
		x := invoice()
		if x.Attempted, x.Notes = time.Now(), c.notes; c.notes != nil {
			_, _ = a.Deliver(t.Context(), x) // a repeat does not extend the lifetime
		}
		if got := must(a.Lookup(t.Context(), &x.Ref)); got.Presence != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestAnAccessTokenIsCachedUntilItIsRejected(t *testing.T) {
	var issued, valid atomic.Int32
	valid.Store(1)
	a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) {
		switch token := r.Header.Get("Authorization"); {
		case r.URL.Path != "/token" && token == fmt.Sprint("Bearer token-", valid.Load()):
			reply(201, "")(w, r)
		case r.URL.Path != "/token":
			reply(401, "rejected "+token)(w, r)
		case valid.Load() == 0 || r.FormValue("grant_type") != "client_credentials" || r.FormValue("scope") != "a b" ||
			r.FormValue("client_id") != "edigw" || r.FormValue("client_secret") != secret:
			reply(401, "rejected "+secret)(w, r)
		default:
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"access_token": "token-%d", "token_type": "bearer", "expires_in": 3600}`, issued.Add(1))
		}
	}, "auth=oauth2", "token_url=/token", "client_id=edigw", "client_secret=stored:client_secret", "scope=a b")
	for i, step := range []struct {
		valid int32
		want  string
	}{{1, "delivered"}, {1, "delivered"}, {2, "not done"}, {2, "delivered"}, {0, "not done"}, {0, "not done"}} {
		valid.Store(step.valid)
		if _, err := a.Deliver(t.Context(), invoice()); class(err) != step.want || strings.Contains(fmt.Sprint(err), "token-") || strings.Contains(fmt.Sprint(err), secret) {
			t.Errorf("step %d: %v", i, err)
		}
	}
	if issued.Load() != 2 {
		t.Errorf("%d tokens were issued", issued.Load())
	}
}

func TestTheConnectionTestChecksTheLookup(t *testing.T) {
	for found, passes := range map[string]bool{"false": true, "true": false, "null": false} {
		a, _ := open(t, env, func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodGet || r.Header.Get("Authorization") != "Bearer "+secret {
				t.Errorf("%s %v", r.Method, r.Header)
			}
			fmt.Fprintf(w, `{"idempotency_key": %q, "found": %s}`, r.FormValue("key"), found)
		}, "lookup_url=/in?key={id}", "auth=bearer", "token=stored:token")
		if _, err := a.(adapter.Tester).Test(t.Context()); (err == nil) != passes {
			t.Errorf("found %s: %v", found, err)
		}
	}
}

func TestInvalidSettingsNameTheirField(t *testing.T) {
	for _, c := range [][3]string{
		{"auth", "oauth2", "token_url"},
		{"token", "stored:token", "token"},
		{"url", "https://erp.example/{id}", "url"},
		{"lookup_url", "https://erp.example/in", "lookup_url"},
		{"lookup_url", "https://erp.example/{number}?key={id}", "lookup_url"},
		{"lookup_url", "https://erp.example/{id}?n={numbr}", "lookup_url"},
	} {
		kind, s := httpapi.Kind(), adapter.Settings{"url": "https://erp.example/in"}
		s[c[0]] = c[1]
		_, err := kind.Complete(s, env)
		if e, ok := errors.AsType[*adapter.SettingError](err); !ok || e.Field != c[2] {
			t.Errorf("%q: %v", c, err)
		}
	}
}
