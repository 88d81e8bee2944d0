package proxy_test

import (
	"errors"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/protocol/proxy"
)

func TestChainModeUsesTheLeaf(t *testing.T) {
	t.Parallel()
	leaf := partners(t)
	first, issuer := asPEM(leaf), asPEM(made(t, "issuer"))
	// An AWS Application Load Balancer percent-encodes everything except + / and =.
	alb := strings.NewReplacer("+", "%20", "%2B", "+", "%2F", "/", "%3D", "=").Replace(url.QueryEscape(first + issuer + issuer))
	for _, c := range []struct {
		name, header string
		chain, ok    bool
	}{
		{"a chain from a load balancer", alb, true, true},
		{"spaces for line breaks", strings.ReplaceAll(first+issuer, "\n", " "), true, true},
		{"a single certificate", first, true, true},
		{"a chain without the setting", alb, false, false},
		{"a value appended to the client's header", first + "," + issuer, true, false},
		{"base64 appended to the client's header", first + "," + forms(leaf)["HAProxy ssl_c_der,base64"], true, false},
		{"a truncated chain", first + issuer[:100], true, false},
	} {
		rule := proxy.Rule{Trusted: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/24")}, Header: "X-Client", Chain: c.chain}
		r := httptest.NewRequest("POST", "/in/acme", nil)
		r.RemoteAddr = "10.0.0.9:1"
		r.Header.Set("X-Client", c.header)
		got, err := rule.Of(r)
		if c.ok && (err != nil || !leaf.Equal(got.Certificate)) {
			t.Errorf("%s: got %+v, %v; want the leaf", c.name, got, err)
		}
		if !c.ok && (!errors.Is(err, proxy.ErrDoubtful) || got.Certificate != nil) {
			t.Errorf("%s: got %+v, %v; want ErrDoubtful", c.name, got, err)
		}
	}
}
