package outbox_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/store/outbox"
)

func TestAsynchronousResults(t *testing.T) {
	ctx, began := t.Context(), time.Now()
	awaiting := func(t *testing.T) (*rig, outbox.Awaited, outbox.EffectRef) {
		t.Helper()
		r := newRig(t)
		r.ledger.errAfter = &outbox.Later{In: time.Hour, Why: errors.New("awaiting the MDN")}
		r.relay.Target.Ask = func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil }
		r.relay.Target.Failed = func(s *outbox.Step) *outbox.Event { return failureEvent(s) }
		return r, outbox.Awaited{Pool: r.pool}, outbox.EffectRef{Partner: "acme", Event: r.enqueue("acme"), Target: "ledger"}
	}
	find := func(t *testing.T, a outbox.Awaited, ref outbox.EffectRef) *outbox.Step {
		t.Helper()
		s, err := a.FindAmong(ctx, nil, ref)
		if err != nil || s == nil {
			t.Fatal(s, err)
		}
		return s
	}
	nothingDue := func(t *testing.T, r *rig) {
		t.Helper()
		if due, err := r.relay.Source().Due(ctx); err != nil || len(due) != 0 {
			t.Errorf("%v are due, %v", due, err)
		}
	}
	t.Run("a task stays started and is resent after the timeout", func(t *testing.T) {
		r, a, ref := awaiting(t)
		r.do(r.take())
		r.wantTask(outbox.Started, 1, 1)
		nothingDue(t, r)
		if s := find(t, a, ref); s.Failure != "awaiting the MDN" || s.DueAt.Before(began.Add(time.Hour)) {
			t.Errorf("%+v", s.Effect)
		}
		r.makeTasksDue()
		r.do(r.take())
		r.wantTask(outbox.Started, 2, 2)
		r.makeTasksDue()
		r.do(r.take())
		r.wantTask(outbox.Unknown, 3, 3) // no attempt is left
		if n := countEvents(t, r, "failed"); n != 1 {
			t.Errorf("%d failure events", n)
		}
	})
	t.Run("Find returns the expected digests", func(t *testing.T) {
		_, a, ref := awaiting(t)
		for range 2 {
			if err := a.Expect(ctx, find(t, a, ref), []string{"abc, sha-256", "def, sha-256"}); err != nil {
				t.Fatal(err)
			}
		}
		var body struct {
			DocumentID string   `json:"document_id"`
			Checks     []string `json:"checks"`
		}
		if err := json.Unmarshal(find(t, a, ref).Body, &body); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{"x", "abc, sha-256", "def, sha-256"}, append([]string{body.DocumentID}, body.Checks...)); diff != "" {
			t.Error(diff)
		}
		gone := find(t, a, ref)
		gone.Event = uuid.Nil
		if err := a.Expect(ctx, gone, nil); !errors.Is(err, outbox.ErrNoEvent) {
			t.Errorf("of none: %v", err)
		}
	})
	t.Run("Find returns nil for an unknown task", func(t *testing.T) {
		_, a, ref := awaiting(t)
		for _, other := range []outbox.EffectRef{{Partner: "bolt", Event: ref.Event, Target: "ledger"}, {Partner: "acme", Event: uuid.Nil, Target: "ledger"}, {Partner: "acme", Event: ref.Event, Target: "folder"}} {
			if s, err := a.FindAmong(ctx, nil, other); s != nil || err != nil {
				t.Errorf("%v: %v, %v", other, s, err)
			}
		}
	})
	settle := func(t *testing.T, r *rig, a outbox.Awaited, ref outbox.EffectRef, why error) {
		t.Helper()
		s := find(t, a, ref)
		if err := a.Settle(ctx, s, why, failureEvent(s)); err != nil {
			t.Fatal(err)
		}
	}
	no := fmt.Errorf("%w: invalid content", outbox.ErrFinal)
	t.Run("a positive result ends the task", func(t *testing.T) {
		r, a, ref := awaiting(t)
		r.do(r.take())
		settle(t, r, a, ref, nil)
		r.wantTask(outbox.Done, 1, 1)
		if s := find(t, a, ref); s.Failure != "" || s.Ended == nil {
			t.Errorf("%+v", s.Effect)
		}
		settle(t, r, a, ref, no)
		r.wantTask(outbox.Done, 1, 1) // Done is final
		if n := countEvents(t, r, "failed"); n != 0 {
			t.Errorf("%d failure events", n)
		}
	})
	t.Run("a rejection is reported once and yields to a later success", func(t *testing.T) {
		r, a, ref := awaiting(t)
		r.do(r.take())
		settle(t, r, a, ref, no)
		settle(t, r, a, ref, no)
		r.wantTask(outbox.GivenUp, 1, 1)
		if n := countEvents(t, r, "failed"); n != 1 {
			t.Errorf("%d failure events", n)
		}
		r.makeTasksDue()
		nothingDue(t, r)
		settle(t, r, a, ref, nil)
		r.wantTask(outbox.Done, 1, 1)
	})
	t.Run("an inconclusive result is recorded and the task keeps waiting", func(t *testing.T) {
		r, a, ref := awaiting(t)
		r.do(r.take())
		settle(t, r, a, ref, errors.New("unsigned MDN"))
		r.wantTask(outbox.Started, 1, 1)
		if s := find(t, a, ref); s.Failure != "unsigned MDN" || s.DueAt.Before(began.Add(time.Hour)) {
			t.Errorf("%+v", s.Effect)
		}
	})
	t.Run("a result that arrives during the send is kept", func(t *testing.T) {
		r, a, ref := awaiting(t)
		p := r.take()
		r.relay.Target.Send = func(context.Context, *outbox.Step) error {
			settle(t, r, a, ref, nil)
			return &outbox.Later{In: time.Hour, Why: errors.New("awaiting the MDN")}
		}
		if err := p.Do(ctx); !errors.Is(err, lease.ErrLost) {
			t.Errorf("got %v", err)
		}
		r.wantTask(outbox.Done, 0, 0)
	})
	t.Run("an operator can repeat a waiting acknowledgement", func(t *testing.T) {
		r, _, ref := awaiting(t)
		r.exec(`update effect set target = 'acknowledgement-as2'`)
		r.relay.Target.Name = outbox.AcknowledgementAS2
		r.do(r.take())
		ref.Target = ""
		r.resolveRef(ref, true, outbox.Started)
		r.do(r.take())
		r.wantTask(outbox.Started, 1, 2)
	})
}

func failureEvent(s *outbox.Step) *outbox.Event {
	return &outbox.Event{Partner: s.Partner, ID: uuid.Must(uuid.NewV7()), Month: s.Month, Kind: outbox.KindEvent, Type: "failed", Subject: s.Subject}
}

func countEvents(t *testing.T, r *rig, kind string) (n int) {
	t.Helper()
	if err := r.pool.QueryRow(t.Context(), `select count(*) from outbox where type = $1`, kind).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}
