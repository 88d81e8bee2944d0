package outbox_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

// documentEvent is an event about one version of the document with the key 1, unless it has another.
type documentEvent struct {
	name, typ     string
	version, key  byte
	live, keyLive bool
}

func (p *streamRig) writeAbout(d documentEvent) uuid.UUID {
	p.t.Helper()
	e := outbox.Event{Partner: "acme", ID: newID(), Month: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), Kind: outbox.KindEvent,
		Type: d.typ, Subject: d.name, Data: map[string]any{"n": d.name, "document_id": uuid.UUID{d.version},
			"document_key": uuid.UUID{max(d.key, 1)}, "live": d.live, "key_live": d.keyLive}}
	var b pgx.Batch
	if err := outbox.QueueEvents(&b, []outbox.Event{e}); err != nil {
		p.t.Fatal(err)
	}
	if err := p.pool.SendBatch(p.t.Context(), &b).Close(); err != nil {
		p.t.Fatal(err)
	}
	return e.ID
}

var (
	firstVersion  = documentEvent{name: "first", typ: outbox.DocumentCreated, version: 1, live: true}
	secondVersion = documentEvent{name: "second", typ: outbox.DocumentCreated, version: 2, live: true}
	otherDocument = documentEvent{name: "other", typ: outbox.DocumentCreated, version: 3, key: 2, live: true}
	replacedFirst = documentEvent{name: "replaced", typ: outbox.DocumentSuperseded, version: 1, keyLive: true}
	cancelledOne  = documentEvent{name: "cancelled", typ: outbox.DocumentSuperseded, version: 1}
	releasedFirst = documentEvent{name: "released", typ: outbox.PaymentReleased, version: 1}
	rejectedFirst = documentEvent{name: "rejected", typ: outbox.PaymentRejected, version: 1}
	blockedSecond = documentEvent{name: "blocked", typ: outbox.PaymentBlocked, version: 2}
)

func TestResendOfAParkedEventUndoesNoLaterEvent(t *testing.T) {
	for _, c := range []struct {
		parked, later documentEvent
		sent          bool
	}{
		{firstVersion, secondVersion, false},
		{firstVersion, cancelledOne, false},
		{cancelledOne, secondVersion, false},
		{releasedFirst, rejectedFirst, false},
		{firstVersion, otherDocument, true},
		{firstVersion, releasedFirst, true},
		{secondVersion, replacedFirst, true},
		{replacedFirst, secondVersion, true},
		{releasedFirst, blockedSecond, true},
	} {
		t.Run(fmt.Sprint(c.parked.name, " after ", c.later.name), func(t *testing.T) {
			p := newStreamRig(t, webhookSpec())
			parked := p.writeAbout(c.parked)
			p.startNow() // the destination does not have it
			p.exec(`insert into subscription_event (partner_id, subscription, event_id, event_month, state)
				values ('acme', 'erp', $1, '2027-01-01', 2)`, parked)
			p.writeAbout(c.later)
			p.run()
			p.must(func(tx pgx.Tx) error { return outbox.ResendTx(t.Context(), tx, "erp", "acme", parked) })
			p.run()

			want := []string{"acme " + c.later.name}
			if c.sent {
				want = append(want, "acme "+c.parked.name)
			}
			p.wantArrived(want...)
			subscriptions := outbox.Subscriptions{Pool: p.pool}
			if left, err := subscriptions.Asides(t.Context(), outbox.AsideFilter{Limit: 1}); len(left) > 0 || err != nil {
				t.Errorf("still parked: %v, %v", left, err)
			}
			if log, err := subscriptions.Attempts(t.Context(), "acme", parked); !c.sent && (len(log) != 1 || log[0].Failure == "") {
				t.Errorf("the delivery log does not explain the omission: %+v, %v", log, err)
			}
		})
	}
}

func TestBackfillSendsAnEarlierVersionOnlyBeforeItsSuccessor(t *testing.T) {
	t.Run("both are earlier", func(t *testing.T) {
		p := newStreamRig(t, webhookSpec())
		p.writeAbout(firstVersion)
		p.writeAbout(secondVersion)
		p.startNow()
		p.backfill(time.Time{}, 2)
		p.run()
		p.wantArrived("acme first", "acme second")
	})
	t.Run("the successor has been delivered", func(t *testing.T) {
		p := newStreamRig(t, webhookSpec())
		p.writeAbout(firstVersion)
		p.writeAbout(otherDocument)
		p.startNow()
		p.writeAbout(secondVersion)
		p.run()
		p.backfill(time.Time{}, 2)
		p.run()
		p.wantArrived("acme second", "acme other")
	})
}
