package scenarios_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// replaceThroughBolt has partner bolt deliver a correction of acme's invoice A, and two operators apply it.
func (r *rig) replaceThroughBolt() {
	r.T.Helper()
	correction := r.text(invoice{number: "A", total: 11, function: "5"})
	r.Receive("bolt", "", strings.Replace(correction, "UNOC:3+9520001000010", "UNOC:3+9520001000027", 1))
	alert := uuid.MustParse(r.One(`select alert_id::text from drift_alert`))
	decision := gateway.Decision{Alert: alert, Choice: gateway.Replace, Reason: "corrected", By: gateway.Person{Name: "clerk"}}
	if _, err := r.Services.Gateway.Decide(r.T.Context(), decision); err != nil {
		r.T.Fatal(err)
	}
	if _, err := r.Services.Gateway.Approve(r.T.Context(), alert, gateway.Person{Name: "controller"}); err != nil {
		r.T.Fatal(err)
	}
	r.HandOver()
}

func TestInvoiceThatAnotherPartnerReplacesIsBookedOnce(t *testing.T) {
	t.Run("both partners have the destination", func(t *testing.T) {
		r := newRig(t, erptest.Lookup)
		r.receive(invoice{number: "A", total: 10})
		r.replaceThroughBolt()
		r.expect("A withdrawn, A delivered", "A=11")
	})
	t.Run("the original may have been booked by hand", func(t *testing.T) {
		r := newRig(t, "")
		r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "scripted", Partners: []string{"bolt"}})
		r.receive(invoice{number: "A", total: 10})
		r.replaceThroughBolt()
		r.expect("A unknown unknown-result", "")
	})
}
