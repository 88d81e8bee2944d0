package outbox_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

// The raw statements in these tests are those of the releases before migration 00057.

// enqueueReply writes an acknowledgement or receipt with one task.
func (r *rig) enqueueReply(e outbox.Event) outbox.EffectRef {
	r.t.Helper()
	var b pgx.Batch
	if err := outbox.QueueEvents(&b, []outbox.Event{e}); err != nil {
		r.t.Fatal(err)
	}
	if err := r.pool.SendBatch(r.t.Context(), &b).Close(); err != nil {
		r.t.Fatal(err)
	}
	return outbox.EffectRef{Partner: e.Partner, Event: e.ID, Target: e.Targets[0]}
}

func reply(eventType, replyType, target string, body any) outbox.Event {
	return outbox.Event{Partner: "acme", ID: newID(), Month: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC),
		Kind: outbox.KindAcknowledgement, Type: eventType, Targets: []string{target}, Data: body,
		Acknowledges: &outbox.Acknowledgement{Type: replyType, MessageID: "m1"}}
}

func (r *rig) exec(sql string, args ...any) {
	r.t.Helper()
	if _, err := r.pool.Exec(r.t.Context(), sql, args...); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) wantText(sql, want string) {
	r.t.Helper()
	var got string
	if err := r.pool.QueryRow(r.t.Context(), sql).Scan(&got); err != nil || got != want {
		r.t.Errorf("%s = %q, %v; want %q", sql, got, err, want)
	}
}

func (r *rig) find(ref outbox.EffectRef) *outbox.Step {
	r.t.Helper()
	s, err := outbox.Awaited{Pool: r.pool}.FindAmong(r.t.Context(), nil, ref)
	if err != nil || s == nil {
		r.t.Fatal(s, err)
	}
	return s
}

func TestTasksOfEveryReleaseHaveAKind(t *testing.T) {
	r := newRig(t)
	want := map[outbox.EffectRef]outbox.TaskKind{{Partner: "acme", Event: r.enqueue("acme"), Target: "ledger"}: outbox.TaskEvent}
	for _, target := range outbox.AcknowledgementTargets {
		want[r.enqueueReply(reply(outbox.AcknowledgementDue, "997", target, outbox.AcknowledgementBody{}))] = outbox.TaskAcknowledgement
	}
	for typ, target := range map[string]string{"MDN": outbox.MDNTarget, outbox.ReceiptType: outbox.AcknowledgementSource} {
		want[r.enqueueReply(reply(outbox.ReceiptDue, typ, target, outbox.ReceiptBody{}))] = outbox.TaskReceipt
	}
	check := func(release string) {
		for ref, kind := range want {
			if got := r.find(ref).Kind; got != kind {
				t.Errorf("%s release, target %s: kind %d, want %d", release, ref.Target, got, kind)
			}
		}
		open, err := outbox.Effects{Pool: r.pool}.Open(t.Context())
		replies := 0
		for _, s := range open {
			if s.Kind.IsReply() {
				replies += s.Count
			}
		}
		if err != nil || replies != len(want)-1 {
			t.Errorf("%s release: %d open replies, %v; want %d", release, replies, err, len(want)-1)
		}
	}
	check("current")
	r.exec(`update effect set kind = default`)
	check("earlier")
}

func TestKindDoesNotDependOnTheTargetName(t *testing.T) {
	r := newRig(t)
	ref := r.enqueueReply(reply(outbox.AcknowledgementDue, "997", "ledger", outbox.AcknowledgementBody{}))
	r.do(r.take())
	r.resolveRef(ref, true, outbox.Done) // only a reply can be repeated after it was sent
	r.wantTask(outbox.Pending, 0, 1)
}

func TestTaskDataLeavesPublishedEventsUnchanged(t *testing.T) {
	r := repeatable(t)
	ref := outbox.EffectRef{Partner: "acme", Event: r.enqueue("acme"), Target: "ledger"}
	if err := (outbox.Awaited{Pool: r.pool}).Expect(t.Context(), r.find(ref), []string{"a"}); err != nil {
		t.Fatal(err)
	}
	r.failWith(outbox.Unexplained)
	r.attempt(2)
	r.wantText(`select data::text from effect`, `{"checks": ["a"], "refusals": 2}`)
	r.wantText(`select body::text from outbox where type = 'document.created'`, `{"document_id": "x"}`)
}

func TestReleasesShareTaskData(t *testing.T) {
	t.Run("expected digests", func(t *testing.T) {
		r := newRig(t)
		ref := r.enqueueReply(reply(outbox.AcknowledgementDue, "997", "ledger", outbox.AcknowledgementBody{Content: "ISA"}))
		if err := (outbox.Awaited{Pool: r.pool}).Expect(t.Context(), r.find(ref), []string{"a"}); err != nil {
			t.Fatal(err)
		}
		r.wantText(`select body->>'checks' from outbox`, `["a"]`)
		r.exec(`update outbox set body = jsonb_set(body, '{checks}', to_jsonb(array['b']))`)
		var body outbox.AcknowledgementBody
		if err := json.Unmarshal(r.find(ref).Body, &body); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(outbox.AcknowledgementBody{Content: "ISA", Checks: []string{"b"}}, body); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("rejection count", func(t *testing.T) {
		r := repeatable(t)
		r.enqueueReply(reply(outbox.AcknowledgementDue, "997", "ledger", outbox.AcknowledgementBody{}))
		r.failWith(outbox.Unexplained)
		r.attempt(2)
		r.wantText(`select body->>'refusals' from outbox`, "2")
		r.exec(`update outbox set body = jsonb_set(body, '{refusals}', to_jsonb(11))`)
		r.attempt(1)
		r.wantTask(outbox.GivenUp, 2, 0)
	})
	t.Run("receipt address", func(t *testing.T) {
		r := newRig(t)
		receipt := func(address string) outbox.Event {
			return reply(outbox.ReceiptDue, "MDN", "ledger", outbox.ReceiptBody{Address: address})
		}
		r.enqueueReply(receipt("first"))
		if err := outbox.SendReceiptAgain(t.Context(), r.pool, receipt("second")); err != nil {
			t.Fatal(err)
		}
		r.wantText(`select data->>'address' from effect`, "second")
		r.wantText(`select body->>'address' from outbox`, "second")
		r.exec(`update outbox set body = jsonb_set(body, '{address}', to_jsonb('third'::text))`)
		var sent outbox.ReceiptBody
		r.relay.Target.Send = func(_ context.Context, s *outbox.Step) error { return json.Unmarshal(s.Body, &sent) }
		r.do(r.take())
		if sent.Address != "third" {
			t.Errorf("sent to %q, want third", sent.Address)
		}
	})
}
