//go:build integration

package cli

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestEveryRouteEnforcesItsRole(t *testing.T) {
	t.Parallel()
	d := newDoors(t)
	api := d.at.URL + api.Prefix
	for _, role := range accounts.Roles { // so that each was used within this minute
		d.ask("GET", api+"/openapi.json?x", "", "", "Bearer "+d.roles[role])
	}
	before := d.rows(t)

	for _, rt := range apiserver.Routes {
		name := rt.Method + " " + rt.Path
		is, isNot, sent := api+d.path(rt, true), api+d.path(rt, false), d.requests[name]
		// Four requests that must not be told apart by whoever may not ask.
		asked := func(authorization ...string) []toldAnswer {
			return []toldAnswer{
				d.ask(rt.Method, is, sent.contentType, sent.body, authorization...),
				d.ask(rt.Method, isNot, sent.contentType, sent.body, authorization...),
				d.ask(rt.Method, is+"?nonsense=1", "text/plain", "nonsense", authorization...),
				d.ask(rt.Method, isNot, "", "", authorization...),
			}
		}
		same := func(t *testing.T, answers []toldAnswer) toldAnswer {
			t.Helper()
			for _, a := range answers[1:] {
				if diff := cmp.Diff(answers[0], a); diff != "" {
					t.Errorf("the answers tell what is there:\n%s", diff)
				}
			}
			return answers[0]
		}
		t.Run(name, func(t *testing.T) {
			bodies := map[string][]string{}
			for _, who := range slices.Sorted(maps.Keys(d.strangers)) {
				if rt.Role == "" {
					if a := d.ask(rt.Method, is, "", "", d.strangers[who]...); a.Status != http.StatusOK {
						t.Errorf("%s: %d, but it is open to all", who, a.Status)
					}
					continue
				}
				a := same(t, asked(d.strangers[who]...))
				if a.Status != http.StatusUnauthorized || a.problemType(t) != "not-authenticated" || !strings.HasPrefix(a.Header.Get("WWW-Authenticate"), `Bearer realm="edigw"`) {
					t.Errorf("%s: %d %s, WWW-Authenticate %q", who, a.Status, a.Body, a.Header.Get("WWW-Authenticate"))
				}
				bodies[a.Body] = append(bodies[a.Body], who)
			}
			if len(bodies) > 1 {
				t.Errorf("strangers are told apart: %v", slices.Collect(maps.Values(bodies)))
			}
			for _, role := range accounts.Roles {
				token := "Bearer " + d.roles[role]
				if rt.Role == "" || role.AtLeast(rt.Role) {
					// Whoever may is told what is wrong with the request; nothing is done.
					if a := d.ask(rt.Method, is+"?nonsense=1", sent.contentType, sent.body, token); a.Status != http.StatusBadRequest || a.problemType(t) != "unknown-parameter" {
						t.Errorf("%s may, but is told %d %s", role, a.Status, a.Body)
					}
					continue
				}
				a := same(t, asked(token))
				want := `Bearer realm="edigw", error="insufficient_scope", scope="` + string(rt.Role) + `"`
				if a.Status != http.StatusForbidden || a.problemType(t) != "not-allowed" || a.Header.Get("WWW-Authenticate") != want {
					t.Errorf("%s may not, but is told %d %s, WWW-Authenticate %q", role, a.Status, a.Body, a.Header.Get("WWW-Authenticate"))
				}
			}
		})
	}
	if diff := cmp.Diff(before, d.rows(t)); diff != "" {
		t.Errorf("requests that were refused wrote rows:\n%s", diff)
	}

	// What the document gives as an example is taken, or refused for what it asks.
	for _, rt := range apiserver.Routes {
		name := rt.Method + " " + rt.Path
		sent := d.requests[name]
		least := rt.Role
		if least == "" {
			least = accounts.Roles[0]
		}
		t.Run(name+" as its document says", func(t *testing.T) {
			at, token := api+d.path(rt, true), "Bearer "+d.roles[least]
			a := d.ask(rt.Method, at, sent.contentType, sent.body, token)
			if a.Status == http.StatusPreconditionRequired || name == "POST /outbound/messages" {
				r, err := http.NewRequestWithContext(t.Context(), rt.Method, at, strings.NewReader(sent.body))
				if err != nil {
					t.Fatal(err)
				}
				r.Header = http.Header{"Authorization": {token}, "Content-Type": {sent.contentType}, "If-Match": {d.ask("GET", at, "", "", token).Header.Get("ETag")}}
				r.Header.Set("Idempotency-Key", "example")
				a = d.send(r)
			}
			if a.Status >= 300 && a.Status != http.StatusNotFound && a.Status != http.StatusConflict && a.Status != http.StatusUnprocessableEntity {
				t.Errorf("the example, sent by a %s: %d %s", least, a.Status, a.Body)
			}
		})
	}
}
