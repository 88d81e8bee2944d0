//go:build integration && linux

package drill_test

import (
	"context"
	"fmt"
	"net/http"

	"github.com/jackc/pgx/v5/pgxpool"
)

// move replaces the database by logical replication, as a blue/green upgrade does. The lead of the servers' transaction
// counters changes once on the way. Nothing is lost, so nothing may be repeated or asked.
func (c *consumerRun) move(newLeadsAtLast bool) {
	ctx := c.t.Context()
	c.passDays(1)
	subscriber, err := c.site.Replicate(ctx)
	must(c.t, err)
	defer func() { must(c.t, subscriber.Close(context.Background())) }()
	first, last := subscriber.Pool, c.site.Pool
	if newLeadsAtLast {
		first, last = last, first
	}

	c.overtake(first, last)
	c.trade()
	c.check("during the move")
	must(c.t, subscriber.CatchUp(ctx))
	c.overtake(last, first)
	for _, partner := range resenders {
		c.issue(partner, c.newInvoice(partner, "M"))
	}
	c.check("before the switch")

	c.stop(c.gateway)
	must(c.t, subscriber.SwitchOver(ctx))
	c.env = append(c.env, "EDIGW_DATABASE_URL="+c.site.URL())
	c.startPod()
	if c.count(`select count(*) from outgoing where renumbered_at = held_since`) != 1 {
		c.t.Error("the drill has shown too little: the move has not renumbered the events")
	}
	c.confirm("/outgoing/confirm")
	c.issue(unchanged, c.newInvoice(unchanged, "X"))
	c.check(fmt.Sprintf("after the move (the new server leads: %t)", newLeadsAtLast))
	c.expectLosses()
	var report struct{ Uncovered string }
	c.call(operator, http.MethodGet, "/recovery", nil, &report)
	if withheld := c.queued("uncertain_originals"); len(withheld) > 0 || report.Uncovered != "" {
		c.report(fmt.Sprintf("a move that lost nothing raises questions: %v %s", withheld, report.Uncovered))
	}
	c.counts["moves"]++
}

// overtake uses up transaction IDs until one server's counter is well ahead of the other's.
func (c *consumerRun) overtake(leader, other *pgxpool.Pool) {
	var counter uint64
	must(c.t, other.QueryRow(c.t.Context(), `select pg_current_xact_id()`).Scan(&counter))
	_, err := leader.Exec(c.t.Context(), fmt.Sprintf(
		`do $$ begin while pg_current_xact_id() < '%d' loop commit; end loop; end $$`, counter+10_000))
	must(c.t, err)
}
