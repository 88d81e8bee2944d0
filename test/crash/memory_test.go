//go:build integration && long && linux

package crash_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// A fresh gateway receives each invoice, because its peak memory cannot be reset.
func TestEmptySegmentsStayWithinTheMemoryLimit(t *testing.T) {
	cases := map[string]struct {
		segment string
		limit   int64
	}{
		// Lines are counted and rejected before any is mapped.
		"a million lines": {"LIN+1'", 256 << 20},
		// These are mapped up to the size limit, so the bound for the largest documents applies. Their garbage fills the
		// soft memory limit, and the excess over it depends on when the collector runs.
		"a million parties": {"NAD+DP'", memoryCap},
		"a million charges": {"ALC+A'", memoryCap},
	}
	for name, c := range cases {
		run(t, name, func(t *testing.T) {
			site := newSite(t, 1) // or this gateway would also index the other invoices
			gateway, sender := start(t, site.url), site.partner(t)
			a, err := postedWithin(largeTimeout, sender.request(t, gateway, invoiceWith(sender, strings.Repeat(c.segment, 999_000))))
			if err != nil || a.status != http.StatusUnprocessableEntity || !strings.Contains(a.body, `"document-too-large"`) {
				t.Errorf("got %d %.500s, %v; want 422 with document-too-large", a.status, a.body, err)
			}
			peak := gateway.peak(t)
			t.Logf("peak memory: %d MiB", peak>>20)
			if peak > c.limit {
				t.Errorf("the peak exceeds %d MiB", c.limit>>20)
			}
		})
	}
}

// TestDelimitersFillNoMemory sends what is nothing but delimiters, several at once: what
// splitting holds of it is bounded, and another partner is received meanwhile.
func TestDelimitersFillNoMemory(t *testing.T) {
	site := newSite(t, 3)
	gateway := start(t, site.url)
	sender, other := site.partner(t), site.partner(t)
	unharmed := other.deliverAllTheTime(t, gateway)
	run(t, "four deliveries of 25 MB at once, of one delimiter each", func(t *testing.T) {
		const size = 25_000_000
		var wg sync.WaitGroup
		for i, mark := range []string{"+", ":", "'", "A'"} {
			wg.Go(func() {
				head, tail, _ := strings.Cut(sender.interchange(fmt.Sprintf("REF%d", i), "RG-1"), "BGM+")
				a, err := sender.sendLarge(t, gateway, func() *text { return endless(head+"BGM+", mark, size, "'BGM+"+tail) })
				if err != nil {
					t.Errorf("%q: %v", mark, err)
					return
				}
				if a.status != http.StatusUnprocessableEntity || !strings.Contains(a.body, "8388608 delimiters") && mark != "A'" {
					t.Errorf("%q: %d, want 422 and the bound: %.300s", mark, a.status, a.body)
				}
			})
		}
		wg.Wait()
	})
	unharmed(t)
	gateway.noPanic(t)
	peak := gateway.peak(t)
	t.Logf("peak memory: %d MiB", peak>>20)
	if peak > memoryBound {
		t.Errorf("the program had %d MiB in memory, want %d at most", peak>>20, memoryBound>>20)
	}
}
