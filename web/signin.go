package web

import (
	"crypto/hmac"
	"errors"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/httprate"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
)

// signInPages are the only ones that ask no route: the API knows tokens, not passwords.
var signInPages = []Page{
	{Method: http.MethodGet, Path: "/sign-in", do: (*visit).signInForm},
	{Method: http.MethodPost, Path: "/sign-in", do: (*visit).signIn, again: (*visit).signInForm},
	{Method: http.MethodGet, Path: "/sign-in/oidc", do: (*visit).beginSSO, again: (*visit).signInForm},
	{Method: http.MethodGet, Path: SSOCallbackPath, do: (*visit).finishSSO, again: (*visit).afterRefusedSSO},
	{Method: http.MethodGet, Path: "/welcome", do: (*visit).welcomeForm},
	{Method: http.MethodPost, Path: "/welcome", do: (*visit).welcome, again: (*visit).welcomeForm},
	{Method: http.MethodGet, Path: "/account", Role: accounts.Viewer, do: (*visit).account},
	{Method: http.MethodPost, Path: "/account", Role: accounts.Viewer, do: (*visit).changePassword, again: (*visit).account},
	{Method: http.MethodPost, Path: "/account/link", Role: accounts.Viewer, do: (*visit).beginLink, again: (*visit).account},
	{Method: http.MethodPost, Path: "/account/theme", Role: accounts.Viewer, do: (*visit).chooseTheme},
	{Method: http.MethodPost, Path: "/sign-out", Role: accounts.Viewer, do: (*visit).signOut},
}

// toSignIn sends who has no session there, and back afterwards: from a form to its page.
func (v *visit) toSignIn() error {
	if v.isStream() {
		v.w.WriteHeader(http.StatusNoContent) // HTML §9.2.3: do not connect again
		return nil
	}
	if v.r.Method == http.MethodPost {
		return v.done(link("/sign-in", "next", v.referrer()), say("signin.not_done"))
	}
	return v.done(link("/sign-in", "next", v.r.URL.RequestURI()), "")
}

// referrer is the address, without its host, of the page that a form stood on; "" if unknown.
// For one that only answers a form, as a preview does, it is the nearest above that can be opened.
func (v *visit) referrer() string {
	u, err := url.Parse(v.r.Referer())
	if err != nil || u.Path == "" || strings.HasPrefix(u.Path, "//") || strings.Count(u.EscapedPath(), "/") > 8 { // deeper than any page
		return ""
	}
	address := u.RequestURI()
	for path := u.EscapedPath(); path != "" && !v.opens[v.pages.Find(chi.NewRouteContext(), http.MethodGet, path)]; {
		path = path[:max(0, strings.LastIndexByte(path, '/'))]
		address = path
	}
	return address
}

func (v *visit) signInForm() error { return v.show("signin", nil) }

func (v *visit) signIn() error {
	if err := v.mayGuess(v.field("person")); err != nil {
		return err
	}
	session, err := v.api.Accounts.SignIn(v.ctx(), v.field("person"), v.r.PostForm.Get("password"), v.api.Client(v.r))
	if err != nil {
		return v.unproved(err, "signin.wrong", "person", "password")
	}
	v.begin(session)
	return v.done(v.field("next"), "")
}

// begin gives the browser its session, and the mark by which it is known the next time.
func (v *visit) begin(session string) {
	v.setCookie(sessionCookie, session)
	var mark string
	who, err := v.api.Accounts.Session(v.ctx(), session, false)
	if err == nil {
		mark, err = v.api.Accounts.DeviceMark(v.ctx(), who.Person)
	}
	if err != nil { // signed in all the same
		v.api.Log.WarnContext(v.ctx(), "failed to set the cookie that identifies a known browser", "err", err)
		return
	}
	v.setCookie(deviceCookie, mark)
}

// unproved tells the log why somebody was not let in, and the visitor only the text.
func (v *visit) unproved(err error, key string, fields ...string) error {
	if !errors.Is(err, accounts.ErrNotAuthenticated) {
		return err
	}
	v.api.Log.WarnContext(v.ctx(), "sign-in refused", "remote", v.api.Client(v.r), "err", err)
	return objection(http.StatusUnprocessableEntity, key).About(fields...)
}

// passwordForm is where one is chosen.
type passwordForm struct {
	Person   string // "": the first administrator
	Shortest int
}

func (v *visit) welcomeForm() error {
	if v.guesses.ofAddress.OnLimit(v.w, v.r, v.network()) {
		return objection(http.StatusTooManyRequests, "signin.too_many")
	}
	person, err := v.api.Accounts.LinkOf(v.ctx(), v.field("link"))
	if err != nil {
		return v.unproved(err, "welcome.gone")
	}
	return v.show("welcome", passwordForm{person, accounts.ShortestPassword})
}

func (v *visit) welcome() error {
	password, err := v.newPassword(v.field("link"))
	if err != nil {
		return err
	}
	invited, err := v.api.Accounts.LinkOf(v.ctx(), v.field("link"))
	if err != nil {
		return v.unproved(err, "welcome.gone")
	}
	session, err := v.api.Accounts.UseLink(v.ctx(), v.field("link"), v.field("person"), password, v.api.Client(v.r))
	if err != nil {
		return v.unproved(err, "welcome.gone")
	}
	v.begin(session)
	if invited == "" { // the first administrator
		return v.done("/setup", say("welcome.done"))
	}
	return v.done("/", say("welcome.done"))
}

// newPassword reads one that was typed twice.
func (v *visit) newPassword(whose string) (string, error) {
	password := v.r.PostForm.Get("password")
	if password != v.r.PostForm.Get("again") {
		return "", objection(http.StatusUnprocessableEntity, "password.differs").About("again")
	}
	return password, v.mayGuess(whose)
}

func (v *visit) account() error { return v.showAccount("") }

// showAccount shows the user's own account. provider is the address at which linking continues, if it has begun.
func (v *visit) showAccount(provider string) error {
	u, err := v.api.Accounts.User(v.ctx(), v.who.Person)
	if err != nil {
		return err
	}
	return v.show("account", struct {
		passwordForm
		User     api.UserItem
		Linked   bool // to the configured provider
		Provider string
	}{passwordForm{u.Person, accounts.ShortestPassword}, apiserver.UserOf(u), v.api.SSO != nil && u.Issuer == v.api.SSO.Issuer, provider})
}

func (v *visit) changePassword() error {
	password, err := v.newPassword(v.who.Person)
	if err != nil {
		return err
	}
	session, err := v.api.Accounts.ChangePassword(v.ctx(), v.who.Person, v.r.PostForm.Get("old"), password, v.api.Client(v.r))
	if err != nil {
		return v.unproved(err, "password.wrong", "old")
	}
	v.begin(session)
	return v.done("/account", say("password.changed"))
}

func (v *visit) chooseTheme() error {
	theme := v.field("theme")
	if !slices.Contains([]string{"light", "dark"}, theme) {
		theme = ""
	}
	v.setCookie(themeCookie, theme)
	return v.done("/account", "")
}

func (v *visit) signOut() error {
	if err := v.api.Accounts.SignOut(v.ctx(), v.cookie(sessionCookie)); err != nil {
		return err
	}
	v.setCookie(sessionCookie, "")
	return v.done("/sign-in", say("signin.out"))
}

// Passwords that one process tries in a minute. One address cannot use up what a name has, so
// that it cannot lock the person out. Many can: so the browsers that signed in under the name
// before have tries of their own (OWASP, device cookies).
const (
	guessesOfBoth    = 10 // for one name from one address
	guessesOfAddress = 60
	guessesOfName    = 60
	guessesOfKnown   = 10
	marksOfAddress   = 600 // each is looked up in the database
	ssoOfAddress     = 600 // single sign-on requests; an office may share one address
)

type guesses struct{ ofAddress, ofBoth, ofName, ofKnown, marks, ofSSO *httprate.RateLimiter }

func newGuesses() guesses {
	limiter := func(n int) *httprate.RateLimiter {
		return httprate.NewRateLimiter(n, time.Minute, httprate.WithResponseHeaders(httprate.ResponseHeaders{RetryAfter: "Retry-After"}))
	}
	return guesses{limiter(guessesOfAddress), limiter(guessesOfBoth), limiter(guessesOfName), limiter(guessesOfKnown), limiter(marksOfAddress),
		limiter(ssoOfAddress)}
}

// mayGuess counts a try before it is made: many at once count as many.
func (v *visit) mayGuess(name string) error {
	if shown := v.cookie(deviceCookie); shown != "" && !v.guesses.marks.OnLimit(v.w, v.r, v.network()) {
		mark, err := v.api.Accounts.DeviceMark(v.ctx(), name)
		if err != nil {
			return err
		}
		if hmac.Equal([]byte(shown), []byte(mark)) && !v.guesses.ofKnown.OnLimit(v.w, v.r, mark) {
			return nil
		}
	}
	v.w.Header().Del("Retry-After") // it may still try as a stranger
	g, from, name := v.guesses, v.network(), strings.ToLower(strings.ToUpper(name))
	if g.ofAddress.OnLimit(v.w, v.r, from) || g.ofBoth.OnLimit(v.w, v.r, from+" "+name) || g.ofName.OnLimit(v.w, v.r, name) {
		return objection(http.StatusTooManyRequests, "signin.too_many")
	}
	return nil
}

func (v *visit) network() string {
	return apiserver.ClientNetwork(net.JoinHostPort(v.api.Client(v.r), "0")).String()
}

// The console's cookies; no script reads one.
const (
	sessionCookie = "edigw_session"
	noticeCookie  = "edigw_notice"
	themeCookie   = "edigw_theme"
	deviceCookie  = "edigw_device"
)

// cookieOf says how a cookie is sent. Lax, since the link in an alert mail has to find the
// session; over TLS with the prefix that keeps other hosts of the domain from setting it.
func (v *visit) cookieOf(name string) *http.Cookie {
	c := &http.Cookie{Name: name, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode}
	if v.r.TLS != nil || strings.HasPrefix(v.api.ConsoleURL(), "https:") {
		c.Name, c.Secure = "__Host-"+name, true
	}
	return c
}

func (v *visit) cookie(name string) string {
	c, err := v.r.Cookie(v.cookieOf(name).Name)
	if err != nil {
		return ""
	}
	return c.Value
}

// setCookie sets one; "" takes it away.
func (v *visit) setCookie(name, value string) {
	c := v.cookieOf(name)
	switch c.Value = value; {
	case value == "":
		c.MaxAge = -1
	case name == themeCookie, name == deviceCookie:
		c.MaxAge = 365 * 24 * 60 * 60
	}
	http.SetCookie(v.w, c)
}
