package outbox_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

func (p *streamRig) exec(sql string, args ...any) {
	p.t.Helper()
	if _, err := p.pool.Exec(p.t.Context(), sql, args...); err != nil {
		p.t.Fatal(err)
	}
}

// startNow moves the start of the subscription past the events written so far.
func (p *streamRig) startNow() { p.exec(`update subscription set from_xid = pg_current_xact_id()`) }

func (p *streamRig) backfill(since time.Time, want int64) {
	p.t.Helper()
	var n int64
	p.must(func(tx pgx.Tx) error { return outbox.Backfill("erp", since, &n)(p.t.Context(), tx) })
	if n != want {
		p.t.Fatalf("queued %d events, want %d", n, want)
	}
}

func TestBackfillSendsEachEarlierDocumentOnce(t *testing.T) {
	p := newStreamRig(t, webhookSpec(func(s *outbox.Spec) { s.Partners = []string{"acme"} }))
	p.write("acme", "last month")
	p.exec(`update outbox set created_at = now() - interval '30 days'`)
	p.write("acme", "today")
	p.write("bolt", "another partner")
	write(t, p.pool, "acme", outbox.MessageReceived, "not a document")
	p.startNow()
	p.write("acme", "new")

	p.backfill(time.Now().AddDate(0, 0, -7), 1)
	p.run()
	p.wantArrived("acme today", "acme new")
	p.backfill(time.Time{}, 1)
	p.backfill(time.Time{}, 0)
	p.run()
	p.wantArrived("acme today", "acme new", "acme last month")
	if s := p.stream("acme"); s.Sent != 3 || s.Queued != 0 {
		t.Errorf("%+v", s)
	}
}

func TestSubscriptionSkipsAcknowledgementsOnlyIfAskedTo(t *testing.T) {
	for _, skip := range []bool{true, false} {
		p := newStreamRig(t, webhookSpec(func(s *outbox.Spec) { s.SkipAcknowledgements = skip }))
		p.write("acme", "old 997", "old 810")
		p.startNow()
		p.write("acme", "new 997", "new 810")
		p.exec(`update outbox set body = jsonb_build_object('type', right(subject, 3))`)
		want := []string{"acme old 997", "acme old 810", "acme new 997", "acme new 810"}
		if skip {
			want = []string{"acme old 810", "acme new 810"}
			p.backfill(time.Time{}, 1)
		} else {
			p.backfill(time.Time{}, 2)
		}
		p.run()
		p.wantArrived(want...)
	}
}

func TestBackfillSendsNoOtherEventsOfAPartnerWithoutDocuments(t *testing.T) {
	p := newStreamRig(t, webhookSpec(func(s *outbox.Spec) { s.Types = []string{"*"} }))
	p.write("acme", "document")
	write(t, p.pool, "bolt", outbox.MessageReceived, "not a document")
	p.startNow()
	p.backfill(time.Time{}, 1)
	p.run()
	p.wantArrived("acme document")
}

func TestBackfillBacksOffWhileTheTargetIsDown(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	const n = 30
	for i := range n {
		p.write("acme", fmt.Sprint(i))
	}
	p.startNow()
	p.backfill(time.Time{}, n)
	p.receiver.fails["0"] = errors.New("no answer")
	p.run()
	p.wantArrived()
	if s := p.stream("acme"); s.Attempts != 1 || s.Failure != "no answer" || s.Queued != n {
		t.Fatalf("%+v", s)
	}
	clear(p.receiver.fails)
	p.makeDue()
	p.run()
	p.run()
	if s := p.stream("acme"); len(p.receiver.list()) != n || s.Attempts != 0 || s.Failure != "" || s.Queued != 0 {
		t.Errorf("%d arrived: %+v", len(p.receiver.list()), s)
	}
}

func TestBackfillSendsTheBlocksAndRejectionsThatAreInForce(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	write(t, p.pool, "acme", outbox.PaymentBlocked, "released later")
	write(t, p.pool, "acme", outbox.PaymentReleased, "blocked later")
	write(t, p.pool, "acme", outbox.PaymentBlocked, "rejected later")
	write(t, p.pool, "acme", outbox.PaymentReleased, "released later")
	write(t, p.pool, "acme", outbox.PaymentBlocked, "blocked later")
	write(t, p.pool, "acme", outbox.PaymentRejected, "rejected later")
	p.startNow()

	p.backfill(time.Time{}, 2)
	p.run()
	p.wantArrived("acme blocked later", "acme rejected later")
}
