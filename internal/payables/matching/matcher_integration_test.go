//go:build integration && long

package matching_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestEveryOrderOfArrivalGivesTheSameChain(t *testing.T) {
	replaced, replacement := invoice(4, 9), invoice(4, 6)
	replacement.Function = "5"
	docs := []trade{
		order,
		{Type: "ORDRSP", Number: "AB-1", Day: 2, Header: ofOrder, Quantity: 8},
		{Type: "DESADV", Number: "LS-1", Day: 3, Header: ofOrder, Quantity: 7},
		replaced, replacement,
		{Type: "CREDIT", Number: "CN-1", Day: 5, Header: "RFF+IV:INV-4'", Quantity: 1},
		{Type: "INVOIC", Number: "INV-6", Day: 6, Line: "RFF+ON:PO-1:1'", Quantity: 2},
		{Type: "INVOIC", Number: "INV-7", Day: 7, Header: "RFF+AAK:LS-1'", Quantity: 3},
	}
	want := []string{"PO-1 live 10/8/7/10", "AB-1 live", "LS-1 live", "INV-4 superseded", "INV-4 live", "CN-1 live", "INV-6 live",
		"INV-7 live quantity-exceeds-order quantity-exceeds-despatch"}

	const seeds = 20
	r, configuration := rig{Rig: webtest.New(t)}, ""
	for seed := range seeds {
		configuration += webtest.Supplier(seed).Configuration()
	}
	r.MustApply(configuration)
	for seed := range seeds {
		r.supplier = webtest.Supplier(seed)
		random := rand.New(rand.NewPCG(uint64(seed), 41))
		arrival := random.Perm(len(docs))
		// The receive path holds an original that follows its replacement, so that pair keeps its order.
		if first, second := slices.Index(arrival, 3), slices.Index(arrival, 4); first > second {
			arrival[first], arrival[second] = 4, 3
		}
		for _, i := range arrival {
			if r.receive(docs[i]); random.IntN(2) == 0 {
				r.Match()
			}
		}
		r.Match()
		name := fmt.Sprintf("seed %d, arrival %v", seed, arrival)
		equal(t, name, r.chainOf("INV-7"), want)
		equal(t, name, r.warnings("INV-7"), []string{chain.ExceedsOrder, chain.ExceedsDespatch})
		equal(t, name, slices.Concat(r.warnings("INV-4"), r.warnings("INV-6")), nil)

		// Each invoice is reported and resolved in turn, and only the last remains reported.
		open := map[string]int{}
		for event := range strings.SplitSeq(r.events(), ", ") {
			kind, number, _ := strings.Cut(event, " ")
			if open[number]++; kind == outbox.MatchResolved {
				open[number] -= 2
			}
			if n := open[number]; n == 0 {
				delete(open, number)
			} else if n != 1 {
				t.Errorf("%s: events %s", name, r.events())
			}
		}
		equal(t, name, open, map[string]int{"INV-7": 1})
	}
}
