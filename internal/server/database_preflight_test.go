package server

import (
	"crypto/rand"
	"errors"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

func mustExec(t *testing.T, pool *pgxpool.Pool, sql string) {
	t.Helper()
	if _, err := pool.Exec(t.Context(), sql); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
}

// wantRefusal checks that Migrate, which runs first in `serve` and `migrate`, fails and mentions the remedy.
func wantRefusal(t *testing.T, db *Database, remedy string) {
	t.Helper()
	if err := db.Migrate(t.Context(), slog.New(slog.DiscardHandler)); err == nil || !strings.Contains(err.Error(), remedy) {
		t.Errorf("got %v, want an error that mentions %q", err, remedy)
	}
}

func wantPrerequisitesMet(t *testing.T, db *Database) {
	t.Helper()
	if err := db.CheckPrerequisites(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestRoleMustOwnTheTables(t *testing.T) {
	t.Parallel()
	url, role := pgtest.URL(t), "r_"+strings.ToLower(rand.Text())
	owner := pgtest.Pool(t, url)
	mustExec(t, owner, `create role `+role+`; grant all on all tables in schema public to `+role)
	defer mustExec(t, owner, `drop owned by `+role+` cascade; drop role `+role)
	db := &Database{Pool: connected(t, pgtest.WithParameters(url, "role="+role))}
	wantRefusal(t, db, "owner to")

	// Run the suggested query and then its results, as psql's \gexec does.
	_, remedy, _ := strings.Cut(db.CheckPrerequisites(t.Context()).Error(), "`")
	rows, _ := owner.Query(t.Context(), strings.TrimSuffix(remedy, "\\gexec`"))
	statements, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	mustExec(t, owner, strings.Join(statements, ";")+`; grant create on schema public to `+role)
	wantPrerequisitesMet(t, db)

	if err := checkOwnership(t.Context(), connected(t, pgtest.WithParameters(url, "role=pg_monitor")), nil); err == nil ||
		!strings.Contains(err.Error(), "grant create on schema") {
		t.Errorf("without the CREATE privilege: got %v", err)
	}
}

func TestTablesInAnotherSchemaAreNotCreatedAgainByAccident(t *testing.T) {
	t.Parallel()
	url := pgtest.URL(t)
	restored := pgtest.Pool(t, url)
	mustExec(t, restored, `alter schema public rename to "EDI"; create schema public`)
	db := &Database{Pool: connected(t, url)}
	wantRefusal(t, db, `set search_path = "EDI"`)
	wantPrerequisitesMet(t, &Database{Pool: connected(t, pgtest.WithParameters(url, "search_path=public"))})

	remedy := strings.Split(db.CheckPrerequisites(t.Context()).Error(), "`")[1]
	mustExec(t, restored, remedy)
	if err := (&Database{Pool: connected(t, url)}).CheckSchema(t.Context()); err != nil {
		t.Errorf("after the remedy: %v", err)
	}
	mustExec(t, restored, strings.Replace(remedy, `"EDI"`, "public", 1))
	wantPrerequisitesMet(t, &Database{Pool: connected(t, url)})
}

// Citus is not packaged for the test machines, so a table stands in for its catalog.
func TestCitusTablesAreRefused(t *testing.T) {
	t.Parallel()
	db := &Database{Pool: connected(t, pgtest.URL(t))}
	mustExec(t, db.Pool, `create table unrelated (); create table pg_dist_partition as select 'unrelated'::regclass as logicalrelid`)
	wantPrerequisitesMet(t, db)
	mustExec(t, db.Pool, `insert into pg_dist_partition values ('outbox')`)
	wantRefusal(t, db, "undistribute_table('outbox'")
}

// A view stands in for the pg_settings of a build without lz4.
func TestServerWithoutLZ4IsRefused(t *testing.T) {
	t.Parallel()
	db := &Database{Pool: connected(t, pgtest.WithParameters(pgtest.EmptyURL(t), "search_path=public,pg_catalog"))}
	mustExec(t, db.Pool, `create view public.pg_settings as select name, array_remove(enumvals, 'lz4') as enumvals from pg_catalog.pg_settings`)
	wantRefusal(t, db, "--with-lz4")
}

func TestDeliveriesAreRefusedWithoutFsync(t *testing.T) {
	t.Parallel()
	config := testConfig(t)
	if os.Getenv("EDIGW_TEST_DATABASE_URL") != "" { // that server may be durable
		config.DatabaseURL = pgtest.WithParameters(config.DatabaseURL, "search_path=public,pg_catalog")
		mustExec(t, pgtest.Pool(t, config.DatabaseURL), `create function current_setting(name text) returns text
			return case name when 'fsync' then 'off' else pg_catalog.current_setting(name) end`)
	}
	if err := CheckDurability(t.Context(), connected(t, pgtest.WithParameters(config.DatabaseURL, AssumeDurable+"=on"))); err != nil {
		t.Errorf("with the override: %v", err)
	}
	config.DatabaseURL = pgtest.WithParameters(config.DatabaseURL, AssumeDurable+"=off")
	s, err := Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Stop(time.Minute); err != nil {
			t.Error(err)
		}
	}()
	if err := CheckDurability(t.Context(), s.Pool()); !errors.Is(err, gateway.ErrNotDurable) {
		t.Errorf("without the override: got %v", err)
	}
	spec, err := os.ReadFile("../cli/testdata/partners.yaml")
	if err != nil {
		t.Fatal(err)
	}
	invoice, err := os.ReadFile("../cli/testdata/invoice.edi")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Admin.Apply(t.Context(), accounts.Identity{Person: "test", Role: accounts.Admin}, spec, nil, partners.ByFile); err != nil {
		t.Fatal(err)
	}
	in, err := client.OpenIngress(t.Context(), client.IngressOptions{Partner: "acme", API: client.Endpoint{DataDir: config.DataDir}})
	if err != nil {
		t.Fatal(err)
	}
	var got client.Result
	if _, err := in.Post(t.Context(), edi.Bytes(invoice), "", &got); got.Status != http.StatusServiceUnavailable {
		t.Errorf("got %d (%v), want 503", got.Status, err)
	}
	if err := in.Close(); err != nil {
		t.Error(err)
	}
}
