//go:build integration && linux

package postgres_test

import (
	"net/http"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// loadForeignEvents inserts events as a dump from a cluster with a far higher transaction counter does. They span more
// transactions than this cluster has run.
const loadForeignEvents = `
	insert into outbox (partner_id, event_id, purge_month, kind, type, subject, body, xid)
	select 'former', gen_random_uuid(), '9999-01-01', 'event', 'drift.decided', n, '{}', (1000000 + n)::text::xid8
	from generate_series(1, pg_current_xact_id()::text::bigint + 5000) as n`

// wantRenumbered checks that the foreign events have kept their order, and precede those of the partner acme.
func wantRenumbered(t *testing.T, direct *pgxpool.Pool) {
	t.Helper()
	if !query[bool](t, direct, `
		with feed as (select partner_id, subject, row_number() over (order by xid, event_id) as position from outbox)
		select bool_and(partner_id = 'acme' or subject = position::text) and bool_or(partner_id = 'acme') from feed`) {
		t.Error("the events are out of order")
	}
	if !query[bool](t, direct, `select held_since is not null and renumbered_at is not null from outgoing`) {
		t.Error("the restore was not recorded")
	}
}

func TestEventsAreRenumberedThroughAPooler(t *testing.T) {
	t.Parallel()
	server, _ := pgtest.Server(t)
	direct := pgtest.Pool(t, server.URL())
	execute(t, direct, loadForeignEvents)
	newGateway(t, startPgBouncer(t, server.URL(), "transaction")).serve().deliver(invoice("RE1"), http.StatusCreated)
	wantRenumbered(t, direct)
}

func TestARunningGatewayRenumbersEventsBeforeItUsesANewConnection(t *testing.T) {
	t.Parallel()
	server, _ := pgtest.Server(t)
	direct := pgtest.Pool(t, server.URL())
	g := newGateway(t, server.URL()).serve()

	// The lock keeps a new connection from completing its check before the events are there.
	execute(t, direct, `lock table outgoing;`+loadForeignEvents+`;
		select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'edigw' and pid <> pg_backend_pid()`)
	g.deliver(invoice("RE1"), http.StatusCreated)
	wantRenumbered(t, direct)
}
