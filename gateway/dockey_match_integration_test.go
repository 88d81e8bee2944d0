//go:build integration

package gateway_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/edigw/edigw/gateway"
)

// TestEquivalentSpellingsLeaveOneLiveDocument sends spellings of one invoice in random order: one after another or
// all at once, and in separate deliveries, in one payload or in one interchange.
func TestEquivalentSpellingsLeaveOneLiveDocument(t *testing.T) {
	t.Parallel()
	suppliers := []string{"S1::92", "S1", "s1::92++Acme", "S-1::91++ACME GmbH", "9520001000010::9", "++Acme", "-"}
	dates := []string{"20251230:102", "251230:101", "30122025:4", "301225:2", "202512301200:203", "12302025:5X"}
	totals := []string{"100.00", "100", "100,0", "0100.00"}
	r := newHubRig(t)
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 20))
		pick := func(from ...string) string { return from[random.IntN(len(from))] }
		spelling := func() bill {
			return bill{supplier: pick(suppliers...), date: pick(dates...), total: pick(totals...),
				function: pick("9", "9", "7", "31"), sender: pick(hubA, hubB)}
		}
		number := fmt.Sprint("N", seed)
		payloads := make([]string, 2+random.IntN(6))
		for i := range payloads {
			for j := range 1 + random.IntN(5)/4 {
				bills := []bill{spelling(), spelling()}
				payloads[i] += billed(fmt.Sprintf("R%d-%d-%d", seed, i, j), number, bills[:1+random.IntN(5)/4]...)
			}
		}
		var wg sync.WaitGroup
		for _, payload := range payloads {
			wg.Go(func() {
				if rec, err := r.deliver("acme", "", payload); err != nil || rec.Answer != gateway.ToldAccepted {
					t.Errorf("seed %d: %+v, %v", seed, rec, err)
				}
			})
			if seed%4 == 0 {
				wg.Wait()
			}
		}
		wg.Wait()
		if n := r.live(number); n != 1 {
			t.Errorf("seed %d: %d live documents from\n%s", seed, n, strings.Join(payloads, "\n"))
		}
	}
}
