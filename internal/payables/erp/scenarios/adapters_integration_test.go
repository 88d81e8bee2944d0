//go:build integration && long

package scenarios_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp"
)

func TestRealAdaptersBookEachInvoiceOnce(t *testing.T) {
	const unknown = "unknown unknown-result"
	for _, c := range []struct {
		name, kind     string
		asks           bool
		lost, restored string // the state after a lost response, and after a restore
	}{
		{"HTTP with a lookup", "http", true, "delivered", "delivered"},
		{"HTTP without a lookup", "http", false, unknown, unknown},
		{"folder whose files are kept", "folder", true, "delivered", "delivered"},
		{"folder whose files are deleted", "folder", false, "delivered", unknown},
		{"email", "email", false, unknown, unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, e := connectReal(t, c.kind, c.asks)
			// expect also requires one booking for each hand-over that is not waiting, and confirms the unknown results.
			expect := func(handovers string) {
				t.Helper()
				booked := e.collect(r)
				r.PollERP()
				r.expect(handovers, "")
				var want []string
				for _, h := range r.handovers() {
					if h.State != erp.Waiting {
						want = append(want, h.Ref.ID.String())
					}
					if h.State == erp.Unknown {
						r.decide(http.StatusOK, erp.Arrived, h.Document)
					}
				}
				if slices.Sort(want); !slices.Equal(booked, want) {
					t.Fatalf("the ERP has booked %v, want %v", booked, want)
				}
			}
			r.receive(invoice{number: "A", total: 10}, invoice{number: "X", total: 99, account: otherAccount})
			expect("A delivered")

			e.with(func() { e.lose = true })
			r.receive(invoice{number: "B", total: 20})
			expect("A delivered, B " + c.lost)

			r.receive(invoice{number: "A", total: 11, function: "5"})
			expect("A delivered remove-entry, B delivered, A waiting")
			r.decide(http.StatusOK, erp.Done, r.handovers()[0].Document)
			r.HandOver()
			expect("A withdrawn, B delivered, A delivered")

			restore, text := r.backup(), r.text(invoice{number: "C", total: 30})
			r.Receive("acme", "", text)
			r.HandOver()
			expect("A withdrawn, B delivered, A delivered, C delivered")
			restore()
			r.Receive("acme", "", text)
			r.HandOver()
			expect("A withdrawn, B delivered, A delivered, C " + c.restored)
		})
	}
}
