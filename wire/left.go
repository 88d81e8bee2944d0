package wire

import (
	"context"
	"net/http/httptrace"
	"sync/atomic"
)

// Left returns a context for an outbound request, and a function that reports whether the request's headers were
// written to a connection. Once they have been written, the server may have received the request even if no response
// arrives.
func Left(ctx context.Context) (context.Context, func() bool) {
	var left atomic.Bool
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { left.Store(true) }}), left.Load
}

// Taken reports whether a request that received this status may have been processed. This is true for 2xx statuses. It
// is also true for 5xx statuses other than 503, because they can come from a proxy that lost its upstream connection
// after forwarding the request (RFC 9110 §15.6).
func Taken(status int) bool {
	return status/100 == 2 || status/100 == 5 && status != 503
}
