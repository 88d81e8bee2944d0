package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// stallTimeout is how long an upload, or the answer to it, may stand without a byte
// moving. It is no limit of the whole: a large file on a slow line takes its time.
const stallTimeout = 2 * time.Minute

// stallTransport breaks off a request of which no byte has moved for some time. A peer
// that is gone without a word, or takes no more, would hold it for ever.
type stallTransport struct {
	inner   http.RoundTripper
	timeout time.Duration
}

// stallError is why it was broken off.
type stallError struct{ timeout time.Duration }

func (e *stallError) Error() string {
	return fmt.Sprintf("broken off: for %s no byte has moved", e.timeout)
}

// RoundTrip sends. What it reads of the one body, and is read of the other, counts.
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

// activity resets the clock of one request.
type activity struct {
	ctx        context.Context
	touch, end func()
}

// cause says that the request was broken off here, where err comes of that.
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

// watchedBody tells what is read.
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
	if err != nil && err != io.EOF { // io.Reader's contract: EOF itself, not wrapped
		err = b.activity.cause(err)
	}
	return n, err
}

func (b *watchedBody) Close() error {
	defer b.onClose()
	return b.ReadCloser.Close()
}
