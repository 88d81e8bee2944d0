package server

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/edigw/edigw/internal/usage"
	"github.com/edigw/edigw/proxy"
	"github.com/edigw/edigw/web"
)

// parseConsoleURL reads --console-url. The console stands at the root of its host.
func parseConsoleURL(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || strings.TrimSuffix(text, "/") != u.Scheme+"://"+u.Host {
		return "", usage.Errorf("--console-url: %q is no address without a path; write it like https://edigw.example", text)
	}
	return u.Scheme + "://" + u.Host, nil
}

// ConsoleURL is where people reach the console, once the gateway listens.
func (s *Server) ConsoleURL() string { return cmp.Or(s.console, reachable(s.operations.url())) }

// SetupLink gives the link of the first administrator at the first start, and "" after it.
func (s *Server) SetupLink(ctx context.Context) string {
	l, err := s.Admin.accounts.SetupLink(ctx, localUser)
	if err != nil {
		s.log.Warn("there is no set-up link; `edigw users link` lets a person into the console", "err", err)
	}
	if l.Secret == "" {
		return ""
	}
	return web.LinkURL(s.ConsoleURL(), l)
}

// clientAddress tells where a request came from, by the word of trusted proxies.
func clientAddress(proxies proxy.Rule) func(*http.Request) string {
	return func(r *http.Request) string {
		client, _ := proxies.Of(r) // the error is about certificates; the address is told all the same
		return client.Address
	}
}
