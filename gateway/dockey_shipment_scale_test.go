//go:build integration

package gateway_test

import (
	"cmp"
	"errors"
	"slices"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/advice"
)

// Many suppliers count their delivery notes from 1.
func TestOtherPartnersDoNotHideARepeatedDeliveryNote(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	a := renumbered(advice.EANCOM, 1)
	a.Pallets = []advice.Pallet{{Item: 1, Pieces: 40}}
	r.announce("acme", 1, a)
	r.exec(`
		insert into document_shipment (partner_id, document_id, shipment_key)
		select 'partner-' || n, ('f' || lpad(n::text, 31, '0'))::uuid, shipment_key
		from document_shipment, generate_series(1, 1000) n`)
	a.Number = "LS-2"
	r.announce("acme", 2, a)
	a.Number = "LS-3"
	r.announce("bolt", 3, a)
	r.wantLiveAdvices("LS-1")
}

func TestAdvicesWaitWhileManyOfAnEarlierReleaseAreUnindexed(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	for n := 1; n <= 201; n++ {
		r.announce("acme", n, advice.Example(advice.EANCOM, n))
	}
	r.exec(`with removed as (delete from document_shipment) update document set shipment_indexed = null`)
	again := renumbered(advice.EANCOM, 999)
	if _, err := r.deliver("acme", "", again.Text("acme", 999)); !errors.Is(err, gateway.ErrBusy) {
		t.Fatalf("got %v, want a request to retry", err)
	}
	if _, err := (documents.Store{Pool: r.Pool}).IndexShipments(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.announce("acme", 999, again)
	if s := r.review().Suspicions[0]; s.Earlier.Number != "LS-1" {
		t.Errorf("suspicion: %+v", s)
	}
}

func TestLargeAdviceThatRepeatsOnePalletIsHeld(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	large := advice.Example(advice.EANCOM, 2)
	for n := range 6_000 {
		large.Pallets = append(large.Pallets, advice.Pallet{Label: advice.SSCC(100 + n), Item: 1, Pieces: 1})
	}
	small := advice.Example(advice.EANCOM, 1)
	small.Pallets = []advice.Pallet{slices.MaxFunc(large.Pallets, func(a, b advice.Pallet) int { // the last to be sampled
		return cmp.Compare(shipment.KeyOf(shipment.SSCC, a.Label), shipment.KeyOf(shipment.SSCC, b.Label))
	})}
	r.announce("acme", 1, small)
	r.announce("acme", 2, large)
	r.wantLiveAdvices("LS-1")
	if code := r.review().Suspicions[0].Code; code != "repeated-shipment" {
		t.Errorf("held for %s", code)
	}
}
