package queue

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/journal"
)

func TestOnlyALaterRequestWithItsTransportIDEndsARefusal(t *testing.T) {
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
		open := notResent(refusals, verified)
		for _, d := range refusals {
			repeated := slices.ContainsFunc(slices.Concat(refusals, verified), func(other *journal.Delivery) bool {
				return other.TransportID == d.TransportID && other.Received.After(d.Received)
			})
			if isOpen := slices.Contains(open, d); isOpen == repeated {
				t.Fatalf("refusal %v: open %t, repeated %t", d.Received.Unix(), isOpen, repeated)
			}
		}
	}
}
