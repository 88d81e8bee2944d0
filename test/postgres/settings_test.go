//go:build integration && linux

package postgres_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/migrations"
)

func TestEveryQueryModeReceivesInAnotherSchema(t *testing.T) {
	t.Parallel()
	database := pgtest.EmptyURL(t)
	direct := pgtest.Pool(t, database)
	execute(t, direct, `drop schema public; create schema "EDI gateway"`)
	setDefaults(t, direct, `search_path = "EDI gateway"`)
	g := newGateway(t, database)
	for n, mode := range []string{"simple_protocol", "exec", "describe_exec", "cache_describe", "cache_statement"} {
		g.url = pgtest.WithParameters(database, "default_query_exec_mode="+mode)
		g.serve()
		reference := fmt.Sprint("RE", n)
		g.deliver(invoice(reference), http.StatusCreated)
		g.deliver(invoice(reference), http.StatusOK)
		if mode == "simple_protocol" {
			wait.Until(t, "all indexes are valid", func() bool {
				return query[bool](t, direct, `select bool_and(indisvalid) from pg_index`)
			})
			if out := g.doctor(); !strings.Contains(out, "ok    partitions") || !strings.Contains(out, "ok    outbound delivery") {
				t.Errorf("doctor:\n%s", out)
			}
		}
		g.stop()
	}
}

func TestTransactionTimeoutIsOverridden(t *testing.T) {
	t.Parallel()
	// The link is followed, because the server's account may have no access to the checkout.
	bin, err := filepath.EvalSymlinks(testkit.Tool(t, "postgresql-next", "postgresql-next/bin"))
	if err != nil {
		t.Fatal(err)
	}
	pg, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: pgtest.Dir(t), Bin: bin, Unsafe: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pgtest.Stop(t, pg) })
	direct := pgtest.Pool(t, pg.URL())
	setDefaults(t, direct, "transaction_timeout = '1h'")
	execute(t, direct, `
		create function refuse_timeout() returns event_trigger language plpgsql as $$ begin
			assert current_setting('transaction_timeout') = '0', 'a migration has a transaction timeout';
		end $$;
		create event trigger refuse_timeout on ddl_command_start execute function refuse_timeout()`)
	direct.Reset()
	if err := migrations.Up(t.Context(), direct, slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}

	// Behind a pooler, the timer is already running when the gateway's setting takes effect.
	setDefaults(t, direct, "transaction_timeout = '2s'")
	for name, url := range map[string]string{"direct": pg.URL(), "pooled": startPgBouncer(t, pg.URL(), "transaction")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pool, err := server.Connect(t.Context(), url, 4, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer pool.Close()
			execute(t, pool, `select pg_sleep(2.2)`)
		})
	}
}

func TestSearchIgnoresCaseInTheRecommendedLocale(t *testing.T) {
	t.Parallel()
	refusal, _ := newGateway(t, emptyDatabase(t, "LATIN1")).command("database", "migrate").CombinedOutput() // it fails
	advice := regexp.MustCompile("`create database NAME owner ROLE (.*?)`").FindSubmatch(refusal)
	if advice == nil {
		t.Fatalf("no advice in %s", refusal)
	}
	g := newGateway(t, databaseWith(t, string(advice[1])))
	g.serve().deliver(invoice("RÄ-77"), http.StatusCreated)
	if out := g.run("documents", "list", "--search", "rä-77"); !strings.Contains(out, "RÄ-77") {
		t.Errorf("the invoice was not found:\n%s", out)
	}
	if out := g.doctor(); strings.Contains(out, "WARN  locale") {
		t.Errorf("doctor warns:\n%s", out)
	}
	if out := newGateway(t, emptyDatabase(t, "UTF8")).doctor(); !strings.Contains(out, "WARN  locale") {
		t.Errorf("doctor does not warn about the locale C:\n%s", out)
	}
}
