package periodic_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/internal/platform/periodic"
)

type manualChanges struct{ next atomic.Pointer[chan struct{}] }

func (c *manualChanges) Next() <-chan struct{} { return *c.next.Load() }

func (c *manualChanges) change() {
	if previous := c.next.Swap(new(make(chan struct{}))); previous != nil {
		close(*previous)
	}
}

func TestFollowSkipsCallsWhileNothingChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var changes manualChanges
		changes.change()
		var calls, failures atomic.Int64
		var changeDuringCall atomic.Bool
		wake := make(chan struct{})
		go periodic.Follow(t.Context(), time.Second, &changes, wake, func(bool) bool {
			calls.Add(1)
			if changeDuringCall.Swap(false) {
				changes.change()
			}
			return failures.Add(-1) >= 0
		})
		expect := func(want int64, wait time.Duration, after string) {
			t.Helper()
			time.Sleep(wait)
			synctest.Wait()
			if got := calls.Swap(0); got != want {
				t.Errorf("%d calls after %s, want %d", got, after, want)
			}
		}
		expect(1, time.Hour, "the start")
		changes.change()
		expect(1, 0, "a change")
		changes.change()
		expect(0, 0, "a second change within the interval")
		expect(1, time.Hour, "the interval")
		wake <- struct{}{}
		expect(1, time.Hour, "a wake-up")
		changeDuringCall.Store(true)
		changes.change()
		expect(2, time.Hour, "a change during a call")
		failures.Store(3)
		changes.change()
		expect(4, time.Hour, "three failures")
	})
}

type urgentChanges struct {
	manualChanges
	urgent manualChanges
}

func (c *urgentChanges) Urgent() <-chan struct{} { return c.urgent.Next() }

func TestUrgentChangeCutsShortOnlyAShortInterval(t *testing.T) {
	for interval, want := range map[time.Duration]int64{time.Second: 2, time.Minute: 1} {
		synctest.Test(t, func(t *testing.T) {
			var changes urgentChanges
			announce := func() {
				changes.change()
				changes.urgent.change()
			}
			announce()
			var calls atomic.Int64
			go periodic.Follow(t.Context(), interval, &changes, nil, func(bool) bool {
				calls.Add(1)
				return false
			})
			synctest.Wait()
			announce()
			synctest.Wait()
			if got := calls.Load(); got != want {
				t.Errorf("interval %v: %d calls, want %d", interval, got, want)
			}
		})
	}
}
