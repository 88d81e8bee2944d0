package journal_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestADayIsCountedOnce(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 5, 9, 32, 0, 0, time.UTC)
	clock := pgtest.NewClock(t, now)
	arrives := func(ago time.Duration, transport, verdict, outcome string) {
		t.Helper()
		clock.Set(now.Add(-ago))
		if _, err := clock.Pool.Exec(t.Context(), `
			insert into delivery (partner_id, delivery_id, seq, purge_month, transport, verdict, outcome)
			values ('acme', $1, 0, '9999-01-01', $2, $3, $4)`, clock.NewID(), transport, verdict, outcome); err != nil {
			t.Fatal(err)
		}
	}
	type day map[string]int
	var tally journal.Tally
	shows := func(what string, later, patience time.Duration, want day) {
		t.Helper()
		hours, complete, err := tally.Day(t.Context(), journal.Reader{Pool: clock.Pool}, []string{"acme", "other"}, now.Add(later), patience)
		if err != nil {
			t.Fatal(err)
		}
		got := day{}
		for _, h := range hours {
			got["duplicates"] += h.Duplicates
			for outcome, n := range h.Outcomes {
				got[h.From.Format("15 ")+outcome] = n
			}
		}
		if diff := cmp.Diff(want, got); diff != "" || complete != (patience > 0) {
			t.Errorf("%s: complete is %v\n%s", what, complete, diff)
		}
	}
	arrives(24*time.Hour, "http", "first", "dead")
	arrives(23*time.Hour, "as2", "refused", "authentication-failed")
	arrives(32*time.Minute, "http", "first", "accepted")
	arrives(0, "http", "duplicate", "accepted")
	arrives(0, "worker", "first", "accepted")
	shows("without patience the latest hour", 0, 0, day{"09 accepted": 2, "duplicates": 1})
	shows("then the rest", 0, time.Hour, day{"10 refused": 1, "09 accepted": 2, "duplicates": 1})
	arrives(0, "http", "first", "accepted")
	arrives(3*time.Minute, "http", "first", "rejected")
	shows("only the last minutes are read again", time.Second, time.Hour, day{"10 refused": 1, "09 accepted": 3, "duplicates": 1})
	shows("what was committed late is found, and the oldest hour leaves", 30*time.Minute, time.Hour, day{"09 accepted": 3, "09 rejected": 1, "duplicates": 1})
}
