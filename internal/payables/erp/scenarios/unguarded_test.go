package scenarios_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func (r *rig) reportPaid(want int, number string) {
	r.T.Helper()
	r.call(want, http.MethodPost, api.Path("documents", r.latest(number), "report"), api.NewReport{Is: documents.Paid})
}

func TestPaymentOfAnUnreleasedInvoiceIsCriticalOnEveryRoute(t *testing.T) {
	for name, answers := range map[string]string{"events": "", "destination": erptest.Lookup} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, answers)
			raisedOnce := func(number string) {
				t.Helper()
				r.HandOver()
				r.expectItems("critical paid-unreleased")
				r.decide(http.StatusOK, erp.Done, r.latest(number))
				r.HandOver()
				r.expectItems()
			}
			r.receive(invoice{number: "GOOD", total: 10}, invoice{number: "CANCELLED", total: 20})
			r.reportPaid(http.StatusOK, "GOOD")
			r.expectItems()

			r.receive(invoice{number: "BLOCKED", total: 30, account: otherAccount})
			r.reportPaid(http.StatusOK, "BLOCKED")
			raisedOnce("BLOCKED")

			r.receive(invoice{number: "FRAUD", total: 40, account: otherAccount})
			r.decidePayment("reject", r.latest("FRAUD"))
			r.reportPaid(http.StatusOK, "FRAUD")
			raisedOnce("FRAUD")

			r.Receive("acme", "", r.text(invoice{number: "UNCHECKED", total: 50, account: otherAccount}))
			r.reportPaid(http.StatusOK, "UNCHECKED")
			raisedOnce("UNCHECKED")

			r.receive(invoice{number: "CANCELLED", total: 20, function: "1"})
			r.reportPaid(http.StatusConflict, "CANCELLED")
			raisedOnce("CANCELLED")

			r.decidePayment("reject", r.latest("GOOD"))
			raisedOnce("GOOD")

			r.receive(invoice{number: "WAITING", total: 60, account: otherAccount})
			r.MustExec(`update payment set status = 'pending', attention = false,
				reasons = '[{"code": "awaiting-receipt", "text": "No goods yet."}]' where number = 'WAITING'`)
			r.reportPaid(http.StatusOK, "WAITING")
			r.expectItems("critical paid-unreleased")
		})
	}
}

func TestEarlierInvoicesAreQueuedUntilSentOrDismissed(t *testing.T) {
	r := newRig(t, "")
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "PAID", total: 30},
		invoice{number: "BLOCKED", total: 40, account: otherAccount})
	r.reportPaid(http.StatusOK, "PAID")
	r.MustExec(`update payment set since = since - interval '2 days' where number <> 'B'`)
	r.expectItems()

	r.connect(erptest.Lookup)
	r.expectItems("high earlier-invoices")
	r.expectIn(r.erpItems()[0].Summary, "2 invoices")

	r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/actions",
		api.ERPDestinationRequest{Action: "backfill", Since: new(time.Now().Add(-time.Hour))})
	r.HandOver()
	r.expect("B delivered", "B=20")
	r.expectItems("high earlier-invoices")
	item := r.erpItems()[0]
	r.expectIn(item.Summary, "1 invoice ")

	r.call(http.StatusOK, http.MethodPost, "/queue/dismiss", api.QueueDismissal{Items: []string{item.ID}})
	r.connect(erptest.Lookup) // saving it again does not undo the dismissal
	r.expectItems()
}

func TestPaymentsReportedToAnEarlierReleaseAreCritical(t *testing.T) {
	for name, answers := range map[string]string{"events": "", "destination": erptest.Lookup} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, answers)
			sweep := func() {
				_, err := r.Services.ERP.NoticePayments(t.Context())
				r.check(err)
				r.HandOver()
			}
			r.receive(invoice{number: "GOOD", total: 10}, invoice{number: "UNPAID", total: 20, account: otherAccount},
				invoice{number: "BLOCKED", total: 30, account: otherAccount}, invoice{number: "FRAUD", total: 40, account: otherAccount})
			r.decidePayment("reject", r.latest("FRAUD"))
			r.HandOver()
			r.MustExec(`update document set report = 'paid', reported_at = now(), reported_by = 'erp' where number <> 'UNPAID'`)
			r.HandOver()
			r.expectItems()

			sweep()
			r.expectItems("critical paid-unreleased", "critical paid-unreleased")
			r.decide(http.StatusOK, erp.Done, r.latest("BLOCKED"))
			r.decide(http.StatusOK, erp.Done, r.latest("FRAUD"))
			sweep()
			r.expectItems()

			// The earlier release had a hand-over, and an operator had promised to stop the payment.
			r.MustExec(`update erp_handover set progress = progress || '{"accepted": ["stop-payment"]}' where state = 'manual'`)
			sweep()
			r.expectItems("critical paid-unreleased")
		})
	}
}
