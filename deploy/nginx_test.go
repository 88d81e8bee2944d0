//go:build integration

package deploy_test

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	testsite "github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/wait"
)

const nginxFile = "deploy/nginx/edigw.conf"

// startNginx runs the shipped configuration and returns its URL. The first upstream server is down, and the second is
// upstream. changes are further pairs of old and new text.
func startNginx(t *testing.T, upstream string, changes ...string) string {
	t.Helper()
	dir, address := t.TempDir(), reserve(t)
	cert, key := testkit.Certificate(t, dir, "edi.example")
	changes = append(changes, "listen 443", "listen "+address, "10.0.0.5:8080", reserve(t), "10.0.0.6:8080", upstream,
		"/etc/edigw/tls.pem", cert, "/etc/edigw/tls.key", key)
	site := readFile(t, nginxFile)
	for i := 0; i < len(changes); i += 2 {
		if !strings.Contains(site, changes[i]) {
			t.Fatalf("%s does not contain %q", nginxFile, changes[i])
		}
		site = strings.ReplaceAll(site, changes[i], changes[i+1])
	}
	config := "daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}\nhttp {\naccess_log off;\n"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config += kind + "_temp_path " + kind + ";\n"
	}
	file := filepath.Join(dir, "nginx.conf")
	testkit.WriteFile(t, file, []byte(config+site+"}\n"))
	out := start(t, exec.Command(testkit.Tool(t, "nginx", "nginx/nginx"), "-e", "stderr", "-p", dir, "-c", file))
	out.AwaitLog(t, "event method") // logged after the port is bound
	return "https://" + address
}

func reserve(t *testing.T) string {
	t.Helper()
	address, err := testkit.ReserveAddress()
	if err != nil {
		t.Fatal(err)
	}
	return address
}

// postThrough sends body from 127.0.0.2, which the gateway does not trust, and returns the status and the response.
func postThrough(t *testing.T, to string, certs []tls.Certificate, header http.Header, body io.Reader) (int, string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, to, body)
	if err != nil {
		t.Fatal(err)
	}
	r.Header = header
	client := http.Client{Timeout: wait.Stall, Transport: &http.Transport{
		DialContext:       (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}).DialContext,
		TLSClientConfig:   &tls.Config{Certificates: certs, InsecureSkipVerify: true}, // the test's own certificate
		DisableKeepAlives: true,
	}}
	response, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func keyPair(t *testing.T, dir, name string) []tls.Certificate {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(testkit.Certificate(t, dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return []tls.Certificate{pair}
}

func TestNginxExample(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	edigw := testsite.Program{Binary: testkit.Binary(t), DataDir: dir, Env: []string{"EDIGW_DATABASE_URL=" + pgtest.URL(t)}}
	gateway := edigw.Serve(t, "--trusted-proxies", "127.0.0.1", "--client-cert-header", "X-SSL-Client-Cert")
	partner, stranger := keyPair(t, dir, "partner"), keyPair(t, dir, "stranger")
	config := filepath.Join(dir, "partners.yaml")
	testkit.WriteFile(t, config, []byte(readFile(t, "docs/examples/partners.yaml")+
		"certificates: [{label: test, file: partner.pem, purposes: [tls_client]}]\n"))
	gateway.Run(t, "", "partners", "apply", "-f", config)
	endpoint := startNginx(t, strings.TrimPrefix(gateway.Ingress, "http://")) + "/in/muster-kaffee"
	invoice := []byte(readFile(t, "docs/examples/invoice.edi"))

	t.Run("a 2 MB body with a client certificate is accepted whole", func(t *testing.T) {
		body := append(bytes.Clone(invoice), bytes.Repeat([]byte("\n"), 2<<20)...)
		status, receipt := postThrough(t, endpoint, partner, http.Header{}, bytes.NewReader(body))
		if status != http.StatusCreated || !strings.Contains(receipt, fmt.Sprintf("%x", sha256.Sum256(body))) {
			t.Errorf("got %d %s, want 201 and the digest of the body", status, receipt)
		}
		// A reader of unknown length is sent in chunks.
		status, again := postThrough(t, endpoint, partner, http.Header{}, io.MultiReader(bytes.NewReader(body)))
		if status != http.StatusOK || again != receipt {
			t.Errorf("chunked: got %d %s, want 200 and the first receipt", status, again)
		}
	})
	t.Run("a folded header is refused by nginx and accepted by the gateway", func(t *testing.T) {
		status := func(conn net.Conn, err error) int {
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			fmt.Fprint(conn, "POST /in/muster-kaffee HTTP/1.1\r\nHost: edi.example\r\nContent-Length: 0\r\n"+
				"Content-Type: multipart/signed;\r\n\tboundary=x\r\n\r\n")
			response, err := http.ReadResponse(bufio.NewReader(conn), nil)
			if err != nil {
				t.Fatal(err)
			}
			return response.StatusCode
		}
		proxy, _, _ := strings.Cut(strings.TrimPrefix(endpoint, "https://"), "/")
		proxied := status(tls.Dial("tcp", proxy, &tls.Config{InsecureSkipVerify: true})) // the test's own certificate
		direct := status(net.Dial("tcp", strings.TrimPrefix(gateway.Ingress, "http://")))
		if proxied != http.StatusBadRequest || direct != http.StatusUnauthorized {
			t.Errorf("got %d through nginx and %d directly, want 400 and 401", proxied, direct)
		}
	})
	t.Run("another certificate is refused", func(t *testing.T) {
		if status, text := postThrough(t, endpoint, stranger, http.Header{}, bytes.NewReader(invoice)); status != http.StatusUnauthorized {
			t.Errorf("got %d %s, want 401", status, text)
		}
	})
	t.Run("the client's own forwarding headers are replaced", func(t *testing.T) {
		pem, err := os.ReadFile(filepath.Join(dir, "partner.pem"))
		if err != nil {
			t.Fatal(err)
		}
		header := http.Header{"X-Forwarded-For": {"203.0.113.7"}, "X-Ssl-Client-Cert": {url.PathEscape(string(pem))}}
		if status, text := postThrough(t, endpoint, nil, header, bytes.NewReader(invoice)); status != http.StatusUnauthorized {
			t.Errorf("got %d %s, want 401", status, text)
		}
		header.Del("X-Ssl-Client-Cert")
		header.Set("Idempotency-Key", `"forwarded"`)
		postThrough(t, endpoint, partner, header, bytes.NewReader(invoice))
		gateway.AwaitLog(t, "forwarded")
		if text := gateway.Log(); strings.Contains(text, "203.0.113.7") || !strings.Contains(text, `"remote":"127.0.0.2"`) {
			t.Errorf("the log does not show the client's real address:\n%s", text)
		}
	})
}

func TestNginxWaitsForTheDeliveryDeadline(t *testing.T) {
	t.Parallel()
	setting := regexp.MustCompile(`proxy_read_timeout (\w+);`).FindStringSubmatch(readFile(t, nginxFile))
	if setting == nil {
		t.Fatal("proxy_read_timeout is not set")
	}
	const deadline = 30*time.Second + (2<<30)/(128<<10)*time.Second // of a payload of the default --max-body
	if timeout, err := time.ParseDuration(setting[1]); err != nil || timeout <= deadline {
		t.Errorf("%s: want more than %s (%v)", setting[0], deadline, err)
	}

	// With a short value in its place, nginx gives up on a gateway that would respond before nginx's default of 60 s.
	slow := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-r.Context().Done():
		case <-time.After(55 * time.Second):
		}
	}))
	t.Cleanup(slow.Close)
	proxy := startNginx(t, slow.Listener.Addr().String(), setting[0], "proxy_read_timeout 100ms;")
	if status, text := postThrough(t, proxy+"/as2", nil, http.Header{}, nil); status != http.StatusGatewayTimeout {
		t.Errorf("got %d %s, want 504", status, text)
	}
}
