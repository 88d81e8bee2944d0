//go:build integration

package server

import (
	"log/slog"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestMigrateDoesNotNeedADistantPartitionDuringADump(t *testing.T) {
	t.Parallel()
	db, log := &Database{Pool: pgtest.Pool(t, pgtest.URL(t)), Encoding: "UTF8"}, slog.New(slog.DiscardHandler)
	dump, err := db.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = dump.Rollback(t.Context()) }() // it changes nothing
	if _, err := dump.Exec(t.Context(), `set local idle_in_transaction_session_timeout = 0; select from payload`); err != nil {
		t.Fatal(err)
	}
	if err := db.Migrate(t.Context(), log); err != nil {
		t.Error(err)
	}
}
