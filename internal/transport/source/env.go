package source

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/missing"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/transport/submit"
)

// Host holds the parts of a gateway process that all its sources share.
type Host struct {
	Gateway *gateway.Gateway
	// Receive processes a delivery; see gateway.Gateway.Receive.
	Receive func(context.Context, *gateway.Delivery) (*gateway.Receipt, error)
	// Submit accepts a document for sending; see submit.Service.Submit.
	Submit func(context.Context, submit.Request) (*submit.Result, error)
	// Unsent adds a refused submission to the work queue; see missing.Store.AddSubmission.
	Unsent func(ctx context.Context, partner string, at time.Time, entry missing.Submission) error
	// Reject stores a record that the gateway did not. Storing the same record again adds no copy.
	Reject func(context.Context, *Rejected) error
	// Received resolves the rejected records with the content of an email that has now been received.
	Received func(ctx context.Context, source string, digest [32]byte, partner string) error
	Gaps     GapStore
	// Secret returns a named secret; see targets.Secrets. Call it for each connection, so that secrets can be rotated.
	Secret func(name string) (string, error)
	// SecretsOf, if not nil, returns the function that replaces Secret for one revision of a source.
	SecretsOf func(*Spec) func(name string) (string, error)
	// Guard is the egress policy. Every connection is made through its DialContext.
	Guard    *targets.Guard
	MaxBody  int64            // largest payload in bytes
	Metrics  *gateway.Metrics // may be nil
	Counters *Counters        // may be nil
	Log      *slog.Logger
	Hook     func(point string) // fault injection in tests; otherwise nil
}

// Env is the gateway as one source sees it. It is safe for concurrent use.
type Env struct {
	*Host
	Spec    *Spec
	Log     *slog.Logger // names the source
	Created time.Time    // when the source was first applied

	inFlight       *semaphore.Weighted // see inFlightBytes
	poisonAttempts int
	overdueAfter   time.Duration
	retrying       atomic.Int32 // records that are being retried
	backlog        backlog

	mu     sync.Mutex
	health Health
	logged time.Time // when the last error was logged
}

// Health is the state of a source in one process.
type Health struct {
	Started     bool   // it has connected or failed at least once
	Lag         *int64 // records or files waiting; nil if unknown
	Retention   *int64 // seconds for which the broker can replay a record, or Forever; nil if unknown
	Failing     bool   // nothing has succeeded since LastError
	Stalled     bool   // records have waited for stallAfter, and this process has consumed none
	LastError   string
	LastErrorAt time.Time
	Risks       []string // settings of the broker that can lose messages; nil if unknown
}

// NewEnv returns the environment for a completed spec.
func (h *Host) NewEnv(spec *Spec) *Env {
	h.Counters.add(spec.Name)
	if h.SecretsOf != nil {
		own := *h
		own.Secret = h.SecretsOf(spec)
		h = &own
	}
	return &Env{
		Host: h, Spec: spec, Log: h.Log.With("source", spec.Name),
		inFlight: semaphore.NewWeighted(inFlightBytes), poisonAttempts: poisonAttempts, overdueAfter: overdueAfter,
	}
}

// Open creates the source's connector, which connects on first use.
func (e *Env) Open() (Connector, error) {
	t := e.Spec.sourceType()
	if !t.set {
		return nil, fmt.Errorf("source %s has a type that this version of edigw does not support", e.Spec.Name)
	}
	return t.block.open(e)
}

// SetLag reports how many records or files are waiting in the whole source, for all gateways together.
func (e *Env) SetLag(n int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.health.Lag = &n
	e.backlog.observe(n, time.Now())
}

// Forever is the retention of a broker that never deletes records by age.
const Forever = -1

// SetRetention reports for how many seconds the broker keeps acknowledged records, and so can deliver them again.
func (e *Env) SetRetention(seconds int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.health.Retention = &seconds
}

// Fail reports an error that the source will retry. The source is failing until Healthy is called.
func (e *Env) Fail(err error) {
	e.recordError(err)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.health.Failing = true
}

// repeatLogAfter is the interval at which an unchanged error is logged again.
const repeatLogAfter = time.Minute

// recordError reports an error that the source will retry.
func (e *Env) recordError(err error) { e.report("source failed; retrying", err) }

// report makes err the last error, counts it and logs it with the given message.
func (e *Env) report(message string, err error) {
	e.Counters.failure(e.Spec.Name)
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.health.LastError != err.Error() || time.Since(e.logged) > repeatLogAfter {
		e.Log.Warn(message, "err", err)
		e.logged = time.Now()
	}
	e.health.Started, e.health.LastError, e.health.LastErrorAt = true, err.Error(), time.Now()
}

// Healthy reports that the source has connected or polled successfully.
func (e *Env) Healthy() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.health.Started, e.health.Failing = true, false
}

// Health returns the source's current state.
func (e *Env) Health() Health {
	e.mu.Lock()
	defer e.mu.Unlock()
	h := e.health
	h.Failing = h.Failing || e.retrying.Load() > 0
	h.Stalled = e.backlog.stalled(time.Now())
	return h
}
