package scenarios_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// setAccount activates or deactivates acme's bank account in the register, which releases or blocks its invoices.
func (r *rig) setAccount(active bool) {
	r.T.Helper()
	vendor := acme
	if !active {
		vendor.Accounts = []string{otherAccount}
	}
	r.ERP.Vendors = []suppliers.Supplier{vendor}
	r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/actions", api.ERPDestinationRequest{Action: "refresh"})
	_, err := r.Services.ERP.LoadSuppliers(r.T.Context())
	r.check(err)
}

// release also confirms the invoice's bank account, with a second person if necessary.
func (r *rig) release(number string) {
	r.T.Helper()
	id := r.latest(number).String()
	body := `{"action": "release", "note": "checked", "confirmation": "Called the supplier", "invoices": [{"document_id": "` + id + `"}]}`
	for _, role := range []accounts.Role{accounts.Operator, accounts.Admin} {
		if a := r.Ask(r.Tokens[role], http.MethodPost, "/payments/decisions", body, "Content-Type", "application/json"); a.Status != http.StatusOK {
			r.T.Fatalf("release %s: status %d: %s", number, a.Status, a.Body)
		}
		if r.One(`select status from payment where document_id = '`+id+`'`) == "released" {
			return
		}
	}
}

func (r *rig) erpItems() []api.QueueItem {
	r.T.Helper()
	var queue api.Queue
	r.Get(accounts.Viewer, "/queue?kind=erp", &queue)
	return queue.Items
}

func (r *rig) expectItems(want ...string) {
	r.T.Helper()
	var got []string
	for _, item := range r.erpItems() {
		got = append(got, item.Risk+" "+item.Cause)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		r.T.Fatalf("the queue has %q, want %q", got, want)
	}
}

func TestBlockAfterTheHandoverIsEnforcedAndUndone(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.ERP.Blocks = true
	r.setAccount(true)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "C", total: 30})
	b, c := r.booking("B"), r.booking("C")
	b.Status = documents.Posted
	c.Status, c.Payment = documents.Posted, adapter.PaymentBlocked // by an accountant
	r.setAccount(false)
	r.HandOver()
	r.PollERP()
	r.expect("A withdrawn, B delivered, C delivered", "B=20 C=30")
	if b.Payment != adapter.PaymentBlocked {
		t.Error("the posted invoice can be paid")
	}
	r.setAccount(true)
	r.HandOver()
	r.expect("A delivered, B delivered, C delivered resume-payment", "A=10 B=20 C=30")
	if b.Payment != adapter.PaymentAllowed || c.Payment != adapter.PaymentBlocked {
		t.Errorf("the payments are %s and %s; want only the gateway's own block lifted", b.Payment, c.Payment)
	}
}

func (r *rig) booking(number string) *erptest.Booking {
	return r.ERP.Find(func(b *erptest.Booking) bool { return b.Invoice.Number == number })
}

func TestPaymentOfABlockedInvoiceIsCritical(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.ERP.Blocks = true
	r.setAccount(true)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	a, b := r.booking("A"), r.booking("B")
	b.Status = documents.Posted
	r.setAccount(false)
	r.Assess()
	r.PlanHandovers()
	r.expectItems("critical stop-payment", "critical stop-payment") // until the ERP has been reached
	r.HandOver()
	r.expectItems()

	a.Status = documents.Taken // an accountant undoes both
	b.Payment = adapter.PaymentAllowed
	r.PollERP()
	r.HandOver()
	r.expect("A delivered stop-payment, B delivered stop-payment", "A=10 B=20")
	r.decide(http.StatusOK, erp.Done, r.latest("B"))
	a.Status, b.Status = documents.Paid, documents.Paid
	r.PollERP()
	r.HandOver()
	r.expectItems("critical paid-unreleased", "critical paid-unreleased")
	r.decide(http.StatusOK, erp.Done, r.latest("A"))
	r.expectItems("critical paid-unreleased")
	r.setAccount(true)
	r.HandOver()
	r.expect("A delivered, B delivered", "A=10 B=20")
}

func TestOperatorsWordDoesNotOverrideTheERP(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	a, b, idA, idB := r.booking("A"), r.booking("B"), r.latest("A"), r.latest("B")
	a.Status, b.Status = documents.Posted, documents.Posted
	r.receive(invoice{number: "A", total: 11, function: "5"}, invoice{number: "B", total: 20, function: "1"})
	r.decide(http.StatusOK, erp.Done, idA)
	r.decide(http.StatusOK, erp.Done, idB)
	r.HandOver()
	r.expect("A delivered still-payable, B delivered still-payable, A waiting", "A=10 B=20")

	a.Status = documents.Refused
	r.decide(http.StatusOK, erp.Done, idB)
	r.PollERP()
	r.HandOver()
	r.expect("A withdrawn, B withdrawn, A delivered", "A=11 B=20")
	a.Status, b.Status = documents.Paid, documents.Paid
	r.PollERP()
	r.expectItems("critical paid-unreleased", "critical paid-unreleased")
}

func TestEntryThatOutlivedItsWithdrawalIsNotSentAgain(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.trustFirstAccount()
	r.receive(invoice{number: "A", total: 10})
	r.booking("A").Status = documents.Posted
	r.decidePayment("reject", r.latest("A"))
	for range 2 {
		r.HandOver()
		r.decide(http.StatusOK, erp.Done, r.latest("A"))
	}
	r.expect("0 delivered, A withdrawn", "0=1 A=10")
	r.release("A")
	r.HandOver()
	r.expect("0 delivered, A delivered resume-payment", "0=1 A=10")
}

func TestCancellationReachesAnEntryThatARestoreHasForgotten(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.setAccount(true)
	r.receive(invoice{number: "A", total: 10})
	r.setAccount(false)
	r.HandOver()
	restore := r.backup()
	r.setAccount(true)
	r.HandOver()
	restore()
	r.expect("A withdrawn", "A=10")
	r.receive(invoice{number: "A", total: 10, function: "1"})
	r.expect("A withdrawn", "")
}

func TestRemovedEntryIsNotAnsweredWithoutAPerson(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.trustFirstAccount()
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	r.booking("A").Status, r.booking("B").Status = documents.Refused, documents.Refused
	r.ERP.Bookings = append(r.ERP.Bookings, &erptest.Booking{Entry: adapter.Entry{ID: "4711", Status: documents.Posted},
		Invoice: adapter.Invoice{Ref: adapter.Ref{Number: "A"}}})
	r.PollERP()
	r.expect("0 delivered, A delivered refused, B delivered refused", "0=1 A=0")
	const answered = `select coalesce(string_agg(number, ' '), '') from supplier_response join document using (partner_id, document_id)`
	if got := r.One(answered); got != "" {
		t.Errorf("responses are requested for %q", got)
	}
	other, err := r.Services.ERP.HasOtherEntry(t.Context(), r.latest("A"))
	if detail := r.handovers()[1].Detail; err != nil || !other || !strings.Contains(detail, "4711") {
		t.Errorf("the other entry is not named in %q (%t, %v)", detail, other, err)
	}
	r.decidePayment("reject", r.latest("B"))
	if got := r.One(answered); got != "B" {
		t.Errorf("after the rejection, responses are requested for %q, want B", got)
	}
	r.receive(invoice{number: "A", total: 10, function: "1"}) // the cancellation concerns the other entry
	r.expect("0 delivered, A delivered remove-entry, B withdrawn", "0=1 A=0")
}

func TestUncollectedFileIsTakenBack(t *testing.T) {
	r, e := connectReal(t, "folder", true)
	r.receive(invoice{number: "A", total: 10})
	e.collect(r)
	r.receive(invoice{number: "B", total: 20}, invoice{number: "C", total: 30}, invoice{number: "D", total: 40})
	read := filepath.Join(e.dir, r.handovers()[3].Ref.ID.String()+".xml") // the ERP is importing it
	r.check(os.Chtimes(read, time.Now().Add(time.Second), time.Time{}))
	r.receive(invoice{number: "C", total: 30, function: "1"})
	r.decidePayment("reject", r.latest("A")) // its account is no longer trusted, which blocks B and D
	r.HandOver()
	r.PollERP()
	r.expect("A delivered remove-entry, B withdrawn, C withdrawn, D delivered stop-payment", "")
	if booked := e.collect(r); len(booked) != 1 {
		t.Fatalf("the ERP has imported %v, want only A", booked)
	}
	r.release("A")
	r.HandOver()
	r.expect("A delivered resume-payment, B delivered, C withdrawn, D delivered resume-payment", "")
	if booked := e.collect(r); len(booked) != 2 || !slices.Contains(booked, r.handovers()[1].Ref.ID.String()) {
		t.Errorf("the ERP has imported %v, want A and B", booked)
	}
}
