package outbox_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestFeedWatchReportsChangedPartners(t *testing.T) {
	pool := pgtest.New(t)
	exec := func(sql string) {
		t.Helper()
		if _, err := pool.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	var watch outbox.FeedWatch
	expect := func(when, want string) {
		t.Helper()
		seen := map[string]outbox.Place{}
		// A transaction in another database can withhold events for a moment.
		wait.Until(t, "no event is withheld", func() bool {
			latest, withheld, err := watch.Poll(t.Context(), outbox.Feed{Pool: pool}, []string{outbox.DocumentCreated})
			if err != nil {
				t.Fatal(err)
			}
			maps.Copy(seen, latest)
			return !withheld
		})
		if got := strings.Join(slices.Sorted(maps.Keys(seen)), " "); got != want {
			t.Errorf("%s: got %q, want %q", when, got, want)
		}
	}
	write(t, pool, "acme", outbox.DocumentCreated, "1")
	write(t, pool, "bolt", outbox.DocumentCreated, "2")
	expect("at the start", "acme bolt")
	expect("without new events", "")
	write(t, pool, "acme", outbox.DriftOpened, "3")
	write(t, pool, "bolt", outbox.DocumentCreated, "4")
	expect("after events of two types", "bolt")

	exec(`update outbox set xid = '99999999999'`)
	if latest, withheld, err := watch.Poll(t.Context(), outbox.Feed{Pool: pool}, nil); latest != nil || !withheld || err != nil {
		t.Errorf("with the transaction IDs of another cluster: %v, %t, %v", latest, withheld, err)
	}
	exec(`update outbox set xid = '3'`)
	expect("after renumbering", "acme bolt")

	exec(`drop index outbox_feed; create index outbox_feed on only outbox (xid, event_id)`)
	expect("while partitions lack the index", "acme bolt")
}
