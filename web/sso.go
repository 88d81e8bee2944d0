package web

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/api/sso"
	"github.com/edigw/edigw/internal/store/accounts"
)

// SSOCallbackPath is the path of the redirect URI to register with an OpenID provider.
const SSOCallbackPath = "/sign-in/oidc/callback"

// authorizationCookie holds the secret of an authorization request. It binds the response to the browser that made the
// request, and never appears in a URL.
const authorizationCookie = "edigw_authorization"

// maxNext is the longest address, in bytes, that is remembered across a single sign-on.
const maxNext = 2000

// SSO reports whether single sign-on is configured.
func (s screen) SSO() bool { return s.visit.api.SSO != nil }

// maySSO refuses a request if single sign-on is off or the client has made too many.
func (v *visit) maySSO() error {
	switch {
	case v.api.SSO == nil:
		return objection(http.StatusNotFound, "sso.off")
	case v.guesses.ofSSO.OnLimit(v.w, v.r, v.network()):
		return objection(http.StatusTooManyRequests, "signin.too_many")
	}
	return nil
}

// beginSSO redirects to the provider. It is reached by a link, because the content security policy does not let a form
// lead to another site.
func (v *visit) beginSSO() error {
	if err := v.maySSO(); err != nil {
		return err
	}
	next := v.field("next")
	if len(next) > maxNext || !utf8.ValidString(next) || strings.ContainsRune(next, 0) {
		next = ""
	}
	secret, err := v.api.Accounts.BeginSignIn(v.ctx(), next)
	if err != nil {
		return err
	}
	to, err := v.authorize(secret, false)
	if err != nil {
		return err
	}
	v.w.Header().Set("Location", to)
	v.w.WriteHeader(http.StatusSeeOther)
	return nil
}

// beginLink checks the user's password and continues at the provider, by way of a page for the same reason.
func (v *visit) beginLink() error {
	if err := v.maySSO(); err != nil {
		return err
	}
	if err := v.mayGuess(v.who.Person); err != nil {
		return err
	}
	secret, err := v.api.Accounts.BeginLink(v.ctx(), v.who.Person, v.r.PostForm.Get("current"))
	if err != nil {
		return v.unproved(err, "password.wrong", "current")
	}
	to, err := v.authorize(secret, true)
	if err != nil {
		return err
	}
	return v.showAccount(to)
}

// authorize gives the browser the secret of a request and returns the provider's address for it.
func (v *visit) authorize(secret string, reauthenticate bool) (string, error) {
	to, err := v.api.SSO.AuthorizationURL(v.ctx(), secret, reauthenticate)
	if err != nil {
		return "", v.refuseSSO(err, http.StatusFailedDependency, "sso.unreachable")
	}
	v.setCookie(authorizationCookie, secret)
	return to, nil
}

// finishSSO handles the provider's response: it signs the person in, or links their identity.
func (v *visit) finishSSO() error {
	if err := v.maySSO(); err != nil {
		return err
	}
	secret := v.cookie(authorizationCookie)
	if !sso.MatchesState(secret, v.field("state")) {
		return v.refuseSSO(errors.New("the state does not match the browser's cookie"), http.StatusBadRequest, "sso.state")
	}
	v.setCookie(authorizationCookie, "")
	request, err := v.api.Accounts.UseAuthorization(v.ctx(), secret)
	if errors.Is(err, accounts.ErrNotAuthenticated) {
		return v.refuseSSO(err, http.StatusBadRequest, "sso.state")
	} else if err != nil {
		return err
	}
	v.r.Form.Set("next", request.Next) // for the sign-in form, if it is shown again
	if code := v.field("error"); code != "" {
		err := fmt.Errorf("the provider returned %.100q: %.300q", code, v.field("error_description"))
		return v.refuseSSO(err, http.StatusForbidden, "sso.denied")
	}
	person, err := v.api.SSO.Exchange(v.ctx(), secret, v.field("code"))
	switch {
	case errors.Is(err, sso.ErrUnavailable):
		return v.refuseSSO(err, http.StatusFailedDependency, "sso.unreachable")
	case errors.Is(err, sso.ErrOverage):
		return v.refuseSSO(err, http.StatusForbidden, "sso.overage")
	case err != nil:
		return v.refuseSSO(err, http.StatusForbidden, "sso.invalid")
	case request.Person != "":
		return v.finishLink(request.Person, person)
	}
	session, err := v.api.Accounts.SignInExternal(v.ctx(), person, v.api.Client(v.r))
	if err != nil {
		return v.refuseExternal(err, person)
	}
	v.setCookie(sessionCookie, session)
	return v.done(request.Next, "")
}

// finishLink links the identity if the user who asked for that is still signed in.
func (v *visit) finishLink(user string, person accounts.External) (err error) {
	v.who, err = v.api.Accounts.Session(v.ctx(), v.cookie(sessionCookie), true)
	if errors.Is(err, accounts.ErrNotAuthenticated) || err == nil && v.who.Person != user {
		return v.refuseSSO(fmt.Errorf("%s is no longer signed in", user), http.StatusBadRequest, "sso.state")
	}
	if err == nil {
		err = v.api.Accounts.LinkIdentity(v.ctx(), v.who, person)
	}
	if err != nil {
		return v.refuseExternal(err, person)
	}
	return v.done("/account", say("sso.link_done"))
}

// afterRefusedSSO shows the page from which the person started.
func (v *visit) afterRefusedSSO() error {
	if v.who.Person != "" {
		return v.account()
	}
	return v.signInForm()
}

// refuseExternal explains why a person whom the provider has authenticated was refused.
func (v *visit) refuseExternal(err error, person accounts.External) error {
	switch {
	case errors.Is(err, accounts.ErrDisabled):
		return v.refuseSSO(err, http.StatusForbidden, "sso.disabled")
	case errors.Is(err, sso.ErrNoClaim):
		return v.refuseSSO(err, http.StatusForbidden, "sso.no_claim")
	case errors.Is(err, sso.ErrUnverified):
		return v.refuseSSO(err, http.StatusForbidden, "sso.unverified")
	case errors.Is(err, accounts.ErrNoRole):
		return v.refuseSSO(err, http.StatusForbidden, "sso.no_role")
	case errors.Is(err, accounts.ErrNameTaken):
		return v.refuseSSO(err, http.StatusConflict, "sso.name_taken", person.Name)
	case errors.Is(err, accounts.ErrAlreadyLinked):
		return v.refuseSSO(err, http.StatusConflict, "sso.already_linked")
	}
	return err
}

// refuseSSO logs the cause and returns the text for the visitor.
func (v *visit) refuseSSO(cause error, status int, key string, args ...any) error {
	v.api.Log.WarnContext(v.ctx(), "single sign-on refused", "remote", v.api.Client(v.r), "err", cause)
	return objection(status, key, args...)
}
