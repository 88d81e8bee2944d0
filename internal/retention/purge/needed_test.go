package purge

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/undelivered"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

func TestBacklogIsReadOnceAndMissesNoLaterEvent(t *testing.T) {
	pool, ctx := pgtest.New(t), t.Context()
	exec := func(sql string) {
		t.Helper()
		if _, err := pool.Exec(ctx, sql); err != nil {
			t.Fatal(err)
		}
	}
	event := func(document string) string {
		return `insert into outbox (partner_id, event_id, purge_month, kind, type, subject, body)
			values ('acme', gen_random_uuid(), '2024-01-01', 'event', 'document.created', '` + document + `',
				jsonb_build_object('document_id', '` + document + `'))`
	}
	r := &run{rules: rules{&partners.Retentions{}}}
	expect := func(want string) {
		t.Helper()
		var items []outbox.Key
		for _, id := range []string{"a", "b", "c", "d", "e"} {
			items = append(items, outbox.Key{Partner: "acme", ID: id})
		}
		reasons, err := r.neededAmong(ctx, pool, &r.documentBacklog, undelivered.DocumentsSince, items)
		var got []string
		for k := range maps.Keys(reasons) {
			got = append(got, k.ID)
		}
		slices.Sort(got)
		if err != nil || strings.Join(got, "") != want {
			t.Fatalf("the needed documents are %v, want %s: %v", got, want, err)
		}
	}
	exec(event("a"))
	exec(event("b"))
	exec(`insert into subscription (name, spec, from_xid) values ('erp', '{"types": ["*"]}', '0');
		insert into subscription_stream (partner_id, subscription, xid, event_id)
		select partner_id, 'erp', xid, event_id from outbox where subject = 'b'`)
	exec(event("c"))
	wait.Until(t, "no older transaction is open", func() (ended bool) {
		err := pool.QueryRow(ctx, `select max(xid) < pg_snapshot_xmin(pg_current_snapshot()) from outbox`).Scan(&ended)
		return err == nil && ended
	})
	open, err := pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer open.Rollback(ctx)
	if _, err := open.Exec(ctx, event("d")); err != nil {
		t.Fatal(err)
	}
	expect("c")

	// No event really changes. This would show a second reading of the backlog.
	exec(`update outbox set body = '{"document_id": "e"}' where subject = 'c'`)
	expect("c")
	exec(`update outbox set body = '{"document_id": "c"}' where subject = 'c'`)

	if err := open.Commit(ctx); err != nil {
		t.Fatal(err)
	}
	expect("cd")
	exec(`insert into subscription_event (partner_id, subscription, event_id, event_month, state)
		select partner_id, 'erp', event_id, purge_month, 1 from outbox where subject = 'b'`) // a resend
	expect("bcd")
	exec(`insert into subscription (name, spec, from_xid) values ('new', '{"types": ["*"]}', '0')`)
	expect("abcd")
}
