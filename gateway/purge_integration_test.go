//go:build integration

package gateway_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/retention/purge"
)

// Expired data is kept while it has a hold, and is purged after the hold ends.
func TestPurgeKeepsExpiredDataOnHold(t *testing.T) {
	t.Parallel()
	gone := func(t *testing.T, a *aged, key string) {
		t.Helper()
		for range 4 { // a kept key is examined again only on a later date
			a.days(31)
			a.purge()
		}
		if row, payload, n := a.keeps(key); row || payload || n != 0 {
			t.Fatalf("row %v, payload %v and %d deliveries remain without a hold", row, payload, n)
		}
	}
	kept := func(t *testing.T, a *aged, key, reason string, payload bool) {
		t.Helper()
		seen := a.months(4, "keys", reason)
		row, has, _ := a.keeps(key)
		if !row || payload && !has || seen == 0 {
			t.Fatalf("row %v, payload %v; reported %d times as kept for %s", row, has, seen, reason)
		}
	}
	t.Run("a legal hold on a message keeps its key, payload and deliveries until released", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("t1")
		a.legally(key, true)
		kept(t, a, key, "legal_hold", true)
		if _, _, n := a.keeps(key); n == 0 {
			t.Error("its deliveries are gone")
		}
		a.legally(key, false)
		if _, err := a.Release(t.Context()); err != nil {
			t.Fatal(err)
		}
		gone(t, a, key)
	})
	t.Run("a legal hold on a partner keeps earlier and later data until released", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("t1")
		a.configure("acme", "9520001000010", short[:len(short)-1]+", legal_hold: true}\nlegal_hold_reason: audit")
		_, later := a.invoice("t2")
		kept(t, a, key, "legal_hold", true)
		for _, table := range []string{"payload", "acknowledgement", "delivery", "outbox", "document"} {
			if n := a.count(`select count(*) from ` + table); n < 2 {
				t.Errorf("%d rows of %s are there of two invoices", n, table)
			}
		}
		a.configure("acme", "9520001000010", short[:len(short)-1]+", legal_hold: false}")
		if _, err := a.Release(t.Context()); err != nil {
			t.Fatal(err)
		}
		gone(t, a, key)
		gone(t, a, later)
	})
	t.Run("an open drift keeps its key and a payload until resolved", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		text, key := a.invoice("")
		a.drifts(text)
		kept(t, a, key, "open_drift", false)
		if n := a.count(`select count(*) from payload`); n == 0 {
			t.Error("the payload of an open drift is gone")
		}
		a.decide(gateway.KeepOriginal)
		gone(t, a, key)
	})
	t.Run("a dead message keeps its key and payload", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.fail = func(string) bool { return true }
		_, key := a.invoice("")
		kept(t, a, key, "dead_message", true)
	})
}

func TestPurgeAppliesRetentionChanges(t *testing.T) {
	t.Parallel()
	long := `retention: {dedup_window: 100d, retry_window: 10d, payloads: 90d, acknowledgements: 90d, deliveries: 100d}`
	t.Run("a longer period applies to existing data immediately", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("t1")
		a.days(19)
		a.configure("acme", "9520001000010", long)
		a.days(60)
		a.purge()
		if row, payload, n := a.keeps(key); !row || !payload || n == 0 {
			t.Fatalf("after 79 days of 90 and 100 key exists: %v, the payload: %v, deliveries: %d", row, payload, n)
		}
		a.days(23)
		a.purge()
		if a.has(key) {
			t.Error("a key with a 100-day window remains on day 102")
		}
	})
	t.Run("a shorter period applies after the grace period", func(t *testing.T) {
		a := newAged(t, firstDay, long)
		_, key := a.invoice("t1")
		a.days(60)
		a.configure("acme", "9520001000010", short)
		a.days(6)
		a.purge()
		if row, payload, _ := a.keeps(key); !row || !payload {
			t.Fatal("data was purged during the grace period")
		}
		a.days(2)
		r := a.purge()
		if row, payload, _ := a.keeps(key); row || payload {
			t.Fatalf("data remains after the grace period: %+v", r.Steps)
		}
	})
	t.Run("a second change does not end the first grace period early", func(t *testing.T) {
		a := newAged(t, firstDay, long)
		_, key := a.invoice("t1")
		a.days(60)
		a.configure("acme", "9520001000010", short)
		a.days(4)
		a.configure("acme", "9520001000010", strings.Replace(short, "40d", "41d", 1))
		a.days(2)
		a.purge()
		if !a.has(key) {
			t.Fatal("the key was purged on day 6 of a 7-day grace period")
		}
	})
	t.Run("an unrecognised stored retention setting blocks the purge", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("t1")
		a.days(60)
		for _, set := range []string{`"embargo": "10d"`, `"dedup_window": "10 fortnights"`} {
			if _, err := a.Pool.Exec(t.Context(), `with changed as (update configuration set changed_at = now())
				update partner_revision set spec = jsonb_set(spec, '{retention}', (spec->'retention') || $1::jsonb)`, "{"+set+"}"); err != nil {
				t.Fatal(err)
			}
			r, err := a.purger.Run(t.Context(), "")
			if err != nil || r.State != purge.Refused || !strings.Contains(r.Reason, "acme") || !a.has(key) {
				t.Fatalf("%+v, %v", r, err)
			}
		}
	})
}
