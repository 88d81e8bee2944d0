package gateway_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/partners"
)

// newShipmentRig returns a rig whose partners hold repeated shipments, and also send as ZZ:acme and ZZ:bolt.
func newShipmentRig(t *testing.T) *rig {
	r := newIdentityRig(t)
	for _, id := range []string{"acme", "bolt"} {
		r.set(id, edi.Party{}, func(p *partners.Partner) {
			p.Policy.OnKnownDocument["despatch"] = "hold"
			p.Identifiers = append(p.Identifiers, partners.Identifier{Qualifier: "ZZ", ID: id})
		})
	}
	return r
}

func (r *rig) announce(partner string, reference int, a advice.Advice) *gateway.Receipt {
	r.t.Helper()
	rec, err := r.deliver(partner, "", a.Text(partner, reference))
	if err != nil {
		r.t.Fatal(err)
	}
	return rec
}

func (r *rig) wantLiveAdvices(want string) {
	r.t.Helper()
	if got := r.liveDocuments(); got != want {
		r.t.Errorf("live: %q, want %q", got, want)
	}
}

// renumbered returns example 1 under another number.
func renumbered(format advice.Format, number int) advice.Advice {
	a := advice.Example(format, 1)
	a.Number = fmt.Sprint("LS-", number)
	return a
}

func TestOperatorDecidesARepeatedShipment(t *testing.T) {
	t.Parallel()
	for choice, live := range map[gateway.Choice]string{
		gateway.KeepOriginal: "LS-1", gateway.Replace: "LS-2", gateway.ProcessAsNew: "LS-1 LS-2",
	} {
		t.Run(string(choice), func(t *testing.T) {
			r := newShipmentRig(t)
			r.announce("acme", 1, renumbered(advice.EANCOM, 1))
			r.announce("acme", 2, renumbered(advice.X12, 2))
			if s := r.review().Suspicions[0]; s.Code != "repeated-shipment" || s.Earlier.Number != "LS-1" || s.Reasons[0].Code != "same-sscc" {
				t.Errorf("suspicion: %+v", s)
			}
			r.decide(choice)
			r.wantLiveAdvices(live)
			r.announce("acme", 3, renumbered(advice.X12, 2))
			r.announce("acme", 4, renumbered(advice.EANCOM, 1))
			r.wantLiveAdvices(live)
		})
	}
}

func TestShipmentSpansPartnersButNotOrganisations(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	r.announce("acme", 1, renumbered(advice.EANCOM, 1))
	if rec := r.announce("bolt", 2, renumbered(advice.UBL, 2)); strings.Contains(string(rec.Rendered.Body), "LS-1") {
		t.Errorf("the receipt names another partner's advice: %s", rec.Rendered.Body)
	}
	r.wantLiveAdvices("LS-1")
	r.set("bolt", edi.Party{}, func(p *partners.Partner) { p.Organisation = "elsewhere" })
	r.announce("bolt", 3, renumbered(advice.EANCOM, 3))
	r.wantLiveAdvices("LS-1 LS-3")
}

func TestConcurrentCopiesOfAShipmentPostOnce(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	const shipments, copies = 5, 8
	everyone(t, shipments*copies, func(i int) error {
		a := advice.Example(advice.Formats[i/2%4], 1+i/copies)
		a.Number = fmt.Sprint("COPY-", i)
		partner := []string{"acme", "bolt"}[i%2]
		_, err := r.deliver(partner, "", a.Text(partner, i+1))
		return err
	})
	if live := r.liveDocuments(); len(strings.Fields(live)) != shipments {
		t.Errorf("live: %s, want %d advices", live, shipments)
	}
}

func TestCopiesOfAShipmentInOneInterchangePostOnce(t *testing.T) {
	t.Parallel()
	for _, spooled := range []bool{false, true} {
		r := newShipmentRig(t)
		if spooled {
			r.Retained = 1
		}
		r.must("", notices("D1",
			notice{number: "LS-1", units: []string{pallet}},
			notice{number: "LS-2", units: []string{another, pallet}},
			notice{number: "LS-3", units: []string{another}},
			notice{number: "LS-1", function: "1"},
			notice{number: "LS-4", units: []string{pallet}},
		), gateway.First, gateway.ToldAccepted, "I1b")
		r.isStates("D1", "accepted", "posted", "held", "posted", "posted", "posted")
		r.wantLiveAdvices("LS-3 LS-4")
	}
}

func TestRefusingRepeatedSSCCsAllowsARenumberedReplacement(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	r.policy(refuseElsewhere)
	r.announce("acme", 1, renumbered(advice.EANCOM, 1))
	a := renumbered(advice.EANCOM, 2)
	if rec := r.announce("acme", 2, a); rec.Answer != gateway.ToldRejected {
		t.Errorf("the copy was not rejected: %s", rec.Rendered.Body)
	}
	a.Function = "5"
	r.announce("acme", 3, a)
	r.wantLiveAdvices("LS-2")
}

func TestIndexShipmentsAddsTheAdvicesOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	r.announce("acme", 1, renumbered(advice.VDA, 1))
	r.exec(`with removed as (delete from document_shipment) update document set shipment_indexed = null`)
	r.announce("bolt", 1, renumbered(advice.EANCOM, 3)) // before the original is indexed
	r.wantLiveAdvices("LS-1")
	for _, want := range []bool{true, false} {
		if more, err := (documents.Store{Pool: r.Pool}).IndexShipments(t.Context()); err != nil || more != want {
			t.Fatalf("more: %v, want %v: %v", more, want, err)
		}
	}
	r.announce("acme", 2, renumbered(advice.EANCOM, 2))
	r.wantLiveAdvices("LS-1")
}

// Package posting runs many more histories without a database.
func TestStoredAdvicesAddUpToTheGoodsShipped(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	want := map[string]int{}
	for seed := range 10 {
		arrivals, shipped := advice.History(seed)
		for i, a := range arrivals {
			alerts := r.alertCount()
			r.announce([]string{"acme", "bolt"}[a.Partner], 1+seed*20+i, a.Advice)
			if a.Story == "second lorry on one delivery note" && r.alertCount() > alerts { // its load is nearly equal
				r.decide(gateway.ProcessAsNew)
			}
		}
		for item, pieces := range shipped {
			want[item] += pieces
		}
	}
	rows, err := r.Pool.Query(t.Context(), `
		select l.gtin, sum(l.quantity)::int from document d join document_line l using (partner_id, document_id)
		where d.superseded_by is null and d.cancelled_by is null group by 1`)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]int{}
	var item string
	var pieces int
	if _, err := pgx.ForEachRow(rows, []any{&item, &pieces}, func() error {
		got[item] = pieces
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("pieces (-shipped +live):\n%s", diff)
	}
}

func TestShipmentFromTheTestingStageIsPostedOnceWhenLiveAndDeferred(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	r.set("acme", edi.Party{}, func(p *partners.Partner) { p.Testing = true })
	r.announce("acme", 1, renumbered(advice.EANCOM, 1))
	r.set("acme", edi.Party{}, func(p *partners.Partner) { p.Testing = false })
	r.deferring()
	for n := 2; n <= 3; n++ {
		r.announce("acme", n, renumbered(advice.EANCOM, n))
		r.works(1)
	}
	if s := r.review().Suspicions[0]; s.Number != "LS-3" || s.Earlier.Number != "LS-2" {
		t.Errorf("suspicion: %+v, want LS-3 held for LS-2", s)
	}
}

func TestUnlabelledCopyIsHeldByItsBillOfLading(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	for i, pieces := range []int{40, 40, 50} {
		a := renumbered(advice.Formats[i], i+1)
		a.Note = ""
		a.Waybill = "BL-1"
		a.Pallets = []advice.Pallet{{Item: 1, Pieces: pieces}}
		r.announce("acme", i+1, a)
	}
	r.wantLiveAdvices("LS-1 LS-3")
	r.decide(gateway.ProcessAsNew)
	r.wantLiveAdvices("LS-1 LS-2 LS-3")
}

func TestReturnsAdviceRepeatsOnlyAnotherReturn(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	r.announce("acme", 1, renumbered(advice.EANCOM, 1))
	for n := 2; n <= 3; n++ {
		text := strings.Replace(renumbered(advice.EANCOM, n).Text("acme", n), "BGM+351", "BGM+35E::9", 1)
		if _, err := r.deliver("acme", "", text); err != nil {
			t.Fatal(err)
		}
	}
	r.wantLiveAdvices("LS-1 LS-2")
}

func TestShipmentOutlastsAShortDedupWindow(t *testing.T) {
	t.Parallel()
	a := newAged(t, time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC), "retention: {dedup_window: 40d}")
	send := func(number string) {
		if _, err := a.deliver("acme", "", notices(number, notice{number: number, units: []string{pallet}})); err != nil {
			t.Fatal(err)
		}
	}
	send("LS1")
	a.invoice("")
	a.days(100)
	if n := went(a.purge(), "guards", ""); n != 0 {
		t.Errorf("%d stored keys were purged before their documents", n)
	}
	send("LS2")
	a.decide(gateway.KeepOriginal)
	a.wantLiveAdvices("LS1 NR00001=100.00")
}

func TestTrackingNumbersOfAnEarlierReleaseAreIndexed(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	send := func(n int) {
		a := renumbered(advice.EANCOM, n)
		envelope, _, _ := strings.Cut(a.Text("acme", n), "UNH+")
		_, trailer, _ := strings.Cut(a.Text("acme", n), "UNZ+")
		if _, err := r.deliver("acme", "", envelope+"UNH+1+DESADV:D:96A:UN'BGM+351+"+a.Number+"+9'DTM+137:20261127:102'NAD+SU+M1::92'"+
			"CPS+1'PAC+1++CT'PCI+17'RFF+CN:940000003033'LIN+1++A1:SA'QTY+12:1'UNT+11+1'UNZ+"+trailer); err != nil {
			t.Fatal(err)
		}
	}
	send(1)
	r.exec(`with removed as (delete from document_shipment where shipment_key >> 61 > 0) update document set shipment_tracked = null`)
	if _, err := r.IndexLoadsOf(t.Context(), nil, 100); err != nil {
		t.Fatal(err)
	}
	send(2)
	r.wantLiveAdvices("LS-1")
	if n := r.count(`select count(*) from drift_alert`); n != 1 {
		t.Errorf("%d advices are held, want 1", n)
	}
}
