package wait_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// recorder keeps the message of Fatalf instead of failing the test.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.failure = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestOnlyAStallFailsAWait(t *testing.T) {
	// progressUntil changes every minute until last, and is done at end.
	progressUntil := func(last, end time.Duration) func(testing.TB) {
		return func(t testing.TB) {
			start := time.Now()
			wait.Progress(t, "it ends", func() (string, bool) {
				elapsed := time.Since(start)
				return min(elapsed, last).Truncate(time.Minute).String(), elapsed >= end
			})
		}
	}
	for name, c := range map[string]struct {
		wait    func(testing.TB)
		ends    time.Duration
		failure string // the end of the message, or empty for success
	}{
		"progress extends the wait": {progressUntil(time.Hour, time.Hour), time.Hour, ""},
		"a stall after progress":    {progressUntil(5*time.Minute, time.Hour), 5*time.Minute + wait.Stall, "it ends\n5m0s"},
		"a condition that holds":    {func(t testing.TB) { wait.Until(t, "it ends", func() bool { return true }) }, 0, ""},
		"a condition that never holds": {
			func(t testing.TB) { wait.Until(t, "it ends", func() bool { return false }) }, wait.Stall, "it ends\n"},
		"a value that arrives": {func(t testing.TB) {
			if wait.Receive(t, "it ends", time.After(time.Minute)).IsZero() {
				t.Fatalf("the value was lost")
			}
		}, time.Minute, ""},
		"a value that never arrives": {func(t testing.TB) { wait.Receive(t, "it ends", make(chan int)) }, wait.Stall, "it ends"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, start, done := &recorder{TB: t}, time.Now(), make(chan struct{})
				go func() {
					defer close(done)
					c.wait(r)
				}()
				<-done
				if took := time.Since(start); took < c.ends || took > c.ends+time.Second {
					t.Errorf("ended after %v, want %v", took, c.ends)
				}
				if (r.failure == "") != (c.failure == "") || !strings.HasSuffix(r.failure, c.failure) {
					t.Errorf("failed with %q, want %q", r.failure, c.failure)
				}
			})
		})
	}
}

func TestWatchReportsOnlyAStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		progressForAnHour := func() string { return min(time.Since(start), time.Hour).Truncate(time.Minute).String() }
		stop := wait.Watch(func() string { return "" }, func() { t.Error("a stopped watch reported a stall") })
		stop()
		stalled := make(chan time.Duration)
		defer wait.Watch(progressForAnHour, func() { stalled <- time.Since(start) })()
		if got, want := <-stalled, time.Hour+wait.Stall; got != want {
			t.Errorf("stalled after %v, want %v", got, want)
		}
	})
}
