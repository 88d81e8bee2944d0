// Package httppool provides an HTTP transport that stops using its connections after a timeout.
//
// A connection can die without a reset, as in the failover of a load balancer. After a timeout, net/http keeps an HTTP/2
// connection (Go issue 36026), and tries the other idle HTTP/1.1 connections one by one, although they died with the first.
package httppool

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"sync"
	"time"
)

// Transport is an [http.RoundTripper] whose requests use a new connection after any request has timed out or has been
// cancelled. Requests in progress finish on their connections, which are closed after Settings.IdleConnTimeout.
type Transport struct {
	// Settings is copied for each pool of connections. A change takes effect with the next pool.
	Settings *http.Transport

	mu   sync.Mutex
	pool *http.Transport // nil until the next request
}

// New returns a Transport with the given settings.
func New(settings *http.Transport) *Transport { return &Transport{Settings: settings} }

// Settings returns the settings of a *Transport or an *http.Transport.
func Settings(t http.RoundTripper) *http.Transport {
	if renewing, ok := t.(*Transport); ok {
		return renewing.Settings
	}
	return t.(*http.Transport)
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	pool := t.current()
	check := func(err error) {
		if err != nil && err != io.EOF && timedOut(r.Context(), err) {
			t.retire(pool)
		}
	}
	resp, err := pool.RoundTrip(r)
	if check(err); err == nil {
		resp.Body = checkedBody{resp.Body, check}
	}
	return resp, err
}

// timedOut counts a cancellation too, because that is how some callers end a stalled request.
func timedOut(ctx context.Context, err error) bool {
	deadline, limited := ctx.Deadline() // http.Client's own timer can fire before that of the context
	return ctx.Err() != nil || limited && !time.Now().Before(deadline) || os.IsTimeout(err) || errors.Is(err, context.DeadlineExceeded)
}

// CloseIdleConnections closes the idle connections, and gives later requests a new pool.
func (t *Transport) CloseIdleConnections() { t.retire(t.current()) }

func (t *Transport) current() *http.Transport {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.pool == nil {
		t.pool = t.Settings.Clone()
	}
	return t.pool
}

func (t *Transport) retire(pool *http.Transport) {
	t.mu.Lock()
	if t.pool == pool {
		t.pool = nil
	}
	t.mu.Unlock()
	pool.CloseIdleConnections()
}

// checkedBody passes the error of each read to check.
type checkedBody struct {
	io.ReadCloser
	check func(error)
}

// Read implements io.Reader.
func (b checkedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.check(err)
	return n, err
}
