package cli

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/partners"
)

// farMonths makes the partitions that lie beyond those made for everybody, for partners
// whose windows reach there. A month that is missing stops nothing: its rows stand in the
// default partition, and are purged one by one.
type farMonths struct {
	pool    *pgxpool.Pool
	now     func() time.Time
	log     *slog.Logger
	changed chan []*partners.Partner // holds the latest settings that keep has not seen
}

func newFarMonths(pool *pgxpool.Pool, now func() time.Time, log *slog.Logger) *farMonths {
	return &farMonths{pool, now, log, make(chan []*partners.Partner, 1)}
}

// farPatience is how long new settings, a revoked token among them, wait for their months.
const farPatience = 2 * time.Second

// prepare makes the months of what is received now, before the settings are used. It is
// called by one at a time.
func (f *farMonths) prepare(ctx context.Context, list []*partners.Partner) {
	ctx, cancel := context.WithTimeout(ctx, farPatience)
	defer cancel()
	f.make(ctx, list, func(*partners.Partner) time.Time { return f.now() })
	select {
	case <-f.changed:
	default:
	}
	f.changed <- list
}

// keep makes the months into which a longer window moves what came earlier, and those that
// are needed as time goes by, until ctx ends.
func (f *farMonths) keep(ctx context.Context) {
	var list []*partners.Partner
	for {
		select {
		case <-ctx.Done():
			return
		case list = <-f.changed:
		case <-time.After(24 * time.Hour):
		}
		f.make(ctx, list, func(p *partners.Partner) time.Time { return p.Connected })
	}
}

// make makes the months of what came since a time, and of what comes within a month.
func (f *farMonths) make(ctx context.Context, list []*partners.Partner, since func(*partners.Partner) time.Time) {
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
