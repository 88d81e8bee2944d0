//go:build integration

package gateway_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/outbox"
)

func TestPurgeKeepsUndeliveredOriginals(t *testing.T) {
	// Not parallel: an open transaction in any database of the cluster holds back events.
	const (
		firstEvent = `(select * from outbox where type = 'document.created' order by event_id limit 1) as o`
		stream     = `insert into subscription_stream (partner_id, subscription, xid, event_id) select 'acme', 'translator', `
		delivered  = `delete from subscription_event; delete from subscription_stream; ` + stream + `pg_current_xact_id(), gen_random_uuid()`
	)
	for _, c := range []struct{ name, retention, progress string }{
		{"paused", short, `update subscription set paused_at = now()`},
		{"paused while the period is shortened", strings.Replace(short, "payloads: 20d", "payloads: 200d", 1), `update subscription set paused_at = now()`},
		{"the cursor is within the posting", short, stream + `xid, event_id from ` + firstEvent},
		{"parked", short, delivered + `; insert into subscription_event (partner_id, subscription, event_id, event_month, state)
			select 'acme', 'translator', event_id, purge_month, 2 from ` + firstEvent},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := newAged(t, firstDay, c.retention)
			spec := outbox.Spec{Name: "translator", Originals: true, From: outbox.FromBeginning, Partners: []string{"nordhafen"},
				Folder: &outbox.FolderSpec{}}
			if err := pgx.BeginFunc(t.Context(), a.Pool, func(tx pgx.Tx) error { return outbox.Put(spec, new(bool))(t.Context(), tx) }); err != nil {
				t.Fatal(err)
			}
			text := interchangeFrom("9520001000010:14", a.clock.Now().Format("060102:1504"), "R1", message{number: "N1"}, message{number: "N2"})
			if _, err := a.deliver("acme", "", text); err != nil {
				t.Fatal(err)
			}
			a.exec(c.progress)
			a.days(62)
			a.configure("acme", "9520001000010", short)
			reported := a.months(3, "keys", purge.UndeliveredOriginal)
			stored := func() [3]int {
				return [3]int{a.count(`select count(*) from inbox`), a.count(`select count(*) from payload`),
					a.count(`select count(*) from outbox where type = 'document.created'`)}
			}
			if got := stored(); got != [3]int{1, 1, 2} || reported == 0 {
				t.Fatalf("keys, payloads and events: %v; the key was reported %d times", got, reported)
			}
			if c.retention == short && a.months(1, "payloads", purge.UndeliveredOriginal) != 1 {
				t.Error("the payload was not reported")
			}
			a.exec(delivered)
			if a.months(3, "keys", ""); stored() != [3]int{} {
				t.Errorf("keys, payloads and events after the delivery: %v", stored())
			}
		})
	}
}
