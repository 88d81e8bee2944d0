//go:build integration

package gateway_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/server/partitions"
	"github.com/edigw/edigw/partners"
)

// drifts resends an invoice with a different total under the same control reference, which opens a drift.
func (a *aged) drifts(text string) {
	a.t.Helper()
	if _, err := a.deliver("acme", "", strings.Replace(text, "MOA+79:100.00", "MOA+79:120.00", 1)); err != nil {
		a.t.Fatal(err)
	}
}

// Held payloads move to the held partition before the drop takes its lock. The final check, which blocks deliveries,
// then has to examine only the keys that gained a hold since.
func TestPurgeMovesHeldPayloadsBeforeDrop(t *testing.T) {
	t.Parallel()
	elsewhere := func(a *aged, moved ...string) (n int) {
		held, err := dedup.HeldElsewhere(t.Context(), a.Pool, firstDay.AddDate(0, 0, 1-firstDay.Day()).Truncate(24*time.Hour), moved)
		if err != nil {
			t.Fatal(err)
		}
		for _, ids := range held {
			n += len(ids)
		}
		return n
	}
	t.Run("payloads with an open drift leave the expired partition", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		var keys []string
		for range 7 {
			text, key := a.invoice("")
			a.drifts(text)
			keys = append(keys, key)
		}
		if n := elsewhere(a); n != 7 {
			t.Fatalf("%d held payloads are outside the held partition, want 7", n)
		}
		a.days(29)
		r := a.purge()
		if n := elsewhere(a); n != 0 {
			t.Errorf("%d payloads would be looked for under the lock", n)
		}
		if n := went(r, "payloads", "open_drift"); n != 7 {
			t.Errorf("%d payloads were kept, want 7: %+v", n, r.Steps)
		}
		for _, key := range keys {
			if row, payload, _ := a.keeps(key); !row || !payload {
				t.Errorf("%s: row %v, payload %v", key, row, payload)
			}
		}
	})
	t.Run("a payload relocated by a retention change is found in its new partition", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		text, key := a.invoice("")
		a.configure("acme", "9520001000010", strings.Replace(short, "payloads: 20d", "payloads: 300d", 1))
		a.days(1)
		a.purge() // moves the payload to November; its key still records January
		a.drifts(text)
		a.configure("acme", "9520001000010", short)
		a.days(9)
		a.purge()
		a.days(30)
		a.purge()
		if n := elsewhere(a, "acme"); n != 0 {
			t.Errorf("%d payloads would be looked for under the lock", n)
		}
		if row, payload, _ := a.keeps(key); !row || !payload {
			t.Errorf("row %v, payload %v of an open drift", row, payload)
		}
	})
	t.Run("a payload shared by two held keys is counted once", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		one := interchangeFrom("9520001000010:14", a.clock.Now().Format("060102:1504"), "R1", message{number: "N1"})
		two := interchangeFrom("9520001000010:14", a.clock.Now().Format("060102:1504"), "R2", message{number: "N2"})
		if _, err := a.deliver("acme", "", one+two); err != nil {
			t.Fatal(err)
		}
		if n := a.count(`select count(distinct payload_id) from inbox`); n != 1 {
			t.Fatalf("%d payloads of one file", n)
		}
		a.drifts(one)
		a.drifts(two)
		a.days(29)
		if n := went(a.purge(), "payloads", "open_drift"); n != 1 { // a.purge also checks the preview's count
			t.Errorf("%d payloads were kept, want 1", n)
		}
	})
}

// A run that is cancelled while rescheduling one partner has already purged the other partners' keys, and the next
// run completes the rescheduling.
func TestPurgeResumesInterruptedRescheduling(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	a.configure("other", "9520003000003", short)
	for range 9 {
		a.invoice("")
	}
	text := interchangeFrom("9520003000003:14", a.clock.Now().Format("060102:1504"), "O1", message{number: "O1"})
	if _, err := a.deliver("other", "", text); err != nil {
		t.Fatal(err)
	}
	a.days(43)
	a.configure("acme", "9520001000010", strings.Replace(short, "dedup_window: 40d", "dedup_window: 90d", 1))
	a.purger.Batch = 2
	ctx, cut := context.WithCancel(t.Context())
	a.purger.Hook = func(point string) {
		if point == "committed" && a.count(`select count(*) from purge_settled where step = 'keys' and after <> ''`) == 1 {
			cut()
		}
	}
	if r, err := a.purger.Run(ctx, ""); !errors.Is(err, context.Canceled) || r.State != purge.Stopped {
		t.Fatalf("%+v, %v", r, err)
	}
	if n := a.count(`select count(*) from inbox where partner_id = 'other'`); n != 0 {
		t.Error("a partner waited for the rows of another")
	}
	first := a.count(`select count(*) from inbox where purge_on > $1::date`, firstDay.AddDate(0, 0, 80))
	if first == 0 || first == 9 {
		t.Fatalf("%d of 9 keys were rescheduled", first)
	}
	pages := 0
	a.purger.Hook = func(point string) {
		if point == "committed" {
			pages += a.count(`select count(*) from purge_settled where step = 'keys' and after <> ''`)
		}
	}
	if r, err := a.purger.Run(t.Context(), ""); err != nil || r.State != purge.Done {
		t.Fatalf("%+v, %v", r, err)
	}
	if n := a.count(`select count(*) from inbox where purge_on > $1::date`, firstDay.AddDate(0, 0, 80)); n != 9 {
		t.Errorf("%d of 9 keys were rescheduled", n)
	}
	if a.count(`select count(*) from purge_settled where partner_id = 'acme' and toward is null and step = ''`) != 1 {
		t.Error("rescheduling did not finish")
	}
}

// Neither a long run nor a lease that was taken while the clock was wrong blocks the purge.
func TestPurgeClockChecks(t *testing.T) {
	t.Parallel()
	t.Run("a run that lasts several days is not a clock jump", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.purger.Batch = 1
		for range 4 {
			a.invoice("")
		}
		a.days(60)
		times := 0
		a.purger.Hook = func(point string) {
			if point == "committed" && times < 4 {
				times++
				a.clock.Set(a.clock.Now().AddDate(0, 0, 2))
				if err := partitions.Ensure(context.Background(), a.Pool); err != nil {
					t.Error(err)
				}
			}
		}
		r, err := a.purger.Run(t.Context(), "")
		if err != nil || r.State != purge.Done || times != 4 {
			t.Fatalf("after %d steps of two days: %+v, %v", times, r, err)
		}
		if n := a.count(`select count(*) from inbox`); n != 0 {
			t.Errorf("%d keys are left", n)
		}
	})
	t.Run("a lease that expires implausibly late is ignored", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.exec(`insert into purge_run (run_id, state, node) values ('00000000-0000-7000-8000-000000000001', 'running', 'two')`)
		a.exec(`update purge set run_id = '00000000-0000-7000-8000-000000000001', node = 'two', lease_until = now() + interval '1 minute'`)
		if _, err := a.purger.Run(t.Context(), ""); !errors.Is(err, purge.ErrElsewhere) {
			t.Fatalf("a lease of now: %v", err)
		}
		a.exec(`update purge set lease_until = now() + interval '400 days'`)
		if r, err := a.purger.Run(t.Context(), ""); err != nil || r.State != purge.Done {
			t.Fatalf("%+v, %v", r, err)
		}
	})
}

// The record of a delivered acknowledgement that has no deduplication key expires when a key would have.
func TestPurgeDeletesOrphanAcknowledgements(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	a.policy(func(p *partners.Policy) { p.Acknowledge = "folder" })
	a.invoice("")
	a.invoice("")
	a.exec(`update functional_acknowledgement set message_id = 'unb:refused' where message_id like '%R00001'`)
	a.days(39)
	a.exec(`update effect set state = 3 where event_id = (select event_id from functional_acknowledgement where message_id = 'unb:refused')`)
	if n := went(a.purge(), "sent_acknowledgements", ""); n != 0 {
		t.Fatalf("%d acknowledgements were purged within the deduplication window", n)
	}
	a.days(4)
	if n := went(a.purge(), "sent_acknowledgements", ""); n != 1 || a.count(`select count(*) from functional_acknowledgement`) != 1 {
		t.Errorf("%d acknowledgements were purged, want only the delivered one", n)
	}
}

// Extending the deduplication window does not restore purged keys. An interchange dated in the purged interval may
// have been received before, so it is not posted again.
func TestPurgedInvoiceIsNotRepostedAfterWindowIsExtended(t *testing.T) {
	t.Parallel()
	long := strings.Replace(short, "dedup_window: 40d", "dedup_window: 400d", 1)
	a := newAged(t, firstDay, long)
	text, key := a.invoice("")
	a.configure("acme", "9520001000010", short)
	a.days(90)
	a.configure("acme", "9520001000010", strings.Replace(short, "deliveries: 40d", "deliveries: 41d", 1)) // applied after the grace period has ended
	a.purge()
	if a.has(key) {
		t.Fatal("the key is there after 90 days of 40")
	}
	a.exec(`delete from document_key`) // as if the window had always been short
	a.configure("acme", "9520001000010", long)
	a.days(2)
	a.must("", text, gateway.Drift, gateway.ToldDrift, "I1")
	if n := a.posted(); n != 0 {
		t.Errorf("%d invoices were posted a second time", n)
	}
	a.invoice("")
	if n := a.posted(); n != 1 {
		t.Errorf("%d invoices of today were posted", n)
	}
}

// During the grace period of a shortened retention period, new rows are still written under the longer one.
func TestPurgeKeepsRowsWrittenDuringGracePeriod(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, strings.Replace(short, "payloads: 20d", "payloads: 200d", 1))
	a.days(1)
	a.configure("acme", "9520001000010", strings.Replace(short, "payloads: 20d", "payloads: 1d, grace: 60d", 1))
	a.invoice("")
	a.days(50)
	a.purge()
	if n := a.count(`select count(*) from payload`); n != 1 {
		t.Errorf("%d payloads within the grace", n)
	}
	a.days(50)
	a.purge()
	a.days(31)
	a.purge()
	if n := a.count(`select count(*) from payload`); n != 0 {
		t.Errorf("%d payloads remain after the grace period", n)
	}
}
