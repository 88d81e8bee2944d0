//go:build integration

package migrations_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestReplicationSurvivesANewPartitionAfterTheAdvice(t *testing.T) {
	t.Parallel()
	settings := map[string]string{"wal_level": "logical", "max_wal_senders": "10", "wal_retrieve_retry_interval": "20ms"}
	urls := databasesOn(t, settings, "publisher", "subscriber")
	publisher, subscriber := pgtest.Pool(t, urls[0]), pgtest.Pool(t, urls[1])
	migrateBefore(t, publisher, "1")
	migrateBefore(t, subscriber, "1")
	mustExec(t, publisher, "create publication everything for all tables", "select pg_create_logical_replication_slot('erp', 'pgoutput')")
	mustExec(t, subscriber, fmt.Sprintf(
		"create subscription erp connection '%s' publication everything with (create_slot = false, copy_data = false)", urls[0]))

	_, remedy := preflight(t, publisher)
	here, there, ok := strings.Cut(remedy, "on every subscriber")
	if !ok {
		t.Fatalf("got %q", remedy)
	}
	mustExec(t, publisher, sqlIn(here)...)
	mustExec(t, subscriber, sqlIn(strings.Replace(there, "NAME", "erp", 1))...)
	if blocking, other := preflight(t, publisher); blocking+other != "" {
		t.Errorf("after the remedy: got %s%s", blocking, other)
	}

	// The restore marker has no key, and its row is deleted by the second write to outgoing.
	mustExec(t, publisher,
		`insert into outgoing (database_oid, table_oid, row_xid) values (1, 1, pg_current_xact_id()::xid)`,
		`update outgoing set row_xid = pg_current_xact_id()::xid`,
		`create table outbox_203001 partition of outbox for values from ('2030-01-01') to ('2030-02-01')`,
		`insert into outbox (partner_id, event_id, purge_month, kind, type, body)
			values ('acme', gen_random_uuid(), '2030-01-01', 'event', 'document.created', '{}')`)
	wait.Until(t, "the event arrives", func() bool { return holds(t, subscriber, "exists (select from outbox)") })
	if !holds(t, subscriber, "(select count(*) from restore_marker) = 1 and restore_marker_id() is null") {
		t.Error("the subscriber does not count as a copy")
	}
}
