//go:build integration

package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/sso"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestSingleSignOnWithoutUsableGroups(t *testing.T) {
	t.Parallel()
	r := newSSORig(t)
	signIn := func(subject string, claims map[string]any) webtest.Response {
		r.provider.SetClaims(t, subject, claims)
		begun := r.begin()
		return r.callback(begun, r.authenticate(t, begun.Header.Get("Location"), subject), "")
	}
	refused := func(a webtest.Response, text string, cause error) {
		t.Helper()
		if refusedWith(t, a, http.StatusForbidden, say(text)); !strings.Contains(r.Logged.String(), cause.Error()) {
			t.Errorf("the log does not say that %v:\n%s", cause, r.Logged.String())
		}
	}

	session := r.admitted(t, r.signIn(t, "s1", "vera", "approvers"), "vera", accounts.Approver)
	refused(signIn("s1", map[string]any{"hasgroups": true}), "sso.overage", sso.ErrOverage)
	if who, err := r.Services.Accounts.Session(t.Context(), session, false); err != nil || who.Role != accounts.Approver {
		t.Errorf("after an overage: %+v, %v", who, err)
	}
	refused(signIn("s1", map[string]any{}), "sso.no_claim", sso.ErrNoClaim)
	if _, err := r.Services.Accounts.Session(t.Context(), session, false); err == nil {
		t.Error("a user who has left all groups keeps their session")
	}

	for _, p := range []*sso.Provider{r.Services.SSO, r.second.Services.SSO} {
		p.GroupsClaim, p.Scopes, p.Roles = "email", []string{"email"}, sso.Roles{"ada@example.com": accounts.Admin}
	}
	refused(signIn("s2", map[string]any{"email": "ada@example.com", "email_verified": false}),
		"sso.unverified", sso.ErrUnverified)
	r.admitted(t, signIn("s3", map[string]any{"email": "ada@example.com", "email_verified": true}), "ada@example.com", accounts.Admin)
}
