package channel

import (
	"net/http"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/store/outbox"
)

// RetryAfter returns err with the delay that a response's Retry-After field asks for, as seconds or as a date (RFC 9110
// §10.2.3). Without such a delay, it returns err unchanged.
func RetryAfter(err error, header http.Header) error {
	value, after := header.Get("Retry-After"), time.Duration(0)
	if n, invalid := strconv.Atoi(value); invalid == nil {
		after = time.Duration(min(max(n, 0), 1<<30)) * time.Second
	} else if t, invalid := http.ParseTime(value); invalid == nil {
		after = time.Until(t)
	}
	if err == nil || after <= 0 {
		return err
	}
	return &outbox.RetryError{Err: err, After: after}
}
