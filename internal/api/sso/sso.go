// Package sso signs people in with an OpenID Connect provider, using the authorization code flow with PKCE.
//
// A Provider keeps no state about a request. The state, nonce and code verifier are all derived from one secret, so any
// gateway that is given the secret can complete the request.
package sso

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/edigw/edigw/internal/platform/httppool"
	"github.com/edigw/edigw/internal/store/accounts"
)

// ErrUnavailable reports that the provider's metadata could not be read.
var ErrUnavailable = errors.New("the OpenID provider is unavailable")

// Reasons why a person has no usable groups.
var (
	// ErrOverage means that the provider withheld the groups. Nothing is known about them, so no role may change.
	ErrOverage = errors.New("the provider left the groups out of the token, as Entra ID does above 200 groups")
	// ErrNoClaim means that the groups claim is absent. Providers also omit it for a person without groups.
	ErrNoClaim = errors.New("the provider sent no groups claim")
	// ErrUnverified means that the groups claim is an address that the provider has not verified.
	ErrUnverified = errors.New("the provider has not verified the address")
)

// timeout bounds each request to the provider.
const timeout = 20 * time.Second

// Provider is a client of one OpenID provider. It reads the provider's metadata on first use, so that an outage of the
// provider does not keep a gateway from starting.
type Provider struct {
	Issuer, ClientID string
	ClientSecret     string   // empty for a public client
	RedirectURL      string   // as registered with the provider
	Scopes           []string // in addition to openid
	GroupsClaim      string   // a claim name, or a path such as realm_access.roles
	Roles            Roles
	Transport        http.RoundTripper // nil means defaultTransport

	discovered atomic.Pointer[oidc.Provider]
}

// derive returns one of a request's values. The result is a valid code verifier (RFC 7636 §4.1).
func derive(secret, purpose string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(purpose))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

// MatchesState reports whether state belongs to the request with the given secret.
func MatchesState(secret, state string) bool {
	return secret != "" && hmac.Equal([]byte(state), []byte(derive(secret, "state")))
}

var defaultTransport http.RoundTripper = httppool.New(httppool.Settings(http.DefaultTransport))

func (p *Provider) withClient(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{Transport: cmp.Or(p.Transport, defaultTransport), Timeout: timeout})
}

func (p *Provider) discover(ctx context.Context) (*oidc.Provider, *oauth2.Config, error) {
	provider := p.discovered.Load()
	if provider == nil {
		var err error
		if provider, err = oidc.NewProvider(p.withClient(ctx), p.Issuer); err != nil {
			return nil, nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		p.discovered.Store(provider)
	}
	scopes := slices.DeleteFunc(slices.Clone(p.Scopes), func(scope string) bool { return scope == oidc.ScopeOpenID })
	config := &oauth2.Config{ClientID: p.ClientID, ClientSecret: p.ClientSecret, RedirectURL: p.RedirectURL,
		Endpoint: provider.Endpoint(), Scopes: append([]string{oidc.ScopeOpenID}, scopes...)}
	if p.ClientSecret == "" {
		config.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	}
	return provider, config, nil
}

// AuthorizationURL returns the address to send the browser to. If reauthenticate is true, the provider is asked to
// ignore any session that it has with the browser. The error wraps ErrUnavailable.
func (p *Provider) AuthorizationURL(ctx context.Context, secret string, reauthenticate bool) (string, error) {
	_, config, err := p.discover(ctx)
	if err != nil {
		return "", err
	}
	options := []oauth2.AuthCodeOption{oidc.Nonce(derive(secret, "nonce")), oauth2.S256ChallengeOption(derive(secret, "verifier"))}
	if reauthenticate {
		options = append(options, oauth2.SetAuthURLParam("prompt", "login"))
	}
	return config.AuthCodeURL(derive(secret, "state"), options...), nil
}

// Exchange redeems an authorization code and validates the ID token (OpenID Connect Core §3.1.3.7). The caller must
// have checked MatchesState, and that the secret has not been used before. The error may wrap ErrOverage, and the
// result's NoGroups may wrap ErrNoClaim or ErrUnverified.
func (p *Provider) Exchange(ctx context.Context, secret, code string) (accounts.External, error) {
	provider, config, err := p.discover(ctx)
	if err != nil {
		return accounts.External{}, err
	}
	ctx = p.withClient(ctx)
	token, err := config.Exchange(ctx, code, oauth2.VerifierOption(derive(secret, "verifier")))
	if err != nil {
		return accounts.External{}, fmt.Errorf("redeem the authorization code: %w", err)
	}
	raw, _ := token.Extra("id_token").(string) // Verify rejects an empty token
	id, err := provider.Verifier(&oidc.Config{ClientID: p.ClientID}).Verify(ctx, raw)
	if err != nil {
		return accounts.External{}, fmt.Errorf("verify the ID token: %w", err)
	}
	var c claims
	if err := id.Claims(&c); err != nil {
		return accounts.External{}, fmt.Errorf("decode the ID token: %w", err)
	}
	switch party := c.text("azp"); {
	case id.Nonce != derive(secret, "nonce"):
		return accounts.External{}, errors.New("the ID token has the wrong nonce")
	case party != p.ClientID && (party != "" || len(id.Audience) > 1):
		return accounts.External{}, fmt.Errorf("the ID token has the audience %q and the authorized party %q", id.Audience, party)
	case id.Subject == "":
		return accounts.External{}, errors.New("the ID token has no subject")
	}
	// A provider may return the claims of a scope only from its UserInfo endpoint (§5.4).
	if _, err := c.groups(p.GroupsClaim); (err != nil || c.name() == "") && provider.UserInfoEndpoint() != "" {
		if c, err = withUserInfo(ctx, provider, token, c); err != nil {
			return accounts.External{}, fmt.Errorf("read UserInfo: %w", err)
		}
	}
	groups, err := c.groups(p.GroupsClaim)
	if errors.Is(err, ErrOverage) {
		return accounts.External{}, fmt.Errorf("subject %q: %w", id.Subject, err)
	}
	return accounts.External{Issuer: p.Issuer, Subject: id.Subject, Name: cmp.Or(c.name(), id.Subject),
		Role: p.Roles.Of(groups), NoGroups: err}, nil
}

// withUserInfo adds the claims that the ID token lacks.
func withUserInfo(ctx context.Context, provider *oidc.Provider, token *oauth2.Token, id claims) (claims, error) {
	info, err := provider.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err != nil {
		return nil, err
	}
	if info.Subject != id.text("sub") { // §5.3.2
		return nil, fmt.Errorf("subject %q differs from that of the ID token", info.Subject)
	}
	var all claims
	if err := info.Claims(&all); err != nil {
		return nil, err
	}
	return id.merge(all), nil
}
