//go:build integration

package cases_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/retention/purge"
)

// TestKilledPurgeUnderLoad is the second half of case 94. It purges thousands of keys during up to 50 deliveries a second,
// some of them for keys being purged, and kills the purge midway.
func TestKilledPurgeUnderLoad(t *testing.T) {
	r := newRigFrom(t, "2026-11-29 10:15", fortyDays)
	const expired, alive, batch, resent, known = 4_000, 2_000, 200, 40, 20
	old, _ := r.sendNew("OLD", resent, r.beforeConnected())
	r.pass(100)
	r.fillKeys("past", expired, 100)
	r.fillKeys("alive", alive, 10)
	live, liveKeys := r.sendNew("LIV", known, r.clock())

	stop := make(chan struct{})
	var wg sync.WaitGroup
	var answered atomic.Int64
	wg.Go(func() {
		tick := time.NewTicker(20 * time.Millisecond)
		defer tick.Stop()
		way := make(chan struct{}, 2) // on a slow machine, more would starve the purge and exceed the partner's share
		for i := 0; ; i++ {
			select {
			case <-stop:
				return
			case <-tick.C:
			}
			way <- struct{}{}
			wg.Go(func() {
				defer func() { <-way }()
				q, want := numbered(t, fmt.Sprintf("NEW%06d", i), r.clock()), []string{"201 first"}
				switch i % 3 {
				case 1:
					q, want = live[i/3%known], []string{"200 duplicate"}
				case 2: // its key is there, or is going, or has gone; or it came again already
					q, want = old[i/3%resent], []string{"201 first", "200 duplicate"}
				}
				a := send(t, r.url, q)
				if a.lines(t)[0] == "503 too-many-at-once" { // the machine has stalled, and a partner would resend
					a = send(t, r.url, q)
				}
				if !slices.Contains(want, a.lines(t)[0]) {
					t.Errorf("beside a purge it was answered %v: %s", a.lines(t), a.body)
				}
				answered.Add(1)
			})
		}
	})

	// Each batch is committed by itself, and a kill leaves what was.
	left := func() int { return r.count(`select count(*) from inbox where message_id like 'unb:past:%'`) }
	// A batch holds its locks until it commits, so its size limits how long a delivery can wait.
	remaining := expired
	checkBatch := func(point string) {
		if point != "committed" {
			return
		}
		n := left()
		if remaining-n > batch {
			t.Errorf("one transaction purged %d keys, want at most %d", remaining-n, batch)
		}
		remaining = n
	}
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	first, commits := r.purger(), 0
	first.Rest, first.Batch = purge.Gently, batch
	first.Hook = func(point string) {
		if checkBatch(point); point == "committed" && remaining < expired {
			if commits++; commits == 10 {
				kill()
				runtime.Goexit() // as a process that is killed
			}
		}
	}
	killed := make(chan struct{})
	go func() {
		defer close(killed)
		_, err := first.Run(ctx, "")
		t.Errorf("it was not killed: %v", err)
	}()
	<-killed
	after := left()
	if after == 0 || after == expired {
		t.Errorf("%d of %d keys are left: it was not killed in the middle", after, expired)
	}
	other := r.purger()
	other.Node, other.Rest, other.Batch = "two", purge.Gently, batch
	other.Hook = checkBatch
	if _, err := other.Run(t.Context(), ""); !errors.Is(err, purge.ErrElsewhere) {
		t.Errorf("the lease of a purge that was killed ended at once: %v", err)
	}
	r.database.Advance(3 * time.Minute)
	report, err := other.Run(t.Context(), "")
	close(stop)
	wg.Wait()
	if err != nil || report.State != purge.Done || report.Resumes == nil {
		t.Fatalf("the next purge: %+v, %v", report, err)
	}
	if n := left(); n != 0 {
		t.Errorf("%d keys are left whose day has passed", n)
	}
	if n := r.count(`select count(*) from inbox where message_id like 'unb:alive:%' or message_id = any ($1)`, liveKeys); n != alive+known {
		t.Errorf("%d keys are there of %d that are known", n, alive+known)
	}
	t.Logf("%d deliveries beside it", answered.Load())
	r.onceEach(append(old, live...), "OLD", "NEW", "LIV")
}
