// Package health keeps one health state for each external service, such as an ERP destination or the archive, which
// all gateways share. While a service fails, its jobs wait, and one job at a time probes it after the delays of package
// breaker. A healthy service has no row, and its jobs cost no statement.
package health

import (
	"slices"
	"time"

	"github.com/edigw/edigw/internal/platform/breaker"
)

// Cause classifies a failure.
type Cause string

// The causes.
const (
	Errors       Cause = "errors" // a job failed, which may be the fault of its subject
	Unavailable  Cause = "unavailable"
	LoginRefused Cause = "login_refused"
	RateLimited  Cause = "rate_limited" // the service sent Retry-After
)

// Failure describes a failed job.
type Failure struct {
	Cause      Cause
	Text       string // one line for the operator
	Subject    string // such as a document ID; empty if the job concerned the whole service
	Abandoned  bool   // the failure has left the subject to an operator
	RetryAfter time.Duration
}

// State is the state of a service whose last job failed.
type State struct {
	Service  string
	Revision string // of the settings with which it failed
	breaker.Count
	Witnesses []string // the subjects that have failed, up to breaker.Witnesses
	Writing   bool     // one of the failed jobs was a write
	Limited   bool     // jobs wait until Due, and then run one at a time
	Paused    bool     // limited, and in need of an operator's attention
	Cause     Cause
	Failure   string
	Since     time.Time
	Due       time.Time
}

// noticeable is the shortest delay that counts as a pause at once. A rate limit of a few seconds needs no operator.
const noticeable = 30 * time.Second

// fail applies the failure of a job that started when the count was before.
func (s *State) fail(job Job, before breaker.Count, f Failure, now time.Time) {
	if f.Subject != "" && len(s.Witnesses) < breaker.Witnesses && !slices.Contains(s.Witnesses, f.Subject) {
		s.Witnesses = append(s.Witnesses, f.Subject)
	}
	proven := f.Cause != Errors || f.Subject == "" || len(s.Witnesses) >= breaker.Witnesses
	if !s.Limited {
		before = breaker.Count{} // the earlier failures were those of single subjects
	}
	count, delay := before.After(breaker.Failure{
		Proven: proven, Abandoned: f.Abandoned, LoginRefused: f.Cause == LoginRefused, RetryAfter: f.RetryAfter,
	}, job.Backoff)
	s.Failures = max(s.Failures, count.Failures)
	s.Abandoned = max(s.Abandoned, count.Abandoned)
	s.Revision = job.Revision
	s.Writing = s.Writing || job.Writes
	if s.Due.After(now.Add(delay)) { // a concurrent job has failed with a cause that needs a longer delay
		return
	}
	s.Cause = f.Cause
	s.Failure = f.Text
	s.Limited = proven || s.Abandoned > 0
	s.Paused = s.Limited && (s.Paused || proven && s.Count.Paused() || delay >= noticeable)
	if s.Limited {
		s.Due = now.Add(delay)
	}
}

// writersFirst is how long a read leaves the probe to a write if writes have failed. A service that answers queries may
// still be unable to store anything.
const writersFirst = 5 * time.Second

// headStart returns how long after Due a job has to wait before it may probe.
func (s *State) headStart(job Job) time.Duration {
	if s.Writing && !job.Writes {
		return writersFirst
	}
	return 0
}
