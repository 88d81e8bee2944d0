package server

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/periodic"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/migrations"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// partitionPlanner makes the partitions that lie beyond those made for everybody, for partners
// whose windows reach there. A month that is missing stops nothing: its rows stand in the
// default partition, and are purged one by one.
type partitionPlanner struct {
	pool    *pgxpool.Pool
	now     func() time.Time
	log     *slog.Logger
	changed chan []*partners.Partner // holds the latest settings that keep has not seen
}

func newPartitionPlanner(pool *pgxpool.Pool, now func() time.Time, log *slog.Logger) *partitionPlanner {
	return &partitionPlanner{pool, now, log, make(chan []*partners.Partner, 1)}
}

// partitionTimeout is how long new settings, a revoked token among them, wait for their months.
const partitionTimeout = 2 * time.Second

// prepare makes the months of what is received now, before the settings are used. It is
// called by one at a time.
func (f *partitionPlanner) prepare(ctx context.Context, list []*partners.Partner) {
	ctx, cancel := context.WithTimeout(ctx, partitionTimeout)
	defer cancel()
	f.create(ctx, list, func(*partners.Partner) time.Time { return f.now() })
	select {
	case <-f.changed:
	default:
	}
	f.changed <- list
}

// run makes the months into which a longer window moves what came earlier, and those that
// are needed as time goes by, until ctx ends.
func (f *partitionPlanner) run(ctx context.Context) {
	var list []*partners.Partner
	for {
		select {
		case <-ctx.Done():
			return
		case list = <-f.changed:
		case <-time.After(maintenanceInterval):
		}
		f.create(ctx, list, func(p *partners.Partner) time.Time { return p.Connected })
	}
}

// create makes the months of what came since a time, and of what comes within a month.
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
			f.log.Warn("months of a long retention were not made; rows that come before they are will be purged one by one", "table", table, "err", err)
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
			report("creating upcoming partitions failed", journal.EnsurePartitions(ctx, pool, PartitionedTables...))
		}
		first = false
		report("indexing older partitions failed; queries on them may be slow", migrations.IndexPartitions(ctx, pool))
		_, err := outbox.Effects{Pool: pool}.Forget(ctx)
		report("pruning completed outbound tasks failed", err)
		_, err = outbox.Subscriptions{Pool: pool}.ForgetAttempts(ctx)
		report("pruning the event delivery log failed", err)
	})
}

// maintenanceInterval is the interval of partition and outbox maintenance.
const maintenanceInterval = 24 * time.Hour
