//go:build integration && linux

package crash_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	benchsite "github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// memoryBound is what the program may have had in memory at its most, in bytes, whatever
// is sent to it here. Of it 64 MiB are the program's own.
const memoryBound = 450 << 20

// endless is a text of that many bytes that is made while it is read.
func endless(head, repeated string, size int64, tail string) *text {
	size -= size % int64(len(repeated))
	block := strings.Repeat(repeated, 32<<10)
	return &text{io.MultiReader(strings.NewReader(head), io.LimitReader(&repeating{text: block}, size), strings.NewReader(tail)),
		int64(len(head)) + size + int64(len(tail))}
}

// text is a body of known size.
type text struct {
	io.Reader
	size int64
}

// repeating gives a text again and again.
type repeating struct {
	text string
	at   int
}

// Read implements io.Reader.
func (r *repeating) Read(b []byte) (int, error) {
	n := copy(b, r.text[r.at:])
	r.at = (r.at + n) % len(r.text)
	return n, nil
}

// request is a delivery of the partner over HTTP.
func (p partner) request(t *testing.T, to *program, body *text) *http.Request {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, to.ingress+"/in/"+p.id(), body)
	if err != nil {
		t.Fatal(err)
	}
	r.ContentLength = body.size
	r.Header.Set("Authorization", "Bearer "+p.token())
	return r
}

// sendLarge posts a large payload. These take turns with each other and with the jobs that read rejected ones, so it
// retries after status 503.
func (p partner) sendLarge(t *testing.T, to *program, body func() *text) (a answer, err error) {
	wait.Until(t, "the large payload has its turn", func() bool {
		a, err = postedWithin(largeTimeout, p.request(t, to, body()))
		if err != nil || a.status != http.StatusServiceUnavailable {
			return true
		}
		time.Sleep(time.Second) // each attempt uploads the payload again
		return false
	})
	return a, err
}

// deliverAllTheTime sends small interchanges in the background. The returned function stops it and checks that all of
// them were accepted.
func (p partner) deliverAllTheTime(t *testing.T, to *program) (unharmed func(*testing.T)) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	var total atomic.Int64
	var wrong []string
	go func() {
		defer close(done)
		for sent := 0; ctx.Err() == nil; sent++ {
			a, err := p.send(to, p.interchange(fmt.Sprintf("N%d", sent), fmt.Sprintf("N-%d", sent)), "")
			if err != nil || a.status != http.StatusCreated {
				wrong = append(wrong, fmt.Sprintf("delivery %d: %d %s %v", sent, a.status, a.body, err))
			}
			total.Add(1)
			// The pause grows, or the payment checks of these invoices would occupy a core during a long test.
			time.Sleep(time.Duration(min(25+5*sent, 500)) * time.Millisecond)
		}
	}()
	t.Cleanup(func() { stop(); <-done })
	return func(t *testing.T) {
		t.Helper()
		wait.Until(t, "the other partner has sent five deliveries", func() bool { return total.Load() >= 5 })
		stop()
		<-done
		if len(wrong) > 0 {
			t.Errorf("of %d deliveries of another partner, these were not received: %.2000q", total.Load(), wrong)
		}
	}
}

// peak is the most that the program ever had in memory, in bytes.
func (p *program) peak(t testing.TB) int64 {
	t.Helper()
	peak, err := benchsite.PeakMemory(p.process.Pid())
	if err != nil {
		t.Fatal(err)
	}
	return peak
}

// invoiceWith returns an invoice with more segments before its summary.
func invoiceWith(sender partner, segments string) *text {
	s := strings.Replace(sender.interchange("REF1", "RG-1"), "UNS+", segments+"UNS+", 1)
	count := strings.Count(s[strings.Index(s, "UNH+"):strings.Index(s, "UNT+")], "'") + 1
	s = regexp.MustCompile(`UNT\+\d+`).ReplaceAllString(s, fmt.Sprint("UNT+", count))
	return &text{strings.NewReader(s), int64(len(s))}
}
