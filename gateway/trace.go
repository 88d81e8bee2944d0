package gateway

import (
	"context"
	"errors"

	"go.opentelemetry.io/otel/trace"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/platform/tracing"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// commitTrace is the trace of a delivery's current transaction. It is zero if the delivery is not traced.
type commitTrace struct {
	span        tracing.Span
	traceparent string // stored with the events and jobs that the transaction writes
}

// traceCommit calls commit within a span, if ctx is part of a trace. Each member of a group has its own span, which
// includes its wait for the group.
func (in *deliveryState) traceCommit(ctx context.Context, commit func() error) error {
	span := tracing.Child(ctx, "commit")
	defer span.End()
	in.trace = commitTrace{span, span.Traceparent()}
	err := commit()
	if errors.Is(err, errRestart) { // not a failure: the next attempt gets another span
		span.SetString("edigw.outcome", "restarted")
	} else {
		failSpan(span, err)
	}
	return err
}

// trace starts the span of an attempt at a deferred job, in the trace of the delivery that queued it.
func (x *deferredJob) trace(ctx context.Context) (context.Context, tracing.Span) {
	ctx, span := tracing.Resume(ctx, x.g.Tracer, trace.SpanKindConsumer, "process", x.job.Traceparent)
	span.SetString("edigw.partner", x.job.Partner)
	return ctx, span
}

// describe copies the fields of the line that contain no partner text to the span of the delivery.
func (l *Line) describe(span tracing.Span, outcome string) {
	if !span.Recording() {
		return
	}
	span.SetString("edigw.transport", l.Transport)
	span.SetString("edigw.partner", l.Partner)
	span.SetString("edigw.outcome", outcome)
	span.SetString("edigw.reason", l.reason())
	span.SetInt("edigw.bytes", l.Bytes)
	if l.Status != 0 {
		span.SetInt("edigw.status", int64(l.Status))
	}
	if r := l.Receipt; r != nil {
		span.SetString("edigw.delivery", r.Delivery.String())
		span.SetString("edigw.verdict", string(r.Verdict))
		span.SetInt("edigw.documents", int64(r.Posted))
	}
	if outcome == "failed" {
		span.Fail(errorType(l.Err))
	}
}

// failSpan marks the span as failed unless err is nil.
func failSpan(span tracing.Span, err error) {
	if err != nil && span.Recording() {
		span.Fail(errorType(err))
	}
}

// errorType classifies err for a span. The text of an error may quote a payload, so it goes only to the log.
func errorType(err error) string {
	switch {
	case errors.Is(err, pgtx.ErrUnknownCommit):
		return "unknown-commit"
	case errors.Is(err, pgtx.ErrNotDurable):
		return "not-durable"
	case errors.Is(err, ErrBusy):
		return "busy"
	case errors.Is(err, ErrCrowded):
		return "crowded"
	case errors.Is(err, lease.ErrLost):
		return "lease-lost"
	case errors.Is(err, context.DeadlineExceeded):
		return "timeout"
	case errors.Is(err, context.Canceled):
		return "cancelled"
	case pgtx.SQLState(err) != "":
		return "sqlstate-" + pgtx.SQLState(err)
	case pgtx.IsMomentary(err):
		return "database-unavailable"
	}
	return "internal"
}
