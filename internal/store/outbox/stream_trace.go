package outbox

import (
	"cmp"
	"context"
	"errors"

	"github.com/google/uuid"
	"go.opentelemetry.io/otel/trace"

	"github.com/edigw/edigw/internal/platform/tracing"
)

// TraceHeader returns the value for the traceparent header of the request or broker message that carries the event, or
// "" if the event has no trace. The value identifies the current attempt, whereas the CloudEvent's traceparent
// attribute is the same on every attempt.
func (r *Record) TraceHeader() string { return cmp.Or(r.attempt, r.Traceparent) }

// send passes a batch to the sink, with one span for each event that has a trace.
func (s *Streams) send(ctx context.Context, batch []*Record) (sent int, log []Attempt, err error) {
	if s.Tracer == nil {
		return s.Sink.Send(ctx, batch)
	}
	spans := make(map[uuid.UUID]tracing.Span, len(batch))
	for _, r := range batch {
		_, span := tracing.Resume(ctx, s.Tracer, trace.SpanKindProducer, "send event", r.Traceparent)
		defer span.End()
		spans[r.ID], r.attempt = span, span.Traceparent()
		if !tracing.Propagates(s.Tracer) {
			defer func(stored string) { r.Traceparent = stored }(r.Traceparent) // for the span of the next attempt
			r.attempt, r.Traceparent = "", ""
		}
		if span.Recording() {
			span.SetString("edigw.subscription", s.Spec.Name)
			span.SetString("edigw.partner", r.Partner)
			span.SetString("cloudevents.event_id", r.PublishedID().String())
			span.SetString("cloudevents.event_type", TypePrefix+r.Type)
		}
	}
	sent, log, err = s.Sink.Send(ctx, batch)
	for _, a := range log {
		if a.Status != 0 {
			spans[a.Event].SetInt("edigw.status", int64(a.Status))
		}
	}
	if err != nil {
		code := sendErrorType(err)
		for _, r := range batch[sent:] {
			spans[r.ID].Fail(code)
			code = "earlier-event-failed"
		}
	}
	return sent, log, err
}

// sendErrorType classifies err for a span. Its text may quote the destination's response, so it goes only to the log.
func sendErrorType(err error) string {
	switch {
	case errors.Is(err, ErrRefused):
		return "rejected"
	case errors.Is(err, ErrGone):
		return "gone"
	case errors.Is(err, context.DeadlineExceeded):
		return "timeout"
	case errors.Is(err, context.Canceled):
		return "cancelled"
	}
	return "unavailable"
}
