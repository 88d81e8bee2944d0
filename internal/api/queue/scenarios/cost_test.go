package scenarios_test

import (
	"fmt"
	"math"
	"strconv"
	"testing"

	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// buffers returns the number of table and index buffers that have been read in the rig's database.
func (r *rig) buffers() int {
	for _, conn := range r.Pool.AcquireAllIdle(r.T.Context()) {
		_, err := conn.Exec(r.T.Context(), `select pg_stat_force_next_flush()`)
		conn.Release()
		r.must(err)
	}
	n, err := strconv.Atoi(r.One(`select sum(heap_blks_hit + heap_blks_read + coalesce(idx_blks_hit + idx_blks_read, 0))::text
		from pg_statio_user_tables`))
	r.must(err)
	return n
}

func TestTheCostOfAnEmptyQueueDoesNotFollowThePartners(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	cost := func(partners int) int {
		configuration := webtest.Configuration
		for n := range partners {
			configuration += fmt.Sprintf("\n---\n{kind: Partner, id: p%d, name: P%[1]d, organisation: north, identifiers: [{qualifier: ZZZ, id: S%[1]d}]}", n)
		}
		r.MustApply(configuration)
		least := math.MaxInt
		for range 4 { // the first search examines the new partners, and a vacuum can add to another
			before := r.buffers()
			items, err := r.first.Items(t.Context(), queue.Scope{})
			if r.must(err); len(items) > 0 {
				t.Fatalf("%+v", items)
			}
			least = min(least, r.buffers()-before)
		}
		t.Logf("%d buffers with %d further partners", least, partners)
		return least
	}
	if few, many := cost(20), cost(200); few == 0 || many > 2*few {
		t.Errorf("%d buffers with 20 further partners, and %d with 200", few, many)
	}
}
