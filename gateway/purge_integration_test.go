//go:build integration

package gateway_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/purge"
)

// What stays whose day has passed, and goes when the reason is gone.
func TestWhatStays(t *testing.T) {
	t.Parallel()
	gone := func(t *testing.T, a *aged, key string) {
		t.Helper()
		for range 4 { // looked at again by and by
			a.days(31)
			a.purge()
		}
		if row, payload, n := a.keeps(key); row || payload || n != 0 {
			t.Fatalf("row %v, payload %v and %d deliveries are there though nothing keeps them", row, payload, n)
		}
	}
	kept := func(t *testing.T, a *aged, key, reason string, payload bool) {
		t.Helper()
		seen := int64(0)
		for range 4 {
			a.days(31)
			seen += went(a.purge(), "keys", reason)
		}
		row, has, _ := a.keeps(key)
		if !row || payload && !has || seen == 0 {
			t.Fatalf("row %v, payload %v; the report says %d times that it stays by %s", row, has, seen, reason)
		}
	}
	t.Run("a message that a person holds stays with its payload and its deliveries", func(t *testing.T) {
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
	t.Run("all of a partner under legal hold stays, what came before it too", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("t1")
		a.configure("acme", "9520001000010", short[:len(short)-1]+", legal_hold: true}")
		_, later := a.invoice("t2")
		kept(t, a, key, "legal_hold", true)
		for _, table := range []string{"payload", "acknowledgement", "delivery", "outbox", "document"} {
			if n := a.count(`select count(*) from ` + table); n < 2 {
				t.Errorf("%d rows of %s are there of two invoices", n, table)
			}
		}
		a.configure("acme", "9520001000010", short)
		if _, err := a.Release(t.Context()); err != nil {
			t.Fatal(err)
		}
		gone(t, a, key)
		gone(t, a, later)
	})
	t.Run("an open drift stays, with both payloads", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		text, key := a.invoice("")
		other := strings.Replace(text, "MOA+79:100.00", "MOA+79:120.00", 1)
		if _, err := a.deliver("acme", "", other); err != nil {
			t.Fatal(err)
		}
		kept(t, a, key, "open_drift", false)
		if n := a.count(`select count(*) from payload`); n == 0 {
			t.Error("the payload of an open drift is gone")
		}
		a.decide(gateway.KeepOriginal)
		gone(t, a, key)
	})
	t.Run("a dead message stays until it is discarded", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.fail = func(string) bool { return true }
		_, key := a.invoice("")
		kept(t, a, key, "dead_message", true)
	})
}

func TestWindowsInForce(t *testing.T) {
	t.Parallel()
	long := `retention: {dedup_window: 100d, retry_window: 10d, payloads: 90d, acknowledgements: 90d, deliveries: 100d}`
	t.Run("a longer window keeps what is here at once", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("t1")
		a.days(19)
		a.configure("acme", "9520001000010", long)
		a.days(60)
		a.purge()
		if row, payload, n := a.keeps(key); !row || !payload || n == 0 {
			t.Fatalf("after 79 days of 90 and 100 the row is there: %v, the payload: %v, deliveries: %d", row, payload, n)
		}
		a.days(23)
		a.purge()
		if a.has(key) {
			t.Error("a key of 100 days is there after 102")
		}
	})
	t.Run("a shorter one after its grace", func(t *testing.T) {
		a := newAged(t, firstDay, long)
		_, key := a.invoice("t1")
		a.days(60)
		a.configure("acme", "9520001000010", short)
		a.days(6)
		a.purge()
		if row, payload, _ := a.keeps(key); !row || !payload {
			t.Fatal("what was to be kept for 90 days went within the grace of a change")
		}
		a.days(2)
		r := a.purge()
		if row, payload, _ := a.keeps(key); row || payload {
			t.Fatalf("it is there after the grace: %+v", r.Steps)
		}
	})
	t.Run("twice changed within the grace, nothing goes before the longest", func(t *testing.T) {
		a := newAged(t, firstDay, long)
		_, key := a.invoice("t1")
		a.days(60)
		a.configure("acme", "9520001000010", short)
		a.days(4)
		a.configure("acme", "9520001000010", strings.Replace(short, "40d", "41d", 1))
		a.days(2)
		a.purge()
		if !a.has(key) {
			t.Fatal("a key went six days after its window was made shorter, of seven")
		}
	})
	t.Run("a stored window that is not understood refuses the purge", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("t1")
		a.days(60)
		for _, set := range []string{`"embargo": "10d"`, `"dedup_window": "10 fortnights"`} {
			if _, err := a.Pool.Exec(t.Context(), `update partner_revision set spec = jsonb_set(spec, '{retention}', (spec->'retention') || $1::jsonb)`, "{"+set+"}"); err != nil {
				t.Fatal(err)
			}
			r, err := a.purger.Run(t.Context(), "")
			if err != nil || r.State != purge.Refused || !strings.Contains(r.Reason, "acme") || !a.has(key) {
				t.Fatalf("%+v, %v", r, err)
			}
		}
	})
}
