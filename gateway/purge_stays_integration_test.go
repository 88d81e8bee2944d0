//go:build integration

package gateway_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/purge"
)

// What is on its way to somebody, or waits for somebody, stays until it has arrived.
func TestWhatStaysUntilItArrived(t *testing.T) {
	// Not parallel: an open transaction in any database of the cluster holds back events.
	t.Run("a key whose message is still to be processed", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.deferring()
		_, key := a.invoice("")
		if n := a.months(3, "keys", "pending"); n == 0 || !a.has(key) {
			t.Fatalf("is there: %v; reported %d times", a.has(key), n)
		}
		if a.work() == 0 {
			t.Fatal("nothing was processed after three months")
		}
		a.months(4, "keys", "")
		if a.has(key) {
			t.Error("it is there though it was processed")
		}
	})
	t.Run("a key with a message that is held as a drift of its document", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		text, _ := a.invoice("")
		other := strings.NewReplacer("R00001", "R00002", "NR00002", "NR00001", "100.00", "120.00").Replace(text)
		other = strings.Replace(other, "BGM+380+NR00002", "BGM+380+NR00001", 1)
		if _, err := a.deliver("acme", "", other); err != nil {
			t.Fatal(err)
		}
		const second = "unb:9520001000010:14:9520002000019:14:R00002"
		if n := a.months(3, "keys", "held_message"); n == 0 || !a.has(second) {
			t.Fatalf("is there: %v; reported %d times", a.has(second), n)
		}
		if a.count(`select count(*) from document`) == 0 || a.count(`select count(*) from document_key`) == 0 {
			t.Fatal("the document that it is compared with is gone, or its guard")
		}
		a.decide(gateway.KeepOriginal)
		a.months(4, "keys", "")
		if a.has(second) {
			t.Error("it is there though its drift was decided")
		}
		if a.count(`select count(*) from document`) != 0 || a.count(`select count(*) from document_key`) != 0 {
			t.Error("the document that it was compared with is there")
		}
	})
	t.Run("a key whose functional acknowledgement has not arrived, with its event", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.policy(func(p *partners.Policy) { p.Acknowledge = "folder" })
		_, key := a.invoice("")
		if a.count(`select count(*) from effect`) == 0 {
			t.Fatal("no acknowledgement is on its way")
		}
		if n := a.months(3, "keys", purge.Undelivered); n == 0 || !a.has(key) {
			t.Fatalf("is there: %v; reported %d times", a.has(key), n)
		}
		if a.count(`select count(*) from effect e join outbox o on o.partner_id = e.partner_id and o.event_id = e.event_id and o.purge_month = e.event_month`) == 0 {
			t.Fatal("the event of an acknowledgement on its way is gone")
		}
		a.exec(`update effect set state = 3`)
		a.months(4, "keys", "")
		if a.has(key) || a.count(`select count(*) from functional_acknowledgement`) != 0 || a.count(`select count(*) from outbox`) != 0 {
			t.Error("it is there though its acknowledgement arrived")
		}
	})
	for _, c := range []struct{ says, reason, open, done string }{
		{"an event whose effect is not done", "undelivered_effect",
			`insert into effect (partner_id, event_id, target, event_month, state) select partner_id, event_id, 'folder', purge_month, 5 from outbox limit 1`, `update effect set state = 3`},
		{"an event that a subscription's target refused", "undelivered_event",
			`insert into subscription_event (partner_id, subscription, event_id, event_month, state) select partner_id, 'erp', event_id, purge_month, 2 from outbox limit 1`, `delete from subscription_event`},
		{"an event that a subscription has not come to", "unread_event",
			`insert into subscription (name, spec, from_xid) values ('erp', '{}', '0')`,
			`insert into subscription_stream (partner_id, subscription, xid, event_id) values ('acme', 'erp', pg_current_xact_id(), 'ffffffff-ffff-ffff-ffff-ffffffffffff')`},
	} {
		t.Run(c.says, func(t *testing.T) {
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
				t.Errorf("%d events are there that nobody needs", n)
			}
		})
	}
	t.Run("the guard of a document whose interchange still comes", func(t *testing.T) {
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
			t.Fatalf("the key is there: %v; its guard stayed %d times", a.has(key), stayed)
		}
		a.days(41)
		a.purge()
		a.days(31)
		r := a.purge()
		if a.has(key) || a.count(`select count(*) from document_key`) != 0 {
			t.Errorf("key or guard is there though nothing came for 72 days: the key is there: %v\n%+v", a.has(key), r.Steps)
		}
	})
}
