//go:build integration

package migrations_test

import (
	"fmt"
	"log/slog"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/migrations"
)

// firstUpgrade is the first migration that the oldest release lacks.
const firstUpgrade = "00044"

func TestNoMigrationBlocksWritersBehindAReader(t *testing.T) {
	t.Parallel()
	pool := pgtest.Pool(t, pgtest.EmptyURL(t))
	migrateBefore(t, pool, firstUpgrade)
	lockAll := func(mode string) string {
		return `do $$ begin execute (select 'lock table ' || string_agg(oid::regclass::text, ', ') || ' in ` + mode + ` mode'
			from pg_class where relnamespace = 'public'::regnamespace and relkind in ('r', 'p')); end $$`
	}
	waited := 0
	for _, name := range slices.Sorted(maps.Keys(filesBefore(t, "1"))) {
		if name < firstUpgrade {
			continue
		}
		endReader := openTransaction(t, pool, lockAll("access share"))
		files, done := filesBefore(t, name+"~"), make(chan error, 1)
		go func() { done <- migrations.UpFrom(t.Context(), pool, files, slog.New(slog.DiscardHandler)) }()
		wait.Until(t, name, func() bool { return len(done) > 0 || holds(t, pool, migrationWaits) })
		if len(done) == 0 {
			waited++
			if _, err := pool.Exec(t.Context(), "set local lock_timeout = '30s'; "+lockAll("row exclusive")); err != nil {
				t.Errorf("%s blocks writers: %v", name, err)
			}
		}
		endReader()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	}
	if waited < 10 {
		t.Errorf("only %d migrations waited for the reader", waited)
	}
}

// databasesOn starts a server with the settings, and returns the URL of a new database for each name.
func databasesOn(t *testing.T, settings map[string]string, names ...string) (urls []string) {
	t.Helper()
	server, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: pgtest.Cluster(t), Settings: settings})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pgtest.Stop(t, server) })
	u, err := url.Parse(server.URL())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		mustExec(t, pgtest.Pool(t, server.URL()), "create database "+name+" template template0")
		u.Path = "/" + name
		urls = append(urls, u.String())
	}
	return urls
}

func TestMigrationDisplacesAutovacuum(t *testing.T) {
	t.Parallel()
	pool := pgtest.Pool(t, databasesOn(t, map[string]string{"autovacuum": "on", "autovacuum_naptime": "1"}, "slow")[0])
	mustExec(t, pool, `
		create table a (n int) with (autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1, fillfactor = 10);
		insert into a select generate_series(1, 100000)`, "select pg_stat_force_next_flush()")
	wait.Until(t, "autovacuum runs", func() bool {
		return holds(t, pool, "exists (select from pg_stat_progress_vacuum where relid = 'a'::regclass)")
	})
	done, _ := startMigration(t.Context(), pool, "alter table a add column x int;")
	wait.Until(t, "the migration has ended", func() bool { return len(done) > 0 })
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

// sqlIn returns the statements among the lines of a remedy.
func sqlIn(remedy string) []string {
	return slices.DeleteFunc(strings.Split(remedy, "\n"), func(line string) bool { return !strings.HasSuffix(line, ";") })
}

func TestReplicationSurvivesAnUpgradeThatFollowsTheAdvice(t *testing.T) {
	t.Parallel()
	settings := map[string]string{"wal_level": "logical", "max_wal_senders": "10", "wal_retrieve_retry_interval": "20ms"}
	urls := databasesOn(t, settings, "publisher", "subscriber")
	publisher, subscriber := pgtest.Pool(t, urls[0]), pgtest.Pool(t, urls[1])
	migrateBefore(t, publisher, firstUpgrade)
	migrateBefore(t, subscriber, firstUpgrade)
	mustExec(t, publisher, "create publication everything for all tables", "select pg_create_logical_replication_slot('erp', 'pgoutput')")
	mustExec(t, subscriber, fmt.Sprintf(
		"create subscription erp connection '%s' publication everything with (create_slot = false, copy_data = false)", urls[0]))
	arrives := func(condition string) {
		t.Helper()
		wait.Until(t, condition, func() bool { return holds(t, subscriber, condition) })
	}
	postInvoice(t, publisher, "insert into document_line (partner_id, document_id, line) values ('acme', gen_random_uuid(), 1)")

	remedy, _ := preflight(t, publisher)
	before, after, ok := strings.Cut(remedy, "--subscribers-ready")
	if !ok {
		t.Fatalf("got %q", remedy)
	}
	mustExec(t, subscriber, sqlIn(before)...)
	migrateBefore(t, publisher, "1")
	postInvoice(t, publisher, `insert into document_line_pack values ('acme', gen_random_uuid(), 1,
		array[jsonb_populate_record(null::document_line_value, '{"line": 1}')])`)
	arrives("exists (select from document_line)")
	// Copying the new tables is PostgreSQL's work, and would take most of the test's time.
	mustExec(t, subscriber, sqlIn(strings.Replace(after, "NAME refresh publication", "erp refresh publication with (copy_data = false)", 1))...)
	arrives("(select count(*) from document) = 2 and (select count(*) from document_line) = 2")

	shape := func(pool *pgxpool.Pool) (columns []string) {
		err := pool.QueryRow(t.Context(), `
			select array(select concat_ws(' ', relname, attname, format_type(atttypid, atttypmod),
					exists (select from pg_index where indrelid = c.oid and indisprimary and attnum = any(indkey)))
				from pg_class c join pg_attribute on attrelid = c.oid and attnum > 0 and not attisdropped
				where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and relpersistence = 'p')`).Scan(&columns)
		if err != nil {
			t.Fatal(err)
		}
		return columns
	}
	replicated := shape(subscriber)
	for _, column := range shape(publisher) {
		if !slices.Contains(replicated, column) {
			t.Errorf("the subscriber lacks %s", column)
		}
	}
}

// postInvoice stores a document with placeholder values, and its lines.
func postInvoice(t *testing.T, pool *pgxpool.Pool, insertLines string) {
	t.Helper()
	mustExec(t, pool, `do $$ begin execute (
		select format('insert into document (%s) values (%s)', string_agg(quote_ident(attname), ', '), string_agg(
			case atttypid::regtype::text when 'uuid' then 'gen_random_uuid()' when 'bytea' then 'sha256(random()::text::bytea)'
				when 'date' then 'now()' when 'timestamp with time zone' then 'now()'
				else case attname when 'class' then '''invoice''' when 'state' then '''live''' else '''1''' end end, ', '))
		from pg_attribute where attrelid = 'document'::regclass and attnum > 0 and attnotnull and not atthasdef); end $$;`+insertLines)
}
