//go:build integration

package web

import (
	"html"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/sso"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/openid"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

const ssoCallback = "http://example.com" + SSOCallbackPath

// ssoRig is two gateways on one database. Requests begin at the first and end at the second.
type ssoRig struct {
	*rig
	second   *rig
	provider *openid.Provider
}

func newSSORig(t *testing.T) ssoRig {
	r := ssoRig{rig: newRig(t), provider: openid.Start(t, ssoCallback)}
	api := &backend.Services{Accounts: &accounts.Store{Pool: r.Pool}, ConsoleURL: r.Services.ConsoleURL, Client: r.Services.Client, Log: r.Services.Log, Metrics: r.Services.Metrics}
	r.second = serve(&webtest.Rig{T: t, Services: api})
	for _, api := range []*backend.Services{r.Services, api} {
		api.SSO = &sso.Provider{Issuer: r.provider.Issuer, ClientID: openid.ClientID, ClientSecret: openid.ClientSecret,
			RedirectURL: ssoCallback, Scopes: []string{"profile"}, GroupsClaim: "groups",
			Roles: sso.Roles{"admins": accounts.Admin, "approvers": accounts.Approver, "staff": accounts.Viewer}}
	}
	return r
}

func cookieIn(a webtest.Response, name string) string {
	for _, c := range (&http.Response{Header: a.Header}).Cookies() {
		if c.Name == name {
			return c.Value
		}
	}
	return ""
}

// authenticate signs in at the provider in a new browser, and returns the address that it redirects to.
func (r ssoRig) authenticate(t *testing.T, address, subject string) string {
	t.Helper()
	jar, _ := cookiejar.New(nil) // cannot fail
	client := &http.Client{Jar: jar, CheckRedirect: func(next *http.Request, _ []*http.Request) error {
		if !strings.HasPrefix(next.URL.String(), r.provider.Issuer+"/") {
			return http.ErrUseLastResponse
		}
		return nil
	}}
	get := func(address string) *http.Response {
		res, err := client.Get(address)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		return res
	}
	res := get(get(address).Request.URL.String() + "?subject=" + subject)
	if !strings.HasPrefix(res.Header.Get("Location"), ssoCallback+"?code=") {
		t.Fatalf("the provider responded %d, to %q", res.StatusCode, res.Header.Get("Location"))
	}
	return res.Header.Get("Location")
}

// callback delivers the provider's response in the browser that got the answer begun.
func (r ssoRig) callback(begun webtest.Response, address, session string) webtest.Response {
	return r.second.browse("", "GET", address, nil,
		"Cookie", authorizationCookie+"="+cookieIn(begun, authorizationCookie)+"; "+sessionCookie+"="+session)
}

func (r ssoRig) begin() webtest.Response {
	return r.browse("", "GET", "/sign-in/oidc?next=/queue", nil)
}

func (r ssoRig) signIn(t *testing.T, subject, name string, groups ...string) webtest.Response {
	t.Helper()
	r.provider.SetUser(t, subject, name, groups...)
	begun := r.begin()
	return r.callback(begun, r.authenticate(t, begun.Header.Get("Location"), subject), "")
}

// admitted checks that a sign-in succeeded and returns its session.
func (r ssoRig) admitted(t *testing.T, a webtest.Response, person string, role accounts.Role) string {
	t.Helper()
	session := cookieIn(a, sessionCookie)
	who, err := r.Services.Accounts.Session(t.Context(), session, false)
	if err != nil || who.Person != person || who.Role != role || a.Header.Get("Location") != "/queue" {
		t.Fatalf("status %d, signed in as %+v, %v\n%s", a.Status, who, err, r.Logged.String())
	}
	return session
}

func refusedWith(t *testing.T, a webtest.Response, status int, text string) {
	t.Helper()
	if a.Status != status || cookieIn(a, sessionCookie) != "" || !strings.Contains(html.UnescapeString(a.Body), text) {
		t.Errorf("got %d, want %d with %q: %.2000s", a.Status, status, text, a.Body)
	}
}

// asOtherClient redeems codes with the credentials of another client, which yields a genuine ID token for that client.
type asOtherClient struct{}

func (asOtherClient) RoundTrip(req *http.Request) (*http.Response, error) {
	if req = req.Clone(req.Context()); req.Method == http.MethodPost {
		req.SetBasicAuth(openid.OtherClientID, openid.ClientSecret)
	}
	return http.DefaultTransport.RoundTrip(req)
}

func TestSingleSignOn(t *testing.T) {
	t.Parallel()
	r := newSSORig(t)
	store, by := r.Services.Accounts, accounts.Identity{Person: "test"}
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	t.Run("the subject identifies the user and groups set the role", func(t *testing.T) {
		r.admitted(t, r.signIn(t, "s1", "vera", "staff", "approvers"), "vera", accounts.Approver)
		session := r.admitted(t, r.signIn(t, "s1", "p. admin", "staff"), "vera", accounts.Viewer)
		refusedWith(t, r.signIn(t, "s1", "vera", "sales"), http.StatusForbidden, say("sso.no_role"))
		if _, err := store.Session(t.Context(), session, false); err == nil {
			t.Error("a user without a group keeps their session")
		}
	})
	t.Run("a name does not open an existing account", func(t *testing.T) {
		for _, name := range []string{"P. Admin", "vera", accounts.Local} {
			refusedWith(t, r.signIn(t, "s2", name, "admins"), http.StatusConflict, say("sso.name_taken", name))
		}
	})
	t.Run("a state works once and only in its browser", func(t *testing.T) {
		r.provider.SetUser(t, "s3", "sam", "staff")
		begun := r.begin()
		address := r.authenticate(t, begun.Header.Get("Location"), "s3")
		refusedWith(t, r.callback(webtest.Response{}, address, ""), http.StatusBadRequest, say("sso.state"))
		refusedWith(t, r.callback(r.begin(), address, ""), http.StatusBadRequest, say("sso.state"))
		r.admitted(t, r.callback(begun, address, ""), "sam", accounts.Viewer)
		freshCode := r.authenticate(t, begun.Header.Get("Location"), "s3")
		refusedWith(t, r.callback(begun, freshCode, ""), http.StatusBadRequest, say("sso.state"))
	})
	for _, c := range []struct {
		parameter, value, logged string
		transport                http.RoundTripper
	}{
		{"client_id", openid.OtherClientID, "expected audience", asOtherClient{}},
		{"nonce", "another", "wrong nonce", nil},
		{"code_challenge", strings.Repeat("A", 43), "redeem the authorization code", nil},
	} {
		t.Run("a response for another "+c.parameter+" is refused", func(t *testing.T) {
			r.second.Services.SSO.Transport = c.transport
			defer func() { r.second.Services.SSO.Transport = nil }()
			begun := r.begin()
			address := r.authenticate(t, link(begun.Header.Get("Location"), c.parameter, c.value), "s3")
			refusedWith(t, r.callback(begun, address, ""), http.StatusForbidden, say("sso.invalid"))
			if !strings.Contains(r.Logged.String(), c.logged) {
				t.Errorf("refused for another reason:\n%s", r.Logged.String())
			}
		})
	}
	t.Run("a disabled user is refused under any name", func(t *testing.T) {
		must(store.Disable(t.Context(), by, "sam"))
		refusedWith(t, r.signIn(t, "s3", "samuel", "admins"), http.StatusForbidden, say("sso.disabled"))
	})
	t.Run("groups cannot lock out the last administrator", func(t *testing.T) {
		r.admitted(t, r.signIn(t, "s4", "ada", "admins"), "ada", accounts.Admin)
		r.admitted(t, r.signIn(t, "s5", "bo", "admins"), "bo", accounts.Admin)
		refusedWith(t, r.signIn(t, "s4", "ada"), http.StatusForbidden, say("sso.no_claim"))
		r.admitted(t, r.signIn(t, "s5", "bo"), "bo", accounts.Admin)
		r.admitted(t, r.signIn(t, "s5", "bo", "staff"), "bo", accounts.Admin)
	})

	const password = "ledger lantern orchard"
	invitation, err := store.NewLink(t.Context(), by, "p. operator")
	must(nil, err)
	local, err := store.UseLink(t.Context(), invitation.Secret, "", password, "")
	must(nil, err)
	linkTo := func(t *testing.T, subject, session string) webtest.Response {
		begun := r.browse(local, "POST", "/account/link", url.Values{"current": {password}})
		address := regexp.MustCompile(`href="(` + r.provider.Issuer + `[^"]+)"`).FindStringSubmatch(begun.Body)
		if address == nil {
			t.Fatalf("%d %s", begun.Status, begun.Body)
		}
		return r.callback(begun, r.authenticate(t, html.UnescapeString(address[1]), subject), session)
	}
	t.Run("dual approval sees one person in a local and a provider identity", func(t *testing.T) {
		proposer := reviewer{r.rig, local}
		path := proposer.drift("", billed("A", "RE-1", "119.00"), billed("A", "RE-1", "129.00"))
		proposer.decide(path, "replace")
		approve := func(session string) int {
			return reviewer{r.rig, session}.send(proposer.open(path), path+"/approve").Status
		}
		if got := approve(r.admitted(t, r.signIn(t, "s6", "olga", "approvers"), "olga", accounts.Approver)); got != http.StatusForbidden {
			t.Errorf("approval by the proposer's unlinked identity: %d", got)
		}

		if a := r.browse(local, "POST", "/account/link", url.Values{"current": {"wrong"}}); cookieIn(a, authorizationCookie) != "" {
			t.Error("linking begins without the password")
		}
		refusedWith(t, linkTo(t, "s6", local), http.StatusConflict, say("sso.already_linked"))
		must(store.UnlinkIdentity(t.Context(), by, "olga"))
		refusedWith(t, linkTo(t, "s6", r.sessionOf(accounts.Admin, 0, 0)), http.StatusBadRequest, say("sso.state"))
		if a := linkTo(t, "s6", local); a.Header.Get("Location") != "/account" {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		if got := approve(r.admitted(t, r.signIn(t, "s6", "olga", "approvers"), "p. operator", accounts.Approver)); got != http.StatusForbidden {
			t.Errorf("approval by the proposer's linked identity: %d", got)
		}
		if got := approve(r.admitted(t, r.signIn(t, "s7", "nils", "approvers"), "nils", accounts.Approver)); got != http.StatusSeeOther {
			t.Errorf("approval by a new colleague: %d", got)
		}
	})
	t.Run("passwords work while the provider is down", func(t *testing.T) {
		r.Services.SSO = &sso.Provider{Issuer: r.provider.Issuer + "/gone"}
		refusedWith(t, r.begin(), http.StatusFailedDependency, say("sso.unreachable"))
		form := url.Values{"person": {"p. operator"}, "password": {password}, "next": {"/queue"}}
		r.admitted(t, r.browse("", "POST", "/sign-in", form), "p. operator", accounts.Approver)
	})
	r.nothingFailed()
}
