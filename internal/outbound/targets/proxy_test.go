package targets

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/httpproxy"
)

// proxyRig is a receiver behind a proxy. Its guards resolve every name to the receiver, without DNS.
type proxyRig struct {
	t                 *testing.T
	proxy             *httpproxy.Proxy
	receiver          *httptest.Server
	address, port     string // of the receiver
	credentials       string // file name
	lookups, received atomic.Int32
	last              atomic.Pointer[http.Request]
}

func newProxyRig(t *testing.T, startProxy, startReceiver func(*httptest.Server)) *proxyRig {
	r := &proxyRig{t: t, proxy: httpproxy.New(t), credentials: filepath.Join(t.TempDir(), "proxy")}
	r.receiver = httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		r.last.Store(request.Clone(context.Background()))
		r.received.Add(1)
	}))
	t.Cleanup(r.receiver.Close)
	startProxy(r.proxy.Server)
	startReceiver(r.receiver)
	r.address = r.receiver.Listener.Addr().String()
	_, r.port, _ = net.SplitHostPort(r.address)
	r.writeCredentials(httpproxy.Credentials + "\r\n")
	return r
}

var plainServer, tlsServer = (*httptest.Server).Start, (*httptest.Server).StartTLS

func (r *proxyRig) writeCredentials(text string) {
	r.t.Helper()
	if err := os.WriteFile(r.credentials, []byte(text), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

func (r *proxyRig) guard(allow []string, bypass ...string) *Guard {
	r.t.Helper()
	g, err := NewGuard(allow)
	if err == nil {
		g, err = g.WithProxy(Proxy{URL: r.proxy.URL, CredentialsFile: r.credentials, Bypass: bypass})
	}
	if err != nil {
		r.t.Fatal(err)
	}
	g.proxy.lookup = func(context.Context, string, string) ([]netip.Addr, error) {
		r.lookups.Add(1)
		return []netip.Addr{netip.MustParseAddr("::ffff:127.0.0.1")}, nil
	}
	return g
}

// post makes a request over a new connection. left reports whether the request may have reached the receiver.
func (r *proxyRig) post(g *Guard, url string) (left bool, err error) {
	r.t.Helper()
	ctx, wrote := httpbody.Left(r.t.Context())
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader("UNB"))
	if err != nil {
		r.t.Fatal(err)
	}
	request.Close = true
	response, err := g.Client(time.Minute).Do(request)
	if err == nil {
		err = response.Body.Close()
	}
	return wrote(), err
}

func (r *proxyRig) expect(received int32, tunnels ...string) {
	r.t.Helper()
	if got := r.proxy.Requests(); r.received.Load() != received || !slices.Equal(got, tunnels) {
		r.t.Errorf("%d requests received and tunnels %q, want %d and %q", r.received.Load(), got, received, tunnels)
	}
}

func TestProxyIsOfferedBothAddressFamilies(t *testing.T) {
	t.Parallel()
	g := newProxyRig(t, (*httptest.Server).Start, (*httptest.Server).Start).guard([]string{"127.0.0.0/8", "::1"})
	g.proxy.lookup = func(context.Context, string, string) ([]netip.Addr, error) {
		return append(slices.Repeat([]netip.Addr{netip.IPv6Loopback()}, maxTunnelAttempts), netip.MustParseAddr("127.0.0.1")), nil
	}
	if hosts, err := g.tunnelHosts(t.Context(), "erp.example"); err != nil || !slices.Contains(hosts[:maxTunnelAttempts], "127.0.0.1") {
		t.Errorf("got %q, %v; want the IPv4 address among the first %d", hosts, err, maxTunnelAttempts)
	}
}

// The proxy is given the address that was checked, so a second DNS answer cannot redirect the request.
func TestProxyTunnelsToTheCheckedAddress(t *testing.T) {
	t.Parallel()
	r := newProxyRig(t, plainServer, tlsServer)
	r.proxy.Route(r.address, r.address)
	host, secret := "example.com:"+r.port, NewWebhookSecret() // httptest's certificate is valid for this name
	sink, err := (&Webhook{
		URL: "https://" + host, Names: []string{"erp"}, Timeout: time.Minute, Now: time.Now, Guard: r.guard([]string{"127.0.0.1"}),
		CA:     string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: r.receiver.Certificate().Raw})),
		Secret: func(string) (string, error) { return secret, nil },
	}).Open()
	if err != nil {
		t.Fatal(err)
	}
	defer sink.Close()
	if _, _, err := sink.Send(t.Context(), []*outbox.Record{record()}); err != nil {
		t.Fatal(err)
	}
	r.expect(1, r.address)
	got := r.last.Load()
	if r.lookups.Load() != 1 || got.Host != host || got.TLS.ServerName != "example.com" || got.Header.Get("Proxy-Authorization") != "" {
		t.Errorf("%d lookups, host %s, server name %s, header %v", r.lookups.Load(), got.Host, got.TLS.ServerName, got.Header)
	}
}

func TestProxyIsNotAskedForAForbiddenAddress(t *testing.T) {
	t.Parallel()
	r := newProxyRig(t, plainServer, plainServer)
	r.proxy.Route(r.address, r.address)
	for _, url := range []string{r.receiver.URL, "http://erp.test:" + r.port} {
		if _, err := r.post(r.guard(nil), url); !errors.Is(err, ErrGuarded) {
			t.Errorf("%s: %v", url, err)
		}
	}
	// Bypassing the proxy does not bypass the policy.
	if _, err := r.post(r.guard(nil, "127.0.0.1"), r.receiver.URL); !errors.Is(err, ErrGuarded) {
		t.Error(err)
	}
	r.expect(0)
}

func TestProxyResolvesAllowedNames(t *testing.T) {
	t.Parallel()
	r := newProxyRig(t, plainServer, plainServer)
	host := "erp.test:" + r.port
	r.proxy.Route(host, r.address)
	// The proxy's own loopback address is not on the allow-list.
	if _, err := r.post(r.guard([]string{"erp.test"}), "http://"+host); err != nil || r.lookups.Load() != 0 {
		t.Errorf("%d lookups, %v", r.lookups.Load(), err)
	}
	r.expect(1, host)
}

func TestProxyIsBypassedForListedHosts(t *testing.T) {
	t.Parallel()
	r := newProxyRig(t, plainServer, plainServer)
	if _, err := r.post(r.guard([]string{"127.0.0.1"}, "127.0.0.0/8"), r.receiver.URL); err != nil {
		t.Error(err)
	}
	r.expect(1)
}

func TestProxyRefusalIsNotTheTargetsResponse(t *testing.T) {
	t.Parallel()
	r := newProxyRig(t, plainServer, plainServer)
	g := r.guard([]string{"127.0.0.1"})
	refused := func(status int) {
		t.Helper()
		left, err := r.post(g, r.receiver.URL)
		if e, ok := errors.AsType[*tunnelError](err); !ok || e.status != status || left || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("left %t with error %v, want status %d", left, err, status)
		}
	}
	refused(http.StatusForbidden)
	r.proxy.Route(r.address, r.address)
	r.writeCredentials("edigw:hunter2")
	refused(http.StatusProxyAuthRequired)
	r.writeCredentials(httpproxy.Credentials) // takes effect without a new guard
	if _, err := r.post(g, r.receiver.URL); err != nil {
		t.Error(err)
	}
	r.expect(1, r.address, r.address, r.address)
}

func TestProxyOverTLSIsVerified(t *testing.T) {
	t.Parallel()
	r := newProxyRig(t, tlsServer, plainServer)
	r.proxy.Route(r.address, r.address)
	g := r.guard([]string{"127.0.0.1"})
	_, err := r.post(g, r.receiver.URL)
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); !ok {
		t.Errorf("with an unknown CA: %v", err)
	}
	r.expect(0)
	g.proxy.tls.RootCAs = x509.NewCertPool()
	g.proxy.tls.RootCAs.AddCert(r.proxy.Certificate())
	if _, err := r.post(g, r.receiver.URL); err != nil {
		t.Error(err)
	}
	r.expect(1, r.address)
}

func TestInvalidProxySettingsAreRejected(t *testing.T) {
	t.Parallel()
	r := newProxyRig(t, plainServer, plainServer)
	r.writeCredentials("hunter2")
	address := r.proxy.Listener.Addr().String()
	for _, p := range []Proxy{
		{URL: address},
		{URL: "socks5://" + address},
		{URL: "http://edigw:hunter2@" + address},
		{URL: "http://127.0.0.1:70000"},
		{URL: r.proxy.URL + "/proxy.pac"},
		{URL: r.proxy.URL, Bypass: []string{"*.test"}},
		{URL: r.proxy.URL, CredentialsFile: r.credentials},
		{URL: r.proxy.URL, CredentialsFile: r.credentials + ".missing"},
	} {
		if _, err := new(Guard).WithProxy(p); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%+v: %v", p, err)
		}
	}
}
