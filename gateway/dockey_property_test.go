//go:build integration

package gateway_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/twin"
)

// disguise returns invoice n in a random combination of spelling, date, type, parties, format and partner.
//
// Across partners only positive evidence of the supplier holds a document, so all copies keep the supplier's name, in
// some spelling, if more than one partner sends. With one partner, a copy may share nothing with the others.
func disguise(r *rand.Rand, n int, twoPartners bool) (partner, payload string) {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	v := twin.Invoice{Order: pick("", "PO-310", "po 0310"),
		Number: fmt.Sprintf(pick("HF-%05d", "HF%05d", "hf-%d", "HF %d", "H.F./%08d", "Hf_%d"), n),
		Date:   pick("2025-12-29", "2025-12-29", "2025-12-30", "2026-01-04", "2026-03-01"),
		Type:   pick("380", "380", "388", "385", "389", "393", "326", "751", "875"),
		Name:   pick("Acme GmbH", "ACME", "Acme GmbH und Co. KG", "acme."),
		VAT:    pick("", "-", "DE999999999", "999999999", "DE 999 999 999"),
		GLN:    pick("", "", "9520001000058", "-"), Issuer: pick("", "", "9520001000065"),
		Account: pick("", "", "-", "DE89370400440532013000"), Function: pick("", "", "7", "31"),
		Lines: pick("", "", "50 100", " ")}
	if !twoPartners && v.GLN != "-" {
		v.Name = pick(v.Name, v.Name, "-", "Acme Trading", "North Star")
		if v.Name == "North Star" { // another name and another identifier would be another supplier
			v.GLN, v.Order = "", "PO-310"
		}
	}
	if !twoPartners {
		v.Order = pick("PO-310", "po 0310")
	}
	if partner = "acme"; twoPartners && r.IntN(2) == 0 {
		partner, v.Sender = "bolt", "9520001000027"
	}
	return partner, v.In(pick(twin.Formats...))
}

func TestAtMostOneCopyOfAnInvoiceIsLive(t *testing.T) {
	t.Parallel()
	r := newIdentityRig(t)
	for seed := range 150 {
		random := rand.New(rand.NewPCG(uint64(seed), 36))
		before, concurrent := r.posted(), seed%3 > 0
		var sent []string
		var wg sync.WaitGroup
		for range 2 + random.IntN(4) {
			partner, payload := disguise(random, seed+1, seed%2 == 0)
			sent = append(sent, partner+": "+payload)
			wg.Go(func() {
				if rec, err := r.deliver(partner, "", payload); err != nil {
					t.Errorf("seed %d: %v", seed, err)
				} else if rec.Answer != gateway.ToldAccepted {
					t.Errorf("seed %d: %s", seed, rec.Rendered.Body)
				}
			})
			if !concurrent {
				wg.Wait()
			}
		}
		if wg.Wait(); r.posted() != before+1 {
			t.Errorf("seed %d: %d live documents from\n%s", seed, r.posted()-before, strings.Join(sent, "\n"))
		}
	}
}
