//go:build integration && long

package scenarios_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// Nothing that a partner sends during its testing stage is assessed for payment, handed to the ERP or published, and
// none of it keeps the same invoice from being booked once after going live.
func TestTestingStageNeverReachesTheERP(t *testing.T) {
	r := webtest.New(t)
	for seed := range 6 {
		random, s := rand.New(rand.NewPCG(uint64(seed), 54)), webtest.Supplier(seed)
		change := func(do func(tx pgx.Tx) error) {
			t.Helper()
			if err := pgx.BeginFunc(t.Context(), r.Pool, do); err != nil {
				t.Fatal(err)
			}
			if err := r.Directory.Reload(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		r.MustApply(s.Configuration() + "stage: testing\n")
		p := r.Directory.Partner(s.ID())
		books := &erp.Destination{Name: s.ID(), Organisation: p.Organisation, Partners: []string{}, Kind: "scripted",
			Settings: adapter.Settings{"answers": erptest.Blind}}
		change(func(tx pgx.Tx) error { return r.Services.ERP.Put(books)(t.Context(), tx) })
		r.ERP.Bookings, r.ERP.Deliveries = nil, nil
		rows := func(table string) string {
			return r.One(`select count(*)::text from ` + table + ` where partner_id = '` + s.ID() + `'`)
		}

		type transmission struct{ id, text string }
		var invoices []transmission // the real ones, which are also used as tests
		for n := range 4 {
			text := webtest.Trade{Type: "INVOIC", Number: fmt.Sprint("RE-", n), Day: 1 + n, Quantity: 3 + 7*n}.Text(s)
			invoices = append(invoices, transmission{fmt.Sprint("test-", n), text})
		}
		var tested []transmission
		for range 10 {
			n := random.IntN(len(invoices))
			switch random.IntN(5) {
			case 0:
				r.HandOver()
			case 1: // another document under a real invoice's number
				kind := []string{"INVOIC", "CREDIT", "DESADV", "ORDERS"}[random.IntN(4)]
				r.Receive(s.ID(), "", webtest.Trade{Type: kind, Number: fmt.Sprint("RE-", n), Quantity: 50 + random.IntN(9)}.Text(s))
			default:
				r.Receive(s.ID(), invoices[n].id, invoices[n].text)
				tested = append(tested, invoices[n])
			}
		}
		change(func(tx pgx.Tx) error { return r.Services.Partners.GoLive(p.ID, p.Revision, nil)(t.Context(), tx) })
		// Delivery IDs, which tell the stages apart, have a resolution of one millisecond.
		time.Sleep(time.Until(r.Directory.Partner(p.ID).LiveSince.Add(time.Millisecond)))
		for _, retry := range tested {
			r.Receive(s.ID(), retry.id, retry.text)
		}
		r.HandOver()
		if got := fmt.Sprint(rows("payment"), rows("erp_handover"), rows("outbox"), len(r.ERP.Deliveries)); got != "0000" || rows("document") == "0" {
			t.Fatalf("seed %d: %s test documents led to %s payments, %s hand-overs, %s events and %d deliveries to the ERP",
				seed, rows("document"), rows("payment"), rows("erp_handover"), rows("outbox"), len(r.ERP.Deliveries))
		}

		owed := map[string]bool{}
		for i := range 5 {
			n := random.IntN(len(invoices))
			r.Receive(s.ID(), fmt.Sprint("real-", i), invoices[n].text)
			owed[fmt.Sprint("RE-", n)] = true
		}
		r.HandOver()
		var booked []string
		for _, b := range r.ERP.Bookings {
			booked = append(booked, b.Invoice.Number)
		}
		if slices.Sort(booked); !slices.Equal(booked, slices.Sorted(maps.Keys(owed))) {
			t.Errorf("seed %d: the ERP booked %v, want each of %v once", seed, booked, owed)
		}
	}
}
