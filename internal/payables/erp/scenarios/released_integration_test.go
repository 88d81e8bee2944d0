//go:build integration && long

package scenarios_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestAReleasedInvoiceReachesTheERP(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.Receive("acme", "", strings.Replace(r.text(invoice{number: "TOTAL", total: 10}), "MOA+77:10", "MOA+77:9", 1))
	r.Receive("acme", "", strings.Replace(r.text(invoice{number: "TYPE", total: 11}), "BGM+380", "BGM+999", 1))
	r.receive(invoice{number: "FUNCTION", total: 12, function: "55"})
	r.expect("", "")
	for _, number := range []string{"TOTAL", "TYPE", "FUNCTION"} {
		r.decidePayment("release", r.latest(number))
		r.HandOver()
	}
	r.expect("TOTAL delivered, TYPE delivered, FUNCTION delivered", "FUNCTION=12 TOTAL=9 TYPE=11")
}

func TestAReleasedInvoiceThatThePreviousReleaseRefusedMayBeBookedByHand(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.Receive("acme", "", strings.Replace(r.text(invoice{number: "A", total: 10}), "MOA+77:10", "MOA+77:9", 1))
	r.Assess()
	r.decidePayment("release", r.latest("A"))
	r.MustExec(`update erp_handover set state = 'incomplete', problem = 'missing-value', progress = '{"gap_confirmed": true}'`)
	r.HandOver()
	r.expect("A unknown unknown-result", "")
}

func TestADestinationThatRespectsThePaymentMeansGetsDirectDebits(t *testing.T) {
	r, _ := connectReal(t, "folder", true)
	r.receiveChanged(invoice{number: "A", total: 10}, "NAD+SU", "PAI+::49'NAD+SU")
	r.expect("", "")
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "folder",
		Settings: map[string]string{"folder": "invoices", adapter.PaymentMeansField.Name: "on"}})
	r.HandOver()
	r.expect("A delivered", "")
	completed, err := r.Services.ERP.Completion.Complete(t.Context(), "acme", r.latest("A"))
	r.check(err)
	if !strings.Contains(string(completed.UBL), ">49</cbc:PaymentMeansCode>") {
		t.Errorf("the file does not state the direct debit:\n%s", completed.UBL)
	}
}

func TestADirectDebitThatThePreviousReleaseRefusedMayBeBookedByHand(t *testing.T) {
	r, _ := connectReal(t, "folder", true)
	r.receiveChanged(invoice{number: "A", total: 10}, "NAD+SU", "PAI+::49'NAD+SU")
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "folder",
		Settings: map[string]string{"folder": "invoices", adapter.PaymentMeansField.Name: "on"}})
	r.Assess()
	r.MustExec(`update erp_handover set state = 'incomplete', problem = 'missing-value', progress = '{"gap_confirmed": true}'`)
	r.HandOver()
	r.expect("A unknown unknown-result", "")
}
