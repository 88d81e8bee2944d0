package pgtest_test

import (
	"os"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestNewShowsNoTraceOfAnEarlierTest(t *testing.T) {
	const state = `select concat_ws(' ',
		(select count(*) from account), (select t::text from purge t),
		(select count(*) from configuration), to_regclass('extra'),
		(select count(*) from pg_trigger where tgenabled <> 'O'), (select reltuples from pg_class where relname = 'inbox'),
		current_setting('work_mem'), current_setting('session_replication_role'),
		(select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()),
		(select count(*) from pg_listening_channels()))`
	ask := func(t *testing.T, pool *pgxpool.Pool, sql string) (answer string) {
		t.Helper()
		if err := pool.QueryRow(t.Context(), sql).Scan(&answer); err != nil {
			t.Fatal(err)
		}
		return answer
	}
	want := ask(t, pgtest.Pool(t, pgtest.URL(t)), state)
	for _, c := range []struct {
		name, sql string
		reused    bool
	}{
		{"new rows", `insert into account (person, role, created_at) values ('anna', 'admin', now())`, true},
		{"a truncated table", `truncate configuration`, false},
		{"changed and deleted rows", `update purge set seen_at = '2001-01-01'; delete from account`, true},
		{"session state", `set work_mem = '77MB'; select pg_advisory_lock(1); listen news`, true},
		{"a new table", `create table extra ()`, false},
		{"a disabled trigger", `alter table audit_entry disable trigger all`, false},
		{"statistics", `analyze inbox`, false},
		{"a database setting", `do $$ begin execute format('alter database %I set work_mem = 999', current_database()); end $$`, false},
	} {
		var database string
		t.Run(c.name, func(t *testing.T) {
			pool := pgtest.New(t)
			database = ask(t, pool, `select current_database()`)
			if _, err := pool.Exec(t.Context(), c.sql); err != nil {
				t.Fatal(err)
			}
		})
		t.Run("after "+c.name, func(t *testing.T) {
			pool := pgtest.New(t)
			if got := ask(t, pool, state); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
			reused := ask(t, pool, `select current_database()`) == database
			if external := os.Getenv("EDIGW_TEST_DATABASE_URL") != ""; reused != (c.reused && !external) {
				t.Errorf("the database was reused: %v", reused)
			}
		})
	}
}
