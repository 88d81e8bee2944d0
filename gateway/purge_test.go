package gateway_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/server/partitions"
)

var firstDay = time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)

const short = `retention: {dedup_window: 40d, retry_window: 10d, payloads: 20d, originals: 1d, acknowledgements: 20d, quarantine: 20d, deliveries: 40d, documents: {invoice: 30d}}`

func TestPurgeDeletesExpiredData(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	_, key := a.invoice("t1")
	a.days(41) // purge dates are whole days, so a key may outlive its window by one
	a.purge()
	if !a.has(key) {
		t.Fatal("the key was purged on the last day of its window")
	}
	if n := a.count(`select count(*) from document`); n != 0 {
		t.Fatalf("%d documents remain on day 41 of a 30-day period", n)
	}
	a.days(1)
	r := a.purge()
	if a.has(key) || went(r, "keys", "") != 2 {
		t.Fatalf("a key with a 40-day window remains on day 42: %+v", r.Steps)
	}
	a.days(60)
	r = a.purge()
	for _, table := range append([]string{"inbox", "variant", "document_key", "document"}, partitions.Tables...) {
		if n := a.count(`select count(*) from ` + table); n != 0 {
			t.Errorf("%d rows of %s are left after 102 days\n%+v", n, table, r.Steps)
		}
	}
}

// After the clock jumps forward 400 days, the purge is refused until an operator confirms the time, even if the clock
// is set back.
func TestPurgeRefusedUntilClockJumpIsConfirmed(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	_, key := a.invoice("t1")
	jump := func(to time.Time) {
		t.Helper()
		a.clock.Set(to)
		a.now = to
		r, err := a.purger.Run(t.Context(), "")
		if err != nil || r.State != purge.Refused || !strings.Contains(r.Reason, "jumped") {
			t.Fatalf("at %s: %+v, %v", a.clock, r, err)
		}
	}
	jump(firstDay.AddDate(0, 0, 400))
	jump(firstDay.AddDate(0, 0, 401)) // a normal step after the jump does not clear it
	jump(firstDay.AddDate(0, 0, 1))
	if !a.has(key) {
		t.Fatal("a key is lost")
	}
	if err := pgx.BeginFunc(t.Context(), a.Pool, func(tx pgx.Tx) error {
		was, err := purge.ConfirmTx(t.Context(), tx)
		if err == nil && !was {
			err = errors.New("nothing was confirmed")
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	a.purge()
	a.days(60)
	a.purge()
	if a.has(key) {
		t.Error("a key with a 40-day window remains on day 61")
	}
}
