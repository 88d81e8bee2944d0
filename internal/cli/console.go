package cli

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/edigw/edigw/proxy"
	"github.com/edigw/edigw/web"
)

// consoleAt reads --console-url. The console stands at the root of its host.
func consoleAt(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || strings.TrimSuffix(text, "/") != u.Scheme+"://"+u.Host {
		return "", usage("--console-url: %q is no address without a path; write it like https://edigw.example", text)
	}
	return u.Scheme + "://" + u.Host, nil
}

// consoleURL is where people reach the console, once the gateway listens.
func (s *started) consoleURL() string { return cmp.Or(s.console, reachable(s.operations.url())) }

// setupLink gives the link of the first administrator at the first start, and "" after it.
func (s *started) setupLink(ctx context.Context) string {
	l, err := s.admin.accounts.SetupLink(ctx, localPerson)
	if err != nil {
		s.log.Warn("there is no set-up link; `edigw users link` lets a person into the console", "err", err)
	}
	if l.Secret == "" {
		return ""
	}
	return web.LinkURL(s.consoleURL(), l)
}

// addressBehind tells where a request came from, by the word of trusted proxies.
func addressBehind(proxies proxy.Rule) func(*http.Request) string {
	return func(r *http.Request) string {
		client, _ := proxies.Of(r) // the error is about certificates; the address is told all the same
		return client.Address
	}
}
