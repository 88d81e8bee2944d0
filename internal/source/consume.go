package source

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/edigw/edigw/lease"
	"github.com/edigw/edigw/outbox"
)

// Delays between attempts after a transient failure.
const (
	firstRetry = 100 * time.Millisecond
	lastRetry  = 15 * time.Second
)

// Consume stores the records of one partition or queue in order, and acknowledges each once it is durable. It retries
// transient failures with backoff, and copies records that were not accepted to the dead-letter destination.
//
// It returns when records is closed and drained, or when ctx is done and the work in progress has ended. Records that
// it has not acknowledged by then must be delivered again.
func (e *Env) Consume(ctx context.Context, records <-chan *Record) {
	for {
		select {
		case r, ok := <-records:
			if !ok || !e.settle(ctx, r) {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

// settle stores, copies and acknowledges r. It returns false if ctx ended first.
func (e *Env) settle(ctx context.Context, r *Record) bool {
	if r.Skip {
		r.Ack()
		return true
	}
	var result Result
	stored := e.retry(ctx, func() (err error) {
		result, err = e.Receive(ctx, r)
		if refused, ok := errors.AsType[*RefusedError](err); ok {
			result = Result{Reason: refused.Reason, Partner: refused.Partner}
			return e.Reject(ctx, &Rejected{ID: e.Gateway.NewID(), Source: e.Spec.Name, Origin: r.Origin, Reason: refused.Reason, Detail: refused.Detail, Payload: r.Body})
		}
		return err
	})
	if !stored || !e.copyDeadLetter(ctx, r, result) {
		return false
	}
	r.Ack()
	return true
}

// copyDeadLetter copies a record that was not accepted. It returns false if ctx ended first.
func (e *Env) copyDeadLetter(ctx context.Context, r *Record, result Result) bool {
	if result.Reason == "" || r.DeadLetter == nil {
		return true
	}
	return e.retry(ctx, func() error {
		switch err := r.DeadLetter(ctx, result.deadLetterHeaders(e.Spec.Name, r.Origin)); {
		case errors.Is(err, outbox.ErrFinal):
			e.Log.Warn("the dead-letter destination rejected a record; it is stored in the database only", "origin", r.Origin, "err", err)
		case err != nil:
			return fmt.Errorf("write a dead letter: %w", err)
		}
		return nil
	})
}

// retry calls do with backoff until it succeeds. It returns false if ctx ended first.
func (e *Env) retry(ctx context.Context, do func() error) bool {
	for failures := 1; ; failures++ {
		err := do()
		if err == nil {
			if failures > 1 {
				e.Healthy()
			}
			return true
		}
		if ctx.Err() != nil {
			return false
		}
		if e.Fail(err); !sleep(ctx, lease.Backoff(failures, firstRetry, lastRetry)) {
			return false
		}
	}
}
