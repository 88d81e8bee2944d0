package httpbody

import (
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"
)

const (
	writeTimeout = 30 * time.Second
	drainTimeout = 2 * time.Second
	lingerTime   = 2 * time.Second
	lingerBytes  = 1 << 20
	smallBody    = 64 << 10
)

// Send writes and flushes a response, adding Content-Length. For 409 and 503 it adds a randomised Retry-After header
// unless one is already set, so that senders do not all retry at the same time. An error means that the response was
// not written to the connection.
func Send(w http.ResponseWriter, status int, body []byte) error {
	header := w.Header()
	if status != http.StatusNoContent {
		header.Set("Content-Length", strconv.Itoa(len(body)))
	}
	switch {
	case header.Get("Retry-After") != "":
	case status == http.StatusConflict:
		header.Set("Retry-After", strconv.Itoa(1+rand.IntN(4)))
	case status == http.StatusServiceUnavailable:
		header.Set("Retry-After", strconv.Itoa(5+rand.IntN(26)))
	}
	control := http.NewResponseController(w)
	if err := control.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
		return err
	}
	w.WriteHeader(status)
	if status != http.StatusNoContent {
		if _, err := w.Write(body); err != nil {
			return err
		}
	}
	if err := control.Flush(); err != nil {
		return err
	}
	// Clear the deadline, which would otherwise apply to the next request on the connection.
	return control.SetWriteDeadline(time.Time{})
}

// LeaveUnread prepares to respond without reading the body. If the body is small, net/http may drain it for a short
// time so that the connection can be reused; otherwise the connection is closed. The broken argument indicates that
// reading the body has already failed.
func LeaveUnread(w http.ResponseWriter, r *http.Request, broken bool) {
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(drainTimeout)) // a closed connection fails the response instead
	if broken || r.ContentLength < 0 || r.ContentLength > smallBody {
		w.Header().Set("Connection", "close")
	}
}

// Linger discards input for a short time after an early error response. Closing a connection with unread data would
// reset it, and the sender could lose the response. net/http lingers only for keep-alive requests.
func Linger(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Expect") != "" {
		return // the sender is waiting for 100 Continue
	}
	until := time.Now().Add(lingerTime)
	_ = http.NewResponseController(w).SetReadDeadline(until) // fails only if the connection is closed
	if _, err := io.CopyN(io.Discard, r.Body, lingerBytes); err == nil {
		time.Sleep(time.Until(until)) // flow control blocks the sender, which gives it time to read the response
	}
}
