package projection

import (
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestCursorSurvivesATableRewriteButNotARestore(t *testing.T) {
	t.Parallel()
	const cursors Cursors = "erp_advice_cursor"
	const rewrite = `alter table erp_advice_cursor alter column event_id type uuid using event_id::text::uuid`
	ctx, pool := t.Context(), pgtest.New(t)
	place := outbox.Place{XID: 5, ID: uuid.New()}
	look := func() {
		t.Helper()
		if _, err := (outbox.Outgoing{Pool: pool}).Look(ctx); err != nil {
			t.Fatal(err)
		}
	}
	move := func() {
		t.Helper()
		var b pgx.Batch
		cursors.QueueMove(&b, map[string]outbox.Place{"acme": place})
		if err := pool.SendBatch(ctx, &b).Close(); err != nil {
			t.Fatal(err)
		}
	}
	expectAfter := func(sql string, want outbox.Place) {
		t.Helper()
		if _, err := pool.Exec(ctx, sql); err != nil {
			t.Fatal(err)
		}
		if got, err := cursors.Read(ctx, pool, []string{"acme"}, outbox.Place{}); err != nil || got["acme"] != want {
			t.Errorf("after %s: got %v (%v), want %v", sql, got, err, want)
		}
	}
	look()
	move()
	expectAfter(rewrite, place)

	// A restore gives all rows another xmin. The new marker does not make the restored cursor valid again.
	expectAfter(`update outgoing set id = id; update restore_marker set id = id; `+rewrite, outbox.Place{})
	look()
	expectAfter(rewrite, outbox.Place{})
	move()
	expectAfter(rewrite, place)
}
