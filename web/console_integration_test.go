//go:build integration

package web

import (
	"crypto/rand"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestEveryPageWithEveryRole(t *testing.T) {
	t.Parallel()
	r := filled(t)
	strangers := map[string]string{
		"no session": "", "an unknown session": rand.Text(), "a token as a session": r.Tokens[accounts.Admin],
		"an idle session": r.sessionOf(accounts.Admin, accounts.SessionIdle, accounts.SessionIdle),
		"an old session":  r.sessionOf(accounts.Admin, accounts.SessionLife, 0),
	}
	unlisted := maps.Clone(leastRoles)
	for _, p := range Pages {
		name := p.Method + " " + p.Path
		least, listed := leastRoles[name]
		delete(unlisted, name)
		t.Run(name, func(t *testing.T) {
			if !listed {
				t.Fatal("say in leastRoles who may")
			}
			path, audited := r.pathOf(p), r.One(`select count(*)::text from audit_entry`)
			for who, session := range strangers {
				a := r.browse(session, p.Method, path, nil, "Authorization", "Bearer "+r.Tokens[accounts.Admin])
				if sent := a.Status == http.StatusSeeOther && strings.HasPrefix(a.Header.Get("Location"), "/sign-in") && a.Body == ""; sent != (least != "") {
					t.Errorf("%s: %d to %q", who, a.Status, a.Header.Get("Location"))
				}
				if p.Live {
					if a := r.browse(session, p.Method, path, nil, "Accept", "text/event-stream"); a.Status != http.StatusNoContent {
						t.Errorf("%s, live: %d", who, a.Status)
					}
				}
			}
			for _, foreign := range [][]string{{"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Site", "same-site"}, {"Origin", "https://evil.example"}, {"Origin", "null"}} {
				if p.Method == http.MethodGet {
					break
				}
				if a := r.browse(r.sessionOf(accounts.Admin, 0, 0), p.Method, path, nil, foreign...); a.Status != http.StatusForbidden || !strings.Contains(a.Body, "another site") {
					t.Errorf("%v: %d", foreign, a.Status)
				}
			}
			for _, role := range accounts.Roles {
				if role == least && audited != r.One(`select count(*)::text from audit_entry`) {
					t.Error("somebody who was refused did something")
				}
				a := r.browse(r.sessionOf(role, 0, 0), p.Method, path, nil)
				if may := least == "" || role.AtLeast(least); may == (a.Status == http.StatusForbidden) || a.Status >= 500 {
					t.Errorf("%s, who may: %v, is told %d", role, may, a.Status)
				}
				if a.Header.Get("Content-Security-Policy") != consolePolicy || a.Header.Get("Cache-Control") != "no-store" || a.Header.Get("Access-Control-Allow-Origin") != "" {
					t.Errorf("%s: %v", role, a.Header)
				}
			}
		})
	}
	if len(unlisted) > 0 {
		t.Errorf("these are no pages: %v", unlisted)
	}
	r.nothingFailed()
}
