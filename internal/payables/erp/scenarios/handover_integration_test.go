//go:build integration && long

package scenarios_test

import (
	"bytes"
	"net/http"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestUncertainAttemptIsRepeatedOnlyWithEvidence(t *testing.T) {
	for _, c := range []struct {
		answers          string
		fault            erptest.Fault
		handovers, books string
		attempts         int
	}{
		{erptest.Lookup, erptest.LostResponse, "A delivered", "A=10", 1},
		{erptest.Lookup, erptest.CrashAfter, "A delivered", "A=10", 1},
		{erptest.Lookup, erptest.LostRequest, "A delivered", "A=10", 2},
		{erptest.Lookup, erptest.SlowCommit, "A queued", "", 1},
		{erptest.Repeatable, erptest.LostResponse, "A delivered", "A=10", 2},
		{erptest.Blind, erptest.Down, "A delivered", "A=10", 2},
		{erptest.Blind, erptest.CrashBefore, "A unknown unknown-result", "", 1},
	} {
		t.Run(c.answers, func(t *testing.T) {
			r := newRig(t, c.answers)
			r.script(c.fault)
			r.receive(invoice{number: "A", total: 10})
			r.expect(c.handovers, c.books)
			first, last := r.ERP.Deliveries[0], r.ERP.Deliveries[len(r.ERP.Deliveries)-1]
			if len(r.ERP.Deliveries) != c.attempts || first.ID != last.ID || !bytes.Equal(first.UBL, last.UBL) || !first.Prepared.Equal(last.Prepared) {
				t.Errorf("fault %d: %d attempts, want %d identical ones", c.fault, len(r.ERP.Deliveries), c.attempts)
			}
		})
	}
}

func TestRestoreThatForgetsTheDocument(t *testing.T) {
	for answers, want := range map[string]string{
		erptest.Lookup:     "A delivered, B delivered, C delivered",
		erptest.Repeatable: "A unknown unknown-result, B unknown unknown-result, C delivered",
		erptest.Blind:      "A unknown unknown-result, B unknown unknown-result, C delivered",
	} {
		t.Run(answers, func(t *testing.T) {
			r := newRig(t, answers)
			restore := r.backup()
			later := time.Now().AddDate(0, 0, 3).Format("20060102")
			a, b := r.text(invoice{number: "A", total: 10, date: later}), r.text(invoice{number: "B", total: 20})
			r.Receive("acme", "", a)
			r.Receive("acme", "", b)
			r.HandOver()
			restore()
			r.Receive("acme", "", a)
			r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/actions", api.ERPDestinationRequest{Action: "recovered"})
			r.Receive("acme", "", b)
			r.receive(invoice{number: "C", total: 30, date: later})
			r.expect(want, "A=10 B=20 C=30")
		})
	}
}
