package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/problemevent"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func problemsSpec(s *outbox.Spec) { s.Types = []string{"document.*", "problem.*"} }

func mailSpec(s *outbox.Spec) {
	s.Webhook = nil
	s.Mail = &outbox.MailSpec{Server: "mail.example:587", From: "edigw@north.example", To: []string{"edi@north.example"}}
}

// stops returns the functions that stop delivery. Each returns the function that ends its stop.
func stops() map[string]func(*streamRig) (end func()) {
	ctx := context.Background()
	return map[string]func(*streamRig) func(){
		"a pause": func(p *streamRig) func() {
			p.must(func(tx pgx.Tx) error { return outbox.HoldTx(ctx, tx, "", outbox.RestoredReason) })
			return func() { p.must(func(tx pgx.Tx) error { return outbox.ConfirmTx(ctx, tx, "dana") }) }
		},
		"a stall": func(p *streamRig) func() {
			tx, err := p.pool.Begin(ctx)
			if err == nil {
				_, err = tx.Exec(ctx, `select pg_current_xact_id()`)
			}
			if err != nil {
				p.t.Fatal(err)
			}
			end := func() { _ = tx.Rollback(ctx) } // it may have ended
			p.t.Cleanup(end)
			return end
		},
	}
}

func TestOnlyProblemEmailsPassAStop(t *testing.T) {
	for name, stop := range stops() {
		t.Run(name+" is passed once and in order", func(t *testing.T) {
			p := newStreamRig(t, webhookSpec(problemsSpec, mailSpec))
			p.streams.Sink.Batch = 10
			write(t, p.pool, "acme", problemevent.Opened, "earlier")
			end := stop(p)
			p.write("acme", "1")
			write(t, p.pool, "acme", problemevent.Escalated, "worse")
			write(t, p.pool, "acme", problemevent.Closed, "over")
			p.receiver.fails["over"] = errors.New("432 too many connections")
			p.run()
			p.wantArrived("acme earlier", "acme worse")
			clear(p.receiver.fails)
			p.makeDue()
			p.run()
			p.run()
			p.wantArrived("acme earlier", "acme worse", "acme over")
			end()
			write(t, p.pool, "acme", problemevent.Opened, "later")
			p.run()
			p.run()
			p.wantArrived("acme earlier", "acme worse", "acme over", "acme 1", "acme later")
			var listed int
			err := p.pool.QueryRow(t.Context(), `select cardinality(problems_due || problems_sent) from subscription_stream`).Scan(&listed)
			if err != nil || listed != 0 {
				t.Errorf("%d events are still listed: %v", listed, err)
			}
		})
		t.Run(name+" holds a webhook", func(t *testing.T) {
			p := newStreamRig(t, webhookSpec(problemsSpec))
			end := stop(p)
			write(t, p.pool, "acme", problemevent.Opened, "problem")
			p.run()
			p.wantArrived()
			end()
			p.run()
			p.wantArrived("acme problem")
		})
		t.Run(name+" is passed after a rejected email is parked", func(t *testing.T) {
			p := newStreamRig(t, webhookSpec(problemsSpec, mailSpec, func(s *outbox.Spec) { s.Refusals = 1 }))
			end := stop(p)
			p.write("acme", "1")
			write(t, p.pool, "acme", problemevent.Opened, "spam")
			write(t, p.pool, "acme", problemevent.Opened, "next")
			p.receiver.fails["spam"] = outbox.ErrRefused
			p.run()
			p.run()
			clear(p.receiver.fails)
			end()
			p.run()
			p.wantArrived("acme next", "acme 1")
			if s := p.stream("acme"); s.SetAside != 1 {
				t.Errorf("%+v", s)
			}
		})
	}
}

func TestAMailSubscriptionSendsOneMessageAtATime(t *testing.T) {
	p := newStreamRig(t, webhookSpec(problemsSpec, mailSpec))
	var partners []string
	for n := range 24 {
		partners = append(partners, fmt.Sprint("p", n))
		write(t, p.pool, partners[n], problemevent.Opened, "problem")
	}
	var connections, throttled, sent atomic.Int32
	send := func(_ context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		if connections.Add(1) > 1 {
			throttled.Add(1)
		}
		defer connections.Add(-1)
		time.Sleep(10 * time.Millisecond)
		sent.Add(1)
		return len(batch), nil, nil
	}
	runner := &outbox.Runner{Pool: p.pool, NewID: newID, Log: p.streams.Log, Partners: func() []string { return partners },
		Open: func(outbox.Spec) (outbox.Sink, error) { return outbox.Sink{Send: send}, nil }}
	runner.Start()
	defer runner.Stop(t.Context())
	wait.Until(t, "every email is sent", func() bool { return sent.Load() >= 24 })
	if throttled.Load() > 0 {
		t.Errorf("%d messages were sent while another was", throttled.Load())
	}
}
