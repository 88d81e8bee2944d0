package main

import (
	"context"
	"errors"
	"runtime"
	"time"
)

// counters are the kinds of work that are counted. An excess below the noise is ignored: a page may refresh its
// navigation counts, and an index gains a level.
var counters = [...]struct {
	name  string
	noise float64
}{{"statements", 60}, {"buffers", 600}, {"rows", 400}, {"allocations", 15_000}}

// allocations is the index of that counter.
const allocations = 3

// cost is what one operation took and produced.
type cost struct {
	work      [len(counters)]float64
	result    int    // the bytes of its request and response; for a job, the messages that it had to handle
	refusal   string // why it did not succeed, if so
	statement string // the one that read the most buffers
}

// measure counts the work of this process and of the database while do runs. Nothing else should be running,
// except the search for missing indexes after a start, which cannot be awaited and is not counted.
func (in *installation) measure(ctx context.Context, do func() (result int, refusal string, err error)) (c cost, err error) {
	if _, err := in.admin.Exec(ctx, `select pg_stat_statements_reset()`); err != nil {
		return c, err
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if c.result, c.refusal, err = do(); err != nil {
		return c, err
	}
	runtime.ReadMemStats(&after)
	c.work[allocations] = float64(after.Mallocs - before.Mallocs)
	err = in.admin.QueryRow(ctx, `
		select coalesce(sum(calls), 0), coalesce(sum(buffers), 0), coalesce(sum(rows), 0),
			coalesce(left(regexp_replace((array_agg(query order by buffers desc))[1], '\s+', ' ', 'g'), 200), '')
		from (select calls, rows, query, shared_blks_hit + shared_blks_read as buffers from pg_stat_statements
			where query not like '%pg_get_indexdef%') as s`,
	).Scan(&c.work[0], &c.work[1], &c.work[2], &c.statement)
	return c, err
}

// awaitIdleDatabase returns when the gateway has stopped using the database. A page's navigation counts are loaded in the
// background, and would otherwise count towards the next request.
func (in *installation) awaitIdleDatabase(ctx context.Context) error {
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		var idle bool
		if err := in.admin.QueryRow(ctx, `
			select not exists (select from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()
				and (state = 'active' or state_change > pg_catalog.clock_timestamp() - interval '50 milliseconds'))`,
		).Scan(&idle); idle || err != nil {
			return err
		}
	}
	return errors.New("the gateway has used the database for a minute without a request")
}

// least returns the later of two runs of an operation, with the lower count of each kind.
func least(earlier, later cost) cost {
	for i := range later.work {
		later.work[i] = min(earlier.work[i], later.work[i])
	}
	return later
}

// tolerance is how much more than the allowed factor a count may grow.
const tolerance = 1.5

// resultGrowth returns the factor by which the result has grown, from 1 to factor.
func resultGrowth(small, large cost) float64 {
	return min(max(float64(large.result)/float64(max(small.result, 1)), 1), factor)
}

// exceeding returns the counters that grow by more than the allowed factor.
func exceeding(small, large cost, allowed float64) (indexes []int) {
	for i, counter := range counters {
		if large.work[i] > small.work[i]*allowed*tolerance+counter.noise {
			indexes = append(indexes, i)
		}
	}
	return indexes
}
