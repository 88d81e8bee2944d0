package cli

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/transport/client"
)

// subscriptionsRig is a gateway with the partner acme. It may connect to 127.0.0.1, and has a secret file named "key".
type subscriptionsRig struct {
	*gatewayUnderTest
	api    *client.Client
	pool   *pgxpool.Pool
	secret string // content of "key"
	closed string // a loopback address that refuses connections
}

func subscriptionsServe(t *testing.T, args ...string) *subscriptionsRig {
	t.Helper()
	g := &subscriptionsRig{secret: strings.TrimSpace(edigw(t, "", nil, "subscriptions", "secret").out)}
	secrets := t.TempDir()
	err := os.WriteFile(filepath.Join(secrets, "key"), []byte(g.secret), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	g.gatewayUnderTest = serveGateway(t, append(args, "--secrets-dir", secrets, "--allow-targets", "127.0.0.1")...)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	if g.api, err = client.New(client.Endpoint{DataDir: g.dir}); err != nil {
		t.Fatal(err)
	}
	if g.closed, err = testkit.ReserveAddress(); err != nil {
		t.Fatal(err)
	}
	if g.pool, err = pgxpool.New(t.Context(), g.url); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.pool.Close)
	return g
}

// apply runs `edigw COMMAND apply` on the YAML text and checks the exit code.
func (g *subscriptionsRig) apply(t *testing.T, command, text string, code int) ran {
	t.Helper()
	r := edigw(t, text, []string{"EDIGW_DATA_DIR=" + g.dir}, command, "apply", "-f", "-")
	if r.code != code {
		t.Fatalf("exit %d, want %d for\n%s\n%s%s", r.code, code, text, r.out, r.stderr)
	}
	return r
}

// call sends an API request that must succeed, and decodes the response into v.
func (g *subscriptionsRig) call(t *testing.T, method, path string, send, v any) {
	t.Helper()
	if _, err := g.api.Call(t.Context(), method, path, nil, send, v); err != nil {
		t.Fatalf("%s %s: %v", method, path, err)
	}
}

// wantInvalid checks that an API request is rejected with 422 because of the given setting.
func (g *subscriptionsRig) wantInvalid(t *testing.T, method, path string, send any, setting string) {
	t.Helper()
	_, err := g.api.Call(t.Context(), method, path, nil, send, nil)
	p, ok := errors.AsType[*client.Problem](err)
	if !ok || p.Status != http.StatusUnprocessableEntity || len(p.Errors) != 1 || p.Errors[0].Key != setting {
		t.Errorf("%s %s: got %v, want 422 for %s", method, path, err, setting)
	}
}

// wantTest runs a connection test. It expects success if cause is empty, and otherwise a failure that contains cause.
func (g *subscriptionsRig) wantTest(t *testing.T, path string, send any, cause string) {
	t.Helper()
	var result struct {
		OK      bool
		Failure string
	}
	g.call(t, http.MethodPost, path+"/test", send, &result)
	if result.OK != (cause == "") || !strings.Contains(result.Failure, cause) {
		t.Errorf("test of %s: got %+v, want the cause %q", path, result, cause)
	}
}

// subscriptionsWantRow checks that a line of the output contains all the given words.
func subscriptionsWantRow(t *testing.T, output string, words ...string) {
	t.Helper()
	for line := range strings.Lines(output) {
		fields := strings.Fields(line)
		if !slices.ContainsFunc(words, func(w string) bool { return !slices.Contains(fields, w) }) {
			return
		}
	}
	t.Errorf("no line contains %q:\n%s", words, output)
}

// subscriptionsWebhook records correctly signed requests and answers them with a configurable status.
type subscriptionsWebhook struct {
	url string

	mu     sync.Mutex
	status int
	header http.Header
	body   []byte
}

func subscriptionsListen(t *testing.T, secret string, status int) *subscriptionsWebhook {
	h := &subscriptionsWebhook{status: status}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || targets.Signed(r.Header, body, secret, time.Now()) != nil {
			http.Error(w, "bad-signature", http.StatusUnauthorized)
			return
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.header, h.body = r.Header, body
		w.WriteHeader(h.status)
	}))
	t.Cleanup(s.Close)
	h.url = s.URL
	return h
}

func (h *subscriptionsWebhook) answer(status int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.status = status
}

func (h *subscriptionsWebhook) last() (http.Header, []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.header, h.body
}
