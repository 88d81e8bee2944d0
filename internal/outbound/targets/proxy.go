package targets

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Proxy configures an HTTP proxy for the clients of a Guard.
//
// Every connection is a CONNECT tunnel (RFC 9110 §9.3.6), even for plain HTTP. The proxy's errors are therefore never
// mistaken for a target's response, and its credentials never reach a target. The guard resolves the target's name,
// checks the address and asks the proxy to connect to that address, so DNS rebinding cannot bypass the policy. Only a
// host on the allow-list is passed to the proxy by name.
type Proxy struct {
	URL string // http://host:port or https://host:port
	// CredentialsFile, if not empty, contains USER:PASSWORD for Basic authentication. It is read for each tunnel.
	CredentialsFile string
	// Bypass lists the hosts, addresses and networks that are contacted directly. It is matched against the host in the
	// URL, without resolving it.
	Bypass []string
}

const (
	// tunnelTimeout bounds one attempt to open a tunnel.
	tunnelTimeout = 15 * time.Second
	// maxTunnelAttempts bounds how many of a host's addresses are tried.
	maxTunnelAttempts = 4
	// maxProxyResponse bounds the response to CONNECT, in bytes.
	maxProxyResponse = 64 << 10
)

type httpProxy struct {
	address     string      // host:port
	tls         *tls.Config // nil for an http:// proxy
	credentials string      // file name
	bypass      *Guard      // only its allow-list is used
	lookup      func(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// WithProxy returns a copy of g whose HTTP clients use p. The proxy itself need not be on the allow-list.
func (g *Guard) WithProxy(p Proxy) (*Guard, error) {
	// The errors omit the URL, which may contain a password.
	if strings.Contains(p.URL, "@") {
		return nil, errors.New("must not contain credentials: put USER:PASSWORD in the file named by --outbound-proxy-credentials")
	}
	invalid := errors.New("must be a URL like http://proxy.north.example:3128 or https://proxy.north.example")
	u, err := url.Parse(p.URL)
	if err != nil || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" {
		return nil, invalid
	}
	proxy := &httpProxy{credentials: p.CredentialsFile, lookup: net.DefaultResolver.LookupNetIP}
	port := u.Port()
	switch u.Scheme {
	case "http":
		port = cmp.Or(port, "80")
	case "https":
		port, proxy.tls = cmp.Or(port, "443"), &tls.Config{MinVersion: tls.VersionTLS12, ServerName: u.Hostname()}
	default:
		return nil, invalid
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return nil, invalid
	}
	proxy.address = net.JoinHostPort(u.Hostname(), port)
	if proxy.bypass, err = NewGuard(p.Bypass); err != nil {
		return nil, fmt.Errorf("bypass list: %w", err)
	}
	if _, err := proxy.header(); err != nil {
		return nil, err
	}
	proxied := *g
	proxied.proxy = proxy
	return &proxied, nil
}

// dialHTTP connects to an HTTP server, through the proxy if there is one.
func (g *Guard) dialHTTP(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if g.proxy == nil || g.proxy.bypass.Allows(host) {
		return g.DialContext(ctx, network, address)
	}
	hosts, err := g.tunnelHosts(ctx, host)
	if err != nil {
		return nil, err
	}
	var first error
	for _, to := range hosts[:min(len(hosts), maxTunnelAttempts)] {
		conn, err := g.proxy.tunnel(ctx, net.JoinHostPort(to, port))
		if err == nil {
			return conn, nil
		}
		first = cmp.Or(first, err)
		if refused, ok := errors.AsType[*tunnelError](err); ok && refused.status == http.StatusProxyAuthRequired {
			break // repeating a wrong password could lock the account
		}
	}
	return nil, fmt.Errorf("proxy %s: %w", g.proxy.address, first)
}

// tunnelHosts returns the hosts to request from the proxy: host itself if it is on the allow-list, and otherwise those
// of its addresses that the policy permits.
func (g *Guard) tunnelHosts(ctx context.Context, host string) (hosts []string, err error) {
	if g.Allows(host) {
		return []string{host}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, tunnelTimeout)
	defer cancel()
	addresses, err := g.proxy.lookup(ctx, "ip", host)
	if err != nil {
		return nil, fmt.Errorf("%w; to let the proxy resolve this name, list it in --allow-targets", err)
	}
	refusal := fmt.Errorf("%s has no address", host)
	for _, ip := range addresses {
		ip = ip.WithZone("").Unmap()
		if err := g.checkAddress(host, ip); err != nil {
			refusal = err
			continue
		}
		hosts = append(hosts, ip.String())
	}
	if len(hosts) == 0 {
		return nil, refusal
	}
	// The resolver's order reflects this host's routes, not the proxy's, so the other address family is tried second.
	isIPv6 := func(host string) bool { return strings.Contains(host, ":") }
	if i := slices.IndexFunc(hosts, func(h string) bool { return isIPv6(h) != isIPv6(hosts[0]) }); i > 1 {
		hosts[1], hosts[i] = hosts[i], hosts[1]
	}
	return hosts, nil
}

// header returns the header fields of a CONNECT request.
func (p *httpProxy) header() (http.Header, error) {
	h := http.Header{"User-Agent": {"edigw"}}
	if p.credentials == "" {
		return h, nil
	}
	text, err := readSecret(p.credentials)
	if err != nil {
		return nil, fmt.Errorf("read the credentials: %w", err)
	}
	if text = strings.TrimPrefix(text, "\uFEFF"); !strings.Contains(text, ":") || strings.ContainsAny(text, "\r\n") {
		return nil, fmt.Errorf("%s must contain USER:PASSWORD on one line", p.credentials)
	}
	h.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(text)))
	return h, nil
}

// tunnel returns a connection to target, which is a host and port.
func (p *httpProxy) tunnel(ctx context.Context, target string) (net.Conn, error) {
	header, err := p.header()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, tunnelTimeout)
	defer cancel()
	socket, err := (&net.Dialer{KeepAlive: 30 * time.Second}).DialContext(ctx, "tcp", p.address)
	if err != nil {
		return nil, err
	}
	conn := socket
	if p.tls != nil {
		conn = tls.Client(socket, p.tls)
	}
	stop := context.AfterFunc(ctx, func() { _ = socket.Close() }) // interrupts connect
	err = connect(conn, target, header)
	if !stop() {
		return nil, fmt.Errorf("CONNECT %s: %w", target, ctx.Err())
	}
	if err != nil {
		_ = socket.Close() // the CONNECT error is the one to report
		return nil, fmt.Errorf("CONNECT %s: %w", target, err)
	}
	return conn, nil
}

// connect sends a CONNECT request and reads the response.
func connect(conn net.Conn, target string, header http.Header) error {
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: target}, Host: target, Header: header}
	if err := request.Write(conn); err != nil {
		return err
	}
	// The reader cannot buffer bytes of the tunnel, because in HTTP and TLS the client speaks first. The body is not
	// closed, because closing it would read from the tunnel.
	response, err := http.ReadResponse(bufio.NewReader(io.LimitReader(conn, maxProxyResponse)), request)
	if err != nil {
		return err
	}
	if response.StatusCode/100 != 2 {
		return &tunnelError{response.StatusCode}
	}
	return nil
}

// tunnelError is a proxy's refusal to open a tunnel.
type tunnelError struct{ status int }

// Error returns the status and the likely remedy.
func (e *tunnelError) Error() string {
	text := fmt.Sprintf("the proxy returned %d %s", e.status, http.StatusText(e.status))
	switch e.status {
	case http.StatusProxyAuthRequired:
		text += "; check --outbound-proxy-credentials"
	case http.StatusForbidden:
		text += "; allow CONNECT to this port, and if the proxy filters by name, list the host in --allow-targets"
	}
	return text
}
