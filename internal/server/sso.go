package server

import (
	"net/netip"
	"net/url"
	"slices"

	"github.com/edigw/edigw/internal/api/sso"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/web"
)

// OIDCConfig configures single sign-on to the console.
type OIDCConfig struct {
	OIDCIssuer       string   `setting:"" name:"oidc-issuer" placeholder:"URL" help:"Issuer URL of the OpenID Connect provider for single sign-on. Requires --console-url."`
	OIDCClientID     string   `setting:"" name:"oidc-client-id" placeholder:"ID" help:"Client ID at the provider."`
	OIDCClientSecret string   `setting:"" name:"oidc-client-secret" secret:"" placeholder:"SECRET" help:"Client secret; omit it for a public client."`
	OIDCRoles        []string `setting:"" name:"oidc-roles" placeholder:"GROUP=ROLE" help:"Comma-separated groups that may sign in, with their roles."`
	OIDCGroupsClaim  string   `setting:"" name:"oidc-groups-claim" default:"groups" placeholder:"NAME" help:"Claim that lists groups, or a path such as realm_access.roles."`
	OIDCScopes       []string `setting:"" name:"oidc-scopes" default:"profile,email" placeholder:"SCOPE" help:"Scopes to request in addition to openid."`
}

// provider validates the settings. It returns nil if single sign-on is not configured.
func (c OIDCConfig) provider(consoleURL string) (*sso.Provider, error) {
	if c.OIDCIssuer == "" {
		if c.OIDCClientID != "" || c.OIDCClientSecret != "" || len(c.OIDCRoles) > 0 {
			return nil, usage.Errorf("the other --oidc settings require --oidc-issuer")
		}
		return nil, nil
	}
	switch {
	case !isIssuer(c.OIDCIssuer):
		return nil, usage.Errorf("--oidc-issuer: expected an https URL without a query, such as https://id.example/realms/staff, not %q", c.OIDCIssuer)
	case c.OIDCClientID == "":
		return nil, usage.Errorf("--oidc-issuer requires --oidc-client-id")
	case len(c.OIDCRoles) == 0:
		return nil, usage.Errorf("--oidc-issuer requires --oidc-roles, such as edi-admins=admin,accounting=operator")
	case consoleURL == "":
		return nil, usage.Errorf("--oidc-issuer requires --console-url, because the provider redirects to CONSOLE-URL%s", web.SSOCallbackPath)
	}
	roles, err := sso.ParseRoles(c.OIDCRoles)
	if err != nil {
		return nil, usage.Errorf("--oidc-roles: %w", err)
	}
	return &sso.Provider{Issuer: c.OIDCIssuer, ClientID: c.OIDCClientID, ClientSecret: c.OIDCClientSecret, Roles: roles,
		GroupsClaim: c.OIDCGroupsClaim, Scopes: slices.Clone(c.OIDCScopes), RedirectURL: consoleURL + web.SSOCallbackPath}, nil
}

// isIssuer reports whether text is an issuer identifier (OpenID Connect Core §1.2), or is one but for plain HTTP on the
// loopback interface.
func isIssuer(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return false
	}
	address, _ := netip.ParseAddr(u.Hostname()) // a host name gives the zero Addr
	return u.Scheme == "https" || u.Scheme == "http" && (address.IsLoopback() || u.Hostname() == "localhost")
}
