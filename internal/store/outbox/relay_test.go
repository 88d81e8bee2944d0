package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// ledger is an in-memory target that counts the deliveries of each event.
type ledger struct {
	deliveries map[uuid.UUID]int
	errBefore  error // returned by Send without delivering
	errAfter   error // returned by Send after delivering
	cannotKnow bool  // Ask returns CannotKnow
}

type rig struct {
	t      *testing.T
	pool   *pgxpool.Pool
	relay  *outbox.Relay
	ledger *ledger
}

func newRig(t *testing.T) *rig {
	t.Helper()
	r := &rig{t: t, pool: pgtest.New(t), ledger: &ledger{deliveries: map[uuid.UUID]int{}}}
	r.relay = &outbox.Relay{Pool: r.pool, NewID: func() uuid.UUID { return uuid.Must(uuid.NewV7()) }, Log: slog.New(slog.DiscardHandler),
		Target: outbox.Target{Name: "ledger", Send: r.ledger.send, Ask: r.ledger.ask, Attempts: 3}}
	return r
}

func (l *ledger) send(_ context.Context, s *outbox.Step) error {
	if l.errBefore != nil {
		return l.errBefore
	}
	l.deliveries[s.Event]++
	return l.errAfter
}

func (l *ledger) ask(_ context.Context, s *outbox.Step) (outbox.Outcome, error) {
	switch {
	case l.cannotKnow:
		return outbox.CannotKnow, nil
	case l.deliveries[s.Event] > 0:
		return outbox.WasDone, nil
	}
	return outbox.NotDone, nil
}

// enqueue writes an event with one task, and another event without.
func (r *rig) enqueue(partner string) uuid.UUID {
	r.t.Helper()
	e := outbox.Event{Partner: partner, ID: uuid.Must(uuid.NewV7()), Month: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), Kind: outbox.KindEvent,
		Type: outbox.DocumentCreated, Subject: partner + "/1", Data: map[string]any{"document_id": "x"}, Targets: []string{"ledger"}}
	var b pgx.Batch
	if err := outbox.QueueEvents(&b, []outbox.Event{e, {Partner: partner, ID: uuid.Must(uuid.NewV7()), Month: e.Month, Kind: outbox.KindEvent, Type: "other"}}); err != nil {
		r.t.Fatal(err)
	}
	if err := r.pool.SendBatch(context.Background(), &b).Close(); err != nil {
		r.t.Fatal(err)
	}
	return e.ID
}

func (r *rig) take() lease.Piece {
	r.t.Helper()
	p, err := r.relay.Source().Take(context.Background(), "acme", time.Minute)
	if err != nil {
		r.t.Fatal(err)
	}
	return p
}

// restart replaces the relay, as if its process had crashed.
func (r *rig) restart() {
	old := r.relay
	r.relay = &outbox.Relay{Pool: old.Pool, NewID: old.NewID, Log: old.Log, Target: old.Target}
}

// makeDue ends every backoff and lease.
func (r *rig) makeDue() {
	r.t.Helper()
	r.makeTasksDue()
	r.endBackoff()
}

// endBackoff ends the backoff of every partner.
func (r *rig) endBackoff() {
	r.t.Helper()
	r.exec(`update effect_pause set due_at = now()`)
}

func (r *rig) makeTasksDue() {
	r.t.Helper()
	r.exec(`update effect set due_at = now() where state in (1, 2)`)
}

// wantTask checks the state, failed attempts and deliveries of the only task.
func (r *rig) wantTask(state outbox.State, attempts int, happened int) {
	r.t.Helper()
	list, err := outbox.Effects{Pool: r.pool}.List(context.Background(), outbox.EffectFilter{Limit: 10})
	if err != nil || len(list) != 1 {
		r.t.Fatalf("%d tasks, %v", len(list), err)
	}
	got := fmt.Sprintf("%s after %d failures, happened %d times", list[0].State, list[0].Attempts, r.ledger.deliveries[list[0].Event])
	if diff := cmp.Diff(fmt.Sprintf("%s after %d failures, happened %d times", state, attempts, happened), got); diff != "" {
		r.t.Fatalf("(-want +got)\n%s%s", diff, list[0].Failure)
	}
}

func (r *rig) do(p lease.Piece) {
	r.t.Helper()
	if p == nil {
		r.t.Fatal("nothing is due")
	}
	if err := p.Do(context.Background()); err != nil {
		r.t.Fatal(err)
	}
}

func TestRelay(t *testing.T) {
	ctx := context.Background()
	t.Run("a task is started and then done; an event without targets has none", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		r.wantTask(outbox.Pending, 0, 0)
		p := r.take()
		r.wantTask(outbox.Started, 0, 0)
		r.do(p)
		r.wantTask(outbox.Done, 0, 1)
		if r.take() != nil {
			t.Error("taken again")
		}
	})
	t.Run("a definite failure is retried until no attempt is left", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		r.ledger.errBefore = fmt.Errorf("%w: unavailable", outbox.ErrNotDone)
		for n := 1; n <= 2; n++ {
			r.do(r.take())
			r.wantTask(outbox.Pending, n, 0)
			if r.take() != nil {
				t.Fatal("there is no back-off")
			}
			r.makeDue()
		}
		r.do(r.take())
		r.wantTask(outbox.GivenUp, 3, 0)
	})
	t.Run("an error in another character set is recorded", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		r.relay.Target.Send = func(_ context.Context, s *outbox.Step) error {
			s.Toward("/out/\xe4")
			return fmt.Errorf("%w: malformed header line: \x00\xe4", outbox.ErrNotDone)
		}
		r.do(r.take())
		r.wantTask(outbox.Pending, 1, 0)
	})
	t.Run("an unstarted task whose event was purged is given up", func(t *testing.T) {
		r := newRig(t)
		id := r.enqueue("acme")
		r.exec(`delete from outbox where event_id = $1`, id)
		r.do(r.take())
		r.wantTask(outbox.GivenUp, 0, 0)
	})
	t.Run("a permanent rejection is not retried", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		r.ledger.errBefore = fmt.Errorf("%w: not this one", outbox.ErrFinal)
		r.do(r.take())
		r.wantTask(outbox.GivenUp, 0, 0)
		if r.makeDue(); r.take() != nil {
			t.Error("it is tried again")
		}
	})
	t.Run("a lost response is reconciled without a resend", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		r.ledger.errAfter = errors.New("connection reset")
		r.do(r.take())
		r.wantTask(outbox.Started, 1, 1)
		r.makeDue()
		r.do(r.take())
		r.wantTask(outbox.Done, 1, 1)
	})
	t.Run("a task is resent after a crash if the target did not get it", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		r.take()
		r.makeDue()
		r.do(r.take())
		r.wantTask(outbox.Done, 0, 1)
	})
	for _, c := range []struct {
		name string
		mute func(*rig)
	}{
		{"a target that does not know", func(r *rig) { r.ledger.cannotKnow = true }},
		{"a target that cannot be asked", func(r *rig) { r.relay.Target.Ask = nil }},
	} {
		t.Run(c.name+" requires an operator", func(t *testing.T) {
			r := newRig(t)
			c.mute(r)
			id := r.enqueue("acme")
			r.take() // the process crashes with the lease
			r.makeDue()
			r.do(r.take())
			r.wantTask(outbox.Unknown, 0, 0)
			if r.makeDue(); r.take() != nil {
				t.Fatal("the task was resent without a known result")
			}
			r.resolve(id, true, outbox.Unknown)
			r.wantTask(outbox.Pending, 0, 0)
			r.do(r.take())
			r.wantTask(outbox.Done, 0, 1)
			r.resolve(id, false, 0) // already resolved
		})
	}
	t.Run("a task started at another place becomes unknown", func(t *testing.T) {
		r := newRig(t)
		r.relay.Target.Place = "a"
		id := r.enqueue("acme")
		r.take() // the process crashes with the lease
		r.makeDue()
		r.relay.Target.Place = "b"
		r.do(r.take())
		r.wantTask(outbox.Unknown, 0, 0)
		r.resolve(id, true, outbox.Unknown)
		r.do(r.take())
		r.wantTask(outbox.Done, 0, 1)
	})
	t.Run("a definite failure can be retried at another place", func(t *testing.T) {
		r := newRig(t)
		r.relay.Target.Place, r.ledger.errBefore = "a", fmt.Errorf("%w: full", outbox.ErrNotDone)
		r.enqueue("acme")
		r.do(r.take())
		r.wantTask(outbox.Pending, 1, 0)
		r.relay.Target.Place, r.ledger.errBefore = "b", nil
		r.makeDue()
		r.take()
		r.restart()
		r.makeDue()
		r.do(r.take())
		r.wantTask(outbox.Done, 1, 1)
	})
	t.Run("Forget deletes old finished tasks and keeps open ones", func(t *testing.T) {
		r := newRig(t)
		effects := outbox.Effects{Pool: r.pool}
		r.enqueue("acme")
		if since, err := effects.NotBegun(t.Context(), "ledger"); since <= 0 || err != nil {
			t.Errorf("waits for %v, %v", since, err)
		}
		r.do(r.take())
		if since, err := effects.NotBegun(t.Context(), "ledger"); since != 0 || err != nil {
			t.Errorf("waits for %v, %v", since, err)
		}
		if n, err := effects.Forget(t.Context()); n != 0 || err != nil {
			t.Errorf("forgot %d whose event is kept, %v", n, err)
		}
		r.exec(`update effect set event_month = '2020-01-01'`)
		stuck := r.enqueue("acme")
		r.exec(`update effect set event_month = '2020-01-01', state = 5 where event_id = $1`, stuck)
		if n, err := effects.Forget(t.Context()); n != 1 || err != nil {
			t.Errorf("forgot %d, %v, want the one that is done", n, err)
		}
		r.wantTask(outbox.Unknown, 0, 0)
	})
	t.Run("an operator marks a task as done", func(t *testing.T) {
		r := newRig(t)
		r.ledger.cannotKnow = true
		id := r.enqueue("acme")
		r.take()
		r.makeDue()
		r.do(r.take())
		r.resolve(id, false, outbox.Unknown)
		r.wantTask(outbox.Done, 0, 0)
	})
	t.Run("a worker that lost its lease records nothing", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		slept := r.take()
		r.makeDue()
		r.do(r.take())
		r.ledger.errBefore = outbox.ErrNotDone
		if err := slept.Do(ctx); !errors.Is(err, lease.ErrLost) {
			t.Errorf("it ended with %v", err)
		}
		if kept, err := slept.Renew(ctx, time.Minute); kept || err != nil {
			t.Errorf("renewed: %v, %v", kept, err)
		}
		r.wantTask(outbox.Done, 0, 1)
	})
	t.Run("a returned task stays started and is reconciled", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		if err := r.take().Return(ctx); err != nil {
			t.Fatal(err)
		}
		r.wantTask(outbox.Started, 0, 0)
		r.do(r.take())
		r.wantTask(outbox.Done, 0, 1)
	})
	t.Run("a panic in the target is an unknown result", func(t *testing.T) {
		r := newRig(t)
		r.enqueue("acme")
		r.relay.Target.Send = func(context.Context, *outbox.Step) error { panic("boom") }
		r.do(r.take())
		r.wantTask(outbox.Started, 1, 0)
	})
	t.Run("each partner with due tasks is listed once", func(t *testing.T) {
		r := newRig(t)
		for _, p := range []string{"cord", "acme", "bolt", "acme", "bolt"} {
			r.enqueue(p)
		}
		r.take()
		due, err := r.relay.Source().Due(ctx)
		if diff := cmp.Diff([]string{"acme", "bolt", "cord"}, due); diff != "" || err != nil {
			t.Errorf("%v\n%s", err, diff)
		}
		open, err := outbox.Effects{Pool: r.pool}.Open(ctx)
		if err != nil || len(open) != 2 || open[0].Count+open[1].Count != 5 {
			t.Errorf("%+v, %v", open, err)
		}
	})
}

// resolve resolves a task as an operator, and checks its previous state.
func (r *rig) resolve(id uuid.UUID, repeat bool, was outbox.State) {
	r.t.Helper()
	r.resolveRef(outbox.EffectRef{Partner: "acme", Event: id, Target: "ledger"}, repeat, was)
}

func (r *rig) resolveRef(ref outbox.EffectRef, repeat bool, was outbox.State) {
	r.t.Helper()
	got := outbox.State(0)
	var b pgx.Batch
	outbox.QueueResolve(&b, ref, repeat, func(s outbox.State, _ string) { got = s })
	if err := r.pool.SendBatch(context.Background(), &b).Close(); err != nil || got != was {
		r.t.Fatalf("previous state %v, want %v; %v", got, was, err)
	}
}

func TestPartnerBackoff(t *testing.T) {
	r := newRig(t)
	r.relay.Share = 2
	other := &outbox.Relay{Pool: r.relay.Pool, NewID: r.relay.NewID, Log: r.relay.Log, Target: r.relay.Target, Share: 2} // another process
	by := r.relay
	take := func(partner string) lease.Piece {
		t.Helper()
		p, err := by.Source().Take(t.Context(), partner, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	due := func(want ...string) {
		t.Helper()
		got, err := by.Source().Due(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, append([]string(nil), got...)); diff != "" {
			t.Errorf("due (-want +got)\n%s", diff)
		}
	}
	for range 6 {
		r.enqueue("acme")
	}
	r.enqueue("bolt")
	first, second := take("acme"), take("acme")
	if first == nil || second == nil || take("acme") != nil {
		t.Fatal("the partner's concurrency differs from Share")
	}
	due("bolt")
	r.ledger.errBefore = fmt.Errorf("%w: timeout", outbox.ErrNotDone)
	r.do(first)
	r.do(second)
	t.Run("delays only that partner's tasks, in every process", func(t *testing.T) {
		r.makeTasksDue()
		for _, by = range []*outbox.Relay{r.relay, other} {
			due("bolt")
			if take("acme") != nil {
				t.Error("a task was leased during the backoff")
			}
		}
	})
	t.Run("allows one probe at a time", func(t *testing.T) {
		r.endBackoff()
		by = other
		due("acme", "bolt")
		one := take("acme")
		if one == nil || take("acme") != nil {
			t.Fatal("not one")
		}
		by = r.relay
		if take("acme") != nil {
			t.Error("two probes ran at once")
		}
		due("bolt")
		if kept, err := one.Renew(t.Context(), time.Hour); !kept || err != nil {
			t.Errorf("not renewed: %v", err)
		}
		r.do(one)
		due("bolt")
		var failures int
		if err := r.pool.QueryRow(t.Context(), `select failures from effect_pause where partner_id = 'acme' and due_at < now() + interval '5 seconds'`).Scan(&failures); err != nil || failures != 2 {
			t.Errorf("%d rounds of failures in a row, want 2: %v", failures, err)
		}
	})
	t.Run("another process probes when the lease expires", func(t *testing.T) {
		r.endBackoff()
		r.makeTasksDue()
		by = other
		if take("acme") == nil {
			t.Fatal("not taken")
		}
		r.makeTasksDue()
		by = r.relay
		if take("acme") != nil {
			t.Error("a second probe started before the lease expired")
		}
		r.endBackoff()
		if p := take("acme"); p == nil {
			t.Error("no probe was started")
		} else {
			r.do(p)
		}
	})
	t.Run("ends after a success", func(t *testing.T) {
		r.makeDue()
		r.ledger.errBefore = nil
		r.do(take("acme"))
		r.makeTasksDue()
		for n := range 2 {
			if take("acme") == nil {
				t.Errorf("%d slots of the share were released", n)
			}
		}
	})
}

func TestRetryAfterInTheAnswerToAQueryDelaysAllOfThePartnersTasks(t *testing.T) {
	r := newRig(t)
	r.enqueue("acme")
	r.ledger.errAfter = errors.New("no response")
	r.do(r.take())
	r.makeDue()
	r.relay.Target.Ask = func(context.Context, *outbox.Step) (outbox.Outcome, error) {
		return outbox.CannotKnow, &outbox.RetryError{After: 10 * time.Minute, Err: errors.New("status 429")}
	}
	r.do(r.take())
	var wait time.Duration
	if err := r.pool.QueryRow(t.Context(), `select due_at - now() from effect_pause`).Scan(&wait); err != nil || wait < 9*time.Minute {
		t.Errorf("the partner's tasks wait for %v: %v", wait, err)
	}
}
