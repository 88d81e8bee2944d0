//go:build integration && linux

package postgres_test

import (
	"archive/zip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// recordCommits makes every table record the settings that are in force when a change to it commits.
func recordCommits(t *testing.T, pool *pgxpool.Pool) {
	t.Helper()
	execute(t, pool, `
		create schema witness;
		create table witness.commits (name text, operation text, settings text);
		create function witness.record() returns trigger language plpgsql as $$ begin
			insert into witness.commits values (tg_argv[0], tg_op, concat_ws(' ', current_setting('synchronous_commit'),
				current_setting('client_min_messages'), date '2026-11-27', current_setting('transaction_isolation'),
				current_setting('idle_in_transaction_session_timeout')));
			return null;
		end $$;
		do $$ declare name text; begin
			for name in select relname from pg_class
				where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition loop
				execute format('create constraint trigger witness after insert or update or delete on %I
					initially deferred for each row execute function witness.record(%1$L)', name);
			end loop;
		end $$`)
}

// checkCommits checks that every recorded commit was synchronous, and that the given changes are among them.
func checkCommits(t *testing.T, pool *pgxpool.Pool, changes ...string) {
	t.Helper()
	if unsafe := query[[]string](t, pool, `
		select array_agg(distinct concat_ws(' ', operation, name, settings)) from witness.commits
		where settings <> 'on warning 2026-11-27 read committed 2min'`); len(unsafe) > 0 {
		t.Errorf("commits with wrong settings: %q", unsafe)
	}
	seen := query[[]string](t, pool, `select array_agg(distinct operation || ' ' || name) from witness.commits`)
	for _, change := range changes {
		if !slices.Contains(seen, change) {
			t.Errorf("no %s among %q", change, seen)
		}
	}
}

// checkNothingLeftBehind checks every server connection of the pooler for session state.
func checkNothingLeftBehind(t *testing.T, direct *pgxpool.Pool, pooledURL string) {
	t.Helper()
	for range query[int](t, direct, `select count(*) from pg_stat_activity where datname = current_database()`) {
		conn, err := pgx.Connect(t.Context(), pooledURL+"&default_query_exec_mode=exec")
		if err != nil {
			t.Fatal(err)
		}
		var state string
		if err := conn.QueryRow(t.Context(), `
			select concat_ws(' ', current_setting('synchronous_commit'), current_setting('statement_timeout'),
				current_setting('enable_seqscan'), (select count(*) from pg_prepared_statements),
				(select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()))`,
		).Scan(&state); err != nil || state != "off 1h on 0 0" {
			t.Errorf("another client of the pooler sees %q, %v", state, err)
		}
		if err := conn.Close(t.Context()); err != nil {
			t.Error(err)
		}
	}
}

// runningClock returns a clock that can be advanced and also runs by itself. On a stopped clock, the retry after any
// transient failure would never become due.
func runningClock(t *testing.T, url string) *pgtest.Clock {
	t.Helper()
	clock := pgtest.ClockOn(t, url, time.Now())
	for name, volatility := range map[string]string{"now": "stable", "clock_timestamp": "volatile"} {
		execute(t, clock.Pool, fmt.Sprintf(`
			create or replace function clock.%[1]s() returns timestamptz language sql %[2]s
			as $$ select t + (pg_catalog.%[1]s() - timestamptz '%[3]s') from clock.at $$`,
			name, volatility, clock.Now().Format(time.RFC3339Nano)))
	}
	return clock
}

func TestTransactionPooling(t *testing.T) {
	t.Parallel()
	url := pgtest.EmptyURL(t)
	direct := pgtest.Pool(t, url)
	setDefaults(t, direct, append(unsafeDefaults, "statement_timeout = '1h'")...)
	g := newGateway(t, startPgBouncer(t, url, "transaction"))

	var migrations sync.WaitGroup
	for range 2 {
		migrations.Go(func() {
			if out, err := g.command("database", "migrate").CombinedOutput(); err != nil {
				t.Errorf("concurrent migration: %v\n%s", err, out)
			}
		})
	}
	migrations.Wait()
	if twice := query[int](t, direct, `select count(*) - count(distinct version_id) from goose_db_version where version_id > 0`); twice != 0 {
		t.Fatalf("%d migrations were applied twice", twice)
	}
	checkNothingLeftBehind(t, direct, g.url)

	clock := runningClock(t, url)
	recordCommits(t, direct)
	g.url = startPgBouncer(t, url, "transaction") // its sessions see the clock
	g.serve()
	var events testkit.LogBuffer
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil {
			_, _ = events.Write(body) // it is in memory
		}
	}))
	defer receiver.Close()
	g.apply("subscriptions", "name: erp\nfrom: beginning\nwebhook: {url: '"+receiver.URL+"', secrets: [erp]}\n")

	// Receive, with concurrent copies of each invoice.
	const invoices, copies = 6, 3
	var senders sync.WaitGroup
	for n := range invoices * copies {
		senders.Go(func() { g.post(t.Context(), invoice(fmt.Sprint("RE", n%invoices))) })
	}
	senders.Wait()
	for n := range invoices {
		wait.Until(t, "the invoice is a duplicate", func() bool { return g.post(t.Context(), invoice(fmt.Sprint("RE", n))) == http.StatusOK })
	}
	if n := query[int](t, direct, `select count(*) from document`); n != invoices {
		t.Errorf("%d documents, want %d", n, invoices)
	}

	// Drift and decision.
	g.deliver(strings.ReplaceAll(invoice("RE0"), "100.00", "120.00"), http.StatusUnprocessableEntity)
	g.run("drift", "decide", query[string](t, direct, `select alert_id::text from drift_alert`),
		"--decision", "keep_original", "--reason", "sent_by_mistake")

	// Export.
	for _, format := range []string{"jsonl", "csv", "ubl"} {
		if text := g.export(format); !strings.Contains(text, "2026-11-27") || strings.Contains(text, "27/11/2026") {
			t.Errorf("the %s export has no ISO issue date:\n%s", format, text)
		}
	}

	// Webhook.
	wait.Until(t, "the events arrive", func() bool {
		text := events.String()
		return strings.Count(text, "document.created") >= invoices && strings.Contains(text, "drift.decided")
	})
	wait.Until(t, "the events are marked as sent", func() bool {
		return query[bool](t, direct, `
			select not exists (select from outbox o join subscription_stream s using (partner_id) where (o.xid, o.event_id) > (s.xid, s.event_id))`)
	})
	g.stop()

	// Purge, after a hundred days in which the gateway was running. The copies of the first invoice are blocked, and stay.
	partition := query[string](t, direct, `select min(tableoid::regclass::text) from payload where purge_month < '9999-01-01'`)
	clock.Advance(100 * 24 * time.Hour)
	execute(t, clock.Pool, `set local session_replication_role = replica; update purge set seen_at = now()`)
	g.serve()
	wait.Progress(t, "the purge is complete", func() (string, bool) {
		// A run may yield to other work, and is then repeated.
		err := g.command("retention", "purge").Run()
		left := query[string](t, direct, `
			select concat_ws(', ', to_regclass('`+partition+`'),
				(select 'no payment record' where not exists (select from payment_purged)),
				(select string_agg(concat_ws(' ', d.number, p.status), ', ' order by d.number)
					from document d left join payment p using (document_id) where p.status is distinct from 'blocked'))`)
		return fmt.Sprintf("error: %v; left: %s", err, left), err == nil && left == ""
	})
	g.stop()

	checkCommits(t, direct, "INSERT inbox", "INSERT document", "INSERT delivery", "INSERT outbox", "INSERT drift_alert",
		"UPDATE drift_alert", "UPDATE subscription_stream", "UPDATE node", "DELETE inbox", "DELETE document")
	checkNothingLeftBehind(t, direct, g.url)
}

// export returns the text of an export of all documents.
func (g *gateway) export(format string) string {
	g.t.Helper()
	if format != "ubl" {
		return g.run("documents", "export", "--format", format)
	}
	file := filepath.Join(g.t.TempDir(), "export.zip")
	g.run("documents", "export", "--format", format, "--output-file", file)
	archive, err := zip.OpenReader(file)
	if err != nil {
		g.t.Fatal(err)
	}
	defer archive.Close()
	var text strings.Builder
	for _, f := range archive.File {
		if !strings.HasSuffix(f.Name, ".xml") {
			continue
		}
		r, err := f.Open()
		if err == nil {
			_, err = io.Copy(&text, r)
		}
		if err != nil {
			g.t.Fatal(err)
		}
	}
	return text.String()
}

func TestOtherPoolerConfigurations(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, mode, parameters string
		settings               []string
	}{
		{name: "session mode", mode: "session"},
		{name: "session mode with prepared statements", mode: "session", parameters: "&default_query_exec_mode=cache_statement"},
		{name: "dropped parameters and a reset after each transaction", mode: "transaction", settings: []string{
			"ignore_startup_parameters = synchronous_commit, client_min_messages, lock_timeout", "server_reset_query_always = 1",
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			url := pgtest.URL(t)
			direct := pgtest.Pool(t, url)
			setDefaults(t, direct, append(unsafeDefaults, "default_transaction_isolation = serializable")...)
			recordCommits(t, direct)
			g := newGateway(t, startPgBouncer(t, url, c.mode, c.settings...)+c.parameters).serve()
			g.deliver(invoice("RE1"), http.StatusCreated)
			g.deliver(invoice("RE1"), http.StatusOK)
			checkCommits(t, direct, "INSERT inbox", "INSERT document")
		})
	}
}

func TestStatementPoolingIsRefused(t *testing.T) {
	t.Parallel()
	newGateway(t, startPgBouncer(t, pgtest.EmptyURL(t), "statement")).fails("pool_mode", "database", "migrate")
}

func TestCancelledStandbyWaitIsNotAcknowledged(t *testing.T) {
	t.Parallel()
	server, _ := pgtest.Server(t)
	direct := pgtest.Pool(t, server.URL())
	setDefaults(t, direct, unsafeDefaults...)
	gateways := map[string]*gateway{
		"direct": newGateway(t, server.URL()).serve(),
		"pooled": newGateway(t, startPgBouncer(t, server.URL(), "transaction")).serve(),
	}
	setStandby := func(name string) {
		execute(t, direct, `alter system set synchronous_standby_names = '`+name+`'`)
		execute(t, direct, `select pg_reload_conf()`)
	}
	const cancelWaits = `select count(pg_cancel_backend(pid)) from pg_stat_activity where wait_event = 'SyncRep'`
	setStandby("absent")
	defer setStandby("")
	// The reload is asynchronous. Once it is in force, even this commit waits.
	waited := make(chan struct{})
	go func() {
		for {
			select {
			case <-waited:
				return
			case <-time.After(25 * time.Millisecond):
				_, _ = direct.Exec(t.Context(), `set local synchronous_commit = on; select pg_logical_emit_message(true, '', '')`) // only its wait matters
			}
		}
	}()
	wait.Until(t, "commits wait for the standby", func() bool { return query[int](t, direct, cancelWaits) > 0 })
	close(waited)

	got := map[string]int{}
	for name, g := range gateways {
		status := make(chan int, 1)
		go func() { status <- g.post(t.Context(), invoice(name)) }()
		wait.Until(t, "the delivery commits locally", func() bool {
			query[int](t, direct, cancelWaits)
			return len(status) > 0
		})
		got[name] = <-status
	}
	if diff := cmp.Diff(map[string]int{"direct": 503, "pooled": 503}, got); diff != "" {
		t.Error(diff)
	}
}
