package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
)

const (
	partnerCount = 8
	senders      = 64
	burst        = 30 // deliveries that are sent together
	// repeatLag is the distance, in invoices, between an original and its late repeat.
	repeatLag  = 200
	retryPause = time.Second
	// sendTimeout is long, so that a gateway must give up on a frozen primary by itself.
	sendTimeout = 2 * time.Minute
)

// delivery is one request that a partner repeats until it is acknowledged.
type delivery struct {
	invoice int
	key     string // Idempotency-Key
}

// nthDelivery returns delivery n of the load. Of every five, three are new invoices, one is a copy that races with its
// original, and one repeats an earlier invoice under a new key.
func nthDelivery(n int) delivery {
	invoice := n/5*3 + min(n%5, 2)
	if n%5 == 4 {
		return delivery{max(0, invoice-repeatLag), fmt.Sprint("again-", n)}
	}
	return delivery{invoice, fmt.Sprint("m-", invoice)}
}

func partnerID(p int) string     { return fmt.Sprint("supplier-", p) }
func partnerSender(p int) string { return fmt.Sprintf("952100000%04d", p) }
func partnerToken(p int) string  { return fmt.Sprint(site.Token, p) }

// partnersYAML configures the partners. Partner 0 has only a client certificate, which HAProxy must forward.
func partnersYAML(certificate *identity) string {
	var b strings.Builder
	fmt.Fprintf(&b, "kind: Organisation\nid: nordhafen\nidentifiers: [{qualifier: %q, id: %q}]\n", invoic.Qualifier, invoic.Recipient)
	for p := range partnerCount {
		fmt.Fprintf(&b, "---\nkind: Partner\nid: %s\norganisation: nordhafen\nidentifiers: [{qualifier: %q, id: %q}]\ntypes: [INVOIC]\n",
			partnerID(p), invoic.Qualifier, partnerSender(p))
		if p == 0 {
			fmt.Fprintf(&b, "certificates: [{label: drill, certificate: %q, purposes: [tls_client]}]\n", certificate.certPEM)
		} else {
			fmt.Fprintf(&b, "http: {tokens: [{label: drill, sha256: %x}]}\n", sha256.Sum256([]byte(partnerToken(p))))
		}
	}
	return b.String()
}

// load plays the partners and the webhook receiver, and records what they see.
type load struct {
	url                   string // of the load balancer
	plain, withClientCert *http.Client

	mu       sync.Mutex
	acks     []acknowledgement // in order of time
	arrivals []arrival
	retries  int
}

// run sends at most rate deliveries per second until stop is closed, and then waits for their acknowledgements. It
// calls fail for a response that is neither an acknowledgement nor a request to retry.
func (l *load) run(ctx context.Context, rate int, stop <-chan struct{}, fail func(error)) {
	var wg sync.WaitGroup
	defer wg.Wait()
	slots := make(chan struct{}, senders)
	tick := time.NewTicker(burst * time.Second / time.Duration(rate))
	defer tick.Stop()
	for n := 0; ; n++ {
		if n%burst == 0 {
			select {
			case <-tick.C:
			case <-stop:
				return
			case <-ctx.Done():
				return
			}
		}
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			if err := l.deliver(ctx, nthDelivery(n)); err != nil {
				fail(err)
			}
		})
	}
}

// retryable are the statuses that edigw and HAProxy use for temporary failures.
var retryable = []int{
	http.StatusRequestTimeout, http.StatusConflict,
	http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout,
}

func (l *load) deliver(ctx context.Context, d delivery) error {
	for ctx.Err() == nil {
		status, body, err := l.post(ctx, d)
		if err == nil && !slices.Contains(retryable, status) {
			return l.record(d, status, body)
		}
		l.mu.Lock()
		l.retries++
		l.mu.Unlock()
		time.Sleep(retryPause)
	}
	return context.Cause(ctx)
}

func (l *load) post(ctx context.Context, d delivery) (status int, body []byte, err error) {
	p := d.invoice % partnerCount
	payload := bytes.ReplaceAll(invoic.Long(int64(d.invoice), 3), []byte(invoic.Sender), []byte(partnerSender(p)))
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, l.url+"/in/"+partnerID(p), bytes.NewReader(payload))
	if err != nil {
		return 0, nil, err
	}
	req.Header.Set("Idempotency-Key", d.key)
	client := l.withClientCert
	if p != 0 {
		client = l.plain
		req.Header.Set("Authorization", "Bearer "+partnerToken(p))
	}
	resp, err := client.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	body, err = io.ReadAll(resp.Body)
	return resp.StatusCode, body, err
}

func (l *load) record(d delivery, status int, body []byte) error {
	var receipt struct {
		Interchanges []struct {
			Documents []document
		}
	}
	if status != http.StatusOK && status != http.StatusCreated || json.Unmarshal(body, &receipt) != nil ||
		len(receipt.Interchanges) != 1 || len(receipt.Interchanges[0].Documents) != 1 {
		return fmt.Errorf("unexpected response to delivery %s: %d %s", d.key, status, body)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	first := status == http.StatusCreated && strings.HasPrefix(d.key, "m-")
	l.acks = append(l.acks, acknowledgement{receipt.Interchanges[0].Documents[0], time.Now(), first})
	return nil
}

// ServeHTTP receives a document.created event.
func (l *load) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var event struct {
		ID   string
		Data document
	}
	if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable) // the sender gave up halfway and will retry
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.arrivals = append(l.arrivals, arrival{event.ID, event.Data.ID, time.Now()})
	w.WriteHeader(http.StatusNoContent)
}

// seen returns the records so far. The caller must not modify them.
func (l *load) seen() (acks []acknowledgement, arrivals []arrival, retries int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.acks, l.arrivals, l.retries
}
