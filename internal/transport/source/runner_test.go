package source_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
)

// peer stands for the broker or server of every source that a test runs.
type peer struct {
	connected atomic.Int32
	down      atomic.Bool

	mu      sync.Mutex
	replies []source.Reply
}

type peerConnector struct {
	*peer
	env *source.Env
}

func (c peerConnector) Run(ctx context.Context) error {
	if c.down.Load() {
		return errors.New("connection refused\x00\xff")
	}
	c.connected.Add(1)
	defer c.connected.Add(-1)
	c.env.SetLag(7)
	c.env.Healthy()
	<-ctx.Done()
	return nil
}

func (c peerConnector) Reply(_ context.Context, r source.Reply) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.replies = append(c.replies, r)
	return nil
}

func (peerConnector) Close() {}

// run starts a runner, as one gateway process does.
func (r *rig) run(p *peer) (_ *source.Runner, stop func()) {
	runner := &source.Runner{Host: r.Host, Store: r.store, Term: 5 * time.Minute}
	runner.SetOpen(func(env *source.Env) (source.Connector, error) { return peerConnector{p, env}, nil })
	runner.SetInterval(10 * time.Millisecond)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { runner.Run(ctx) })
	stop = func() { cancel(); running.Wait() }
	r.t.Cleanup(stop)
	return runner, stop
}

func (r *rig) awaitState(state string, gateways int) (s *source.Source) {
	r.t.Helper()
	wait.Until(r.t, "the source is "+state, func() bool {
		var err error
		s, err = r.store.Get(r.t.Context(), "in")
		r.check(err)
		return s.State == state && s.Gateways == gateways
	})
	return s
}

func TestEveryGatewayFollowsTheConfiguration(t *testing.T) {
	t.Parallel()
	r, p := newRig(t), &peer{}
	r.change(store.Put(kafkaSpec(acme)))
	r.change(store.Put(kafkaSpec(acme)))
	equal(t, "revision after applying twice", 1, r.awaitState(source.StateWaiting, 0).Revision)

	p.down.Store(true)
	r.run(p)
	_, stop := r.run(p)
	equal(t, "last error", "connection refused\uFFFD", r.awaitState(source.StateFailing, 2).LastError)
	p.down.Store(false)
	if s := r.awaitState(source.StateActive, 2); s.Lag == nil || *s.Lag != 7 || s.LastErrorAt == nil {
		t.Errorf("status after recovery: %+v", s)
	}
	stop()
	r.awaitState(source.StateActive, 1)

	r.change(store.Pause("in", "dora", "upgrade"))
	r.awaitState(source.StatePaused, 0)
	equal(t, "connections while paused", 0, p.connected.Load())
	r.change(store.Put(kafkaSpec(source.Spec{Partner: "bolt"})))
	r.change(store.Resume("in"))
	if s := r.awaitState(source.StateActive, 1); s.Revision != 2 || s.LastError != "" {
		t.Errorf("status after a change: %+v", s)
	}
	r.change(store.Delete("in"))
	wait.Until(r.t, "the deleted source has stopped", func() bool { return p.connected.Load() == 0 })
}

func TestOneGatewayAtATimeRunsAnExclusiveSource(t *testing.T) {
	t.Parallel()
	r, first, second := newRig(t), &peer{}, &peer{}
	_, err := r.pool.Exec(t.Context(), `insert into source (name, spec) values ('in', '{"name": "in", "partner": "acme", "sftp": {}}')`)
	r.check(err)
	_, stop := r.run(first)
	r.awaitState(source.StateActive, 1)
	r.run(second)
	held, err := r.store.Lease(t.Context(), "in", uuid.New(), time.Minute)
	r.check(err)
	if held || second.connected.Load() != 0 {
		t.Error("a second process got the lease")
	}
	stop() // releases the lease long before it would expire
	wait.Until(r.t, "the second gateway has taken over", func() bool { return second.connected.Load() == 1 })
}

func TestRepliesGoThroughTheOutbox(t *testing.T) {
	t.Parallel()
	r, p := newRig(t), &peer{}
	r.applyPartners(strings.Replace(configuration, "id: acme\n", "id: acme\nroute: {file_name: \"{type}_{id}.txt\"}\n", 1))
	spec := source.Spec{Partners: []string{"acme", "bolt"}, Replies: []string{source.ReplyAcknowledgements, source.ReplyReceipts}}
	r.change(store.Put(kafkaSpec(spec)))
	runner, _ := r.run(p)
	r.awaitState(source.StateActive, 1)
	relay := &outbox.Relay{Pool: r.pool, Target: runner.Target(), NewID: r.Gateway.NewID, Log: r.Log}
	drain := func(queue lease.Source, partner string) {
		t.Helper()
		for {
			piece, err := queue.Take(t.Context(), partner, time.Minute)
			if r.check(err); piece == nil {
				return
			}
			r.check(piece.Do(t.Context()))
		}
	}

	r.consume(r.env(spec), invoice(0), edited(invoice(1), "9520001000010:14", "9520001000027:14"))
	drain(r.Gateway.Deferred(), "bolt") // its CONTRL is written only now
	drain(relay.Source(), "acme")
	drain(relay.Source(), "bolt")
	var got []string
	for _, reply := range p.replies {
		got = append(got, strings.Join([]string{reply.Partner, reply.Type, reply.ContentType, string(reply.Body[:3])}, " "))
		name := "" // an SFTP source then chooses one
		if reply.Partner == "acme" && reply.Type == "CONTRL" {
			name = "CONTRL_" + reply.ID.String() + ".txt"
		}
		equal(t, "file name", []string{name}, []string{reply.FileName})
	}
	slices.Sort(got)
	equal(t, "replies", []string{
		"acme CONTRL application/EDIFACT UNB", `acme receipt application/json {"r`,
		"bolt CONTRL application/EDIFACT UNB", `bolt receipt application/json {"r`,
	}, got)

	r.consume(r.env(source.Spec{Partner: "acme", Replies: []string{source.ReplyAcknowledgements}}), invoice(2))
	r.change(store.Delete("in"))
	wait.Until(r.t, "the deleted source has stopped", func() bool { return p.connected.Load() == 0 })
	drain(relay.Source(), "acme")
	equal(t, "replies given up after the source was deleted", []string{"1"},
		r.column(`select count(*)::text from effect where state = 4`))
}
