package outbox

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// The statements are planned while the table is empty, as in a gateway whose queue fills before the next analyze.
func TestLeaseReadsFewPagesOfALongQueue(t *testing.T) {
	t.Parallel()
	tx, err := pgtest.New(t).Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(t.Context()) }() // the test stores nothing
	exec := func(sql string) {
		t.Helper()
		if _, err := tx.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	statements := []string{`ready('document', 'acme', 250)`, `active('document', 'acme')`,
		`lease('document', 'acme', gen_random_uuid(), '1 minute', '', '00000000-0000-0000-0000-000000000001', 1)`}
	exec(`set local plan_cache_mode = force_generic_plan; set local enable_seqscan = off; set local jit = off;
		prepare ready as ` + firstReady + `; prepare active as ` + activeTasks + `; prepare lease as ` + leaseQueued)
	defer exec(`deallocate ready; deallocate active; deallocate lease`)
	for _, s := range statements {
		exec(`execute ` + s)
	}
	const insert = `insert into effect (target, partner_id, event_id, event_month, kind, position, lane, provides, needs)
		select 'document', 'acme', lpad(to_hex(n), 32, '0')::uuid, now(), 3, n, `
	for _, fill := range []string{
		insert + `2, array[n], array[n, -1] from generate_series(1, 20000) as n`,
		insert + `1, array[n], array[n, -1] from generate_series(20001, 20001) as n`,
		`analyze effect`,
	} {
		exec(fill)
		for _, s := range statements {
			var plans []struct{ Plan map[string]any }
			if err := tx.QueryRow(t.Context(), `explain (analyze, buffers, format json) execute `+s).Scan(&plans); err != nil {
				t.Fatal(err)
			}
			if p := plans[0].Plan; p["Shared Hit Blocks"].(float64)+p["Shared Read Blocks"].(float64) > 80 {
				t.Errorf("after %s\n%s reads too much: %v", fill, s, p)
			}
		}
	}
}
