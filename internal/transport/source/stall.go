package source

import (
	"sync/atomic"
	"time"
)

// stallAfter is how long a backlog may wait without progress. It matches the alert EdigwSourceStalled.
const stallAfter = 15 * time.Minute

// backlog detects records or files that wait while none is consumed. The zero value is ready to use.
type backlog struct {
	since atomic.Int64 // Unix time of the first backlog seen since the last progress; 0 if there is none
}

// observe records the number of waiting records.
func (b *backlog) observe(lag int64, now time.Time) {
	if lag == 0 {
		b.progress()
	} else {
		b.since.CompareAndSwap(0, now.Unix())
	}
}

// progress records that a record was consumed.
func (b *backlog) progress() {
	if b.since.Load() != 0 {
		b.since.Store(0)
	}
}

func (b *backlog) stalled(now time.Time) bool {
	since := b.since.Load()
	return since != 0 && now.Sub(time.Unix(since, 0)) > stallAfter
}
