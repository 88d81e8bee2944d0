//go:build integration && linux

package crash_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pickup"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// subscribeToOriginals subscribes to the originals of a partner.
func (s *site) subscribeToOriginals(t *testing.T, p partner, spec outbox.Spec) {
	t.Helper()
	spec.Name, spec.Originals, spec.From, spec.Partners = p.id(), true, outbox.FromBeginning, []string{p.id()}
	if err := pgx.BeginFunc(t.Context(), s.pool, func(tx pgx.Tx) error { return outbox.Put(spec, new(bool))(t.Context(), tx) }); err != nil {
		t.Fatal(err)
	}
}

func (s *site) countOf(t *testing.T, sql string, args ...any) (n int) {
	t.Helper()
	if err := s.pool.QueryRow(t.Context(), sql, args...).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}

// finishOriginals ends the leases of killed processes, and runs a gateway until it has recorded n files of the partner.
func (s *site) finishOriginals(t *testing.T, p partner, n int, env []string) {
	t.Helper()
	if _, err := s.pool.Exec(t.Context(), `update subscription_stream set due_at = now()`); err != nil {
		t.Fatal(err)
	}
	g := start(t, s.url, env...)
	wait.Until(t, "the originals are delivered", func() bool {
		return s.countOf(t, `select coalesce(sum(sent), 0) from subscription_stream where partner_id = $1`, p.id()) >= n
	})
	g.noPanic(t)
	g.kill(t)
}

// sendOriginals has the partner send two interchanges, and returns them.
func (p partner) sendOriginals(t *testing.T, to *program) []string {
	t.Helper()
	list := []string{p.interchange("REF1", "RG-1", "RG-2") + "\r\n", p.amounts("REF2", "200.00", "RG-3")}
	for _, text := range list {
		p.mustSend(t, to, text, "").is(t, http.StatusCreated, "first")
	}
	return list
}

// collectFiles reads and deletes the files in a directory, as a translator does.
func collectFiles(t *testing.T, dir string) (texts []string) {
	t.Helper()
	for _, path := range pickup.OldestFirst(t, filepath.Join(dir, "*")) {
		text, err := os.ReadFile(path)
		if err == nil {
			err = os.Remove(path)
		}
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, string(text))
	}
	return texts
}

// translatorEndpoint records the bodies of requests by their idempotency key. It cuts the connection instead of answering
// the first request with each key.
type translatorEndpoint struct {
	spec outbox.Spec
	env  []string

	mu     sync.Mutex
	keys   []string
	bodies map[string][]string
}

func newTranslatorEndpoint(t *testing.T) *translatorEndpoint {
	secret := targets.NewWebhookSecret()
	e := &translatorEndpoint{bodies: map[string][]string{}, env: []string{"EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_SECRET_KEY=" + secret}}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil {
			err = targets.Signed(r.Header, body, secret, time.Now())
		}
		if err != nil || r.Header.Get("Content-Type") != "application/EDIFACT" || r.Header.Get("Edigw-Rewritten") != "false" {
			t.Errorf("request with the headers %v: %v", r.Header, err)
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		key := r.Header.Get("Idempotency-Key")
		if e.bodies[key] = append(e.bodies[key], string(body)); len(e.bodies[key]) == 1 {
			e.keys = append(e.keys, key)
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(server.Close)
	e.spec = outbox.Spec{Webhook: &outbox.WebhookSpec{URL: server.URL, Secrets: []string{"key"}}}
	return e
}

// received checks that each file has arrived in order, repeatedly, and under one key of its own.
func (e *translatorEndpoint) received(t *testing.T, want []string) {
	t.Helper()
	e.mu.Lock()
	defer e.mu.Unlock()
	var got []string
	for _, key := range e.keys {
		if len(e.bodies[key]) < 2 {
			t.Errorf("the request with key %s was not repeated", key)
		}
		got = append(got, slices.Compact(slices.Clone(e.bodies[key]))...)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestKillOriginals kills the gateway while it delivers the first of two originals.
func TestKillOriginals(t *testing.T) {
	t.Parallel()
	points := []string{"original staged", "original noted", "original published", "events sent"}
	site := newSite(t, (len(points)+1)**runs)
	site.apply(t, "{kind: Organisation, id: north, payment_checks: off}") // the invoices bill one delivery, and would be withheld
	receiver := start(t, site.url, "EDIGW_EVENT_WORKERS=0")
	for n := range *runs {
		for _, point := range points {
			run(t, fmt.Sprintf("folder at %s/%d", point, n+1), func(t *testing.T) {
				p, root := site.partner(t), t.TempDir()
				env, dir := []string{"EDIGW_EXPORT_DIR=" + root}, filepath.Join(root, "in", p.id())
				site.subscribeToOriginals(t, p, outbox.Spec{Folder: &outbox.FolderSpec{Name: "in"}})
				want := p.sendOriginals(t, receiver)
				start(t, site.url, append(env, "EDIGW_FAULT="+point+"=kill", "EDIGW_WORK_LEASE=10s")...).killed(t)
				if site.countOf(t, `select count(*) from subscription_stream
					where partner_id = $1 and lease_id is not null and due_at <= now() + interval '10 s'`, p.id()) != 1 {
					t.Error("the killed process has left no lease that ends within --work-lease")
				}
				got := collectFiles(t, dir)
				site.finishOriginals(t, p, len(want), env)
				if got = append(got, collectFiles(t, dir)...); !slices.Equal(got, want) {
					t.Errorf("got %q, want %q", got, want)
				}
				if left, _ := filepath.Glob(filepath.Join(root, "in", ".staging", "*.part")); len(left) > 0 { // the pattern is valid
					t.Errorf("staged files remain: %v", left)
				}
			})
		}
		run(t, fmt.Sprintf("HTTP with lost responses/%d", n+1), func(t *testing.T) {
			p, endpoint := site.partner(t), newTranslatorEndpoint(t)
			site.subscribeToOriginals(t, p, endpoint.spec)
			want := p.sendOriginals(t, receiver)
			// The first response is lost, and the second is not recorded.
			start(t, site.url, slices.Concat(endpoint.env, []string{"EDIGW_FAULT=events sent=kill@2"})...).killed(t)
			site.finishOriginals(t, p, len(want), endpoint.env)
			endpoint.received(t, want)
		})
	}
	receiver.noPanic(t)
}
