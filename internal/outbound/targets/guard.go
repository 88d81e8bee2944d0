package targets

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Guard is the egress policy. It prevents server-side request forgery by refusing connections to non-public addresses,
// such as that of a database or a cloud metadata service. It checks the address that is actually dialled, so DNS
// rebinding does not bypass it.
type Guard struct {
	hosts    []string // allowed by name, lower case
	prefixes []netip.Prefix
	proxy    *httpProxy // nil: HTTP requests are sent directly
}

// ErrGuarded reports a non-public address that is not on the allow-list.
var ErrGuarded = errors.New("is not a public address and is not listed in --allow-targets")

// NewGuard returns a guard with an allow-list of host names, addresses and networks such as 10.1.0.0/16. IPv4-mapped
// IPv6 notation (RFC 4291 §2.5.5.2) is accepted.
func NewGuard(allow []string) (*Guard, error) {
	g := &Guard{}
	for _, a := range allow {
		a = strings.ToLower(strings.TrimSpace(a))
		if p, err := netip.ParsePrefix(a); err == nil {
			if p.Addr().Is4In6() {
				if p.Bits() < 96 {
					return nil, fmt.Errorf("%q extends beyond the IPv4-mapped range: list IPv4 and IPv6 networks separately, "+
						"like 10.1.0.0/16 and 2001:db8::/32", a)
				}
				p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-96)
			}
			g.prefixes = append(g.prefixes, p.Masked())
			continue
		}
		if ip, err := netip.ParseAddr(strings.Trim(a, "[]")); err == nil {
			ip = ip.WithZone("").Unmap()
			g.prefixes = append(g.prefixes, netip.PrefixFrom(ip, ip.BitLen()))
			continue
		}
		if a == "" || strings.ContainsAny(a, "/:@ *") {
			return nil, fmt.Errorf("invalid entry %q: expected a host, address or network like erp.north.example, 10.1.2.3 or 10.1.0.0/16", a)
		}
		g.hosts = append(g.hosts, a)
	}
	return g, nil
}

// Allows reports whether the host is on the allow-list.
func (g *Guard) Allows(host string) bool {
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if slices.Contains(g.hosts, host) {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && g.named(ip)
}

func (g *Guard) named(ip netip.Addr) bool {
	return slices.ContainsFunc(g.prefixes, func(p netip.Prefix) bool { return p.Contains(ip.WithZone("").Unmap()) })
}

// reserved are networks that are not the public one, beside those netip knows
// (RFC 6890 and the IANA registries of special-purpose addresses).
var reserved = prefixes(
	"0.0.0.0/8", "100.64.0.0/10", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",
	"::/96", "::ffff:0:0:0/96", "64:ff9b::/96", "64:ff9b:1::/48", "100::/64", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20", "5f00::/16", "fec0::/10")

func prefixes(list ...string) (p []netip.Prefix) {
	for _, s := range list {
		p = append(p, netip.MustParsePrefix(s))
	}
	return p
}

// public reports whether an address is one of the public network.
func public(ip netip.Addr) bool {
	ip = ip.WithZone("").Unmap()
	return ip.IsGlobalUnicast() && !ip.IsPrivate() && !slices.ContainsFunc(reserved, func(p netip.Prefix) bool { return p.Contains(ip) })
}

// checkAddress returns an error unless the policy permits ip, which is an address of host.
func (g *Guard) checkAddress(host string, ip netip.Addr) error {
	if !public(ip) && !g.named(ip) {
		return fmt.Errorf("%s (%s) %w", host, ip, ErrGuarded)
	}
	return nil
}

// ErrUnencrypted reports a connection without TLS to a public address that is not on the allow-list.
var ErrUnencrypted = errors.New("would be reached without encryption: set tls: true, or list the host in --allow-targets")

// checkUnencrypted is checkAddress for a connection without TLS.
func (g *Guard) checkUnencrypted(host string, ip netip.Addr) error {
	if public(ip) && !g.named(ip) {
		return fmt.Errorf("%s (%s) %w", host, ip, ErrUnencrypted)
	}
	return g.checkAddress(host, ip)
}

// DialContext dials like net.Dialer, never through a proxy. If the address is refused, the error wraps ErrGuarded.
func (g *Guard) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return g.dial(ctx, network, address, g.checkAddress)
}

// addressCheck returns an error unless ip, which is an address of host, may be dialled.
type addressCheck func(host string, ip netip.Addr) error

// dial applies check to each address that it tries, unless the host is on the allow-list.
func (g *Guard) dial(ctx context.Context, network, address string, check addressCheck) (net.Conn, error) {
	d := net.Dialer{Timeout: 10 * time.Second, KeepAlive: 30 * time.Second}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if !g.Allows(host) {
		d.Control = func(_, at string, _ syscall.RawConn) error {
			to, err := netip.ParseAddrPort(at)
			if err != nil {
				return err
			}
			return check(host, to.Addr())
		}
	}
	return d.DialContext(ctx, network, address)
}
