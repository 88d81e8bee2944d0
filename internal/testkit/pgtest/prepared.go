package pgtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
)

// Prepared returns a function that works like URL, except that each database has been set up by the prepare function.
// That function runs once, on a template database that is then copied. On an external server it runs for each database
// instead, because a template would be left behind.
func Prepared(prepare func(context.Context, *pgxpool.Pool) error) func(testing.TB) string {
	on := func(url string) error { return withPool(url, prepare) }
	var once sync.Once
	var template string
	var failed error
	return func(t testing.TB) string {
		t.Helper()
		if os.Getenv("EDIGW_TEST_DATABASE_URL") != "" {
			url := URL(t)
			if err := on(url); err != nil {
				t.Fatalf("pgtest: prepare: %v", err)
			}
			return url
		}
		srv, err := shared()
		if err != nil {
			t.Fatal(err)
		}
		once.Do(func() {
			template = databaseName(t)
			failed = srv.derive(template, on)
		})
		if failed != nil {
			t.Fatalf("pgtest: prepare: %v", failed)
		}
		return createDatabase(t, srv, template)
	}
}

// PreparedServer returns a function that works like Server, except that each server's database has been set up by the
// prepare function. That function runs once, on a cluster that is then copied.
func PreparedServer(prepare func(context.Context, *pgxpool.Pool) error) func(testing.TB) (*embeddedpg.Server, string) {
	ctx := context.Background()
	template := sync.OnceValues(func() (string, error) {
		dir, err := newMigratedCluster(ctx)
		if err != nil {
			return "", err
		}
		pg, err := embeddedpg.Start(ctx, embeddedpg.Options{DataDir: dir})
		if err != nil {
			return "", err
		}
		return dir, errors.Join(withPool(pg.URL(), prepare), pg.Stop(ctx))
	})
	return func(t testing.TB) (*embeddedpg.Server, string) {
		t.Helper()
		from, err := template()
		if err != nil {
			t.Fatalf("pgtest: prepare: %v", err)
		}
		dir, err := copyCluster(t.Context(), from)
		if err != nil {
			t.Fatalf("pgtest: %v", err)
		}
		t.Cleanup(func() { remove(t, dir) })
		return startServer(t, dir), dir
	}
}

// withPool calls f with a pool on the database at url.
func withPool(url string, f func(context.Context, *pgxpool.Pool) error) error {
	pool, err := pgxpool.New(context.Background(), url)
	if err != nil {
		return err
	}
	defer pool.Close()
	return f(context.Background(), pool)
}

// derive creates a template from the migrated one and applies change to it.
func (s server) derive(name string, change func(url string) error) error {
	create := fmt.Sprintf(`create database %s template %s strategy %s`, quote(name), quote(s.template), s.strategy)
	if err := s.execute(context.Background(), create); err != nil {
		return err
	}
	url, err := withDatabase(s.url, name)
	if err != nil {
		return err
	}
	return change(url)
}
