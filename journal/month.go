package journal

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/months"
)

// Held is the purge month of what must not be purged.
var Held = months.Held

// Month is the purge month of a row kept from now for keep: the first day of
// the month in which the row may go.
func Month(now time.Time, keep time.Duration) time.Time { return months.Of(now, keep) }

// The tables of the journal that are partitioned by the month of purge.
var (
	PayloadTable         = months.Table{Name: "payload", ID: "payload_id"}
	EvidenceTable        = months.Table{Name: "evidence", ID: "payload_id"}
	AcknowledgementTable = months.Table{Name: "acknowledgement", ID: "ack_id"}
	DeliveryTable        = months.Table{Name: "delivery", ID: "delivery_id"}
)

// Ahead is how many months of partitions are made ahead for everybody; those of a longer
// retention are made by EnsureMonths.
const Ahead = 16

// EnsurePartitions makes the month partitions of the tables partitioned by
// purge month, from this month on. Several processes may do it at once.
func EnsurePartitions(ctx context.Context, pool *pgxpool.Pool, tables ...string) error {
	var now time.Time
	if err := pool.QueryRow(ctx, `select now()`).Scan(&now); err != nil {
		return fmt.Errorf("look for partitions: %w", err)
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

// EnsureMonths makes the partitions of a table for months, each given by its first day. A
// month of which rows stand in the default partition is left to the purge; that is looked
// for beforehand, since PostgreSQL would find it out under a lock that stops deliveries.
func EnsureMonths(ctx context.Context, pool *pgxpool.Pool, table string, list []time.Time) error {
	rows, err := pool.Query(ctx, `
		select month from unnest($2::date[]) as month
		where case when to_regclass(format('%I', $1::text || to_char(month, '_YYYYMM'))) is null
			then not exists (select from `+pgx.Identifier{table + "_default"}.Sanitize()+` where purge_month = month) end
		order by month`, table, list)
	if err != nil {
		return fmt.Errorf("look for the partitions of %s: %w", table, err)
	}
	missing, err := pgx.CollectRows(rows, pgx.RowTo[time.Time])
	if err != nil {
		return fmt.Errorf("look for the partitions of %s: %w", table, err)
	}
	for _, from := range missing {
		name := table + from.Format("_200601")
		sql := fmt.Sprintf(`create table if not exists %s partition of %s for values from ('%s') to ('%s')`,
			name, table, from.Format(time.DateOnly), from.AddDate(0, 1, 0).Format(time.DateOnly))
		if err := briefly(ctx, pool, sql); err != nil && !madeMeanwhile(err) {
			return fmt.Errorf("make partition %s: %w", name, err)
		}
	}
	return nil
}

// briefly runs a statement that needs a table to itself. Deliveries queue behind one that
// waits, as for a dump of the database: so it waits little, rests, and tries again.
func briefly(ctx context.Context, pool *pgxpool.Pool, sql string) error {
	for try := 1; ; try++ {
		_, err := pool.Exec(ctx, `set local lock_timeout = '200ms'; `+sql) // one message, one transaction
		if !months.Busy(err) || try == 15 {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(200 * time.Millisecond):
		}
	}
}
