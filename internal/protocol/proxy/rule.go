// Package proxy determines the address and TLS client certificate of a request's client, whether TLS terminates at the
// gateway or at a reverse proxy.
//
// A proxy is trusted only if its address is in Rule.Trusted. It passes the client's address in X-Forwarded-For, and
// the certificate in the header named by Rule.Header. The supported formats are RFC 9440, Envoy's
// X-Forwarded-Client-Cert, escaped PEM and base64. A certificate header from any other peer is treated as forged.
//
// Package partners validates the certificate and maps it to a partner.
package proxy

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Rule lists the trusted proxies. The zero Rule trusts none.
type Rule struct {
	Trusted []netip.Prefix // addresses of the proxies
	Header  string         // header that carries the client certificate; empty for none
	Chain   bool           // the header may hold a PEM chain, whose first certificate is the client's
}

// Client is the originator of a request.
type Client struct {
	Address     string            // without port
	Certificate *x509.Certificate // nil if none was presented; otherwise TLS has verified that the client holds the private key
	Proxy       string            // address of the proxy that forwarded the request, if any
}

// Errors returned by Rule.Of, for use with errors.Is.
var (
	ErrForged   = errors.New("client certificate header from an untrusted peer")
	ErrDoubtful = errors.New("the proxy's header does not contain exactly one certificate")
)

// Of returns the client of r. If there is an error, the request should be rejected; the Client then has an address but
// no certificate.
func (rule Rule) Of(r *http.Request) (Client, error) {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	c := Client{Address: r.RemoteAddr}
	if err == nil {
		c.Address = peer.Addr().Unmap().String()
	}
	told := []string(nil)
	if rule.Header != "" {
		told = r.Header.Values(rule.Header)
	}
	if err != nil || !rule.trusts(peer.Addr()) {
		if len(told) > 0 {
			return c, fmt.Errorf("%w: %s came from %s", ErrForged, rule.Header, c.Address)
		}
		if r.TLS != nil && len(r.TLS.PeerCertificates) > 0 {
			c.Certificate = r.TLS.PeerCertificates[0]
		}
		return c, nil
	}
	// A certificate on this connection would be the proxy's, so it is ignored.
	c.Proxy, c.Address = c.Address, rule.behind(c.Address, r.Header.Values("X-Forwarded-For"))
	switch len(told) {
	case 0:
		return c, nil
	case 1:
	default:
		// The proxy appended to a header that the client sent.
		return c, fmt.Errorf("%w: %s occurs %d times; configure the proxy to overwrite the client's header", ErrDoubtful, rule.Header, len(told))
	}
	if c.Certificate, err = certificateIn(told[0], rule.Chain); err != nil {
		return c, fmt.Errorf("%w: %s from %s: %w", ErrDoubtful, rule.Header, c.Proxy, err)
	}
	return c, nil
}

func (rule Rule) trusts(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	return slices.ContainsFunc(rule.Trusted, func(p netip.Prefix) bool { return p.Contains(a) })
}

// behind returns the last address in X-Forwarded-For that is not a trusted proxy. Earlier entries can be forged.
func (rule Rule) behind(proxy string, forwarded []string) string {
	list := strings.Split(strings.Join(forwarded, ","), ",")
	for _, text := range slices.Backward(list) {
		a, err := address(strings.TrimSpace(text))
		if err != nil {
			return proxy
		}
		if proxy = a.Unmap().String(); !rule.trusts(a) {
			break
		}
	}
	return proxy
}

// address parses an X-Forwarded-For entry.
//
// QUIRK: some proxies append a port.
func address(text string) (netip.Addr, error) {
	if a, err := netip.ParseAddr(strings.Trim(text, "[]")); err == nil {
		return a.WithZone(""), nil
	}
	a, err := netip.ParseAddrPort(text)
	return a.Addr(), err
}

// ParseTrusted parses IP addresses and CIDR networks such as 10.0.0.0/8. It rejects a /0 network, which would let
// anyone forge the header.
func ParseTrusted(list []string) ([]netip.Prefix, error) {
	var trusted []netip.Prefix
	for _, text := range list {
		text = strings.TrimSpace(text)
		p, err := netip.ParsePrefix(text)
		if a, bad := netip.ParseAddr(text); err != nil && bad == nil {
			a = a.Unmap()
			p, err = netip.PrefixFrom(a, a.BitLen()), nil
		}
		if err == nil && p.Addr().Is4In6() && p.Bits() >= 96 { // peer addresses are unmapped before comparison
			p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-96)
		}
		if err != nil {
			return nil, fmt.Errorf("invalid address or network %q; expected a value such as 10.0.0.7 or 10.0.0.0/24", text)
		}
		if p.Bits() == 0 {
			return nil, fmt.Errorf("%s would trust every client; list the addresses of your proxies instead", text)
		}
		trusted = append(trusted, p.Masked())
	}
	return trusted, nil
}
