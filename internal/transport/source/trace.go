package source

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/edigw/edigw/internal/platform/tracing"
)

// trace starts the span of one attempt to store r, in the producer's trace if r names one.
func (e *Env) trace(ctx context.Context, r *Record) (context.Context, tracing.Span) {
	if e.Gateway.Tracer == nil {
		return ctx, tracing.Span{}
	}
	ctx, span := tracing.Receive(ctx, e.Gateway.Tracer, e.Spec.Type(), r.traceparent())
	span.SetString("edigw.source", e.Spec.Name)
	return ctx, span
}

// traceparent returns the producer's trace context, unvalidated. The header describes the last hop, so it takes
// precedence over the CloudEvents attribute, which describes the event's origin.
func (r *Record) traceparent() string {
	if v := r.header(tracing.Header); v != "" {
		return v
	}
	for _, prefix := range cloudEventPrefixes {
		if v := r.header(prefix + tracing.Header); v != "" {
			return v
		}
	}
	var event struct {
		Traceparent string `json:"traceparent"`
	}
	if strings.HasPrefix(strings.ToLower(r.header("content-type")), "application/cloudevents") {
		_ = json.Unmarshal(r.Body, &event) // content reports a malformed event
	}
	return event.Traceparent
}
