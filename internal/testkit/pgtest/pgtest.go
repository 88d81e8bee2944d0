// Package pgtest gives each test a migrated PostgreSQL database to itself.
//
// Each test process runs one server with durability turned off. Its cluster is a copy of a cached one, so packages
// share no state and do not wait for initdb. Set EDIGW_TEST_DATABASE_URL to use an external server instead. If
// PostgreSQL is not installed, tests fail rather than skip.
package pgtest

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	pgxdecimal "github.com/jackc/pgx-shopspring-decimal"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// New returns a pool on a migrated database that only t uses, with the decimal type registered. When t ends, the pool
// is closed and the database is either reset for another test or dropped.
func New(t testing.TB) *pgxpool.Pool {
	t.Helper()
	srv, err := shared()
	if err != nil {
		t.Fatal(err)
	}
	if srv.initial == nil {
		return Pool(t, URL(t))
	}
	return srv.reusedPool(t)
}

// URL creates a migrated database for t and returns its connection URL.
func URL(t testing.TB) string {
	t.Helper()
	srv, err := shared()
	if err != nil {
		t.Fatal(err)
	}
	return createDatabase(t, srv, srv.template)
}

// EmptyURL creates an empty database for t and returns its connection URL.
func EmptyURL(t testing.TB) string {
	t.Helper()
	srv, err := shared()
	if err != nil {
		t.Fatal(err)
	}
	return createDatabase(t, srv, "template0")
}

// WithParameters appends query parameters, such as "lock_timeout=1s", to a connection URL.
func WithParameters(url, parameters string) string {
	if strings.Contains(url, "?") {
		return url + "&" + parameters
	}
	return url + "?" + parameters
}

// Pool opens a pool on the database at url, configured in the same way as by New. The pool is closed when t ends.
func Pool(t testing.TB, url string) *pgxpool.Pool {
	t.Helper()
	pool, err := pgxpool.NewWithConfig(context.Background(), poolConfig(t, url))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return pool
}

func poolConfig(t testing.TB, url string) *pgxpool.Config {
	t.Helper()
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		t.Fatal(err)
	}
	config.AfterConnect = func(_ context.Context, conn *pgx.Conn) error {
		pgxdecimal.Register(conn.TypeMap())
		return nil
	}
	return config
}

// createDatabase returns the URL of a copy of template, which is dropped when t ends.
func createDatabase(t testing.TB, srv server, template string) string {
	t.Helper()
	name := srv.create(t, template)
	t.Cleanup(func() { srv.drop(t, name) })
	return srv.urlOf(t, name)
}

// create copies template and returns the name of the copy.
func (s server) create(t testing.TB, template string) string {
	t.Helper()
	name := databaseName(t)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	create := fmt.Sprintf(`create database %s template %s strategy %s`, quote(name), quote(template), s.strategy)
	if err := s.execute(ctx, create); err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	return name
}

func (s server) drop(t testing.TB, name string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	// force closes any connection that the test left open.
	if err := s.execute(ctx, `drop database `+quote(name)+` with (force)`); err != nil {
		t.Errorf("pgtest: %v", err)
	}
}

func (s server) urlOf(t testing.TB, name string) string {
	t.Helper()
	url, err := withDatabase(s.url, name)
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	return url
}

// databaseName returns a unique name of at most 63 bytes that identifies the database's first test.
func databaseName(t testing.TB) string {
	short := strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= '0' && r <= '9':
			return r
		case r >= 'A' && r <= 'Z':
			return r - 'A' + 'a'
		}
		return '_'
	}, t.Name())
	b := make([]byte, 6)
	if _, err := rand.Read(b); err != nil {
		t.Fatal(err)
	}
	return "t_" + hex.EncodeToString(b) + "_" + short[:min(len(short), 40)]
}

// execute runs one administrative statement. It reuses connections, because starting a backend costs a good part of
// what creating a database does. A pgxpool would leave a goroutine for the leak checks of the callers to find.
func (s server) execute(ctx context.Context, sql string) (err error) {
	var conn *pgx.Conn
	select {
	case conn = <-s.idle:
	default:
	}
	if conn == nil || conn.Ping(ctx) != nil { // a test may have terminated it
		if conn, err = pgx.Connect(ctx, s.url); err != nil {
			return err
		}
	}
	if _, err := conn.Exec(ctx, sql); err != nil {
		return errors.Join(fmt.Errorf("%s: %w", sql, err), conn.Close(ctx))
	}
	select {
	case s.idle <- conn:
		return nil
	default:
		return conn.Close(ctx)
	}
}

func quote(name string) string { return pgx.Identifier{name}.Sanitize() }
