package periodic

import (
	"context"
	"time"
)

// Changes tells a poller when it may have new work. In a gateway, all pollers share one wakeup.Watcher.
type Changes = interface {
	// Next returns a channel that is closed once anything may have changed since the call.
	Next() <-chan struct{}
}

// UrgentChanges is a Changes that reports some changes as urgent.
type UrgentChanges interface {
	// Urgent returns a channel that is closed once there has been an urgent change since the call.
	Urgent() <-chan struct{}
}

// promptInterval is the longest interval of the pollers that documents wait for. An urgent change hurries only those.
const promptInterval = time.Second

// Follow calls job immediately, and then at most once per interval, skipping the calls before which nothing has changed.
// It skips none if changes is nil, or while job reports that it must run again, as it should after a failure. An
// urgent change cuts short an interval of up to a second.
//
// When wake receives, Follow calls job at once, with woken set. It returns when ctx is done and job has returned.
func Follow(ctx context.Context, interval time.Duration, changes Changes, wake <-chan struct{}, job func(woken bool) (again bool)) {
	rest := time.NewTimer(interval)
	defer rest.Stop()
	for woken := false; ctx.Err() == nil; {
		rest.Reset(interval)
		var changed <-chan struct{}
		if changes != nil {
			changed = changes.Next() // before the job reads, so that no change falls between the two
		}
		var urgent <-chan struct{}
		if u, ok := changes.(UrgentChanges); ok && interval <= promptInterval {
			urgent = u.Urgent()
		}
		again := job(woken)
		woken = await(ctx, rest.C, urgent, wake)
		if !woken && !again && changes != nil {
			woken = await(ctx, nil, changed, wake)
		}
	}
}

// await blocks until one of the channels receives or ctx is done, and reports whether it was wake.
func await(ctx context.Context, timer <-chan time.Time, event, wake <-chan struct{}) (woken bool) {
	select {
	case <-wake:
		return true
	case <-timer:
	case <-event:
	case <-ctx.Done():
	}
	return false
}
