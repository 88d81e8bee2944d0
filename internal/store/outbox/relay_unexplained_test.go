package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/store/outbox"
)

// repeatable returns a rig whose target tolerates repeats, like those of functional acknowledgements.
func repeatable(t *testing.T) *rig {
	r := newRig(t)
	r.relay.Target.Attempts = 200
	r.relay.Target.Ask = func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil }
	r.relay.Target.Failed = failureEvent
	return r
}

// failWith makes every attempt fail with the given class.
func (r *rig) failWith(how outbox.Ending) {
	r.relay.Target.Send = func(_ context.Context, s *outbox.Step) error { return s.End(errors.New("no"), how) }
}

func (r *rig) attempt(n int) {
	r.t.Helper()
	for range n {
		r.makeDue()
		r.do(r.take())
	}
}

func TestUnexplainedRejections(t *testing.T) {
	t.Run("twelve end the task; other failures do not count", func(t *testing.T) {
		r := repeatable(t)
		r.enqueue("acme")
		r.failWith(outbox.TryOn)
		r.attempt(30)
		r.failWith(outbox.Unexplained)
		r.attempt(11)
		r.wantTask(outbox.Pending, 41, 0)
		if n := countEvents(t, r, "failed"); n != 0 {
			t.Errorf("%d failure events", n)
		}
		r.attempt(1)
		r.wantTask(outbox.GivenUp, 41, 0)
		if n := countEvents(t, r, "failed"); n != 1 {
			t.Errorf("%d failure events", n)
		}
	})
	t.Run("the task ends as unknown after a lost response", func(t *testing.T) {
		r := repeatable(t)
		r.enqueue("acme")
		r.failWith(outbox.Lost)
		r.attempt(1)
		r.wantTask(outbox.Started, 1, 0)
		r.failWith(outbox.TryOn)
		r.attempt(2)
		r.wantTask(outbox.Started, 3, 0)
		r.failWith(outbox.Unexplained)
		r.attempt(11)
		r.wantTask(outbox.Started, 14, 0)
		r.attempt(1)
		r.wantTask(outbox.Unknown, 14, 0)
		if n := countEvents(t, r, "failed"); n != 1 {
			t.Errorf("%d failure events", n)
		}
	})
	t.Run("the task ends as unknown after a crash", func(t *testing.T) {
		r := repeatable(t)
		r.enqueue("acme")
		r.take()
		r.restart()
		r.failWith(outbox.Unexplained)
		r.attempt(12)
		r.wantTask(outbox.Unknown, 11, 0)
	})
	t.Run("repeating the task resets the count", func(t *testing.T) {
		r := repeatable(t)
		id := r.enqueue("acme")
		r.failWith(outbox.Unexplained)
		r.attempt(12)
		r.resolve(id, true, outbox.GivenUp)
		r.attempt(11)
		r.wantTask(outbox.Pending, 11, 0)
	})
	t.Run("a task whose event was purged stays started", func(t *testing.T) {
		r := repeatable(t)
		r.enqueue("acme")
		r.relay.Target.Send = func(ctx context.Context, s *outbox.Step) error {
			if _, err := r.pool.Exec(ctx, `delete from outbox where event_id = $1`, s.Event); err != nil {
				t.Error(err)
			}
			return s.End(errors.New("no"), outbox.Unexplained)
		}
		if err := r.take().Do(t.Context()); !errors.Is(err, outbox.ErrNoEvent) {
			t.Errorf("got %v", err)
		}
		r.wantTask(outbox.Started, 0, 0)
	})
}

func TestRejectionsStartThePartnerBackoff(t *testing.T) {
	for name, how := range map[string]outbox.Ending{"permanent": outbox.Refused, "without a reason": outbox.Unexplained} {
		t.Run(name+": the backoff grows", func(t *testing.T) {
			r := repeatable(t)
			for range 5 {
				r.enqueue("acme")
			}
			r.failWith(how)
			for n := 1; n <= 4; n++ {
				r.do(r.take())
				r.makeTasksDue()
				if r.take() != nil {
					t.Fatal("the next task was leased without a backoff")
				}
				var failures int
				if err := r.pool.QueryRow(t.Context(), `select failures from effect_pause`).Scan(&failures); err != nil || failures != n {
					t.Fatalf("%d in a row, want %d: %v", failures, n, err)
				}
				r.endBackoff()
			}
			if how == outbox.Refused {
				var given int
				if err := r.pool.QueryRow(t.Context(), `select count(*) from effect where state = 4`).Scan(&given); err != nil || given != 4 {
					t.Errorf("%d are given up: %v", given, err)
				}
			}
		})
	}
}

func TestAsynchronousUnexplainedRejections(t *testing.T) {
	ref := func(r *rig) outbox.EffectRef {
		return outbox.EffectRef{Partner: "acme", Event: r.enqueue("acme"), Target: "ledger"}
	}
	settle := func(t *testing.T, r *rig, ref outbox.EffectRef) {
		t.Helper()
		a := outbox.Awaited{Pool: r.pool}
		s, err := a.FindAmong(t.Context(), nil, ref)
		if err != nil {
			t.Fatal(err)
		}
		if err := a.Settle(t.Context(), s, fmt.Errorf("%w: no", outbox.ErrUnexplained), failureEvent(s)); err != nil {
			t.Fatal(err)
		}
	}
	awaited := func(r *rig) {
		r.relay.Target.Send = func(context.Context, *outbox.Step) error {
			return &outbox.Later{In: time.Hour, Why: errors.New("awaiting the MDN")}
		}
	}
	t.Run("twelve end the task; a duplicate counts once", func(t *testing.T) {
		r := repeatable(t)
		ref := ref(r)
		awaited(r)
		for n := range 11 {
			r.attempt(1)
			settle(t, r, ref)
			settle(t, r, ref)
			r.wantTask(outbox.Pending, n+1, 0)
		}
		r.attempt(1)
		settle(t, r, ref)
		r.wantTask(outbox.GivenUp, 12, 0)
		if n := countEvents(t, r, "failed"); n != 1 {
			t.Errorf("%d failure events", n)
		}
		r.resolveRef(ref, true, outbox.GivenUp)
		r.attempt(1)
		settle(t, r, ref)
		r.wantTask(outbox.Pending, 1, 0) // the count starts again
	})
	t.Run("the task ends as unknown if an attempt got no response", func(t *testing.T) {
		r := repeatable(t)
		ref := ref(r)
		awaited(r)
		r.attempt(1)
		for range 12 {
			r.attempt(1)
			settle(t, r, ref)
		}
		r.wantTask(outbox.Unknown, 13, 0)
	})
	t.Run("a rejection during the send counts as an attempt", func(t *testing.T) {
		r := repeatable(t)
		ref := ref(r)
		r.relay.Target.Send = func(context.Context, *outbox.Step) error {
			settle(t, r, ref)
			return &outbox.Later{In: time.Hour, Why: errors.New("awaiting the MDN")}
		}
		for range 12 {
			r.makeDue()
			if err := r.take().Do(t.Context()); !errors.Is(err, lease.ErrLost) {
				t.Fatalf("got %v", err)
			}
		}
		r.wantTask(outbox.GivenUp, 11, 0)
	})
}
