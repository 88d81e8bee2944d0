// Package httpproxy runs an HTTP proxy on the loopback interface for tests.
package httpproxy

import (
	"encoding/base64"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
)

// Credentials is the USER:PASSWORD that the proxy requires.
const Credentials = "edigw:proxy:password"

// Proxy accepts only CONNECT, and connects only to the servers that the test has routed.
type Proxy struct {
	*httptest.Server

	mu       sync.Mutex
	routes   map[string]string
	requests []string
}

// New returns a proxy without routes. Start it with Start or StartTLS.
func New(t testing.TB) *Proxy {
	p := &Proxy{routes: map[string]string{}}
	p.Server = httptest.NewUnstartedServer(http.HandlerFunc(p.serve))
	t.Cleanup(p.Close)
	return p
}

// Route connects requests for target, a host and port, to the test's server at address. Other targets get 403.
func (p *Proxy) Route(target, address string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.routes[target] = address
}

// Requests returns the target of every request so far.
func (p *Proxy) Requests() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.requests)
}

func (p *Proxy) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	p.requests = append(p.requests, r.RequestURI)
	address := p.routes[r.RequestURI]
	p.mu.Unlock()
	if r.Header.Get("Proxy-Authorization") != "Basic "+base64.StdEncoding.EncodeToString([]byte(Credentials)) {
		w.WriteHeader(http.StatusProxyAuthRequired)
		return
	}
	if r.Method != http.MethodConnect || address == "" {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	server, err := net.Dial("tcp", address)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer server.Close()
	client, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer client.Close()
	if _, err := io.WriteString(client, "HTTP/1.1 200 Connection established\r\n\r\n"); err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(server, client) // either side may hang up at any time
		_ = server.Close()             // the tunnel is finished, so a close error changes nothing
	}()
	_, _ = io.Copy(client, server)
}
