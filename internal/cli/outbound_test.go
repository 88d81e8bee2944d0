package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/httpproxy"
)

// proxyFlags starts a proxy and returns the flags that select it.
func proxyFlags(t *testing.T) (*httpproxy.Proxy, []string) {
	t.Helper()
	proxy := httpproxy.New(t)
	proxy.Start()
	file := (&gatewayUnderTest{t: t, dir: t.TempDir()}).write("proxy", httpproxy.Credentials+"\n")
	return proxy, []string{"--outbound-proxy", proxy.URL, "--outbound-proxy-credentials", file}
}

func TestAS4SendTakesPropertiesAndAProxy(t *testing.T) {
	t.Parallel()
	bodies := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		bodies <- string(body)
	}))
	defer server.Close()
	proxy, flags := proxyFlags(t)
	proxy.Route(server.Listener.Addr().String(), server.Listener.Addr().String())
	send := func(properties ...string) ran {
		args := append([]string{"partners", "simulate", "--ping", "--url", server.URL, "--from", "a", "--to", "b", "--retries", "0"}, flags...)
		for _, p := range properties {
			args = append(args, "--property", p)
		}
		return edigw(t, "", nil, args...)
	}
	r := send("originalSender:urn:t=0088:1", "note=a,b=<c>")
	if len(bodies) != 1 || len(proxy.Requests()) != 1 {
		t.Fatalf("%d requests, tunnels %q: %s%s", len(bodies), proxy.Requests(), r.out, r.stderr)
	}
	const want = `<eb:MessageProperties><eb:Property name="originalSender" type="urn:t">0088:1</eb:Property>` +
		`<eb:Property name="note">a,b=&lt;c&gt;</eb:Property></eb:MessageProperties>`
	if body := <-bodies; !strings.Contains(body, want) {
		t.Error(body)
	}
	for _, invalid := range [][]string{{"name"}, {"=value"}, {"name="}, {"name=a\nb"}, {"name=a", "name:t=b"}} {
		if r := send(invalid...); r.code != exitUsage {
			t.Errorf("%q: exit %d: %s", invalid, r.code, r.stderr)
		}
	}
}

func TestConfigCheckValidatesTheOutboundProxy(t *testing.T) {
	t.Parallel()
	_, flags := proxyFlags(t)
	for i, args := range [][]string{flags, flags[2:], {"--outbound-proxy", "proxy.example:3128"}} {
		r := edigw(t, "", nil, append([]string{"system", "config", "check"}, args...)...)
		if valid := i == 0; (r.code == exitOK) != valid || strings.Contains(r.out, "--outbound-proxy") == valid {
			t.Errorf("%q: exit %d: %s%s", args, r.code, r.out, r.stderr)
		}
	}
}
