package server

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/server/partitions"
	"github.com/edigw/edigw/internal/transport/source/store"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/migrations"
	"github.com/edigw/edigw/outbox"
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
	f.create(ctx, list, func(*partners.Partner) time.Time { return f.now() })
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
			f.create(ctx, *list, func(p *partners.Partner) time.Time { return p.Connected })
		}
	})
}

// create creates the partitions for rows received between since and one month from now.
func (f *partitionPlanner) create(ctx context.Context, list []*partners.Partner, since func(*partners.Partner) time.Time) {
	now := f.now()
	beyond := journal.Month(now, 0).AddDate(0, journal.Ahead, 0)
	needed := map[string][]time.Time{}
	for _, p := range list {
		r := p.Retention
		for table, windows := range map[string][]time.Duration{
			"payload": {r.Payloads, r.Quarantine}, "evidence": {r.Payloads, r.Quarantine}, "acknowledgement": {r.Acknowledgements},
			"delivery": {r.Deliveries, r.Quarantine}, "outbox": {r.Payloads, r.Acknowledgements},
		} {
			for _, keep := range windows {
				first := journal.Month(since(p), keep)
				for m := journal.Month(now, keep).AddDate(0, 1, 0); !m.Before(first) && !m.Before(beyond); m = m.AddDate(0, -1, 0) {
					if !slices.Contains(needed[table], m) {
						needed[table] = append(needed[table], m)
					}
				}
			}
		}
	}
	for table, months := range needed {
		if err := journal.EnsureMonths(ctx, f.pool, table, months); err != nil && !errors.Is(ctx.Err(), context.Canceled) {
			f.log.Warn("failed to create partitions for long retention periods; affected rows will be purged individually",
				"table", table, "err", err)
		}
	}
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
