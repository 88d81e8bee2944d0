package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	erpSlots     = 16        // requests that the mock ERP serves at a time; further ones wait
	invoiceTotal = "6968.08" // of invoic.TwentyLines
	stallTimeout = 3 * time.Minute
)

// mockERP is an HTTP ERP with a lookup. It does not ignore a repeated key, so that a repeat fails the benchmark.
type mockERP struct {
	slots chan struct{}
	delay atomic.Int64 // the time to book an invoice, as a time.Duration; lookups are answered at once

	mu     sync.Mutex
	booked map[string]bool // by idempotency key
	last   time.Time       // of the last booking
	err    error
}

func newMockERP() *mockERP {
	return &mockERP{slots: make(chan struct{}, erpSlots), booked: map[string]bool{}}
}

func (e *mockERP) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.slots <- struct{}{}
	defer func() { <-e.slots }()
	key := strings.TrimPrefix(r.URL.Path, "/invoices/")
	status := http.StatusOK
	if r.Method == http.MethodPost {
		key = strings.Trim(r.Header.Get("Idempotency-Key"), `"`)
		status = http.StatusCreated
		e.book(key, r.Body)
	}
	e.mu.Lock()
	found := e.booked[key]
	e.mu.Unlock()
	answer := map[string]any{"idempotency_key": key, "found": found}
	if found {
		answer["id"] = key
		answer["status"] = "taken"
		answer["total"] = invoiceTotal
		answer["currency"] = "EUR"
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(answer) // fails only if the gateway has disconnected
}

func (e *mockERP) book(key string, body io.Reader) {
	ubl, err := io.ReadAll(body)
	time.Sleep(time.Duration(e.delay.Load()))
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case err != nil:
		e.err = fmt.Errorf("read invoice %s: %w", key, err)
	case e.booked[key]:
		e.err = fmt.Errorf("invoice %s reached the ERP twice", key)
	case !bytes.Contains(ubl, []byte(invoiceTotal+"</cbc:PayableAmount>")):
		e.err = fmt.Errorf("invoice %s does not ask for %s", key, invoiceTotal)
	}
	e.booked[key] = true
	e.last = time.Now()
}

// await waits until the ERP has the given number of invoices, and returns when the last one arrived.
func (e *mockERP) await(ctx context.Context, invoices int64) (time.Time, error) {
	for began := time.Now(); ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		e.mu.Lock()
		booked := int64(len(e.booked))
		last := e.last
		err := e.err
		e.mu.Unlock()
		if err != nil || booked == invoices {
			return last, err
		}
		if booked > invoices || min(time.Since(last), time.Since(began)) > stallTimeout {
			return last, fmt.Errorf("the ERP has %d invoices instead of %d", booked, invoices)
		}
	}
	return time.Time{}, ctx.Err()
}
