package pgtest

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
)

// Prepared gives a function like URL, whose databases have had prepare done to them. That
// is done once and copied: to make the partitions of all months takes longer than most
// tests. On a server that is not ours, where a template would stay behind, it is done to each.
func Prepared(prepare func(context.Context, *pgxpool.Pool) error) func(testing.TB) string {
	on := func(url string) error {
		pool, err := pgxpool.New(context.Background(), url)
		if err != nil {
			return err
		}
		defer pool.Close()
		return prepare(context.Background(), pool)
	}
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

// derive makes a migrated database that stays as long as the server, and changes it.
func (s server) derive(name string, change func(url string) error) error {
	create := fmt.Sprintf(`create database %s template %s strategy %s`, quote(name), quote(s.template), s.strategy)
	if err := execute(context.Background(), s.url, create); err != nil {
		return err
	}
	url, err := withDatabase(s.url, name)
	if err != nil {
		return err
	}
	return change(url)
}
