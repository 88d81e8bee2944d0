package dedup

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestAlertsAreListedByIndexes(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), `
		insert into drift_alert (partner_id, alert_id, kind, message_id, epoch, state, class, severity, headline, digests, assignee)
		select 'p' || n % 7, lpad(n::text, 32, '0')::uuid, 'interchange', 'k' || n, 0,
			case n % 2000 when 0 then 'open' when 1 then 'in_review' when 2 then 'awaiting_approval' else 'resolved' end,
			'business', case n % 2 when 0 then 'critical' else 'low' end, '', '{}', case n % 2000 when 1 then 'Dora' else '' end
		from generate_series(1, 20000) n;
		analyze drift_alert`); err != nil {
		t.Fatal(err)
	}
	tenth := uuid.UUID{15: 0x10}
	for name, c := range map[string]struct {
		AlertFilter
		want int
	}{
		"all":                 {AlertFilter{}, 50},
		"a later page":        {AlertFilter{Before: tenth}, 9},
		"one":                 {AlertFilter{ID: &tenth}, 1},
		"the id of zeros":     {AlertFilter{ID: &uuid.Nil}, 0},
		"a key":               {AlertFilter{MessageID: "k77"}, 1},
		"a partner's decided": {AlertFilter{Partner: "p3", State: "resolved"}, 50},
		"undecided":           {AlertFilter{State: Undecided}, 30},
		"critical":            {AlertFilter{State: Undecided, Severity: "critical"}, 20},
		"to approve":          {AlertFilter{State: "awaiting_approval"}, 10},
		"somebody's":          {AlertFilter{State: Undecided, Assignee: "dora"}, 10},
	} {
		c.Limit = 50
		list, err := Alerts{Pool: pool}.List(t.Context(), c.AlertFilter)
		if err != nil || len(list) != c.want || !slices.IsSortedFunc(list, func(a, b *Alert) int { return slices.Compare(b.ID[:], a.ID[:]) }) {
			t.Errorf("%s: %d alerts, want the newest %d in order: %v", name, len(list), c.want, err)
		}
		sql, args := c.statement()
		var plan string
		if err := pool.QueryRow(t.Context(), "explain (format yaml) "+sql, args...).Scan(&plan); err != nil || strings.Contains(plan, "Seq Scan") {
			t.Errorf("%s: %v\n%s", name, err, plan)
		}
	}
}
