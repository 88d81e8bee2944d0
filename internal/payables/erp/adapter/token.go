package adapter

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/protocol/oauth"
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

// Tokens supplies a destination's access tokens.
type Tokens struct {
	oauth.Tokens
	env Env
}

// NewTokens returns the tokens for the settings of TokenFields.
func NewTokens(s Settings, env Env, client *http.Client) *Tokens {
	parameters, _ := url.ParseQuery(s["token_parameters"]) // validated by CheckTokenFields
	return &Tokens{env: env, Tokens: oauth.Tokens{
		URL: s["token_url"], ClientID: s["client_id"], Scopes: strings.Fields(s["scope"]), Parameters: parameters,
		Secret: func() (string, error) { return env.Secret("client_secret") }, Client: client,
	}}
}

// Get returns a bearer token. Its errors concern the whole destination.
func (t *Tokens) Get(ctx context.Context) (string, error) {
	if err := t.env.Guard.Private(channel.Address(t.URL)); err != nil {
		return "", Unavailable(fmt.Errorf("get an access token: %w", err))
	}
	token, err := t.Tokens.Get(ctx)
	if refused, ok := errors.AsType[*oauth.ResponseError](err); ok {
		err = fmt.Errorf("%w; check token_url, client_id, client_secret, scope and token_parameters", err)
		if refused.Status == http.StatusBadRequest || refused.Status == http.StatusUnauthorized { // RFC 6749 §5.2
			err = LoginRefused(err)
		}
		err = channel.RetryAfter(err, refused.Header)
	}
	return token, Unavailable(err)
}
