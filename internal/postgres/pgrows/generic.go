package pgrows

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Generic returns a Querier whose statements always use their cached plan, at no further round trip. It affects only a pool,
// because a transaction has its own planner settings.
//
// Left to itself, PostgreSQL compares the cost of that plan with the average of the custom plans that the connection has made.
// If those were made while the tables were small, it plans every execution again.
func Generic(q Querier) Querier {
	if pool, ok := q.(*pgxpool.Pool); ok {
		return genericQuerier{pool}
	}
	return q
}

type genericQuerier struct{ pool *pgxpool.Pool }

func (q genericQuerier) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	var b pgx.Batch // its statements share one implicit transaction
	b.Queue(`select set_config('plan_cache_mode', 'force_generic_plan', true)`)
	b.Queue(sql, args...)
	results := q.pool.SendBatch(ctx, &b)
	if _, err := results.Exec(); err != nil {
		return nil, cmp.Or(results.Close(), err)
	}
	rows, err := results.Query()
	if err != nil {
		return nil, cmp.Or(results.Close(), err)
	}
	return &batchRows{Rows: rows, results: results}, nil
}

// batchRows closes its batch when it is closed.
type batchRows struct {
	pgx.Rows
	results pgx.BatchResults
	err     error
}

func (r *batchRows) Next() bool {
	more := r.Rows.Next()
	if !more {
		r.Close()
	}
	return more
}

func (r *batchRows) Close() {
	r.Rows.Close()
	if r.results != nil {
		r.err = r.results.Close()
		r.results = nil
	}
}

func (r *batchRows) Err() error { return cmp.Or(r.Rows.Err(), r.err) }
