package pgtx_test

import (
	"errors"
	"testing"

	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// PgBouncer reports a lost server connection as 08P01, whether or not the server had committed.
func TestConnectionExceptionLeavesTheCommitUnknown(t *testing.T) {
	t.Parallel()
	pool := pgtest.Pool(t, pgtest.EmptyURL(t))
	for state, unknown := range map[string]bool{"08P01": true, "08006": true, "23505": false} {
		tx, err := pgtx.Begin(t.Context(), pool, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		tx.Batch.Queue(`do $$ begin raise sqlstate '` + state + `'; end $$`)
		if err := tx.Commit(t.Context()); pgtx.SQLState(err) != state || errors.Is(err, pgtx.ErrUnknownCommit) != unknown {
			t.Errorf("%s: got %v, want unknown = %t", state, err, unknown)
		}
		tx.End()
	}
}
