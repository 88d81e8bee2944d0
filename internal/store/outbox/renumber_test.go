package outbox_test

import (
	"errors"
	"fmt"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// farAhead is added to a transaction ID to place it beyond the counter of the test's cluster.
const farAhead = 1_000_000

// copyOutgoing rewrites the row in outgoing, as a restore does.
const copyOutgoing = `update outgoing set reason = reason`

// restoreWithCounterAt rewrites the events and subscriptions as a restore does, into a cluster whose counter lies just
// before the transaction xid.
func (p *streamRig) restoreWithCounterAt(xid uint64) {
	p.t.Helper()
	for table, column := range map[string]string{"outbox": "xid", "subscription": "from_xid", "subscription_stream": "xid"} {
		p.exec(fmt.Sprintf(`update %[1]s set %[2]s = case when %[2]s < $1 then %[2]s else (%[2]s::text::bigint + %[3]d)::text::xid8 end`,
			table, column, farAhead), xid)
	}
}

// number returns the result of a query for one transaction ID.
func (p *streamRig) number(sql string) (xid uint64) {
	p.t.Helper()
	if err := p.pool.QueryRow(p.t.Context(), sql).Scan(&xid); err != nil {
		p.t.Fatal(err)
	}
	return xid
}

func (p *streamRig) nextXID() uint64 { return p.number(`select pg_current_xact_id()`) }

// awaitReadable waits until no open transaction of the server withholds an event.
func (p *streamRig) awaitReadable() {
	p.t.Helper()
	xid := p.nextXID()
	wait.Until(p.t, "the events are readable", func() bool { return p.number(`select pg_snapshot_xmin(pg_current_snapshot())`) > xid })
}

// resumeAfterRestore detects the restore and resumes outbound delivery.
func (p *streamRig) resumeAfterRestore() {
	p.t.Helper()
	if !p.detectsRestore() {
		p.t.Fatal("the restore was not detected")
	}
	p.must(func(tx pgx.Tx) error { return outbox.ConfirmTx(p.t.Context(), tx, "p. admin") })
	p.awaitReadable()
}

func (p *streamRig) readFeed(after outbox.Place, limit int) (outbox.FeedPage, error) {
	return outbox.Feed{Pool: p.pool}.Read(p.t.Context(), outbox.FeedFilter{Types: outbox.Types, After: after, Limit: limit})
}

// wantFeed checks the subjects of the events after a cursor, and returns the next cursor.
func (p *streamRig) wantFeed(after outbox.Place, want ...string) outbox.Place {
	p.t.Helper()
	p.awaitReadable()
	page, err := p.readFeed(after, 100)
	if err != nil {
		p.t.Fatal(err)
	}
	var got []string
	for _, r := range page.Events {
		got = append(got, r.Subject)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		p.t.Fatalf("the feed (-want +got):\n%s", diff)
	}
	return page.Next
}

func TestRestoreKeepsAReleaseBeforeItsRejection(t *testing.T) {
	p := newStreamRig(t, webhookSpec(func(s *outbox.Spec) { s.Types = []string{"document.*", "payment.*"} }))
	p.write("acme", "before the subscription")
	p.startNow()
	p.write("acme", "invoice")
	p.awaitReadable()
	p.run()
	write(t, p.pool, "acme", outbox.PaymentReleased, "released")
	counter := p.nextXID()
	write(t, p.pool, "acme", outbox.PaymentRejected, "rejected")

	p.restoreWithCounterAt(counter)
	p.resumeAfterRestore()
	p.run()
	p.wantArrived("acme invoice", "acme released", "acme rejected")
	p.wantFeed(outbox.Place{}, "before the subscription", "invoice", "released", "rejected")
}

func TestRestoreKeepsTheEventsOfAPartnerWithoutAStream(t *testing.T) {
	for name, c := range map[string]struct{ pause, resume outbox.Change }{
		"the subscription is paused":  {outbox.Pause("erp", "", "p. admin", "not ready"), outbox.Resume("erp", "")},
		"outbound delivery is paused": {outbox.HoldAll("p. admin", "not ready"), outbox.All()},
	} {
		t.Run(name, func(t *testing.T) {
			p := newStreamRig(t, webhookSpec())
			p.write("acme", "before the subscription")
			p.startNow()
			p.must(func(tx pgx.Tx) error { return c.pause(t.Context(), tx) })
			counter := p.nextXID()
			p.write("acme", "invoice")

			p.restoreWithCounterAt(counter)
			p.resumeAfterRestore()
			p.must(func(tx pgx.Tx) error { return c.resume(t.Context(), tx) })
			p.run()
			p.wantArrived("acme invoice")
		})
	}
}

// Logical replication applies each event in a transaction of the subscriber, whose counter may lead or lag.
func TestMoveRepeatsNothingWhicheverCounterLeads(t *testing.T) {
	const ahead, equal, behind = +1, 0, -1 // an event's ID, compared with that of the transaction that applies it
	for _, leads := range [][]int{{ahead, behind}, {ahead, equal}, {behind, ahead}, {ahead, behind, equal, ahead, behind}} {
		t.Run(fmt.Sprint(leads), func(t *testing.T) {
			p := newStreamRig(t, webhookSpec())
			p.detectsRestore() // records the origin
			var want []string
			for i := range leads {
				p.write("acme", fmt.Sprint(i))
				want = append(want, fmt.Sprint("acme ", i))
			}
			p.awaitReadable()
			p.run()
			for i, lead := range leads {
				apply, err := p.pool.Begin(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				var xid uint64
				if lead == behind {
					xid = p.nextXID()
				}
				var own uint64
				if err := apply.QueryRow(t.Context(), `select pg_current_xact_id()`).Scan(&own); err != nil {
					t.Fatal(err)
				}
				switch lead {
				case ahead:
					xid = p.nextXID()
				case equal:
					xid = own
				}
				_, err = apply.Exec(t.Context(), `update outbox set xid = $1 where subject = $2`, xid, fmt.Sprint(i))
				if err := errors.Join(err, apply.Commit(t.Context())); err != nil {
					t.Fatal(err)
				}
			}
			p.exec(`update subscription_stream t set xid = o.xid from outbox o where o.event_id = t.event_id;
				update outgoing set reason = reason`)

			p.resumeAfterRestore()
			if p.number(`select min(xid::text::bigint)::text::xid8 from outbox`) > 10 {
				t.Fatal("the events were not renumbered")
			}
			p.write("acme", "new")
			p.awaitReadable()
			p.run()
			p.wantArrived(append(want, "acme new")...)
		})
	}
}

// Behind a pooler, a gateway keeps its connections, and writes events until its next check.
func TestEventsWrittenBeforeARestoreIsDetectedArriveOnce(t *testing.T) {
	for name, meanwhile := range map[string]func(*streamRig){
		"nothing else happens": func(*streamRig) {},
		"a checkpoint pauses delivery": func(p *streamRig) {
			p.must(func(tx pgx.Tx) error { return outbox.HoldTx(p.t.Context(), tx, "", "commits were lost") })
		},
		"an operator resumes delivery": func(p *streamRig) {
			p.must(func(tx pgx.Tx) error { return outbox.ConfirmTx(p.t.Context(), tx, "p. admin") })
		},
		"the events have been purged": func(p *streamRig) { p.exec(`delete from outbox`) },
		"the feed has no index yet": func(p *streamRig) {
			p.exec(`drop index outbox_feed; create index outbox_feed on only outbox (xid, event_id)`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newStreamRig(t, webhookSpec())
			p.detectsRestore() // records the origin
			counter := p.nextXID()
			p.write("acme", "1")
			p.awaitReadable()
			p.run()

			p.restoreWithCounterAt(counter)
			p.exec(copyOutgoing)
			meanwhile(p)
			p.write("acme", "2")
			p.write("acme", "3")
			p.resumeAfterRestore()
			p.write("acme", "4")
			p.awaitReadable()
			p.run()
			p.wantArrived("acme 1", "acme 2", "acme 3", "acme 4")
		})
	}
}

func TestEventsKeepTheirTransactionIDUnlessAPositionIsAhead(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore() // records the origin
	p.exec(copyOutgoing)
	p.must(func(tx pgx.Tx) error {
		write(t, tx, "acme", outbox.DocumentCreated, "1")
		write(t, tx, "acme", outbox.DocumentCreated, "2")
		p.write("acme", "a later transaction commits first")
		write(t, tx, "acme", outbox.DocumentCreated, "3")
		return nil
	})
	if n := p.number(`select count(*) from outbox where xid::xid = xmin and xid < pg_current_xact_id()`); n != 4 {
		t.Errorf("%d events have the ID of their transaction, want 4", n)
	}
}

func TestFeedCursorFollowsItsEventThroughARestore(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore() // records the origin
	p.write("acme", "1")
	first := p.wantFeed(outbox.Place{}, "1")
	p.write("bolt", "2")
	second := p.wantFeed(first, "2")
	counter := p.nextXID()
	p.write("acme", "3")
	// The backup lacks this event, whose transaction began before that of event 3 and committed after the dump.
	lost := outbox.Place{XID: counter, ID: newID()}

	p.restoreWithCounterAt(counter)
	p.exec(copyOutgoing)
	p.write("bolt", "4")
	p.must(func(tx pgx.Tx) error {
		return pgx.BeginFunc(t.Context(), tx, func(savepoint pgx.Tx) error {
			write(t, savepoint, "bolt", outbox.DocumentCreated, "5")
			return nil
		})
	})
	if next := p.wantFeed(second); next != second {
		t.Errorf("before the renumbering, the cursor moved from %v to %v", second, next)
	}
	p.resumeAfterRestore()
	p.wantFeed(first, "2", "3", "4", "5")
	p.wantFeed(second, "3", "4", "5")

	p.exec(`delete from outbox where subject in ('4', '5')`)
	if _, err := p.readFeed(lost, 1); !errors.Is(err, outbox.ErrAhead) {
		t.Errorf("the cursor of a lost event: %v, want ErrAhead", err)
	}
	page, err := p.readFeed(outbox.Place{}, 1)
	if err != nil {
		t.Fatal(err)
	}
	p.exec(`delete from outbox where subject = '1'`) // as the purge does
	p.wantFeed(page.Next, "2", "3")
}

func TestRestoreRenumbersEveryPosition(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore() // writes the marker
	p.write("acme", "1", "2", "3")
	p.exec(`update outbox set xid = (subject::bigint + $1)::text::xid8`, farAhead)
	p.exec(fmt.Sprintf(`
		update subscription set from_xid = %[1]s;
		delete from payment_start;
		insert into subscription_stream (partner_id, subscription, xid, event_id) values ('acme', 'erp', %[1]s, %[2]s);
		insert into outbox_purged values ('acme', 'document.created', %[1]s, %[2]s, 1);
		insert into match_cursor (partner_id, xid, event_id, written_xid, marker_id) values ('acme', '9', %[2]s, %[3]s);
		insert into payment_cursor (partner_id, xid, event_id, written_xid, marker_id) values ('acme', '9', %[2]s, %[3]s);
		insert into erp_advice_cursor (partner_id, xid, event_id, written_xid, marker_id) values ('acme', '9', %[2]s, %[3]s);
		insert into payment_start (began_at, xid, written_xid, marker_id) values (now(), '9', %[3]s);
		insert into report_cursor (counted_to, seen_xid) values (now(), %[1]s);
		insert into payment (partner_id, document_id, document_key, number, supplier, currency, received_at, since, xid)
		values ('acme', %[2]s, %[2]s, 'A', '', 'EUR', now(), now(), %[1]s)`,
		"'"+strconv.Itoa(farAhead+2)+"'", "gen_random_uuid()", "pg_current_xact_id()::xid, restore_marker_id()"))
	cursorTables, err := pgrows.All(t.Context(), p.pool, pgx.RowTo[string], `
		select attrelid::regclass::text from pg_attribute where attname = 'marker_id'`)
	if err != nil || len(cursorTables) == 0 {
		t.Fatal(cursorTables, err)
	}
	wantValidCursors := func(want uint64) {
		t.Helper()
		for _, table := range cursorTables {
			if got := p.number(`select count(*) from ` + table + ` where ` + projection.ValidCursor); got != want {
				t.Errorf("%s has %d valid rows, want %d; a new table needs an entry in discardedCursors and a row in this test", table, got, want)
			}
		}
	}
	wantValidCursors(1) // as if a running gateway had written them since the restore
	p.resumeAfterRestore()
	wantValidCursors(0)

	want := p.number(`select xid from outbox where subject = '2'`)
	if want >= p.nextXID() {
		t.Fatalf("the event has the number %d, which is ahead of the cluster", want)
	}
	// The ID in match_change only makes its key unique.
	queries, err := pgrows.All(t.Context(), p.pool, pgx.RowTo[string], `
		select format('select coalesce(max(%I), ''0'') from %I', attname, relname)
		from pg_attribute join pg_class c on c.oid = attrelid
		where atttypid = 'xid8'::regtype and relkind in ('r', 'p') and not relispartition
			and relname not in ('outbox', 'match_change') and relname <> all ($1)`, cursorTables)
	if err != nil || len(queries) == 0 {
		t.Fatal(queries, err)
	}
	for _, sql := range queries {
		if got := p.number(sql); got != want {
			t.Errorf("%s: %d, want %d; a new position needs an entry in positionColumns and a row in this test", sql, got, want)
		}
	}
}

func TestRestoreOfMoreTransactionsThanTheClusterHasRun(t *testing.T) {
	server, _ := pgtest.Server(t) // the shared server's counter depends on the other tests
	p := &streamRig{t: t, pool: pgtest.Pool(t, server.URL())}
	p.detectsRestore() // records the origin
	p.exec(copyOutgoing)
	count := p.nextXID() + 500
	p.exec(`
		insert into outbox (partner_id, event_id, purge_month, kind, type, subject, body, xid)
		select 'acme', gen_random_uuid(), '2027-01-01', 'event', 'document.created', n, '{}', (7 * n + $2)::text::xid8
		from generate_series(1, $1::bigint) as n`, count, farAhead)

	// This transaction's ID lies among the new numbers, and it writes its event only after the counter has passed them.
	early, err := p.pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer early.Rollback(t.Context())
	if _, err := early.Exec(t.Context(), `select pg_current_xact_id()`); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() {
		_, err := outbox.Outgoing{Pool: p.pool}.Look(t.Context())
		done <- err
	}()
	wait.Until(t, "the counter has advanced", func() bool {
		return len(done) > 0 || p.number(`select pg_snapshot_xmax(pg_current_snapshot())`) > count
	})
	write(t, early, "acme", outbox.DocumentCreated, fmt.Sprint(count+1))
	if err := errors.Join(early.Commit(t.Context()), wait.Receive(t, "the renumbering", done)); err != nil {
		t.Fatal(err)
	}
	p.write("acme", fmt.Sprint(count+2))

	p.awaitReadable()
	page, err := p.readFeed(outbox.Place{}, int(count)+10)
	if err != nil || len(page.Events) != int(count)+2 {
		t.Fatalf("%d events, want %d: %v", len(page.Events), count+2, err)
	}
	for i, r := range page.Events {
		if r.Subject != strconv.Itoa(i+1) {
			t.Fatalf("event %s is at position %d", r.Subject, i+1)
		}
	}
}
