package projection

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/postgres/wakeup"
)

// Feature is an optional part of the gateway. Its projections share one check of whether they are needed.
type Feature struct {
	// Used reports whether the projections can have work. Its result may change only with the epoch.
	Used func(ctx context.Context) (bool, error)

	mu      sync.Mutex
	checked *wakeup.Epoch
	unused  bool
}

// isUnused calls Used once per epoch. After a failure the projections run, and report it themselves.
func (f *Feature) isUnused(ctx context.Context, epoch *wakeup.Epoch) bool {
	if f == nil {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.checked != epoch {
		used, err := f.Used(ctx)
		f.checked = epoch
		f.unused = err == nil && !used
	}
	return f.unused
}

type repeatKey struct{}

// Repeat makes the projection whose pass received ctx run after its interval, even if nothing changes in the database.
// A pass calls it when it waits for something else, such as a period that is not stored.
func Repeat(ctx context.Context) {
	if asked, ok := ctx.Value(repeatKey{}).(*atomic.Bool); ok {
		asked.Store(true)
	}
}

// repeat runs a projection until ctx is done. Once the projection is up to date, it rests until the epoch ends.
func (r *Runner) repeat(ctx context.Context, j *job) {
	var asked atomic.Bool
	ctx = context.WithValue(ctx, repeatKey{}, &asked)
	periodic.Follow(ctx, j.Interval, r.Changes, j.wake, func(woken bool) (again bool) {
		before := new(j.upToDateAt())
		j.current.Store(before)
		previous := j.resting.Swap(nil)
		epoch, began := r.Changes.Epoch(), time.Now()
		if j.Feature.isUnused(ctx, epoch) {
			j.current.Store(&began)
			j.resting.Store(epoch)
			return false
		}
		wasIdle := previous != nil && !previous.Confirmed().IsZero()
		if wasIdle && j.After != "" && !woken {
			return true // the same change has woken the projection in After, which is about to wake this one
		}
		err := r.drain(ctx, j)                             // pass has logged the error
		behind := err != nil || j.current.Load() == before // a pass that leaves no work replaces it
		settling := began.Sub(epoch.Changed) < j.Settle
		if asked.Swap(false) || behind || settling {
			return true
		}
		j.resting.Store(epoch)
		return false
	})
}

// upToDateAt returns the last time at which the projection is known to have had no work. A pass that is skipped because
// nothing has changed counts as one that found none.
func (j *job) upToDateAt() time.Time {
	var confirmed time.Time
	if epoch := j.resting.Load(); epoch != nil {
		confirmed = epoch.Confirmed()
	}
	if current := *j.current.Load(); current.After(confirmed) {
		return current
	}
	return confirmed
}
