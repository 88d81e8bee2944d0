package migrations_test

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/migrations"
)

// Every readiness check calls Version.
func TestVersionUsesThePool(t *testing.T) {
	t.Parallel()
	config, err := pgxpool.ParseConfig(pgtest.URL(t))
	if err != nil {
		t.Fatal(err)
	}
	var dials atomic.Int32
	dial := config.ConnConfig.DialFunc
	config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		dials.Add(1)
		return dial(ctx, network, address)
	}
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	if err := pool.Ping(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := dials.Load()
	if database, program, err := migrations.Version(t.Context(), pool); err != nil || database != program || program == 0 {
		t.Errorf("versions: database %d, program %d, %v", database, program, err)
	}
	if n := dials.Load() - before; n != 0 {
		t.Errorf("%d connections were opened", n)
	}
}

func TestTablesListsTheWholeSchema(t *testing.T) {
	t.Parallel()
	listed, err := migrations.Tables()
	if err != nil {
		t.Fatal(err)
	}
	rows, _ := pgtest.New(t).Query(t.Context(), `
		select relname::text from pg_class where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition`)
	tables, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil || len(tables) == 0 {
		t.Fatalf("%d tables, %v", len(tables), err)
	}
	for _, table := range tables {
		if !slices.Contains(listed, table) {
			t.Errorf("%s is not listed", table)
		}
	}
}
