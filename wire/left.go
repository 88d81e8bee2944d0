package wire

import (
	"context"
	"net/http/httptrace"
	"sync/atomic"
)

// Left returns a context for an outbound request, and a function that reports whether the request's headers were
// written to a connection. From then on the request may have arrived even if no response does.
func Left(ctx context.Context) (context.Context, func() bool) {
	var left atomic.Bool
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { left.Store(true) }}), left.Load
}

// Taken reports whether a request that got this status may have been processed. That holds for 2xx, and for 5xx other
// than 503, which can come from a proxy that lost its upstream (RFC 9110 §15.6).
func Taken(status int) bool {
	return status/100 == 2 || status/100 == 5 && status != 503
}
