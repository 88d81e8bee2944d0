package server

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/server/partitions"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source/store"
	"github.com/edigw/edigw/migrations"
	"github.com/edigw/edigw/partners"
)

// partitionPlanner creates the extra monthly partitions that partners with long retention need. If one is missing, its
// rows go to the default partition and are purged individually.
type partitionPlanner struct {
	pool    *pgxpool.Pool
	now     func() time.Time
	log     *slog.Logger
	latest  atomic.Pointer[[]*partners.Partner]
	changed chan struct{}
}

func newPartitionPlanner(pool *pgxpool.Pool, now func() time.Time, log *slog.Logger) *partitionPlanner {
	return &partitionPlanner{pool: pool, now: now, log: log, changed: make(chan struct{}, 1)}
}

// partitionTimeout bounds how long new settings, which may revoke a token, wait for their partitions.
const partitionTimeout = 2 * time.Second

// prepare creates the partitions for new deliveries before the settings take effect. Calls must not overlap.
func (f *partitionPlanner) prepare(ctx context.Context, list []*partners.Partner) {
	ctx, cancel := context.WithTimeout(ctx, partitionTimeout)
	defer cancel()
	f.create(ctx, list, false)
	f.latest.Store(&list)
	select {
	case f.changed <- struct{}{}:
	default:
	}
}

// run creates the partitions that existing rows move to when retention grows, and those needed as time passes, until
// ctx is cancelled.
func (f *partitionPlanner) run(ctx context.Context) {
	periodic.Poll(ctx, maintenanceInterval, f.changed, func(bool) {
		if list := f.latest.Load(); list != nil {
			f.create(ctx, *list, true)
		}
	})
}

// partitionedPeriods lists the monthly tables with the periods that can apply to their rows.
var partitionedPeriods = map[pgpartition.Table]func(partners.Retention) []time.Duration{
	journal.PayloadTable:         func(r partners.Retention) []time.Duration { return []time.Duration{r.Payloads, r.Quarantine} },
	journal.EvidenceTable:        func(r partners.Retention) []time.Duration { return []time.Duration{r.Payloads, r.Quarantine} },
	journal.AcknowledgementTable: func(r partners.Retention) []time.Duration { return []time.Duration{r.Acknowledgements} },
	journal.DeliveryTable:        func(r partners.Retention) []time.Duration { return []time.Duration{r.Deliveries, r.Quarantine} },
	outbox.Table:                 func(r partners.Retention) []time.Duration { return []time.Duration{r.Payloads, r.Acknowledgements} },
}

// create creates the partitions for the rows that arrive within a month. If stored is set, it also creates those for the
// months in which a partner has rows.
func (f *partitionPlanner) create(ctx context.Context, list []*partners.Partner, stored bool) {
	for table := range partitionedPeriods {
		needed, err := f.neededMonths(ctx, table, list, stored)
		if err == nil && len(needed) > 0 {
			err = journal.EnsureMonths(ctx, f.pool, table.Name, needed)
		}
		if err != nil && !errors.Is(ctx.Err(), context.Canceled) {
			f.log.Warn("failed to create partitions for long retention periods; affected rows will be purged individually",
				"table", table.Name, "err", err)
		}
	}
}

// neededMonths omits the months that every installation has.
func (f *partitionPlanner) neededMonths(ctx context.Context, table pgpartition.Table, list []*partners.Partner, stored bool) ([]time.Time, error) {
	now := f.now()
	beyond := journal.Month(now, 0).AddDate(0, journal.Ahead, 0)
	long := map[time.Duration][]*partners.Partner{} // the partners with each period that reaches beyond those months
	for _, p := range list {
		for _, keep := range partitionedPeriods[table](p.Retention) {
			if !journal.Month(now, keep).AddDate(0, 1, 0).Before(beyond) {
				long[keep] = append(long[keep], p)
			}
		}
	}
	var needed []time.Time
	for keep, owners := range long {
		month := journal.Month(now, keep)
		needed = append(needed, month, month.AddDate(0, 1, 0))
		if stored {
			earlier, err := f.missingMonths(ctx, table, owners, keep, beyond)
			if err != nil {
				return nil, err
			}
			needed = append(needed, earlier...)
		}
	}
	slices.SortFunc(needed, time.Time.Compare)
	return slices.DeleteFunc(slices.Compact(needed), beyond.After), nil
}

// missingMonths returns the months, starting at from, that have no partition although rows of the partners expire in them under
// the period keep. It reads one row for each such month, and one for each run of months without rows.
func (f *partitionPlanner) missingMonths(ctx context.Context, table pgpartition.Table, list []*partners.Partner, keep time.Duration, from time.Time,
) (missing []time.Time, err error) {
	var ids []string
	for _, p := range list {
		ids = append(ids, p.ID)
	}
	absent, err := pgrows.All(ctx, f.pool, pgx.RowTo[time.Time], `
		select month::date from generate_series($2::date, $3::date, '1 month') as month
		where to_regclass($1::text || to_char(month, '_YYYYMM')) is null order by 1`, table.Name, from, journal.Month(f.now(), keep))
	for err == nil && len(absent) > 0 {
		var first *uuid.UUID
		since := time.UnixMilli(max(0, absent[0].Add(-keep).UnixMilli())) // a UUID cannot hold an earlier time
		err = f.pool.QueryRow(ctx, `
			select (select t.id from unnest($1::text[]) as p (id), lateral (
				select `+table.ID+` as id from `+table.Name+` where partner_id = p.id collate "C" and `+table.ID+` >= $2 order by 1 limit 1) as t
				order by 1 limit 1)`,
			ids, journal.IDAt(since)).Scan(&first)
		if first == nil {
			break
		}
		month := journal.Month(journal.TimeOf(*first), keep)
		if slices.ContainsFunc(absent, month.Equal) {
			missing = append(missing, month)
		}
		absent = slices.DeleteFunc(absent[1:], func(m time.Time) bool { return !m.After(month) })
	}
	return missing, err
}

// runDailyMaintenance creates upcoming partitions and prunes the outbox. A missing partition does not stop
// deliveries, but its rows must be moved later. The first pass runs at startup, because a process may never live for
// a day.
func (s *Server) runDailyMaintenance(ctx context.Context) {
	pool := s.database.Pool
	report := func(message string, err error) {
		if err != nil && ctx.Err() == nil {
			s.log.Error(message, "retry_in", maintenanceInterval, "err", err)
		}
	}
	first := true
	periodic.Run(ctx, maintenanceInterval, func() {
		if !first { // Migrate has just created them
			report("failed to create upcoming partitions", partitions.Ensure(ctx, pool))
		}
		first = false
		report("failed to index older partitions; queries on them may be slow", migrations.IndexPartitions(ctx, pool))
		_, err := outbox.Effects{Pool: pool}.Forget(ctx)
		report("failed to prune completed outbound tasks", err)
		_, err = outbox.Subscriptions{Pool: pool}.ForgetAttempts(ctx)
		report("failed to prune the event delivery log", err)
		report("failed to prune rejected records and source status entries", store.Store{Pool: pool}.Prune(ctx))
	})
}

// maintenanceInterval is the interval of partition and outbox maintenance.
const maintenanceInterval = 24 * time.Hour
