package erp

import (
	"context"
	"errors"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/health"
	"github.com/edigw/edigw/internal/store/outbox"
)

// healthJob is a kind of work that shares a destination's health state.
type healthJob int

const (
	jobDeliver healthJob = iota // or any other change of an entry
	jobStatus
	jobRegister
)

// servicePrefix precedes a destination's name in package health.
const servicePrefix = "erp/"

func (j healthJob) at(d *Destination) health.Job {
	return health.Job{
		Service: servicePrefix + d.Name, Revision: d.Revision.String(), Writes: j == jobDeliver,
		Backoff: func(n int) time.Duration { return lease.Backoff(n, time.Second, time.Minute) },
	}
}

// capacity returns how many of a destination's jobs may run now, up to limit. It is 0 during a pause.
func (s *Store) capacity(ctx context.Context, d *Destination, j healthJob, limit int) (int, error) {
	return s.shared().monitor.Capacity(ctx, s.Pool, j.at(d), limit)
}

// admit returns the permit for one job, which the caller must release, or nil if the job has to wait. Like capacity, it
// must not be called inside a transaction, because it may need a connection.
func (s *Store) admit(ctx context.Context, d *Destination, j healthJob) (*health.Permit, error) {
	job := j.at(d)
	if a, err := s.open(d); err == nil { // the job itself reports an adapter that cannot be opened
		job.Unverifiable = !adapter.Can(a, adapter.Confirm)
	}
	permit, err := s.shared().monitor.Admit(ctx, s.Pool, job)
	if permit == nil {
		projection.Repeat(ctx) // the monitor's cache, or another gateway's probe, can expire without a write
	}
	return permit, err
}

// reportHealth records the result of a job's last call of the adapter. subject is the document's ID, or empty for a call
// that concerns many.
func (s *Store) reportHealth(ctx context.Context, p *health.Permit, subject string, result error) error {
	return s.recordHealth(ctx, p, subject, result, false)
}

// reportUncertain is reportHealth for a delivery that cannot be looked up, so that an uncertain attempt leaves the invoice
// to an operator.
func (s *Store) reportUncertain(ctx context.Context, p *health.Permit, subject string, result error) error {
	return s.recordHealth(ctx, p, subject, result, !errors.Is(result, adapter.ErrNotDone))
}

func (s *Store) recordHealth(ctx context.Context, p *health.Permit, subject string, result error, abandoned bool) error {
	if result == nil || errors.Is(result, adapter.ErrFinal) {
		return p.Succeed(ctx, subject)
	}
	cause, delay := healthCause(result)
	if cause == "" || cause == health.Errors && s.forAdvices() { // failing advices must not pause the invoices
		p.Release(ctx)
		return nil
	}
	return p.Fail(ctx, health.Failure{
		Cause: cause, Text: causeOf(result), Subject: subject, Abandoned: abandoned, RetryAfter: delay,
	})
}

// healthCause classifies an adapter's error, and returns the delay that the ERP asked for. The cause is empty if the error
// says nothing about the destination.
func healthCause(err error) (health.Cause, time.Duration) {
	var delay time.Duration
	if asked, ok := errors.AsType[*outbox.RetryError](err); ok {
		delay = asked.After
	}
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, lease.ErrLost), errors.Is(err, adapter.ErrInvoiceOnly):
		return "", 0
	case errors.Is(err, adapter.ErrLoginRefused):
		return health.LoginRefused, delay
	case errors.Is(err, adapter.ErrUnavailable) && delay > 0:
		return health.RateLimited, delay
	case adapter.IsUnavailable(err):
		return health.Unavailable, 0
	case delay > 0, errors.Is(err, outbox.ErrInconclusive):
		return "", 0
	}
	return health.Errors, 0
}

// Resume ends a destination's pause. One job runs first, and the others follow if it succeeds.
func (s *Store) Resume(ctx context.Context, name string) error {
	return s.shared().monitor.Resume(ctx, s.Pool, servicePrefix+name)
}

// Health returns the states of those destinations that are failing with their current settings, by name. The failures of
// single invoices do not count.
func (s *Store) Health(ctx context.Context, list ...*Destination) (map[string]*health.State, error) {
	all, err := health.Failing(ctx, s.Pool)
	states := map[string]*health.State{}
	for _, d := range list {
		if state := all[servicePrefix+d.Name]; state != nil && state.Limited && state.Revision == d.Revision.String() {
			states[d.Name] = state
		}
	}
	return states, err
}
