package pgtest

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
)

// Prepared returns a function that works like URL, except that each database has been set up by the prepare function.
// That function runs once, on a template database that is then copied. On an external server it runs for each database
// instead, because a template would be left behind.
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
