package purge

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// planNode is a node of the output of EXPLAIN (ANALYZE, FORMAT JSON). Its counts are averages over the loops.
type planNode struct {
	Rows     float64 `json:"Actual Rows"`
	Filtered float64 `json:"Rows Removed by Filter"`
	Unjoined float64 `json:"Rows Removed by Join Filter"`
	Loops    float64 `json:"Actual Loops"`
	Plans    []planNode
}

func (n planNode) rowsExamined() float64 {
	sum := (n.Rows + n.Filtered + n.Unjoined) * n.Loops
	for _, child := range n.Plans {
		sum += child.rowsExamined()
	}
	return sum
}

func TestFindingHubsReadsEachRevisionOnce(t *testing.T) {
	t.Parallel()
	const partners, revisions = 2000, 6
	pool, ctx := pgtest.New(t), t.Context()
	var limited []string
	for i := range partners {
		limited = append(limited, fmt.Sprint("p", i))
	}
	if _, err := pool.Exec(ctx, `
		with o as (insert into organisation (organisation_id, revision, spec, applied_at) values ('north', 1, '{}', now())),
		p as (
			insert into partner (partner_id, organisation_id, revision, connected_on, spec, earlier_keys, applied_at)
			select id, 'north', $2::int, now(), '{}', '[]', now() from unnest($1::text[]) as id)
		insert into partner_revision (partner_id, revision, cause, applied_at, spec)
		select id, n, 'test', now(),
			case when id <> 'p0' then '{"speaks_for": null}' when n = 1 then '{"speaks_for": ["p1", "unlimited"]}' else '{}' end::jsonb
		from unnest($1::text[]) as id, generate_series(1, $2::int) as n`, limited, revisions); err != nil {
		t.Fatal(err)
	}
	var links string
	err := pool.QueryRow(ctx, `select string_agg(partner_id || ' under ' || hub_id, ', ') from (`+hubsOf+`) as h`, limited).Scan(&links)
	if err != nil || links != "p1 under p0" {
		t.Errorf("got %q, %v; want the former hub of p1", links, err)
	}
	var plans []struct{ Plan planNode }
	if err := pool.QueryRow(ctx, `explain (analyze, format json) `+hubsOf, limited).Scan(&plans); err != nil {
		t.Fatal(err)
	}
	if n := plans[0].Plan.rowsExamined(); n > 3*partners*revisions {
		t.Errorf("%.0f rows were examined for %d revisions", n, partners*revisions)
	}
}
