package queue

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/journal"
)

func TestNoRefusalEndsWithoutALaterDeliveryOfItsOwn(t *testing.T) {
	random := rand.New(rand.NewPCG(101, 1))
	for range 2000 {
		var refusals, verified []*journal.Delivery
		for i := range random.IntN(12) {
			d := &journal.Delivery{ID: uuid.UUID{byte(i)}, Received: time.Unix(int64(i), 0), TransportID: fmt.Sprint(random.IntN(6))}
			if random.IntN(2) == 0 {
				d.Verdict = refused
				refusals = slices.Insert(refusals, 0, d)
			} else {
				verified = slices.Insert(verified, 0, d)
			}
		}
		changed := time.Unix(random.Int64N(12), 0)
		open := notResent(refusals, verified, changed)
		ended, seen := 0, map[string]bool{}
		for _, d := range refusals { // newest first
			resent, deliveries := seen[d.TransportID], 0
			seen[d.TransportID] = true
			retried := resent
			for _, v := range verified {
				if v.Received.After(d.Received) {
					deliveries++
					resent = resent || v.TransportID == d.TransportID
				}
			}
			isOpen := slices.Contains(open, d)
			if !isOpen && !retried {
				ended++
			}
			if unproven := !isOpen && !resent && !d.Received.Before(changed); unproven || resent && isOpen || ended > deliveries {
				t.Fatalf("refusal %v: open %t, resent %t; %d have ended with %d deliveries", d.Received.Unix(), isOpen, resent, ended, deliveries)
			}
		}
	}
}
