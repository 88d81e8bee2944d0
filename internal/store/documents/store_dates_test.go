package documents

import (
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// A program that uses the library brings its own pool, with any session settings.
func TestDatesDoNotDependOnSessionSettings(t *testing.T) {
	t.Parallel()
	pool := testPoolOn(t, pgtest.WithParameters(pgtest.URL(t), "datestyle=SQL,DMY&timezone=Pacific/Apia"))
	const day = "2011-12-30" // a day that this time zone skipped
	purge := time.Date(2011, 12, 30, 0, 0, 0, 0, time.UTC)
	r := row(t, "invoic-d96a.edi")
	r.Document.IssueDate, r.Document.DueDate, r.Document.Lines[0].BestBefore, r.PurgeOn = day, day, day, &purge
	write(t, pool, "brennholm", r)
	got, err := Store{Pool: pool}.Get(t.Context(), "brennholm", r.Document.ID)
	if err != nil {
		t.Fatal(err)
	}
	if dates := [...]string{got.IssueDate, got.DueDate, got.Lines[0].BestBefore, got.PurgeOn}; dates != [...]string{day, day, day, day} {
		t.Errorf("got %q, want %s", dates, day)
	}
}
