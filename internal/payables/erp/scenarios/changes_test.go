package scenarios_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// These tests change an invoice, its entry or its destination after the hand-over was created.

func (r *rig) reportStatus(number string, status documents.Reported) {
	r.T.Helper()
	r.call(http.StatusOK, http.MethodPost, api.Path("documents", r.latest(number), "report"), api.NewReport{Is: status})
}

// trustFirstAccount delivers the invoice from which the supplier's account is trusted, so that others can be rejected freely.
func (r *rig) trustFirstAccount() { r.receive(invoice{number: "0", total: 1}) }

func TestUnknownStatusNeedsAttention(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10})
	for _, step := range []struct {
		status documents.Reported
		want   string
		done   bool
	}{
		{"on hold", "A delivered unreadable-entry", true},
		{"on hold", "A delivered", false},
		{"void", "A delivered unreadable-entry", false},
		{documents.Posted, "A delivered", false},
	} {
		r.ERP.Bookings[0].Status = step.status
		r.PollERP()
		if r.expect(step.want, "A=10"); step.done {
			r.decide(http.StatusOK, erp.Done, r.latest("A"))
		}
	}
}

func TestStoppedPaymentIsResumedAfterANewRelease(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	r.booking("B").Status = documents.Posted // so that it cannot be withdrawn
	r.decidePayment("reject", r.latest("A")) // its account is no longer trusted
	r.HandOver()
	r.decide(http.StatusOK, erp.Done, r.latest("B"))
	r.expect("A withdrawn, B delivered", "B=20")
	r.ERP.Vendors = []suppliers.Supplier{acme}
	_, err := r.Services.ERP.LoadSuppliers(t.Context())
	r.check(err)
	r.HandOver()
	r.PollERP()
	r.expect("A withdrawn, B delivered resume-payment", "B=20")
	r.decide(http.StatusOK, erp.Done, r.latest("B"))
	r.PollERP()
	r.expect("A withdrawn, B delivered", "B=20")
}

func TestInvoiceThatIsReleasedDuringItsReversalIsNotLost(t *testing.T) {
	r := newRig(t, erptest.Blind)
	r.trustFirstAccount()
	r.receive(invoice{number: "A", total: 10})
	r.decidePayment("reject", r.latest("A"))
	r.HandOver()
	r.ERP.Bookings[1].Status = documents.Refused // one operator reverses it, and another releases it
	r.decidePayment("release", r.latest("A"))
	r.HandOver()
	r.expect("0 delivered, A delivered resume-payment", "0=1")
	r.decide(http.StatusOK, erp.Resend, r.latest("A"))
	r.HandOver()
	r.expect("0 delivered, A delivered", "0=1 A=10")
}

func TestReportAfterAWithdrawalNeedsAttention(t *testing.T) {
	r := newRig(t, erptest.Blind)
	r.trustFirstAccount()
	r.receive(invoice{number: "A", total: 10})
	r.decidePayment("reject", r.latest("A"))
	r.HandOver()
	r.decide(http.StatusOK, erp.Done, r.latest("A")) // the ERP has not imported it yet
	r.reportStatus("A", documents.Posted)
	r.expect("0 delivered, A manual remove-entry", "0=1 A=10")
	r.decidePayment("release", r.latest("A"))
	r.HandOver()
	r.expect("0 delivered, A manual resume-payment", "0=1 A=10")
}

func TestEntryThatWasEnteredAgainIsNotTakenAsGone(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "C", total: 30})
	a, b := r.ERP.Bookings[0], r.ERP.Bookings[1]
	a.Status, b.Status, r.ERP.Bookings = documents.Refused, documents.Refused, r.ERP.Bookings[:2]
	r.PollERP()
	a.Status = documents.Taken // the cancellation is undone
	for number, total := range map[string]int{"B": 20, "C": 30} {
		r.decide(http.StatusOK, erp.Done, r.latest(number))
		r.PollERP()
		r.receive(invoice{number: number, total: total, function: "1"})
	}
	r.receive(invoice{number: "A", total: 10, function: "1"})
	r.expect("A withdrawn, B delivered remove-entry, C delivered remove-entry", "")
}

func TestRefusalEndsWhenTheInvoiceIsBookedAgain(t *testing.T) {
	r := newRig(t, erptest.Repeatable)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	r.connect(erptest.Blind)
	r.script(erptest.LostResponse) // so that the new entry has no status
	for i, action := range []erp.Action{erp.Resend, erp.ByHand} {
		b := r.ERP.Bookings[i]
		b.Status = documents.Refused
		r.reportStatus(b.Invoice.Number, documents.Refused)
		r.decide(http.StatusOK, action, r.latest(b.Invoice.Number))
	}
	r.HandOver()
	r.decide(http.StatusOK, erp.Arrived, r.latest("A"))
	r.expect("A delivered, B manual", "A=10")
	if a, b := r.report("A"), r.report("B"); !strings.HasPrefix(a, "taken") || !strings.HasPrefix(b, "taken") {
		t.Errorf("the reports are %q and %q, want taken", a, b)
	}
}

func TestForgottenWithdrawalIsNotAnsweredAsARejection(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	restore := r.backup()
	r.receive(invoice{number: "A", total: 11, function: "5"})
	restore()
	r.PollERP()
	r.ERP.Bookings[1].Status = documents.Refused // by an accountant
	r.PollERP()
	r.expect("A delivered refused, B delivered refused", "A=11")
	if got := r.One(`select count(*)::text from supplier_response`); got != "0" {
		t.Errorf("%s responses are requested, want none", got)
	}
}

func TestRejectingACopyLeavesItsOriginalInTheERP(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.trustFirstAccount()
	for _, number := range []string{"A", "B"} {
		r.ERP.Bookings = append(r.ERP.Bookings, &erptest.Booking{Entry: adapter.Entry{ID: "paper " + number, Status: documents.Posted},
			Invoice: adapter.Invoice{Ref: adapter.Ref{Number: number}}})
	}
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	r.decidePayment("reject", r.latest("A"))
	r.receive(invoice{number: "B", total: 20, function: "1"}) // a cancellation does concern the original
	r.expect("0 delivered, A not_sent, B unknown other-entry", "0=1 A=0 B=0")
	r.decidePayment("release", r.latest("A"))
	r.HandOver()
	r.expect("0 delivered, A unknown other-entry, B unknown other-entry", "0=1 A=0 B=0")
}

func TestLaterReleaseGoesToTheCurrentDestination(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.trustFirstAccount()
	r.receive(invoice{number: "A", total: 10})
	r.Receive("acme", "", r.text(invoice{number: "B", total: 20}))
	r.Assess()
	r.decidePayment("reject", r.latest("A"))
	r.decidePayment("reject", r.latest("B"))
	r.HandOver()
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/second", api.ERPSettings{Kind: "scripted", Partners: []string{"acme"}})
	r.decidePayment("release", r.latest("A"))
	r.decidePayment("release", r.latest("B"))
	r.HandOver()
	r.expect("0 delivered, A delivered, B delivered", "0=1 A=10 B=20")
	if got := r.One(`select string_agg(destination, ' ' order by document_id) from erp_handover`); got != "books second second" {
		t.Errorf("the destinations are %q", got)
	}
}

func TestRenamedDestinationTakesOver(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "C", total: 30})
	r.decidePayment("reject", r.latest("C"))
	r.HandOver()
	r.call(http.StatusNoContent, http.MethodDelete, "/erp/destinations/books", nil)
	r.decidePayment("release", r.latest("C"))
	r.receive(invoice{number: "D", total: 40})
	r.expect("A delivered, B delivered, C not_sent", "A=10 B=20")

	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/ledger", api.ERPSettings{Kind: "scripted"})
	r.HandOver()
	r.expect("A delivered, B delivered, C unknown unknown-result, D unknown unknown-result", "A=10 B=20")
	r.decide(http.StatusOK, erp.Resend, r.latest("C"))
	r.decide(http.StatusOK, erp.Resend, r.latest("D"))
	r.ERP.Bookings[0].Status = documents.Paid
	r.PollERP()
	r.receive(invoice{number: "B", total: 20, function: "1"})
	if r.expect("A delivered, B withdrawn, C delivered, D delivered", "A=10 C=30 D=40"); r.report("A") != "paid PI-1" {
		t.Errorf("the report is %q", r.report("A"))
	}
}

func TestAnotherOrganisationCanReuseTheNameOfADestination(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.trustFirstAccount()
	r.Receive("acme", "", r.text(invoice{number: "A", total: 10}))
	r.Assess()
	r.decidePayment("reject", r.latest("A"))
	r.HandOver()
	r.call(http.StatusNoContent, http.MethodDelete, "/erp/destinations/books", nil)
	r.MustApply("kind: Organisation\nid: south\nidentifiers: [{qualifier: ZZ, id: SOUTH}]\n")
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "scripted", Organisation: "south"})
	r.backup()() // with a doubt, the hand-over keeps its destination
	r.decidePayment("release", r.latest("A"))
	r.HandOver()
	r.expect("0 delivered, A not_sent", "0=1")
}

func TestDebitThatWasBookedAsACreditNeedsAttention(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10})
	r.ERP.Bookings[0].Total = model.NumberOf(decimal.NewFromInt(-10))
	r.PollERP()
	r.expect("A delivered total-differs", "A=10")
}

func TestRefusedReportOnACancelledInvoiceNeedsAttention(t *testing.T) {
	r := newRig(t, erptest.Blind)
	r.receive(invoice{number: "A", total: 10})
	r.receive(invoice{number: "A", total: 10, function: "1"})
	r.decide(http.StatusOK, erp.Done, r.latest("A")) // the ERP has not imported it yet
	r.expect("A withdrawn", "A=10")
	r.call(http.StatusConflict, http.MethodPost, api.Path("documents", r.latest("A"), "report"), api.NewReport{Is: documents.Posted})
	r.expect("A manual remove-entry", "A=10")
}

func TestLookupDoesNotSettleADoubtThatTheERPMayHaveArchived(t *testing.T) {
	for _, c := range []struct {
		days            int
		handover, books string
	}{
		{179, "A delivered", "A=10"},
		{181, "A unknown unknown-result", ""},
	} {
		t.Run(fmt.Sprint(c.days, " days"), func(t *testing.T) {
			r := newRig(t, erptest.Lookup)
			r.backup()()
			r.Services.ERP.Now = func() time.Time { return time.Now().AddDate(0, 0, c.days) }
			r.receive(invoice{number: "A", total: 10})
			r.expect(c.handover, c.books)
			if c.books == "" {
				r.decide(http.StatusOK, erp.Resend, r.latest("A"))
				r.HandOver()
				r.expect("A delivered", "A=10")
			}
		})
	}
}

func TestResentInvoiceIsNotSentToAnERPThatCameAfterTheRestore(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.trustFirstAccount()
	restore := r.backup()
	a := r.text(invoice{number: "A", total: 10})
	r.Receive("acme", "", a)
	r.HandOver()
	restore()
	r.connect(erptest.Lookup, "company", "South")
	r.ERP.Bookings = nil // those are in the former ERP
	r.Receive("acme", "", a)
	r.HandOver()
	r.expect("0 delivered, A unknown unknown-result", "")
	r.decide(http.StatusOK, erp.Resend, r.latest("A"))
	r.HandOver()
	r.expect("0 delivered, A delivered", "A=10")
}
