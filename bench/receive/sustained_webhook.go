package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"
)

const (
	// targetDelay is the average delay at which the senders are held. It leaves room below maxDelay for the slowest partner.
	targetDelay = 2 * time.Second
	maxDelay    = 5 * time.Second
	minWindow   = 100 // invoices that may always be under way
)

// webhook is a consumer that answers at once. It checks that each invoice arrives once, with its lines.
type webhook struct {
	mu       sync.Mutex
	due      map[int64]time.Time // the invoices that are under way, by number, and when each was sent
	arrivals []time.Time
	delays   []time.Duration
	err      error
}

var numberField = []byte(`"number":"RE`)

func (w *webhook) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	body := make([]byte, max(r.ContentLength, 0))
	_, err := io.ReadFull(r.Body, body)
	_, rest, _ := bytes.Cut(body, numberField)
	digits, _, _ := bytes.Cut(rest, []byte(`"`))
	n, _ := strconv.ParseInt(string(digits), 10, 64) // no invoice has the number 0

	w.mu.Lock()
	defer w.mu.Unlock()
	sent, due := w.due[n]
	if err != nil || !due || !bytes.Contains(body, []byte(`"lines":[`)) {
		w.err = fmt.Errorf("the webhook got a repeated, unknown or incomplete event (%v): %.600s", err, body)
		return
	}
	delete(w.due, n)
	w.arrivals = append(w.arrivals, time.Now())
	w.delays = append(w.delays, time.Since(sent))
}

// expect records that an invoice is being sent.
func (w *webhook) expect(n int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.due[n] = time.Now()
}

// hasRoom reports whether fewer invoices are under way than have arrived within targetDelay. By Little's law, senders that
// wait for room keep the average delay there, at the highest rate that the gateway can deliver.
// The pending invoices, whose payment checks have not ended, may be twice as many.
func (w *webhook) hasRoom(pending int64) bool {
	now := time.Now()
	window := max(w.arrivedBetween(now.Add(-targetDelay), now), minWindow)
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.due) < window && pending < 2*int64(window)
}

func (w *webhook) arrivedBetween(from, to time.Time) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	first, _ := slices.BinarySearchFunc(w.arrivals, from, time.Time.Compare)
	last, _ := slices.BinarySearchFunc(w.arrivals, to, time.Time.Compare)
	return last - first
}

// await waits until every expected invoice has arrived.
func (w *webhook) await(ctx context.Context) error {
	for before, progressed := -1, time.Now(); ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		w.mu.Lock()
		missing, err := len(w.due), w.err
		w.mu.Unlock()
		switch {
		case err != nil || missing == 0:
			return err
		case missing != before:
			before, progressed = missing, time.Now()
		case time.Since(progressed) > stallTimeout:
			return fmt.Errorf("%d invoices have not reached the webhook", missing)
		}
	}
	return ctx.Err()
}
