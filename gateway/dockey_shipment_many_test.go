//go:build integration && long

package gateway_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/advice"
)

func TestCopiesAreFoundAmongManyAdvicesOnOneDeliveryNote(t *testing.T) {
	t.Parallel()
	const honest = 999
	var advices []advice.Advice
	for n := range honest + 2 {
		a := advice.Example(advice.EANCOM, n+1)
		a.Note = "DN-1"
		a.Order = fmt.Sprint("PO-", n)
		for i := range a.Pallets { // equal loads could be copies with new labels and a corrected order
			a.Pallets[i].Item += 2 * n
		}
		advices = append(advices, a)
	}
	samePallets, sameNumber := advices[0], advices[1]
	samePallets.Number = "COPY-1"
	sameNumber.Pallets = slices.Clone(sameNumber.Pallets)
	for i := range sameNumber.Pallets {
		sameNumber.Pallets[i].Label = advice.SSCC(10*honest + i)
	}
	relabelled := func(n int) advice.Advice {
		a := advices[n]
		a.Number = fmt.Sprint("COPY-", n)
		a.Pallets = slices.Clone(a.Pallets)
		for i := range a.Pallets {
			a.Pallets[i].Label = advice.SSCC(100*honest*n + i)
		}
		return a
	}
	var text strings.Builder
	for i, a := range append(advices[:honest:honest], samePallets, sameNumber, relabelled(2)) {
		header, body, _ := strings.Cut(a.Text("acme", 1), "UNH+1+")
		body, _, _ = strings.Cut(body, "+1'UNZ")
		if i == 0 {
			text.WriteString(header)
		}
		fmt.Fprintf(&text, "UNH+%d+%s+%[1]d'", i+1, body)
	}
	fmt.Fprintf(&text, "UNZ+%d+1'", honest+3)
	r := newShipmentRig(t)
	if _, err := r.deliver("acme", "", text.String()); err != nil {
		t.Fatal(err)
	}
	if held := len(r.review().Suspicions); held != 3 {
		t.Errorf("%d advices are held, want 3", held)
	}
	r.decide(gateway.KeepOriginal)
	r.announce("acme", 2, advices[honest])

	// From here on, an original could be beyond the lookup's limit.
	r.announce("acme", 3, advices[honest+1])
	if s := r.review().Suspicions[0]; s.Code != "uncompared-shipment" {
		t.Errorf("suspicion: %+v", s)
	}
	r.decide(gateway.ProcessAsNew)
	r.announce("acme", 4, relabelled(3))
	r.announce("bolt", 5, relabelled(4))
	if live := len(strings.Fields(r.liveDocuments())); live != honest+2 {
		t.Errorf("%d advices are live, want %d", live, honest+2)
	}
}
