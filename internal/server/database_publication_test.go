package server

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestMigrateWaitsForReplicationSubscribers(t *testing.T) {
	t.Parallel()
	db, log := &Database{Pool: pgtest.Pool(t, pgtest.URL(t)), Encoding: "UTF8"}, slog.New(slog.DiscardHandler)
	_, err := db.Pool.Exec(t.Context(), `
		alter table job drop column traceparent; delete from goose_db_version where version_id = 47;
		create publication erp for table job`)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // the refusal changes nothing
		err := db.Migrate(t.Context(), log)
		if err == nil || !strings.Contains(err.Error(), "alter table job add column if not exists traceparent text;") {
			t.Fatalf("got %v", err)
		}
	}
	for _, db.SubscribersReady = range []bool{true, false} {
		if err := db.Migrate(t.Context(), log); err != nil {
			t.Fatal(err)
		}
	}
}
