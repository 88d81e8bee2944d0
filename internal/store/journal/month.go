package journal

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// Held is the purge month of rows that must not be purged.
var Held = pgpartition.Held

// Month returns the purge month of a row, given the time at which it is written and its retention period. The result
// is the first day of the month in which the row expires.
func Month(now time.Time, keep time.Duration) time.Time { return pgpartition.Of(now, keep) }

// The journal's tables that are partitioned by purge month.
var (
	PayloadTable         = pgpartition.Table{Name: "payload", ID: "payload_id"}
	EvidenceTable        = pgpartition.Table{Name: "evidence", ID: "payload_id"}
	AcknowledgementTable = pgpartition.Table{Name: "acknowledgement", ID: "ack_id"}
	DeliveryTable        = pgpartition.Table{Name: "delivery", ID: "delivery_id"}
)

// Ahead is the number of monthly partitions that are created in advance. If a longer retention period needs more,
// EnsureMonths creates them.
const Ahead = 16

// EnsurePartitions creates the missing monthly partitions of the tables, starting with the current month. Several
// processes may call it concurrently.
func EnsurePartitions(ctx context.Context, pool *pgxpool.Pool, tables ...string) error {
	var now time.Time
	if err := pool.QueryRow(ctx, `select now()`).Scan(&now); err != nil {
		return fmt.Errorf("list partitions: %w", err)
	}
	coming := make([]time.Time, Ahead)
	for i := range coming {
		coming[i] = Month(now, 0).AddDate(0, i, 0)
	}
	for _, table := range tables {
		if err := EnsureMonths(ctx, pool, table, coming); err != nil {
			return err
		}
	}
	return nil
}

// EnsureMonths creates a table's partitions for the given months, each identified by its first day. It skips a month
// that already has rows in the default partition; the purge deletes those rows when they expire. EnsureMonths checks
// for such rows itself, because otherwise PostgreSQL would search for them while holding a lock that blocks
// deliveries.
func EnsureMonths(ctx context.Context, pool *pgxpool.Pool, table string, list []time.Time) error {
	rows, err := pool.Query(ctx, `
		select month from unnest($2::date[]) as month
		where case when to_regclass(format('%I', $1::text || to_char(month, '_YYYYMM'))) is null
			then not exists (select from `+pgx.Identifier{table + "_default"}.Sanitize()+` where purge_month = month) end
		order by month`, table, list)
	if err != nil {
		return fmt.Errorf("list the partitions of %s: %w", table, err)
	}
	missing, err := pgx.CollectRows(rows, pgx.RowTo[time.Time])
	if err != nil {
		return fmt.Errorf("list the partitions of %s: %w", table, err)
	}
	for _, from := range missing {
		name := table + from.Format("_200601")
		sql := fmt.Sprintf(`create table if not exists %s partition of %s for values from ('%s') to ('%s')`,
			name, table, from.Format(time.DateOnly), from.AddDate(0, 1, 0).Format(time.DateOnly))
		if err := execWithShortLock(ctx, pool, sql); err != nil && !createdConcurrently(err) {
			return fmt.Errorf("create partition %s: %w", name, err)
		}
	}
	return nil
}

// execWithShortLock runs a statement that needs an exclusive table lock. Deliveries queue behind it while it waits, for example
// for a dump, so it uses a short lock timeout and retries after a pause.
func execWithShortLock(ctx context.Context, pool *pgxpool.Pool, sql string) error {
	for try := 1; ; try++ {
		_, err := pool.Exec(ctx, `set local lock_timeout = '200ms'; `+sql) // one query string runs as one transaction
		if !pgpartition.Busy(err) || try == 15 {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(200 * time.Millisecond):
		}
	}
}
