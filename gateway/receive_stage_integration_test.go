//go:build integration

package gateway_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// Whatever happens to the messages of the testing stage, exactly the invoices that are sent afterwards are posted, each
// once, and none of them is held.
func TestOnlyInvoicesSentAfterGoingLiveArePosted(t *testing.T) {
	t.Parallel()
	for seed := range uint64(16) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := &stageRun{rig: newRig(t), random: rand.New(rand.NewPCG(seed, 54)),
				inTesting: map[transmission]bool{}, usedLive: map[string]bool{}, owed: map[string]bool{}}
			x.startTesting()
			for range 16 {
				x.step()
			}
			if n := x.count(`select count(*) from inbox where kind = 2 and message_id not like 'testing:%'`) +
				x.count(`select count(*) from outbox`) + x.production(); n != 0 {
				t.Fatalf("the testing stage left %d production keys, events and documents", n)
			}
			x.misconfigure(-1)
			x.goLive()
			x.live = true
			for _, m := range slices.Clone(x.sent) {
				if x.inTesting[m] && x.random.IntN(2) == 0 {
					x.send(m)
				}
			}
			for range 12 {
				x.step()
			}
			x.finish()
			for n := 1; n <= 6; n++ {
				number, want := fmt.Sprintf("RE-%d", n), 0
				if x.owed[number] {
					want = 1
				}
				posted := x.count(`select count(*) from document where not test and number = $1`, number)
				published := x.count(`select count(*) from outbox where type = 'document.created' and body->>'number' = $1`, number)
				if posted != want || published != want {
					t.Errorf("%s is posted %d times and published %d times, want %d", number, posted, published, want)
				}
			}
			if n := x.count(`select count(*) from document where test <> (message_id like 'testing:%')`); n != 0 {
				t.Errorf("%d documents are in another stage than their keys", n)
			}
			if n := x.count(`select count(*) from outbox where kind = 'event' and (body::text like '%testing:%' or type like 'drift.%')`); n != 0 {
				t.Errorf("%d events are about the testing stage", n)
			}
			if n := x.count(`select count(*) from drift_alert where not test and state <> 'auto_resolved'`); n != 0 {
				t.Errorf("%d real invoices were held", n)
			}
		})
	}
}
