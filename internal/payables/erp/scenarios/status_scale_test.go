//go:build integration && long

package scenarios_test

import (
	"flag"
	"testing"
	"time"
)

var unpaid = flag.Int("unpaid", 5000, "number of unpaid invoices in TestIdleGatewayWritesNoHandover")

func TestIdleGatewayWritesNoHandover(t *testing.T) {
	r, e := watching(t, *unpaid, true)
	before := r.rowVersions()
	// A sweep reads 15,000 statuses a minute.
	for minute := range 1 + *unpaid/15000 {
		if failures := r.idle(time.Minute); failures > 0 || r.rowVersions() != before {
			t.Fatalf("in minute %d, a hand-over was written or locked, or %d passes failed", minute+1, failures)
		}
		t.Logf("after minute %d: %d statuses in %d requests", minute+1, e.asked.Load(), e.requests.Load())
	}
	if n := e.asked.Load(); n < int64(*unpaid) {
		t.Errorf("only %d of %d statuses were read", n, *unpaid)
	}
}
