package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/go-chi/chi/v5"
	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// admit authenticates and authorises a request, and then checks its Accept header and parameters. In this order, an
// unauthenticated client learns nothing about the parameters.
func (c *call) admit() error {
	rt := c.route
	if rt.Role != "" {
		if err := c.authenticate(); err != nil {
			return err
		}
		if err := c.allowed(); err != nil {
			return err
		}
	}
	if rt.exposes == wholeDocuments && !api.SeesDocuments(c.who) {
		if !c.who.SeesAmounts() {
			return amountsWithheld()
		}
		return &api.Problem{Status: http.StatusForbidden, Type: "not-allowed",
			Detail: "payloads are withheld from this user, and with them the contents of documents and events; an administrator can restore access"}
	}
	if err := c.acceptable(); err != nil {
		return err
	}
	var err error
	c.query, err = parseQuery(c.r.URL.EscapedPath(), c.r.URL.RawQuery, rt.Query)
	return err
}

// allowed checks the role and rights of an authenticated user.
func (c *call) allowed() error {
	rt := c.route
	switch reads := rt.exposes == wholePayloads; {
	case reads && c.who.SeesPayloads():
	case rt.Role != "" && !c.who.Role.AtLeast(rt.Role):
		return &api.Problem{Status: http.StatusForbidden, Type: "not-allowed", Shown: true, Needs: rt.Role,
			Detail: fmt.Sprintf("this operation requires the %s role, but the token has the %s role", rt.Role, c.who.Role)}
	case reads && !c.who.SeesAmounts():
		return amountsWithheld()
	case reads:
		return &api.Problem{Status: http.StatusForbidden, Type: "not-allowed",
			Detail: "this operation requires the right to view payloads, which an administrator can grant"}
	}
	return nil
}

// authenticate reads the bearer token (RFC 6750 §2.1). Missing, unknown, expired
// and revoked tokens get the same answer.
func (c *call) authenticate() error {
	refused := &api.Problem{Status: http.StatusUnauthorized, Type: "not-authenticated",
		Detail: "send `Authorization: Bearer` with a valid API token; create one with `edigw access tokens create`"}
	shown := c.r.Header.Values("Authorization")
	if len(shown) != 1 { // none; or several, of which it is not for us to choose
		return refused
	}
	scheme, token, _ := strings.Cut(shown[0], " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return refused
	}
	refused.Shown = true
	token, tries := strings.TrimSpace(token), &c.api.tries
	switch known, wait := tries.of(time.Now(), c.r.RemoteAddr, token); known {
	case isWrong:
		return refused
	case tooMany:
		return tooManyTries(wait)
	}
	who, err := c.api.Accounts.Authenticate(c.ctx(), token)
	if err == nil || errors.Is(err, accounts.ErrNotAuthenticated) {
		tries.told(time.Now(), c.r.RemoteAddr, token, err == nil)
	}
	if errors.Is(err, accounts.ErrNotAuthenticated) {
		c.api.Log.InfoContext(c.ctx(), "token refused", "remote", c.r.RemoteAddr, "path", c.r.URL.Path, "err", err)
		return refused
	}
	if err != nil {
		return err
	}
	c.who = who
	return nil
}

func (c *call) path(name string) (string, error) { return PathParameter(c.r, name) }

// PathParameter returns an unescaped path parameter. A value that is not valid text cannot name anything in the
// database, so it is reported as not found.
func PathParameter(r *http.Request, name string) (string, error) {
	v := chi.URLParam(r, name)
	if r.URL.RawPath != "" { // else chi has matched the unescaped path
		u, err := url.PathUnescape(v)
		if err != nil {
			return "", badParameter("invalid escape in path parameter %s: %v", name, err)
		}
		v = u
	}
	if !utf8.ValidString(v) || strings.ContainsRune(v, 0) {
		return "", &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: fmt.Sprintf("%s %q is not valid text", name, v)}
	}
	return v, nil
}

// pathID returns a path parameter that is a UUID. Any other value is reported as not found.
func (c *call) pathID(name string) (uuid.UUID, error) {
	v, err := c.path(name)
	if err != nil {
		return uuid.UUID{}, err
	}
	id, err := uuid.Parse(v)
	if err != nil {
		return uuid.UUID{}, &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: fmt.Sprintf("invalid ID %q: expected a UUID", v)}
	}
	return id, nil
}
