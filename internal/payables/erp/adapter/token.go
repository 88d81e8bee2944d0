package adapter

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/edigw/edigw/internal/outbound/channel"
)

// TokenFields returns the settings that [Tokens] reads.
func TokenFields() []Field {
	return []Field{
		{Name: "token_url", Label: "Token URL", Type: URL, Help: "For OAuth 2.0, with the client credentials grant."},
		{Name: "client_id", Label: "Client ID", Type: Text, Help: "For OAuth 2.0."},
		{Name: "client_secret", Label: "Client secret", Type: Secret, Help: "For OAuth 2.0."},
		{Name: "scope", Label: "Scope", Type: Text, Help: "For OAuth 2.0. Separate several by spaces."},
		{Name: "token_parameters", Label: "Further token parameters", Type: Text,
			Help: "For OAuth 2.0, as in a query string, such as audience=https://erp.example/api."},
	}
}

// CheckTokenFields validates the settings of TokenFields. used says whether they apply, and condition says when they do,
// such as "auth is oauth2".
func CheckTokenFields(s Settings, used bool, condition string) error {
	for _, f := range TokenFields() {
		switch optional := f.Name == "scope" || f.Name == "token_parameters"; {
		case used && s[f.Name] == "" && !optional:
			return &SettingError{f.Name, "is required if " + condition}
		case !used && s[f.Name] != "":
			return &SettingError{f.Name, "has no effect unless " + condition}
		}
	}
	parameters, err := url.ParseQuery(s["token_parameters"])
	malformed := err != nil
	for name := range parameters {
		malformed = malformed || name == "" || parameters.Get(name) == ""
	}
	if malformed {
		return &SettingError{"token_parameters", "must be name=value pairs joined by &, such as audience=https://erp.example/api"}
	}
	for _, name := range []string{"grant_type", "client_id", "client_secret", "scope"} {
		if parameters.Has(name) {
			return &SettingError{"token_parameters", "cannot contain " + name + ", which follows from the other settings"}
		}
	}
	return nil
}

// defaultTokenLifetime applies to a token without expires_in, which is optional (RFC 6749 §5.1).
const defaultTokenLifetime = 5 * time.Minute

// Tokens obtains and caches access tokens with the client credentials grant (RFC 6749 §4.4). Concurrent callers share one
// request and its result.
type Tokens struct {
	Settings Settings
	Env      Env
	Client   *http.Client

	mu       sync.Mutex
	token    *oauth2.Token
	failure  error
	failedAt time.Time
}

// Get returns a bearer token. Its errors concern the whole destination.
func (t *Tokens) Get(ctx context.Context) (string, error) {
	called := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.token.Valid() {
		return t.token.AccessToken, nil
	}
	if t.failedAt.After(called) {
		return "", t.failure
	}
	token, err := t.request(ctx)
	if err != nil {
		t.failure = Unavailable(fmt.Errorf("get an access token: %w", err))
		t.failedAt = time.Now()
		return "", t.failure
	}
	t.token = token
	return token.AccessToken, nil
}

// Discard forgets a token that the server has rejected, unless it has been replaced already.
func (t *Tokens) Discard(token string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.token != nil && t.token.AccessToken == token {
		t.token = nil
	}
}

func (t *Tokens) request(ctx context.Context) (*oauth2.Token, error) {
	s := t.Settings
	if err := t.Env.Guard.Private(channel.Address(s["token_url"])); err != nil {
		return nil, err
	}
	secret, err := t.Env.Secret("client_secret")
	if err != nil {
		return nil, err
	}
	parameters, _ := url.ParseQuery(s["token_parameters"]) // validated by CheckTokenFields
	config := clientcredentials.Config{
		ClientID: s["client_id"], ClientSecret: secret, TokenURL: strings.ReplaceAll(s["token_url"], " ", "%20"),
		Scopes: strings.Fields(s["scope"]), EndpointParams: parameters,
	}
	token, err := config.Token(context.WithValue(ctx, oauth2.HTTPClient, t.Client))
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // its text has the body, which may repeat the secret
		status := refused.Response.StatusCode
		err = fmt.Errorf("the token URL returned %d %.40q; check token_url, client_id, client_secret, scope and token_parameters",
			status, refused.ErrorCode)
		if status == http.StatusBadRequest || status == http.StatusUnauthorized { // RFC 6749 §5.2
			err = LoginRefused(err)
		}
		return nil, channel.RetryAfter(err, refused.Response.Header)
	}
	if failed, ok := errors.AsType[*url.Error](err); ok { // the URL's query may be secret
		return nil, failed.Err
	}
	if err != nil {
		return nil, err
	}
	// RFC 6749 §7.1 forbids using a token of an unknown type. QUIRK: Apigee calls a bearer token BearerToken.
	if token.Type() != "Bearer" && !strings.EqualFold(token.TokenType, "BearerToken") {
		return nil, fmt.Errorf("the token URL issued a token of type %.40q; configure the client for bearer tokens", token.TokenType)
	}
	if token.Expiry.IsZero() {
		token.Expiry = time.Now().Add(defaultTokenLifetime)
	}
	return token, nil
}
