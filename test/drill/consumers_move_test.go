//go:build integration && long && linux

package drill_test

import (
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// consumerSettings are the parameters of every PostgreSQL server in the consumers' scenario.
var consumerSettings = map[string]string{
	"search_path": "public,clock,pg_catalog", "max_wal_size": "128MB", "wal_level": "logical", "wal_retrieve_retry_interval": "10ms",
}

// move replaces the database by logical replication, as a blue/green upgrade does. The lead of the servers' transaction
// counters changes once on the way. Nothing is lost, so nothing may be repeated or asked.
func (c *consumerRun) move(newLeadsAtLast bool) {
	ctx := c.t.Context()
	c.passDays(1)
	dir := c.newDatabaseDir()
	server, err := embeddedpg.Start(ctx, embeddedpg.Options{DataDir: dir, Settings: consumerSettings})
	must(c.t, err)
	defer func() { must(c.t, server.Stop(context.Background())) }()
	subscriber := pgtest.Pool(c.t, server.URL())
	c.replicateTo(subscriber)
	first, last := subscriber, c.site.Pool
	if newLeadsAtLast {
		first, last = last, first
	}

	c.overtake(first, last)
	c.trade()
	c.check("during the move")
	c.awaitReplication()
	c.overtake(last, first)
	for _, partner := range resenders {
		c.issue(partner, c.newInvoice(partner, "M"))
	}
	c.check("before the switch")

	c.stop(c.gateway)
	c.awaitReplication()
	_, err = subscriber.Exec(ctx, `drop subscription move`)
	must(c.t, err)
	subscriber.Close()
	must(c.t, server.Stop(ctx))
	c.relocate(dir)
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

// replicateTo copies the schema, subscribes, and waits until all tables have been copied.
func (c *consumerRun) replicateTo(subscriber *pgxpool.Pool) {
	bin, err := embeddedpg.Bin()
	must(c.t, err)
	schema := filepath.Join(c.site.Dir, "schema")
	c.programs.output(exec.Command(filepath.Join(bin, "pg_dump"), "--schema-only", "--format=custom", "--file", schema, c.site.URL()))
	c.programs.output(exec.Command(filepath.Join(bin, "pg_restore"), "--single-transaction", "--dbname", subscriber.Config().ConnString(), schema))
	c.exec(`create publication move for all tables with (publish_via_partition_root = true)`)
	_, err = subscriber.Exec(c.t.Context(), fmt.Sprintf(`create subscription move connection '%s' publication move`, c.site.URL()))
	must(c.t, err)
	c.await(func() (left string) {
		must(c.t, subscriber.QueryRow(c.t.Context(), `
			select coalesce(nullif(count(*), 0) || ' tables are not copied', '') from pg_subscription_rel where srsubstate <> 'r'`).Scan(&left))
		return left
	})
}

// awaitReplication waits until the subscriber has applied every commit.
func (c *consumerRun) awaitReplication() {
	position := c.count(`select (pg_current_wal_lsn() - '0/0')::bigint`)
	c.awaitNone("bytes are not replicated", fmt.Sprintf(`
		select %d - coalesce(max(replay_lsn - '0/0'), 0)::bigint from pg_stat_replication where application_name = 'move'`, position))
}

func (c *consumerRun) newDatabaseDir() string {
	return filepath.Join(c.site.Dir, fmt.Sprint("postgres", c.today))
}

// relocate gives the database a new address, and the next pod its URL.
func (c *consumerRun) relocate(dir string) {
	must(c.t, c.site.Relocate(c.t.Context(), dir))
	c.env = append(c.env, "EDIGW_DATABASE_URL="+c.site.URL())
}

// overtake uses up transaction IDs until one server's counter is well ahead of the other's.
func (c *consumerRun) overtake(leader, other *pgxpool.Pool) {
	var counter uint64
	must(c.t, other.QueryRow(c.t.Context(), `select pg_current_xact_id()`).Scan(&counter))
	_, err := leader.Exec(c.t.Context(), fmt.Sprintf(
		`do $$ begin while pg_current_xact_id() < '%d' loop commit; end loop; end $$`, counter+10_000))
	must(c.t, err)
}
