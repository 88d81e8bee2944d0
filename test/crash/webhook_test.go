//go:build integration && linux

package crash_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// webhookLedger is a consumer that books each event ID once.
type webhookLedger struct {
	mu      sync.Mutex
	seen    map[string]bool
	booked  []string // the numbers of the included documents
	repeats int
}

func (l *webhookLedger) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var event struct {
		ID   string
		Data struct{ Document struct{ Number string } }
	}
	if err := json.NewDecoder(r.Body).Decode(&event); err != nil { // the gateway was killed
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.seen[event.ID] {
		l.repeats++
		return
	}
	l.seen[event.ID] = true
	l.booked = append(l.booked, event.Data.Document.Number)
}

func (l *webhookLedger) state() (booked []string, repeats int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.booked), l.repeats
}

func TestKillInAWebhookBacklogLosesAndReordersNothing(t *testing.T) {
	t.Parallel()
	site := newSite(t, 1)
	p, ledger := site.partner(t), &webhookLedger{seen: map[string]bool{}}
	server := httptest.NewServer(ledger)
	defer server.Close()
	spec := outbox.Spec{Name: "erp", From: outbox.FromBeginning, Types: []string{outbox.DocumentCreated},
		Webhook: &outbox.WebhookSpec{URL: server.URL, Secrets: []string{"key"}, IncludeDocument: true}}
	if err := pgx.BeginFunc(t.Context(), site.pool, func(tx pgx.Tx) error { return outbox.Put(spec, new(bool))(t.Context(), tx) }); err != nil {
		t.Fatal(err)
	}
	env := []string{"EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_SECRET_KEY=" + targets.NewWebhookSecret()}

	var want []string
	for n := range 400 {
		want = append(want, fmt.Sprintf("RG-%04d", n))
	}
	receiver := start(t, site.url, append(env, "EDIGW_EVENT_WORKERS=0")...)
	for i, numbers := range slices.Collect(slices.Chunk(want, 40)) {
		p.mustSend(t, receiver, p.interchange(fmt.Sprint("REF", i), numbers...), "").is(t, http.StatusCreated, "first")
	}
	receiver.kill(t)

	endLeases := func() {
		if _, err := site.pool.Exec(t.Context(), `update subscription_stream set due_at = now()`); err != nil {
			t.Fatal(err)
		}
	}
	repeated := 0
	checkRepeats := func() {
		_, repeats := ledger.state()
		if repeats-repeated > 100 {
			t.Errorf("one crash has repeated %d events", repeats-repeated)
		}
		repeated = repeats
	}
	for _, after := range []int{137, 160} {
		start(t, site.url, append(env, fmt.Sprint("EDIGW_FAULT=events sent=kill@", after))...).killed(t)
		checkRepeats()
		endLeases()
	}
	last := start(t, site.url, env...)
	wait.Until(t, "the backlog is delivered", func() bool {
		booked, _ := ledger.state()
		return len(booked) >= len(want)
	})
	checkRepeats()
	if booked, _ := ledger.state(); !slices.Equal(booked, want) || repeated == 0 {
		t.Errorf("after %d repeats, the ledger has %v", repeated, booked)
	}
	last.noPanic(t)
}
