//go:build integration && long

package scenarios_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestRevivedEntryIsNoticedAfterAnotherDelivery(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10})
	status := func(entry int, s documents.Reported) {
		r.ERP.Bookings[entry].Status = s
		r.PollERP()
	}
	status(0, documents.Refused)
	r.decide(http.StatusOK, erp.Resend, r.latest("A"))
	r.HandOver()
	status(1, documents.Paid)
	r.expect("A delivered", "A=10")
	status(0, documents.Taken)
	r.expect("A delivered entry-revived", "A=10 A=10")
	status(0, documents.Refused)
	r.expect("A delivered", "A=10")
}

func TestInstalmentsReachAPersonAndUnreadTermsDoNot(t *testing.T) {
	for _, kind := range []string{"folder", "http", "email"} {
		t.Run(kind, func(t *testing.T) {
			r, e := connectReal(t, kind, kind != "email")
			receive := func(x invoice, before, terms string) {
				count := fmt.Sprint("UNT+", 16+strings.Count(terms, "'"))
				r.Receive("acme", "", strings.NewReplacer(before, terms+before, "UNT+16", count).Replace(r.text(x)))
				r.HandOver()
			}
			receive(invoice{number: "A", total: 10}, "NAD+SU", "FTX+AAB+++Half on acceptance, half 60 days after commissioning'")
			receive(invoice{number: "B", total: 20}, "LIN+1", "PAT+21++5:3:D:10'MOA+9:5'PAT+21++5:3:D:40'MOA+9:15'")
			e.collect(r)
			r.PollERP()
			r.expect("A delivered, B delivered entry-differs", "")
			if detail := r.handovers()[1].Detail; !strings.Contains(detail, "instalments") {
				t.Errorf("the second item says %q", detail)
			}
		})
	}
}

// A large or archived invoice is completed by itself.
func TestInvoiceThatIsCompletedAloneKeepsItsMeansOfPayment(t *testing.T) {
	r := newRig(t, "")
	r.Receive("acme", "", strings.NewReplacer("NAD+SU", "PAI+::48'NAD+SU", "UNT+16", "UNT+17").Replace(r.text(invoice{number: "A", total: 10})))
	outcome := r.Services.ERP.Completion.CompleteArchived(t.Context(), documents.Ref{Partner: "acme", ID: r.latest("A")})
	r.check(outcome.Err)
	if got := payment.NoTransfer(&outcome.Stored.Document); got != "card" {
		t.Errorf("it is paid by %q", got)
	}
}
