package httpapi

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/secrecy"
)

// maxResponse bounds the body of a response, in bytes.
const maxResponse = 1 << 20

// response is a response without the credentials of its request.
type response struct {
	status int
	header http.Header
	body   []byte
	cut    bool // the body is incomplete
	// loginRefused is set if the server has refused credentials that the adapter cannot renew.
	loginRefused bool
}

// age returns how long a cache has held the response (RFC 9111 §5.1). A cache may ignore the request's Cache-Control
// (§5.2.1), and may store a 404 without being told to.
func (r *response) age() time.Duration {
	first, _, _ := strings.Cut(r.header.Get("Age"), ",")
	seconds, _ := strconv.ParseUint(strings.TrimSpace(first), 10, 31) // 0 if it is invalid, the maximum if it overflows
	return time.Duration(seconds) * time.Second
}

// address returns a URL setting. Package url leaves spaces in a query, such as an OData filter, unescaped.
func (e *endpoint) address(field string) string {
	return strings.ReplaceAll(e.settings[field], " ", "%20")
}

// escape escapes a value in a query. Only HTML forms read a plus sign as a space.
func escape(value string) string { return strings.ReplaceAll(url.QueryEscape(value), "+", "%20") }

// describe returns an error that quotes the response and carries its class and Retry-After.
func (r *response) describe(remedy string) error {
	text := fmt.Sprintf("the server returned %d %s", r.status, http.StatusText(r.status))
	switch body := strings.Join(strings.Fields(string(r.body)), " "); {
	case r.status/100 == 3:
		text += ", and redirects are not followed"
	case channel.IsWebPage(r.body):
		text += " with a web page"
	case body != "":
		text += fmt.Sprintf(": %.300q", body)
	}
	err := adapter.HTTPFailure(errors.New(text+remedy), r.status, r.header)
	switch {
	case r.loginRefused:
		return adapter.LoginRefused(err)
	case r.status/100 == 2 && channel.IsWebPage(r.body): // a login or maintenance page
		return adapter.Unavailable(err)
	}
	return err
}

// do makes a request with the given Authorization header.
func (e *endpoint) do(req *http.Request, authorization string) (*response, error) {
	if err := e.env.Guard.Private(req.URL.Scheme + "://" + req.URL.Host); err != nil {
		return nil, adapter.Unavailable(err)
	}
	req.Header.Set("User-Agent", "edigw")
	req.Header.Set("Accept", "application/json, */*;q=0.1")
	if authorization != "" {
		req.Header.Set("Authorization", authorization)
	}
	resp, err := e.client.Do(req)
	if err != nil {
		return nil, withoutURL(err)
	}
	defer func() { _ = resp.Body.Close() }() // read-only
	// A new token may have the missing permission (RFC 6750 §3.1), and some gateways report expiry with 403.
	if resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden {
		e.tokens.Discard(strings.TrimPrefix(authorization, "Bearer "))
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse))
	r := &response{status: resp.StatusCode, header: resp.Header, body: body, cut: err != nil || len(body) == maxResponse}
	r.loginRefused = r.status == http.StatusUnauthorized && e.settings["auth"] != "oauth2"
	secrets := secrecy.Secrets{}.With(authorization)
	if r.status/100 != 2 { // an error page may quote the URL
		for name, value := range e.settings {
			if strings.HasSuffix(name, "url") {
				secrets = append(secrets, secrecy.Of(value, nil)...)
			}
		}
	}
	r.body = []byte(secrets.Remove(string(body)))
	return r, nil
}

// withoutURL removes the URL from an error, because its query may be secret.
func withoutURL(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		return u.Err
	}
	return err
}

// authorization returns the value of the Authorization header, or "".
func (e *endpoint) authorization(ctx context.Context) (string, error) {
	switch e.settings["auth"] {
	case "bearer":
		token, err := e.env.Secret("token")
		return "Bearer " + token, adapter.Unavailable(err)
	case "basic":
		password, err := e.env.Secret("password")
		return "Basic " + base64.StdEncoding.EncodeToString([]byte(e.settings["user"]+":"+password)), adapter.Unavailable(err)
	case "oauth2":
		token, err := e.tokens.Get(ctx)
		return "Bearer " + token, err
	}
	return "", nil
}
