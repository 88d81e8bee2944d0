package lease_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/internal/platform/lease"
)

type manualChanges struct{ next atomic.Pointer[chan struct{}] }

func (c *manualChanges) Next() <-chan struct{} { return *c.next.Load() }

func (c *manualChanges) change() {
	if previous := c.next.Swap(new(make(chan struct{}))); previous != nil {
		close(*previous)
	}
}

func TestIdleWorkersPollOnlyAfterAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var changes manualChanges
		changes.change()
		var polls, failures atomic.Int64
		w := &lease.Workers{Count: 1, Changes: &changes, Log: slog.New(slog.DiscardHandler), Source: lease.Source{
			Due: func(context.Context) ([]string, error) {
				polls.Add(1)
				time.Sleep(500 * time.Millisecond) // so slow that the following polls are skipped
				if failures.Add(-1) >= 0 {
					return nil, errors.New("unreachable")
				}
				return nil, nil
			},
		}}
		w.Start()
		defer w.Stop(t.Context())
		expect := func(want int64, after string) {
			t.Helper()
			time.Sleep(time.Hour)
			if got := polls.Swap(0); got != want {
				t.Errorf("%d polls after %s, want %d", got, after, want)
			}
		}
		expect(1, "the start")
		changes.change()
		time.Sleep(time.Second)
		changes.change()
		expect(2, "a change that closely follows a poll")
		failures.Store(2)
		changes.change()
		expect(3, "two failures")
	})
}
