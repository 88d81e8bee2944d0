// Package otlp exports spans over OTLP/HTTP with the OpenTelemetry SDK.
//
// The exporter depends on gRPC, which is slow to compile. Only the main package imports this one, so that no test
// binary links it. test/tracing tests it through the program.
package otlp

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"github.com/edigw/edigw/internal/platform/tracing"
)

// Open is a [tracing.OpenFunc]. The SDK reads the endpoint, headers, certificates, sampler and resource attributes from
// the OTEL_* environment variables. Spans are exported in the background and dropped if the queue is full, so a slow
// collector never delays a delivery.
func Open(ctx context.Context, version string, log *slog.Logger) (tracing.Provider, error) {
	// The SDK reports problems only through these globals, and would otherwise bypass the log format.
	otel.SetLogger(logr.FromSlogHandler(log.Handler()))
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) { log.Warn("tracing failed", "error", err) }))

	service, err := resource.New(ctx,
		resource.WithAttributes(attribute.String("service.name", "edigw"), attribute.String("service.version", version)),
		resource.WithTelemetrySDK(), resource.WithHost(), resource.WithFromEnv())
	if errors.Is(err, resource.ErrPartialResource) {
		log.Warn("ignoring invalid entries in OTEL_RESOURCE_ATTRIBUTES", "error", err)
	} else if err != nil {
		return nil, fmt.Errorf("describe the service: %w", err)
	}
	exporter, err := newExporter(ctx)
	if err != nil {
		return nil, fmt.Errorf("create the OTLP exporter: %w", err)
	}
	return sdktrace.NewTracerProvider(sdktrace.WithBatcher(&renewingExporter{current: exporter}), sdktrace.WithResource(service)), nil
}

// newExporter returns an exporter with connections of its own. Without an option, all exporters would share a transport.
func newExporter(ctx context.Context) (sdktrace.SpanExporter, error) {
	return otlptracehttp.New(ctx, otlptracehttp.WithProxy(http.ProxyFromEnvironment))
}

// renewingExporter replaces its exporter after a failure, because net/http would keep a dead HTTP/2 connection. Giving the
// exporter another HTTP client would discard the certificates and the timeout from the environment.
type renewingExporter struct {
	mu      sync.Mutex
	current sdktrace.SpanExporter
}

// ExportSpans implements sdktrace.SpanExporter.
func (e *renewingExporter) ExportSpans(ctx context.Context, spans []sdktrace.ReadOnlySpan) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	err := e.current.ExportSpans(ctx, spans)
	if err == nil {
		return nil
	}
	next, unavailable := newExporter(context.WithoutCancel(ctx))
	if unavailable == nil {
		_ = e.current.Shutdown(ctx) // it only reports that ctx has ended
		e.current = next
	}
	return errors.Join(err, unavailable)
}

// Shutdown implements sdktrace.SpanExporter.
func (e *renewingExporter) Shutdown(ctx context.Context) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.current.Shutdown(ctx)
}
