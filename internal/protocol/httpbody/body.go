// Package httpbody provides the HTTP plumbing that the transports share: reading request bodies with size and throughput
// limits, decompressing them, and writing responses to slow or disconnected clients. It does not interpret the
// content.
package httpbody

import (
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"sync"
	"time"
)

// DefaultPace is the default time allowed for receiving each block of PaceBytes bytes.
const DefaultPace = 30 * time.Second

// PaceBytes is the number of bytes that must arrive within each timeout period; see Body.Pace.
const PaceBytes = 32 << 10

// Errors returned by Body.Read, for use with errors.Is.
var (
	ErrSlow       = errors.New("timed out reading the body")
	ErrIncomplete = errors.New("the body is incomplete")
	ErrLarge      = errors.New("the body exceeds the size limit")
)

// Body reads a request body and enforces a minimum throughput. A timeout applies to each 32 KiB block, because a
// single timeout for the whole body would make large uploads fail, and a timeout per read would let a client send one
// byte at a time.
type Body struct {
	From   io.Reader
	Limit  int64         // size in bytes beyond which Read returns ErrLarge
	Pace   time.Duration // timeout for each PaceBytes; NewBody defaults it to DefaultPace
	Copies []io.Writer   // receive all bytes read, and must not fail
	// Whole applies a single timeout to everything read until Paced is called. It is intended for clients that have not
	// yet been identified.
	Whole bool
	// Steady additionally requires an average throughput of four times the minimum, after an initial grace period of
	// twice Pace. It is intended for unauthenticated clients.
	Steady bool
	// BestEffort makes Read continue without deadlines if the connection does not support them.
	BestEffort bool

	control *http.ResponseController
	read    int64
	due     int64     // offset at which the deadline is next extended
	began   time.Time // start of pacing, at offset from
	from    int64

	mu    sync.Mutex
	cut   error // set by Cut
	ended bool  // the connection's deadline no longer belongs to this body
}

// NewBody returns a Body for r. A pace of 0 selects DefaultPace.
func NewBody(w http.ResponseWriter, r *http.Request, limit int64, pace time.Duration) *Body {
	if pace == 0 {
		pace = DefaultPace
	}
	return &Body{From: r.Body, Limit: limit, Pace: pace, control: http.NewResponseController(w)}
}

// Size returns the number of bytes read so far.
func (b *Body) Size() int64 { return b.read }

// steadyFactor is the throughput that Steady requires, as a multiple of the minimum.
const steadyFactor = 4

// deadline returns the time by which the next block must arrive.
func (b *Body) deadline(now time.Time) time.Time {
	if b.began.IsZero() {
		b.began, b.from = now, b.read
	}
	next := now.Add(b.Pace)
	if !b.Steady || b.Whole {
		return next
	}
	blocks := (b.read-b.from)/PaceBytes + 1
	if last := b.began.Add(2*b.Pace + b.Pace*time.Duration(blocks)/steadyFactor); last.Before(next) {
		return last
	}
	return next
}

// Cut makes reading fail with err, and interrupts a blocked Read. It may be called from any goroutine.
func (b *Body) Cut(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.cut != nil || b.ended {
		return
	}
	b.cut = err
	_ = b.control.SetReadDeadline(time.Unix(1, 0)) // fails only if the connection is already closed
}

// extend sets the next deadline, unless the reading was cut.
func (b *Body) extend() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.cut != nil {
		return b.cut
	}
	if err := b.control.SetReadDeadline(b.deadline(time.Now())); err != nil && !b.BestEffort {
		return fmt.Errorf("set read deadline: %w", err)
	}
	return nil
}

func (b *Body) wasCut() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.cut
}

// Read implements io.Reader.
func (b *Body) Read(p []byte) (int, error) {
	if b.read >= b.due {
		if err := b.extend(); err != nil {
			return 0, err
		}
		b.due = b.read + PaceBytes
		if b.Whole {
			b.due = math.MaxInt64
		}
	}
	n, err := b.From.Read(p[:min(int64(len(p)), b.due-b.read)])
	b.read += int64(n)
	for _, w := range b.Copies {
		_, _ = w.Write(p[:n]) // see Copies
	}
	if err == io.EOF {
		b.end()
	}
	switch {
	case b.read > b.Limit:
		return n, ErrLarge
	case err == nil || err == io.EOF:
		return n, err
	case b.wasCut() != nil:
		return n, b.wasCut()
	case errors.Is(err, os.ErrDeadlineExceeded):
		return n, fmt.Errorf("%w: %w", ErrSlow, err)
	}
	// Any other error from net/http is caused by the client or the network.
	return n, fmt.Errorf("%w, after %d bytes: %w", ErrIncomplete, b.read, err)
}

// Paced clears Whole, so that from the current offset onwards the timeout applies to each block.
func (b *Body) Paced() { b.Whole, b.due, b.began = false, b.read, time.Time{} }

// Release clears the read deadline, which would otherwise cancel the request's context during processing.
func (b *Body) Release() {
	b.end()
	_ = b.control.SetReadDeadline(time.Time{}) // a closed connection fails the response instead
}

// end marks reading as finished, so that a late Cut has no effect.
func (b *Body) end() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ended = true
}
