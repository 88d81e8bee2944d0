package pgtest_test

import (
	"context"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/shopspring/decimal"
)

func TestNew(t *testing.T) {
	for range 5 {
		t.Run("a decimal keeps its scale through the database", func(t *testing.T) {
			pool := pgtest.New(t)
			var got decimal.Decimal
			err := pool.QueryRow(context.Background(), `select $1::numeric`, decimal.RequireFromString("1.10")).Scan(&got)
			if err != nil {
				t.Fatal(err)
			}
			if got.Exponent() != -2 || got.StringFixed(2) != "1.10" {
				t.Errorf("got %s with exponent %d, want 1.10 with -2", got, got.Exponent())
			}
		})
	}
}

func TestPreparedServersAreIndependentCopies(t *testing.T) {
	calls := 0
	start := pgtest.PreparedServer(func(ctx context.Context, pool *pgxpool.Pool) error {
		calls++
		_, err := pool.Exec(ctx, `create table counter as select 1 as n`)
		return err
	})
	for range 2 {
		pg, _ := start(t)
		var n int
		err := pgtest.Pool(t, pg.URL()).QueryRow(t.Context(), `update counter set n = n + 1 returning n`).Scan(&n)
		if err != nil || n != 2 {
			t.Errorf("counter = %d, %v; want 2", n, err)
		}
	}
	if calls != 1 {
		t.Errorf("prepare ran %d times, want once", calls)
	}
}

func TestServer(t *testing.T) {
	pg, _ := pgtest.Server(t)
	pool := pgtest.Pool(t, pg.URL())
	for name, want := range map[string]string{"fsync": "on", "full_page_writes": "on", "synchronous_commit": "on"} {
		var got string
		if err := pool.QueryRow(context.Background(), `select current_setting($1)`, name).Scan(&got); err != nil {
			t.Fatal(err)
		}
		if got != want {
			t.Errorf("%s = %s, want %s", name, got, want)
		}
	}
}
