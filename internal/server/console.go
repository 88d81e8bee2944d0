package server

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/protocol/proxy"
)

// parseConsoleURL validates --console-url. The console must be at the root of its host.
func parseConsoleURL(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" ||
		strings.TrimSuffix(text, "/") != u.Scheme+"://"+u.Host {
		return "", usage.Errorf("--console-url: expected a URL without a path, such as https://edigw.example, not %q", text)
	}
	return u.Scheme + "://" + u.Host, nil
}

// ConsoleURL returns the external URL of the console.
func (s *Server) ConsoleURL() string { return cmp.Or(s.console, reachable(s.operations.url())) }

// NeedsSetup reports whether the console has no administrator yet.
func (s *Server) NeedsSetup(ctx context.Context) bool {
	needs, err := s.Admin.accounts.NeedsSetup(ctx, localUser)
	if err != nil {
		s.log.Warn("failed to look for an administrator", "err", err)
	}
	return needs
}

// SetupLink returns a link for creating the first administrator, or "" if that has been done.
func (s *Server) SetupLink(ctx context.Context) string {
	l, err := s.Admin.accounts.SetupLink(ctx, localUser)
	if err != nil {
		s.log.Warn("failed to create the setup link; use `edigw access users link` to give a user console access", "err", err)
	}
	if l.Secret == "" {
		return ""
	}
	return apiserver.LinkURL(s.ConsoleURL(), l)
}

// clientAddress returns a function that determines a request's client address, honouring trusted proxies.
func clientAddress(proxies proxy.Rule) func(*http.Request) string {
	return func(r *http.Request) string {
		client, _ := proxies.Of(r) // the error concerns certificates; the address is still valid
		return client.Address
	}
}
