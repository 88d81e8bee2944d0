package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestARestoredFeedLosesNoEvent(t *testing.T) {
	ctx := context.Background()
	p := newStreamRig(t, webhookSpec())
	p.must(func(tx pgx.Tx) error { return outbox.DeleteTx(ctx, tx, "erp") })
	p.write("acme", "1")
	p.write("bolt", "2")
	if was, err := (outbox.Outgoing{Pool: p.pool}).Look(ctx); was || err != nil {
		t.Fatalf("a restore was wrongly detected: %v", err)
	}
	// Only the second partner's event has a transaction ID ahead of this cluster.
	p.exec(`update outbox set xid = (xid::text::bigint + 1000000)::text::xid8 where partner_id = 'bolt'`)
	if was, err := (outbox.Outgoing{Pool: p.pool}).Look(ctx); !was || err != nil {
		t.Fatalf("the restore was not detected without a subscription: %v", err)
	}
	p.write("acme", "3")
	page, err := outbox.Feed{Pool: p.pool}.Read(ctx, outbox.FeedFilter{Types: outbox.Types, Limit: 10})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]bool{}
	for _, r := range page.Events {
		got[r.Partner+" "+r.Subject] = true
	}
	if diff := cmp.Diff(map[string]bool{"acme 1": true, "bolt 2": true, "acme 3": true}, got); diff != "" {
		t.Errorf("the feed (-want +got)\n%s", diff)
	}
}

func TestARestoredDatabaseLosesNoEvent(t *testing.T) {
	ctx := context.Background()
	p := newStreamRig(t, webhookSpec())
	p.write("acme", "1", "2")
	p.run()
	p.wantArrived("acme 1", "acme 2")
	p.write("acme", "3") // unsent at the time of the backup
	if was, err := (outbox.Outgoing{Pool: p.pool}).Look(ctx); was || err != nil {
		t.Fatalf("a restore was wrongly detected: %v", err)
	}
	// The original cluster had assigned far more transaction IDs than this one.
	for _, sql := range []string{
		`update outbox set xid = (xid::text::bigint + 1000000)::text::xid8`,
		`update subscription_stream set xid = (xid::text::bigint + 1000000)::text::xid8`,
		copyOutgoing,
	} {
		p.exec(sql)
	}
	p.write("acme", "4")
	if was, err := (outbox.Outgoing{Pool: p.pool}).Look(ctx); !was || err != nil {
		t.Fatalf("the restore was not detected: %v", err)
	}
	p.run()
	p.wantArrived("acme 1", "acme 2") // paused until an operator resumes delivery
	h, err := outbox.Outgoing{Pool: p.pool}.Standing(ctx)
	if err != nil || !h.Held || h.Since == nil || h.Reason != outbox.RestoredReason {
		t.Errorf("%+v, %v", h, err)
	}
	place := outbox.Place{XID: 1_000_000}
	if _, err := (outbox.Feed{Pool: p.pool}).Read(ctx, outbox.FeedFilter{Types: outbox.Types, Limit: 1, After: place}); !errors.Is(err, outbox.ErrAhead) {
		t.Errorf("the feed accepted a cursor of the former cluster: %v", err)
	}
	if was, err := (outbox.Outgoing{Pool: p.pool}).Look(ctx); was || err != nil {
		t.Errorf("restored twice: %v", err)
	}
	p.must(func(tx pgx.Tx) error { return outbox.ConfirmTx(ctx, tx, "p. admin") })
	p.run()
	p.write("acme", "5")
	p.run()
	p.wantArrived("acme 1", "acme 2", "acme 3", "acme 4", "acme 5")
}

// logRecorder passes log messages to a channel.
type logRecorder struct {
	slog.Handler
	logged chan string
}

func (l logRecorder) Handle(_ context.Context, r slog.Record) error {
	select {
	case l.logged <- r.Message:
	default: // the test has stopped reading
	}
	return nil
}

func (l logRecorder) Enabled(context.Context, slog.Level) bool { return true }

func TestNoEventIsSentBeforeTheRestoreCheckSucceeds(t *testing.T) {
	ctx := context.Background()
	p := newStreamRig(t, webhookSpec())
	rename := func(from, to string) {
		t.Helper()
		p.exec(`alter table ` + from + ` rename to ` + to)
	}
	rename("outbox", "outbox_elsewhere") // makes the check fail
	var opened atomic.Int32
	open := make(chan struct{}, 1)
	log := logRecorder{slog.DiscardHandler, make(chan string, 3)}
	r := &outbox.Runner{Pool: p.pool, NewID: newID, Log: slog.New(log), Look: time.Millisecond, Workers: 1,
		Partners: func() []string { return []string{"acme"} },
		Open: func(outbox.Spec) (outbox.Sink, error) {
			opened.Add(1)
			open <- struct{}{}
			return outbox.Sink{Send: p.receiver.send}, nil
		}}
	r.Start()
	defer r.Stop(ctx)
	for range 3 {
		if line := <-log.logged; !strings.Contains(line, "event delivery is suspended") {
			t.Errorf("it says %q", line)
		}
	}
	if n := opened.Load(); n != 0 {
		t.Errorf("%d subscriptions were opened", n)
	}
	rename("outbox_elsewhere", "outbox")
	<-open // the check succeeds, and the subscription opens
}

func TestFeedRejectsACursorWhoseTransactionIDWasReused(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	read := func(after outbox.Place) (outbox.FeedPage, error) {
		return outbox.Feed{Pool: p.pool}.Read(t.Context(), outbox.FeedFilter{Types: outbox.Types, Limit: 10, After: after})
	}
	var cursor outbox.Place
	newest := func() {
		t.Helper()
		err := p.pool.QueryRow(t.Context(), `select xid, event_id from outbox order by event_id desc limit 1`).Scan(&cursor.XID, &cursor.ID)
		if err != nil {
			t.Fatal(err)
		}
	}
	p.write("acme", "1")
	p.write("acme", "2")
	newest()
	if _, err := read(cursor); err != nil {
		t.Fatalf("a current cursor: %v", err)
	}
	p.exec(fmt.Sprintf(`delete from outbox where event_id = '%s'`, cursor.ID))
	if _, err := read(cursor); err != nil {
		t.Fatalf("the cursor of a missing event, which skips nothing: %v", err)
	}
	// The restored cluster writes a new event under a transaction ID that the cursor has passed.
	p.write("acme", "3")
	p.exec(fmt.Sprintf(`update outbox set xid = '%d' where event_id > '%s'`, cursor.XID-1, cursor.ID))
	p.write("acme", "4")
	if _, err := read(cursor); !errors.Is(err, outbox.ErrAhead) {
		t.Errorf("a cursor that skips an event: %v, want ErrAhead", err)
	}
}
