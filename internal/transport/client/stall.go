package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// stallTimeout is how long a request may make no progress. It does not limit the total time, because a large file on a
// slow link takes long.
const stallTimeout = 2 * time.Minute

// stallTransport cancels requests that make no progress. Otherwise a peer that disappears or stops reading would block
// them for ever.
type stallTransport struct {
	inner   http.RoundTripper
	timeout time.Duration
}

// stallError is the error of a stalled request.
type stallError struct{ timeout time.Duration }

func (e *stallError) Error() string {
	return fmt.Sprintf("request cancelled: no data transferred for %s", e.timeout)
}

// RoundTrip implements http.RoundTripper. Reads of either body count as progress.
func (t stallTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(r.Context())
	clock := time.AfterFunc(t.timeout, func() { cancel(&stallError{t.timeout}) })
	m := activity{ctx: ctx, touch: func() { clock.Reset(t.timeout) }, end: func() { clock.Stop(); cancel(nil) }}
	r = r.Clone(ctx)
	if r.Body != nil && r.Body != http.NoBody {
		r.Body = m.requestBody(r.Body)
	}
	resp, err := t.inner.RoundTrip(r)
	if err != nil {
		err = m.cause(err)
		m.end()
		return nil, err
	}
	resp.Body = m.responseBody(resp.Body)
	return resp, nil
}

// activity resets the stall timer of one request.
type activity struct {
	ctx        context.Context
	touch, end func()
}

// cause returns the stallError if the request stalled, and otherwise err.
func (m activity) cause(err error) error {
	if stalled := (*stallError)(nil); errors.As(context.Cause(m.ctx), &stalled) {
		return stalled
	}
	return err
}

func (m activity) requestBody(body io.ReadCloser) io.ReadCloser {
	return &watchedBody{body, m, func() {}}
}

func (m activity) responseBody(body io.ReadCloser) io.ReadCloser { return &watchedBody{body, m, m.end} }

// watchedBody reports each read as activity.
type watchedBody struct {
	io.ReadCloser
	activity activity
	onClose  func()
}

func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 {
		b.activity.touch()
	}
	if err != nil && err != io.EOF { // io.EOF must be returned unwrapped
		err = b.activity.cause(err)
	}
	return n, err
}

func (b *watchedBody) Close() error {
	defer b.onClose()
	return b.ReadCloser.Close()
}
