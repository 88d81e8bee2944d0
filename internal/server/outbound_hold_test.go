package server

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestHoldSkipsControlNumbersOnce(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), `insert into control_number (partner_id, scope, next) values ('acme', 'interchange', 7); update outgoing set held_since = null`); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := outboundControl(pool).Hold(t.Context(), "the gateway was started with --hold-outgoing"); err != nil {
			t.Fatal(err)
		}
	}
	var next int64
	if err := pool.QueryRow(t.Context(), `select next from control_number where partner_id = 'acme'`).Scan(&next); err != nil || next != 100_007 {
		t.Errorf("goes on with %d, %v", next, err)
	}
}
