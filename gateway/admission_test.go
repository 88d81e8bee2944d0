package gateway_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

// shareOfPool is the default share of a pool of 20 connections.
const shareOfPool = 8

// poolOf20 returns a pool of the production size whose lock waits time out quickly.
func poolOf20(t *testing.T) *pgxpool.Pool {
	t.Helper()
	return poolWithLockTimeout(t, "500ms")
}

func poolWithLockTimeout(t *testing.T, timeout string) *pgxpool.Pool {
	t.Helper()
	u, err := url.Parse(pgtest.URL(t))
	if err != nil {
		t.Fatal(err)
	}
	q := u.Query()
	q.Set("pool_max_conns", "20")
	q.Set("lock_timeout", timeout)
	u.RawQuery = q.Encode()
	return pgtest.Pool(t, u.String())
}

// gate stops the first deliveries that come to a point of their transaction.
type gate struct {
	point   string
	left    atomic.Int64
	stopped atomic.Int64
	open    chan struct{}
	once    sync.Once
}

// stopAt makes a gateway's first n transactions stop at a point, until release.
func stopAt(t *testing.T, r *rig, point string, n int64) *gate {
	t.Helper()
	g := &gate{point: point, open: make(chan struct{})}
	g.left.Store(n)
	r.Hook = func(at string) {
		if at == g.point && g.left.Add(-1) >= 0 {
			g.stopped.Add(1)
			<-g.open
		}
	}
	t.Cleanup(g.release)
	return g
}

func (g *gate) release() { g.once.Do(func() { close(g.open) }) }

func (g *gate) reached(t *testing.T, n int64) {
	t.Helper()
	wait.Until(t, fmt.Sprintf("%d deliveries stop at %s", n, g.point), func() bool { return g.stopped.Load() == n })
}

// has reads a gauge of a partner; label is the value of for.
func (r *rig) has(metric, partner, label string) int {
	r.t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(r.Gateway)
	families, err := registry.Gather()
	if err != nil {
		r.t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			labels := map[string]string{}
			for _, l := range m.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			if f.GetName() == metric && labels["partner"] == partner && labels["for"] == label {
				return int(m.GetGauge().GetValue())
			}
		}
	}
	return 0
}

// boltSends sends n new messages of another partner, one after the other, each of
// which must be taken.
func (r *rig) boltSends(prefix string, n int, meanwhile func()) {
	r.t.Helper()
	for i := range n {
		ref := fmt.Sprintf("%s%d", prefix, i)
		text := strings.ReplaceAll(interchangeFrom("9520001000027:14", "261129:1015", ref, message{number: ref}), "NAD+SU+9520001000010", "NAD+SU+9520001000027")
		rec, err := r.deliver("bolt", "", text)
		if err != nil || rec.Answer != gateway.ToldAccepted {
			r.t.Fatalf("message %d of the other partner: %+v, %v", i, rec, err)
		}
		if meanwhile != nil {
			meanwhile()
		}
	}
}

// storm sends payloads of acme all at once and counts how they ended.
type storm struct {
	accepted, busy, crowded, failed atomic.Int64
	wg                              sync.WaitGroup
}

func (r *rig) storm(payloads ...string) *storm {
	s := &storm{}
	for _, p := range payloads {
		s.wg.Go(func() {
			switch _, err := r.deliver("acme", "", p); {
			case err == nil:
				s.accepted.Add(1)
			case errors.Is(err, gateway.ErrBusy):
				s.busy.Add(1)
			case errors.Is(err, gateway.ErrCrowded):
				s.crowded.Add(1)
			default:
				s.failed.Add(1)
				r.t.Errorf("neither busy nor crowded: %v", err)
			}
		})
	}
	return s
}

func copies(n int, payload string) []string {
	list := make([]string, n)
	for i := range list {
		list[i] = payload
	}
	return list
}

func TestStuckGroups(t *testing.T) {
	t.Parallel()
	one := func(i int) string {
		return interchange(fmt.Sprintf("STUCK%d", i), message{number: fmt.Sprintf("STUCK%d", i)})
	}
	for _, stuck := range []int64{2, 4} {
		t.Run(fmt.Sprintf("%d groups are stuck, and others go on", stuck), func(t *testing.T) {
			r := newRigOn(t, poolOf20(t))
			r.Wait = 300 * time.Millisecond
			gate := stopAt(t, r, "claim", stuck)
			var storms []*storm
			for i := range stuck {
				storms = append(storms, r.storm(one(int(i))))
				gate.reached(t, i+1)
			}
			r.boltSends("B", 5, nil)
			gate.release()
			for i, s := range storms {
				if s.wg.Wait(); s.accepted.Load() != 1 {
					t.Errorf("what was stuck first as number %d is not accepted", i)
				}
			}
			r.Wait = time.Minute
			everyone(t, 50, func(i int) error { _, err := r.deliver("acme", "", one(100+i)); return err })
			if n := r.posted(); n != int(stuck)+5+50 {
				t.Errorf("posted %d", n)
			}
		})
	}
}

func TestTurnsOfOne(t *testing.T) {
	t.Parallel()
	t.Run("a partner with one connection goes through every path in its one turn", func(t *testing.T) {
		r := newRigOn(t, poolOf20(t))
		r.set("acme", noAddress, func(p *partners.Partner) { p.Share = 1 })
		r.exec(`alter table document add constraint no_seven check (number <> 'G7')`)
		sound := interchange("G1", message{number: "G1"})
		r.must("", sound, gateway.First, gateway.ToldAccepted, "I1b")
		r.must("", sound, gateway.Duplicate, gateway.ToldAccepted, "I2")
		r.must("", interchange("G1", message{number: "G1", amount: "7.00"}), gateway.Drift, gateway.ToldDrift, "I13")
		// What the database refuses is looked for in a second transaction.
		r.must("", interchange("G7", message{number: "G7"}), gateway.First, gateway.ToldRejected, "I1b")
		fault := &gateway.Delivery{Transport: "http", Partner: r.by["acme"], Payload: edi.Bytes([]byte(sound)), Received: time.Now(),
			Fault: &gateway.Rejection{Answer: gateway.ToldFaulty, Reason: "digest-mismatch"}}
		var told *gateway.Rejection
		if _, err := r.Receive(context.Background(), fault); !errors.As(err, &told) {
			t.Errorf("a faulty delivery: %v", err)
		}
		if n := r.has("edigw_partner_connections", "acme", ""); n != 0 {
			t.Errorf("%d connections are still held", n)
		}
	})
}

func TestCachedDuplicateWithAsynchronousReceiptCountsAgainstConnectionShare(t *testing.T) {
	t.Parallel()
	r := newRigOn(t, poolOf20(t))
	r.Recent, r.Wait = 1<<20, 200*time.Millisecond
	r.set("acme", noAddress, func(p *partners.Partner) { p.Share = 1 }) // one transaction at a time
	payload := interchange("A1", message{number: "A1"})
	send := func(to *gateway.Elsewhere) error {
		_, err := r.Receive(t.Context(), &gateway.Delivery{Transport: "as2", Partner: r.by["acme"], Payload: edi.Bytes([]byte(payload)),
			SHA256: sha(payload), Received: time.Now(), Render: render, Elsewhere: to})
		return err
	}
	mdn := &gateway.Elsewhere{Type: "MDN", Target: "as2-mdn", Address: "http://127.0.0.1:1/mdn"}
	if err := errors.Join(send(mdn), send(mdn)); err != nil {
		t.Fatal(err)
	}
	r.must("", interchange("B1", message{number: "B1"}), gateway.First, gateway.ToldAccepted, "I1b")
	gate := stopAt(t, r, "claim", 1)
	drift := r.storm(interchange("B1", message{number: "B1", amount: "7.00"})) // holds the partner's only transaction
	gate.reached(t, 1)
	if err := send(nil); err != nil {
		t.Errorf("a cached duplicate that needs no connection: %v", err)
	}
	if err := send(mdn); !errors.Is(err, gateway.ErrCrowded) {
		t.Errorf("got %v, want ErrCrowded", err)
	}
	gate.release()
	drift.wg.Wait()
	if err := send(mdn); err != nil {
		t.Errorf("after the transaction ended: %v", err)
	}
}
