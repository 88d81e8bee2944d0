package httpbody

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

// Taken reports whether a request that received this status may have been processed. A redirect can follow a processed
// POST (RFC 9110 §15.4.4), and any 5xx status can come from a proxy that has forwarded the request (§15.6). A 4xx status
// rules processing out, except:
//   - 406, which concerns the representation of the result (§15.5.7)
//   - 409, which may report an earlier copy
//   - 424 and 499, with which gateways report that a forwarded request failed or was cancelled
func Taken(status int) bool {
	return status != 0 && (status/100 != 4 || status == 406 || status == 409 || status == 424 || status == 499)
}
