//go:build integration && long

package scenarios_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/testkit/orderchain"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// Each chain has a supplier of its own, which sends every third invoice through a service provider.
// All chains advance by one document, and then the projections run. No operator
// takes part.
func TestGeneratedChainsAreNeverOverpaidAndHonestOnesAreReleased(t *testing.T) {
	r := newRig(t)
	chains := map[int]*orderchain.Chain{} // by seed
	var configuration strings.Builder
	longest := 0
	seeds := sampleOf(200)
	for _, seed := range seeds {
		chains[seed] = orderchain.Generate(uint64(seed))
		longest = max(longest, len(chains[seed].Documents))
		configuration.WriteString(webtest.Supplier(seed).Configuration() + "amount_tolerance: 0\n" + portalOf(seed))
	}
	r.MustApply(configuration.String())

	statuses := map[string]*payment.Payment{} // by number
	for n := 1; n <= longest; n++ {
		for _, seed := range seeds {
			if c := chains[seed]; n <= len(c.Documents) {
				d := c.Documents[n-1]
				r.receiveGenerated(seed, d.Payable() && (seed+n)%3 == 0, d.Text)
			}
		}
		r.Assess()
		before := statuses
		statuses = r.paymentsByNumber()
		for seed, c := range chains {
			paidIn := func(statuses map[string]*payment.Payment) func(*orderchain.Document) bool {
				return func(d *orderchain.Document) bool {
					p := statuses[d.Number]
					return d.Payable() && p != nil && p.WasReleased
				}
			}
			arrived, queued := min(n, len(c.Documents)), false
			for _, d := range c.Documents[:arrived] {
				p := statuses[d.Number]
				if d.Payable() && (p == nil || p.Status == payment.Pending) {
					t.Fatalf("seed %d: %s has no status", seed, d.Number)
				}
				queued = queued || d.Payable() && p.WasReleased && p.Attention
			}
			revealed, excess := c.Excess(arrived, paidIn(before)), c.Excess(arrived, paidIn(statuses))
			if len(excess) > 0 && !queued {
				for _, d := range c.Documents[:arrived] {
					t.Logf("%s\n%+v", d.Text("S", "B"), statuses[d.Number])
				}
				t.Errorf("seed %d, document %d: the excess %v is not in the queue", seed, n, excess)
			}
			for limit, over := range excess {
				// An excess in the value of one item is not made worse by paying for another.
				if over > revealed[limit] && (revealed[limit] == 0 || !strings.HasPrefix(limit, "value")) {
					t.Errorf("seed %d, document %d: a release exceeds the %s by %d", seed, n, limit, over)
				}
			}
		}
	}

	honest, released := 0, 0
	for seed, c := range chains {
		var blocked []payment.Reason
		for _, d := range c.Documents {
			if p := statuses[d.Number]; d.Payable() && p.Status != payment.Released {
				blocked = append(blocked, p.Reasons...)
			}
		}
		switch {
		case c.BilledTwice && blocked == nil:
			t.Errorf("seed %d: goods were billed twice, and every invoice is released", seed)
		case c.BilledTwice:
		case blocked == nil:
			honest, released = honest+1, released+1
		default:
			honest++
			t.Logf("seed %d: false alarm: %v", seed, blocked)
		}
	}
	if t.Logf("%d of %d honest chains are released without a person", released, honest); released*100 < honest*98 || honest == 0 {
		t.Error("want at least 98%")
	}
}
