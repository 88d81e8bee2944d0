package scenarios_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/payables"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/retention/purge"
)

type queryCount struct{ atomic.Int64 }

func (n *queryCount) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	n.Add(1)
	return ctx
}

func (*queryCount) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func TestTheArchiveAndThePurgeVisitOnlyPartnersWithWork(t *testing.T) {
	// After 365 days, the rows are in their last month, and older than the other period that their tables can have.
	for retention, days := range map[string]int{"": 1, "at_most: 365d": 1, "payloads: 365d, dedup_window: 800d": 365} {
		t.Run(retention, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, t.TempDir(), retention)
			var queries queryCount
			config := r.Pool.Config()
			config.ConnConfig.Tracer = &queries
			pool, err := pgxpool.NewWithConfig(t.Context(), config)
			r.must(err)
			defer pool.Close()
			counted := &archive.Archive{Pool: pool, Location: r.archive.Location, Open: r.archive.Open}

			queriesAfterAdding := func(names ...string) int64 {
				for _, name := range names {
					s := &subject{rig: r, retention: retention}
					s.Partner = name
					s.apply("")
					s.receive()
				}
				r.days(days)
				r.work()
				r.purge()
				queries.Store(0)
				r.must(drain(t.Context(), &archive.Worker{Archive: counted, Partners: r.store, Name: "one"}))
				p := &purge.Purger{Pool: pool, Layer: payables.Purge(), Partners: r.store, NewID: r.NewID, Archive: counted, Log: r.gateway.Log}
				_, err := p.Run(t.Context(), "")
				r.must(err)
				_, err = p.Preview(t.Context(), nil)
				r.must(err)
				return queries.Load()
			}
			few := queriesAfterAdding("first")
			var more []string
			for i := range 10 {
				more = append(more, fmt.Sprint("p", i))
			}
			if many := queriesAfterAdding(more...); many != few {
				t.Errorf("%d queries with ten more partners, want %d as before", many, few)
			}
			if n := r.count(`archive_pack`); n != 11 {
				t.Errorf("%d packs, want one for each partner", n)
			}
		})
	}
}
