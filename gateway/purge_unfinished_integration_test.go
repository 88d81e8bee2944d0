//go:build integration

package gateway_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/partners"
)

// Expired data is kept while it awaits processing, review or outbound delivery, and is purged afterwards.
func TestPurgeKeepsDataUntilWorkIsFinished(t *testing.T) {
	// Not parallel: an open transaction in any database of the cluster holds back events.
	t.Run("a key is kept until its deferred message is processed", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.deferring()
		_, key := a.invoice("")
		if n := a.months(3, "keys", "pending"); n == 0 || !a.has(key) {
			t.Fatalf("key exists: %v; reported %d times", a.has(key), n)
		}
		if a.work() == 0 {
			t.Fatal("nothing was processed after three months")
		}
		a.months(4, "keys", "")
		if a.has(key) {
			t.Error("the key remains after processing")
		}
	})
	t.Run("a key and the original document are kept until the held message is resolved", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		text, _ := a.invoice("")
		other := strings.NewReplacer("R00001", "R00002", "NR00002", "NR00001", "100.00", "120.00").Replace(text)
		other = strings.Replace(other, "BGM+380+NR00002", "BGM+380+NR00001", 1)
		if _, err := a.deliver("acme", "", other); err != nil {
			t.Fatal(err)
		}
		const second = "unb:9520001000010:14:9520002000019:14:R00002"
		if n := a.months(3, "keys", "held_message"); n == 0 || !a.has(second) {
			t.Fatalf("key exists: %v; reported %d times", a.has(second), n)
		}
		if a.count(`select count(*) from document`) == 0 || a.count(`select count(*) from document_key`) == 0 {
			t.Fatal("the original document or its document key was purged")
		}
		a.decide(gateway.KeepOriginal)
		a.months(4, "keys", "")
		if a.has(second) {
			t.Error("the key remains after the drift was resolved")
		}
		if a.count(`select count(*) from document`) != 0 || a.count(`select count(*) from document_key`) != 0 {
			t.Error("the original document or its document key remains")
		}
	})
	t.Run("a key and its event are kept until the functional acknowledgement is delivered", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.policy(func(p *partners.Policy) { p.Acknowledge = "folder" })
		_, key := a.invoice("")
		if a.count(`select count(*) from effect`) == 0 {
			t.Fatal("no acknowledgement was queued")
		}
		if n := a.months(3, "keys", purge.Undelivered); n == 0 || !a.has(key) {
			t.Fatalf("key exists: %v; reported %d times", a.has(key), n)
		}
		if a.count(`select count(*) from effect e join outbox o on o.partner_id = e.partner_id and o.event_id = e.event_id and o.purge_month = e.event_month`) == 0 {
			t.Fatal("the event of an undelivered acknowledgement was purged")
		}
		a.exec(`update effect set state = 3`)
		a.months(4, "keys", "")
		if a.has(key) || a.count(`select count(*) from functional_acknowledgement`) != 0 || a.count(`select count(*) from outbox`) != 0 {
			t.Error("data remains after the acknowledgement was delivered")
		}
	})
	for _, c := range []struct{ name, reason, open, done string }{
		{"an event is kept until its outbound task is done", "undelivered_effect",
			`insert into effect (partner_id, event_id, target, event_month, state) select partner_id, event_id, 'folder', purge_month, 5 from outbox limit 1`, `update effect set state = 3`},
		{"an event is kept while it is parked", "undelivered_event",
			`insert into subscription_event (partner_id, subscription, event_id, event_month, state) select partner_id, 'erp', event_id, purge_month, 2 from outbox limit 1`, `delete from subscription_event`},
		{"an event is kept until every subscription has read it", "unread_event",
			`insert into subscription (name, spec, from_xid) values ('erp', '{}', '0')`,
			`insert into subscription_stream (partner_id, subscription, xid, event_id) values ('acme', 'erp', pg_current_xact_id(), 'ffffffff-ffff-ffff-ffff-ffffffffffff')`},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := newAged(t, firstDay, short)
			a.invoice("")
			if a.count(`select count(*) from outbox`) == 0 {
				t.Fatal("there is no event")
			}
			a.exec(c.open)
			if n := a.months(4, "events", c.reason); n == 0 || a.count(`select count(*) from outbox`) == 0 {
				t.Fatalf("%d events; reported %d times", a.count(`select count(*) from outbox`), n)
			}
			a.exec(c.done)
			a.months(2, "events", "")
			if n := a.count(`select count(*) from outbox`); n != 0 {
				t.Errorf("%d delivered events remain", n)
			}
		})
	}
	t.Run("a document key is kept while its interchange is still being resent", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		text, key := a.invoice("")
		stayed := int64(0)
		for range 4 {
			a.days(30)
			if _, err := a.deliver("acme", "", text); err != nil {
				t.Fatal(err)
			}
			a.Later.Flush(t.Context())
			stayed += went(a.purge(), "guards", purge.KeyStands)
		}
		if !a.has(key) || stayed == 0 || a.count(`select count(*) from document_key`) != 1 {
			t.Fatalf("key exists: %v; its document key was kept %d times", a.has(key), stayed)
		}
		a.days(41)
		a.purge()
		a.days(31)
		r := a.purge()
		if a.has(key) || a.count(`select count(*) from document_key`) != 0 {
			t.Errorf("a key remains 72 days after the last delivery; deduplication key exists: %v\n%+v", a.has(key), r.Steps)
		}
	})
}
