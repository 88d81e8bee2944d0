// Package lease distributes jobs among the workers of any number of processes. A worker leases a job, runs it, and
// finishes or reschedules it. If the worker's process dies, another worker takes over when the lease expires.
//
// The package contains no SQL; a queue is supplied as a [Source]. A lease usually prevents concurrent execution, but
// cannot guarantee it. To take effect only once, a job must check its lease in the transaction that finishes it.
package lease

import (
	"context"
	"math/rand/v2"
	"time"
)

// Source is a queue of leased jobs.
type Source struct {
	Name string // used in logs
	// Due returns the distinct partners that have a job due, in a stable order.
	Due func(ctx context.Context) ([]string, error)
	// Take leases the partner's most overdue job. The term parameter is the duration of the lease. Take returns nil if
	// no job is due.
	Take func(ctx context.Context, partner string, term time.Duration) (Piece, error)
}

// Piece is a leased job.
type Piece interface {
	// Do runs the job, and finishes or reschedules it. If ctx ends first, Do leaves the job unchanged. Do logs its own
	// errors; the returned error is only for tests.
	Do(ctx context.Context) error
	// Renew sets the lease to expire after the given duration, measured from the current time. It reports whether the
	// lease is still held.
	Renew(ctx context.Context, term time.Duration) (kept bool, err error)
	// Return releases the lease of an unfinished job, so that it can be taken immediately.
	Return(ctx context.Context) error
	// String identifies the job in logs.
	String() string
}

// Backoff returns the delay after the nth failure. The delay doubles with each failure. The parameter named first is
// the initial delay, and the parameter named most is the maximum. Half of the delay is random, so that jobs that failed
// together are not retried together.
func Backoff(n int, first, most time.Duration) time.Duration {
	d := first
	for range n - 1 {
		if d *= 2; d >= most {
			d = most
			break
		}
	}
	return d/2 + rand.N(d/2+1)
}
