//go:build integration

package gateway_test

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/retention/purge"
)

// The clock is checked in every transaction of a run, not only at its start.
func TestPurgeStopsWhenClockJumpsMidRun(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	a.invoice("")
	a.days(60)
	_, key := a.invoice("") // not yet expired
	a.purger.Hook = func(point string) {
		if point == "committed" {
			a.purger.Hook = nil
			a.clock.Set(a.clock.Now().AddDate(1, 0, 0))
			a.configure("other", "9520003000003", short) // makes the run reload its rules, including the date
		}
	}
	r, err := a.purger.Run(t.Context(), "")
	if err != nil || r.State != purge.Refused {
		t.Errorf("the run is %+v, %v", r, err)
	}
	if row, payload, _ := a.keeps(key); !row || !payload {
		t.Errorf("key exists: %v, its payload: %v", row, payload)
	}
	if r, err = a.purger.Run(t.Context(), ""); err != nil || r.State != purge.Refused {
		t.Errorf("the next run is %+v, %v", r, err)
	}
}

func TestPurgeLeaseExcludesOtherNodesUntilItExpires(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	var keys []string
	for range 30 {
		_, key := a.invoice("")
		keys = append(keys, key)
	}
	a.days(60)
	preview, err := a.purger.Preview(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	first, other := *a.purger, *a.purger
	other.Node = "two"
	first.Batch, other.Batch = 5, 5
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	batches := 0
	first.Hook = func(point string) {
		if point == "committed" && a.count(`select count(*) from inbox`) < 60 {
			if r, err := other.Run(t.Context(), ""); !errors.Is(err, purge.ErrElsewhere) {
				t.Errorf("a second node ran concurrently: %+v, %v", r, err)
			}
			if batches++; batches == 3 {
				kill()
				runtime.Goexit() // simulate a killed process
			}
		}
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _ = first.Run(ctx, "") // never returns
	}()
	<-done
	if n := a.count(`select count(*) from inbox`); n == 0 || n == len(keys) {
		t.Fatalf("%d keys are left: it was not killed in the middle", n)
	}
	if _, err := other.Run(t.Context(), ""); !errors.Is(err, purge.ErrElsewhere) {
		t.Fatalf("the lease of a node that was killed ended at once: %v", err)
	}
	a.clock.Advance(3 * time.Minute)
	r, err := other.Run(t.Context(), "")
	if err != nil || r.State != purge.Done || r.Resumes == nil {
		t.Fatalf("%+v, %v", r, err)
	}
	reports, err := a.purger.Reports(t.Context(), time.Time{}, 10)
	if err != nil || len(reports) != 2 || reports[1].State != purge.Stopped {
		t.Fatalf("%+v, %v", reports, err)
	}
	sum := map[purge.Step]int64{}
	for _, r := range reports {
		for _, s := range r.Steps {
			sum[purge.Step{Partner: s.Partner, Kind: s.Kind, Reason: s.Reason}] += s.Rows
		}
	}
	for _, s := range preview.Steps {
		if got := sum[purge.Step{Partner: s.Partner, Kind: s.Kind, Reason: s.Reason}]; got != s.Rows {
			t.Errorf("%s %s: the two runs counted %d rows, the preview %d", s.Kind, s.Reason, got, s.Rows)
		}
	}
}

func TestPurgePausesAndResumesMidRun(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	for range 10 {
		a.invoice("")
	}
	a.days(60)
	a.purger.Batch = 3
	pause := func(do func(context.Context, pgx.Tx) (bool, error)) {
		t.Helper()
		if err := pgx.BeginFunc(t.Context(), a.Pool, func(tx pgx.Tx) error { _, err := do(t.Context(), tx); return err }); err != nil {
			t.Error(err)
		}
	}
	once := false
	a.purger.Hook = func(point string) {
		if point == "committed" && !once && a.count(`select count(*) from inbox`) < 10 {
			once = true
			pause(func(ctx context.Context, tx pgx.Tx) (bool, error) { return purge.PauseTx(ctx, tx, "olga", "month end") })
		}
	}
	r, err := a.purger.Run(t.Context(), "")
	if !errors.Is(err, purge.ErrPaused) || r.State != purge.Stopped {
		t.Fatalf("%+v, %v", r, err)
	}
	if n := a.count(`select count(*) from inbox`); n == 0 || n == 10 {
		t.Fatalf("%d keys are left", n)
	}
	if _, err := a.purger.Run(t.Context(), ""); !errors.Is(err, purge.ErrPaused) {
		t.Fatalf("a paused purge runs: %v", err)
	}
	pause(purge.ResumeTx)
	a.purge()
	if n := a.count(`select count(*) from inbox`); n != 0 {
		t.Fatalf("%d keys are left", n)
	}
}

// An invoice that is resent while its deduplication key is being purged never has two live documents.
func TestPurgeConcurrentWithResendsPostsNoDuplicate(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	var texts []string
	for range 40 {
		text, _ := a.invoice("")
		texts = append(texts, text)
	}
	a.days(60)
	a.purger.Batch = 2
	var wg sync.WaitGroup
	var mu sync.Mutex
	next := 0
	a.purger.Hook = func(point string) {
		if point != "batch" {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		for range 2 { // the stride mixes keys that are purged, being purged and not yet purged
			if next < len(texts) {
				text := texts[(next*7)%len(texts)]
				next++
				wg.Go(func() {
					if _, err := a.deliver("acme", "", text); err != nil {
						t.Error(err)
					}
				})
			}
		}
	}
	if r, err := a.purger.Run(t.Context(), ""); err != nil || r.State != purge.Done {
		t.Fatalf("%+v, %v", r, err)
	}
	wg.Wait()
	if n := a.count(`select count(*) from (select number from document where state = 'live' group by number having count(*) > 1) d`); n != 0 {
		t.Errorf("%d invoices were posted twice", n)
	}
	if n := a.count(`select count(*) from inbox where purge_on < (now() at time zone 'utc')::date - 1 and hold = 0`); n != 0 {
		t.Errorf("%d keys are due still", n)
	}
}

// Rows that a shorter retention period moved to an earlier partition move back when the period is restored.
func TestPurgeHonoursRetentionShortenedThenRestored(t *testing.T) {
	t.Parallel()
	long := `retention: {dedup_window: 100d, retry_window: 10d, payloads: 90d, acknowledgements: 90d, deliveries: 100d}`
	a := newAged(t, firstDay, long)
	_, key := a.invoice("t1")
	a.days(5)
	a.configure("acme", "9520001000010", `retention: {dedup_window: 60d, retry_window: 10d, payloads: 50d, originals: 1d, acknowledgements: 50d, deliveries: 60d}`)
	a.days(9)
	a.purge() // reschedules the rows under the shorter periods
	a.configure("acme", "9520001000010", long)
	for range 7 {
		a.days(10)
		a.purge()
	}
	if row, payload, n := a.keeps(key); !row || !payload || n == 0 {
		t.Fatalf("after 84 days of 90 and 100 key exists: %v, the payload: %v, deliveries: %d", row, payload, n)
	}
	if n := a.count(`select count(*) from acknowledgement`); n == 0 {
		t.Error("the acknowledgements were purged on day 84 of 90")
	}
}

// An event may fall under the payload or the acknowledgement period, so it is kept for the longer of the two.
func TestPurgeKeepsEventsWhenOnlyPayloadRetentionIsShortened(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, `retention: {payloads: 90d, acknowledgements: 90d}`)
	a.invoice("t1")
	events := a.count(`select count(*) from outbox`)
	a.configure("acme", "9520001000010", `retention: {payloads: 14d, originals: 1d, acknowledgements: 90d}`)
	a.days(50)
	a.purge()
	if n := a.count(`select count(*) from outbox`); n != events {
		t.Errorf("%d of %d events are there after 50 days, of 90 for acknowledgements", n, events)
	}
	if n := a.count(`select count(*) from payload`); n != 0 {
		t.Errorf("%d payloads are there after 50 days of 14", n)
	}
}
