// Package breaker is the rule of the gateway's circuit breakers: how long to wait after consecutive failures, and when
// the remote side counts as paused. Package outbox stores the state for partners' queues, and package health for ERP
// destinations and the archive.
package breaker

import "time"

const (
	// Witnesses is the number of failing tasks that show the remote side, rather than a task, to be at fault.
	Witnesses = 3

	// PauseAfter consecutive failures count as a pause.
	PauseAfter = 5
	// PauseAfterAbandoned consecutive failures that ended their task also do.
	PauseAfterAbandoned = 3

	// MaxRetryAfter limits the delay that the remote side can ask for.
	MaxRetryAfter = time.Hour

	maxUnprovenDelay = 10 * time.Second
	// maxLoginDelay exceeds the five minutes for which Tryton counts a failed login, so that a lock can expire.
	maxLoginDelay = 6 * time.Minute
)

// Count is the state of a breaker. The zero value is healthy.
type Count struct {
	Failures  int // consecutive; attempts that ran at the same time count as one
	Abandoned int // those of them that ended their task
}

// Paused reports whether the failures have lasted long enough to need an operator's attention.
func (c Count) Paused() bool {
	return c.Failures >= PauseAfter || c.Abandoned >= PauseAfterAbandoned
}

// Failure describes a failed attempt.
type Failure struct {
	Proven       bool          // the remote side is known to be at fault, not the task
	Abandoned    bool          // the failure has left its task to an operator
	LoginRefused bool          // quick retries could lock the account
	RetryAfter   time.Duration // the delay that the remote side asked for
}

// After returns the count after a failure, and the delay before the next probe. c is the count from before the attempt,
// and backoff returns the usual delay after the nth failure.
func (c Count) After(f Failure, backoff func(n int) time.Duration) (Count, time.Duration) {
	c.Failures++
	delay := backoff(c.Failures)
	if !f.Proven {
		delay = min(delay, maxUnprovenDelay)
	}
	if f.Abandoned {
		c.Abandoned++
		// This delay grows quickly, because each probe may leave one more task for an operator.
		if n := c.Abandoned - PauseAfterAbandoned; n >= 0 {
			delay = min(time.Minute<<(2*min(n, 3)), time.Hour)
		}
	}
	if f.LoginRefused {
		delay = max(delay, min(time.Minute<<min(c.Failures-1, 3), maxLoginDelay))
	}
	return c, max(delay, min(f.RetryAfter, MaxRetryAfter))
}
