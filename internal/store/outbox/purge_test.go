package outbox_test

import (
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// NeededIn has 300 ms under the lock that drops a partition. If it scanned the partition, a large one could never be
// dropped.
func TestNeededInDoesNotScanThePartition(t *testing.T) {
	pool, ctx := pgtest.New(t), t.Context()
	if _, err := pool.Exec(ctx, `
		create table outbox_202401 partition of outbox for values from ('2024-01-01') to ('2024-02-01');
		insert into outbox (partner_id, event_id, purge_month, kind, type, body)
		select 'p' || n % 4, gen_random_uuid(), '2024-01-01', 'event', 'message.received', '{}' from generate_series(1, 20000) as n;
		insert into effect (partner_id, event_id, target, event_month, state) select partner_id, event_id, 'folder', purge_month, 4 from outbox limit 3;
		analyze outbox, effect`); err != nil {
		t.Fatal(err)
	}
	for _, before := range []string{
		`set local enable_seqscan = on`,
		`set local enable_seqscan = off`,
		`insert into subscription (name, spec, from_xid) values ('erp', '{}', pg_current_xact_id())`,
	} {
		pool.Reset() // flushes the statistics of the connections
		if err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, before); err != nil {
				return err
			}
			needed, err := outbox.NeededIn(ctx, tx, time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC), []string{"p0", "p1", "p2", "p3"}, "", uuid.Nil, 10)
			if err != nil {
				return err
			}
			var read int
			err = tx.QueryRow(ctx, `select sum(pg_stat_get_xact_tuples_returned(oid)) from pg_class where relname like 'outbox_202401%'`).Scan(&read)
			if len(needed) != 3 || read > 100 {
				t.Errorf("after %q: %d are needed, want 3; %d rows and index entries were read", before, len(needed), read)
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
}
