package migrations_test

import (
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestAddingTraceparentYieldsToWritersDuringADump(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	text, err := os.ReadFile("00047_traceparent.sql")
	if err != nil {
		t.Fatal(err)
	}
	up, down, _ := strings.Cut(string(text), "-- +goose Down")
	if _, err := pool.Exec(t.Context(), down); err != nil {
		t.Fatal(err)
	}
	dump, err := pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = dump.Rollback(t.Context()) }() // already committed unless the test failed
	if _, err := dump.Exec(t.Context(), `set local idle_in_transaction_session_timeout = 0; lock table outbox in access share mode`); err != nil {
		t.Fatal(err)
	}
	migrated := make(chan error, 1)
	go func() {
		_, err := pool.Exec(t.Context(), "set local statement_timeout = 0;"+up)
		migrated <- err
	}()
	wait.Until(t, "the migration waits for the table", func() (waiting bool) {
		err := pool.QueryRow(t.Context(), `
			select exists (select from pg_locks l join pg_database d on d.oid = l.database
				where d.datname = current_database() and l.relation = 'outbox'::regclass and not l.granted)`).Scan(&waiting)
		if err != nil {
			t.Fatal(err)
		}
		return waiting
	})
	if _, err := pool.Exec(t.Context(), `set local lock_timeout = '1min'; lock table job, outbox in row exclusive mode`); err != nil {
		t.Errorf("a writer is blocked: %v", err)
	}
	if err := dump.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := <-migrated; err != nil {
		t.Fatal(err)
	}
	if _, err := pool.Exec(t.Context(), `select j.traceparent, o.traceparent from job j, outbox o`); err != nil {
		t.Error(err)
	}
}
