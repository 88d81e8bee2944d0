package source

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

const (
	// Delays between attempts after a transient failure.
	firstRetry = 100 * time.Millisecond
	lastRetry  = 15 * time.Second
	// poisonAttempts is the number of internal errors after which a record is stored as rejected. They span about half
	// a minute.
	poisonAttempts = 10

	// maxWindow is the number of records of one partition or queue that are in progress: one group of them is committed
	// while the next is parsed.
	maxWindow = 128
	// inFlightBytes bounds the payloads that a source has in the gateway. A record counts as at least minWeight, so that
	// a source takes at most half of the deliveries that its partner may have in progress.
	inFlightBytes = 1 << 20
	minWeight     = inFlightBytes / 256
)

// Consume stores the records of one partition or queue in order, and acknowledges each once it is durable. It retries
// transient failures with backoff, and copies records that were not accepted to the dead-letter destination.
//
// It returns when records is closed and drained, or when ctx is done and the work in progress has ended. Records that
// it has not acknowledged by then must be delivered again.
func (e *Env) Consume(ctx context.Context, records <-chan *Record) {
	s := &stream{Env: e, sequence: &gateway.Sequence{}}
	defer s.wait()
	cancelled := ctx.Done()
	for records != nil || len(s.window) > 0 {
		intake := records
		if len(s.window) == maxWindow || len(s.window) > 0 && e.Spec.Direction == Outbound { // submissions have no turns
			intake = nil
		}
		var oldest <-chan struct{}
		if len(s.window) > 0 {
			oldest = s.window[0].done
		}
		select {
		case r, ok := <-intake:
			if !ok || !s.start(ctx, r) {
				records = nil
			}
		case <-oldest:
			if !s.advance(ctx) {
				return
			}
		case <-cancelled:
			records, cancelled = nil, nil
		}
	}
}

// stream is the state of one call to Consume.
type stream struct {
	*Env
	sequence *gateway.Sequence
	window   []*attempt // the unacknowledged records, oldest first
}

// attempt is the first attempt to store a record, which runs concurrently with those of its neighbours.
type attempt struct {
	record *Record
	done   chan struct{} // closed when result and err are set
	result Result
	err    error
}

// start begins to store r. It returns false if ctx ended first.
func (s *stream) start(ctx context.Context, r *Record) bool {
	a := &attempt{record: r, done: make(chan struct{})}
	if r.Skip {
		close(a.done)
		s.window = append(s.window, a)
		return true
	}
	weight := s.weight(r)
	if s.inFlight.Acquire(ctx, weight) != nil {
		return false
	}
	var run func()
	if i := slices.IndexFunc(s.window, func(earlier *attempt) bool { return s.repeats(r, earlier.record) }); i >= 0 {
		// A repeat has no effect, so it takes no turn. With one, it would split the group that its original is in.
		original := s.window[i]
		run = func() {
			if <-original.done; original.err != nil {
				a.err = gateway.ErrOutOfTurn
			} else {
				a.result, a.err = s.store(ctx, r)
			}
		}
	} else {
		sequenced := *r
		sequenced.turn = s.sequence.Next()
		run = func() {
			a.result, a.err = s.store(ctx, &sequenced)
			sequenced.turn.Done(a.err == nil)
		}
	}
	s.window = append(s.window, a)
	go func() {
		defer close(a.done)
		defer s.inFlight.Release(weight)
		run()
	}()
	return true
}

// weight returns the part of inFlightBytes that r takes. It is larger if a partner has less than the default share of
// the gateway.
func (s *stream) weight(r *Record) int64 {
	share := partners.DefaultShare
	for _, id := range s.Spec.PartnerIDs() {
		if p := s.Gateway.Partner(id); p != nil && p.Share > 0 {
			share = min(share, p.Share)
		}
	}
	return min(inFlightBytes, max(int64(len(r.Body)), minWeight)*partners.DefaultShare/int64(share))
}

// repeats reports whether r has the content, ID and partner of an earlier record.
func (s *stream) repeats(r, earlier *Record) bool {
	if earlier.Skip || !bytes.Equal(r.Body, earlier.Body) || r.header(s.Spec.PartnerHeader) != earlier.header(s.Spec.PartnerHeader) {
		return false
	}
	payload, id, _ := r.content(s.Spec.IDHeader)
	earlierPayload, earlierID, _ := earlier.content(s.Spec.IDHeader)
	return id == earlierID && len(payload) == len(earlierPayload)
}

// advance settles the oldest record, whose attempt has ended. If that failed, it settles the whole window one record at
// a time and starts a new sequence. It returns false if ctx ended first.
func (s *stream) advance(ctx context.Context) bool {
	n := 1
	if s.window[0].err != nil {
		s.wait()
		n, s.sequence = len(s.window), &gateway.Sequence{}
	}
	for range n {
		if !s.settle(ctx, s.window[0]) {
			return false
		}
		s.window[0], s.window = nil, s.window[1:]
	}
	return true
}

// wait waits for all attempts in progress.
func (s *stream) wait() {
	for _, a := range s.window {
		<-a.done
	}
}

// settle retries a record until it is stored, copies it if it was not accepted, and acknowledges it. It returns false
// if ctx ended first.
func (s *stream) settle(ctx context.Context, a *attempt) bool {
	r, internalErrors := a.record, 0
	stored := a.err == nil || ctx.Err() == nil && s.retry(ctx, func() error {
		a.result, a.err = s.store(ctx, r)
		if a.err == nil || s.isTransient(ctx, a.err) {
			return a.err
		}
		if internalErrors++; internalErrors >= s.poisonAttempts {
			a.result, a.err = s.giveUp(ctx, r, a.err)
		}
		return a.err
	})
	if !stored || !s.copyDeadLetter(ctx, r, a.result) {
		return false
	}
	r.Ack()
	return true
}

// store makes one attempt to store r, in the journal or else as a rejected record.
func (e *Env) store(ctx context.Context, r *Record) (Result, error) {
	result, err := e.Receive(ctx, r)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return e.reject(ctx, r, refused)
	}
	return result, err
}

// giveUp rejects a record whose attempts keep failing.
func (e *Env) giveUp(ctx context.Context, r *Record, cause error) (Result, error) {
	why := &RefusedError{Reason: ReasonFailed, Detail: cause.Error()}
	if e.Spec.Direction == Outbound {
		request, _ := e.submission(r) // a refusal would have ended the attempts
		digest := sha256.Sum256(r.Body)
		if err := e.recordRefusal(ctx, r, request, digest[:], why); err != nil {
			return Result{}, err
		}
	}
	return e.reject(ctx, r, why)
}

// reject stores r as a rejected record. Its detail names the partner and the producer's ID, for sending it again.
func (e *Env) reject(ctx context.Context, r *Record, why *RefusedError) (Result, error) {
	if noRoom := e.Gateway.NoRoom; noRoom != nil {
		if err := noRoom(); err != nil {
			return Result{}, err
		}
	}
	detail := why.Detail
	if _, id, _ := r.content(e.Spec.IDHeader); id != "" {
		detail = fmt.Sprintf("message ID %.200q: %s", id, detail)
	}
	if partner := cmp.Or(why.Partner, e.Spec.Partner, r.header(e.Spec.PartnerHeader)); partner != "" && why.Reason != ReasonUnknownPartner {
		detail = fmt.Sprintf("partner %.40q: %s", partner, detail)
	}
	return Result{Reason: why.Reason, Partner: why.Partner}, e.Reject(ctx, &Rejected{
		ID: e.Gateway.NewID(), Source: e.Spec.Name, Origin: r.Origin, Reason: why.Reason, Detail: detail, Payload: r.Body,
	})
}

// isTransient reports whether err says nothing about the record, so that no number of attempts justifies skipping it.
func (e *Env) isTransient(ctx context.Context, err error) bool {
	switch {
	case pgtx.HasState(err, "54"): // the content exceeds a limit of PostgreSQL
		return false
	case errors.Is(err, context.DeadlineExceeded) || pgtx.HasState(err, "57014"):
		// A timeout is the record's fault only if the database responds otherwise.
		ctx, cancel := context.WithTimeout(ctx, storeTimeout)
		defer cancel()
		return e.Gateway.Pool.Ping(ctx) != nil
	}
	_, noRoom := errors.AsType[*gateway.NoRoom](err)
	return noRoom || pgtx.IsInfrastructure(err) || slices.ContainsFunc([]error{
		errTryAgain, errPartnerUnavailable, errUnread, gateway.ErrBusy, gateway.ErrCrowded, gateway.ErrNotDurable,
		pgtx.ErrUnknownCommit,
	}, func(transient error) bool { return errors.Is(err, transient) })
}

// copyDeadLetter copies a record that was not accepted. It returns false if ctx ended first.
func (e *Env) copyDeadLetter(ctx context.Context, r *Record, result Result) bool {
	if result.Reason == "" || r.DeadLetter == nil {
		return true
	}
	return e.retry(ctx, func() error {
		switch err := r.DeadLetter(ctx, result.deadLetterHeaders(e.Spec.Name, r.Origin)); {
		case errors.Is(err, outbox.ErrFinal):
			e.Log.Warn("the dead-letter destination rejected a record; the record is stored only in the database", "origin", r.Origin, "err", err)
		case err != nil:
			return fmt.Errorf("write a dead letter: %w", err)
		default:
			e.Counters.deadLetter(e.Spec.Name, result.Reason)
		}
		return nil
	})
}

// retry calls do with backoff until it succeeds. It returns false if ctx ended first. The source counts as failing
// meanwhile, even if its connection and its other partitions are healthy.
func (e *Env) retry(ctx context.Context, do func() error) bool {
	err := do()
	if err == nil {
		return true
	}
	e.retrying.Add(1)
	defer e.retrying.Add(-1)
	for failures := 1; err != nil; failures++ {
		if ctx.Err() != nil {
			return false
		}
		if e.recordError(err); !sleep(ctx, lease.Backoff(failures, firstRetry, lastRetry)) {
			return false
		}
		err = do()
	}
	return true
}
