package scenarios_test

import (
	"bytes"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

const otherAccount = "GB82WEST12345698765432"

var acme = suppliers.Supplier{VendorNumber: "70012", Name: "ACME", Identifiers: []string{"9520001000010"},
	Accounts: []string{"DE89370400440532013000"}, Currency: "EUR"}

func (r *rig) report(number string) string {
	return r.One(`select report || ' ' || coalesce(report_number, '') from document where document_id = '` + r.latest(number).String() + `'`)
}

func TestReleasedInvoiceIsDeliveredAndItsStatusReadBack(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20, account: otherAccount})
	r.expect("A delivered", "A=10")
	b := r.ERP.Bookings[0]
	if key := r.One(`select erp_key::text from document where number = 'A'`); b.Invoice.Key.String() != key || b.Invoice.ID != b.Invoice.Key {
		t.Errorf("delivered under key %s and ID %s, want %s", b.Invoice.Key, b.Invoice.ID, key)
	}
	if !bytes.Contains(b.Invoice.UBL, []byte("<Invoice")) || !bytes.Contains(b.Invoice.Original.Content, []byte("BGM+380+A")) {
		t.Errorf("the content is incomplete: %+v", b.Invoice)
	}
	for _, status := range []documents.Reported{documents.Posted, documents.Taken, documents.Paid} {
		b.Status = status
		if r.PollERP(); r.report("A") != string(status)+" PI-1" {
			t.Errorf("the document has the report %q, want %s", r.report("A"), status)
		}
	}
	if got := r.One(`select (poll_at is null and content is null)::text from erp_handover`); got != "true" {
		t.Error("a paid invoice is still watched, or its content is still stored")
	}
	if got, want := r.One(`select string_agg(type, ' ' order by event_id) from outbox where type like 'erp.%' and type <> 'erp.status'`), "erp.queued erp.delivered"; got != want {
		t.Errorf("events %q, want %q", got, want)
	}
}

func TestOperatorDecidesAnUnknownResult(t *testing.T) {
	r := newRig(t, erptest.Blind)
	r.script(erptest.LostResponse, erptest.LostRequest, erptest.LostRequest)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "C", total: 30})
	var queue api.Queue
	r.Get(accounts.Viewer, "/queue?kind=erp", &queue)
	if len(queue.Items) != 3 || queue.Items[0].Supplier != "ACME" || queue.Items[0].Number != "C" || queue.Items[0].Cause != "unknown-result" {
		t.Fatalf("the queue has %+v", queue.Items)
	}
	r.call(http.StatusConflict, http.MethodDelete, "/erp/destinations/books", nil)
	r.decide(http.StatusConflict, erp.Done, r.latest("A"))
	r.decide(http.StatusOK, erp.Arrived, r.latest("A"))
	r.decide(http.StatusOK, erp.Resend, r.latest("B"))
	r.decide(http.StatusOK, erp.ByHand, r.latest("C"))
	r.HandOver()
	r.decide(http.StatusConflict, erp.Resend, r.latest("B"))
	r.expect("A delivered, B delivered, C manual", "A=10 B=20")
	if got := r.One(`select count(*)::text from audit_entry where action like 'erp.%'`); got != "3" {
		t.Errorf("%s audit entries, want 3", got)
	}
}

func TestLookupInAnotherSystemProvesNothing(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.script(erptest.LostRequest)
	r.Receive("acme", "", r.text(invoice{number: "A", total: 10}))
	r.Assess()
	r.PlanHandovers()
	r.RunERPTasks(1)
	r.connect(erptest.Lookup, "company", "South")
	r.HandOver()
	r.expect("A unknown unknown-result", "")
}

func TestCorrectionsReachTheERPOrAPerson(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "C", total: 30}, invoice{number: "D", total: 40})
	r.ERP.Bookings[2].Status = documents.Posted // not read back yet
	r.decidePayment("reject", r.latest("D"))
	r.receive(invoice{number: "A", total: 11, function: "5"}, invoice{number: "B", total: 20, function: "1"}, invoice{number: "C", total: 31, function: "5"})
	r.expect("A withdrawn, B withdrawn, C delivered remove-entry, D withdrawn, A delivered, C waiting", "A=11 C=30")

	r.ERP.Bookings[2].Status = documents.Refused
	r.PollERP()
	r.decidePayment("release", r.latest("D"))
	r.HandOver()
	r.expect("A withdrawn, B withdrawn, C withdrawn, D delivered, A delivered, C delivered", "A=11 C=31 D=40")
}

func TestInvoiceThatIsBlockedAfterItsReleaseIsStopped(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	r.Receive("acme", "", r.text(invoice{number: "C", total: 30}))
	r.Assess()
	r.PlanHandovers()
	r.booking("B").Status = documents.Posted // so that it cannot be withdrawn
	r.decidePayment("reject", r.latest("A")) // its account is no longer trusted
	r.HandOver()
	r.expect("A withdrawn, B delivered stop-payment, C not_sent", "B=20")
	r.ERP.Vendors = []suppliers.Supplier{acme}
	_, err := r.Services.ERP.LoadSuppliers(t.Context())
	r.check(err)
	r.HandOver()
	r.expect("A withdrawn, B delivered, C delivered", "B=20 C=30")
}

func TestTheERPMustBookTheRoundedTotal(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	rounded := strings.NewReplacer("MOA+203:10'PRI+AAA:10'UNS+S'MOA+79:10'MOA+77:10'", "MOA+203:10.02'PRI+AAA:10.02'UNS+S'MOA+77:10.02'MOA+9:10.00'")
	r.Receive("acme", "", rounded.Replace(r.text(invoice{number: "A", total: 10})))
	r.HandOver()
	for _, c := range [][2]string{{"10.00", "A delivered"}, {"10.02", "A delivered total-differs"}} {
		r.ERP.Bookings[0].Total = model.NumberOf(decimal.RequireFromString(c[0]))
		r.PollERP()
		r.expect(c[1], "A=10")
	}
}

func TestDisagreementsWithTheERPNeedAttention(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.ERP.Bookings = []*erptest.Booking{{Entry: adapter.Entry{ID: "hand", Status: documents.Posted}, Invoice: adapter.Invoice{Ref: adapter.Ref{Number: "D"}}}}
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "C", total: 30}, invoice{number: "D", total: 40})
	r.ERP.Bookings[1].Total = model.NumberOf(decimal.RequireFromString("11.90"))
	r.ERP.Bookings[2].Status = documents.Refused
	r.ERP.Bookings = r.ERP.Bookings[:3]
	r.PollERP()
	r.expect("A delivered total-differs, B delivered refused, C delivered entry-missing, D unknown other-entry", "A=10 D=0")
	r.decide(http.StatusOK, erp.Done, r.latest("A"))
	for _, number := range []string{"B", "C", "D"} {
		r.decide(http.StatusOK, erp.Resend, r.latest(number))
	}
	r.resendAs(accounts.Approver, "D", http.StatusOK)
	r.HandOver()
	r.PollERP()
	r.expect("A delivered, B delivered, C delivered, D delivered", "A=10 B=20 C=30 D=0 D=40")
}

func TestIncompleteOrRefusedInvoiceGoesOnByItself(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.script(erptest.Refuse)
	r.receive(invoice{number: "A", total: 10, noCUX: true}, invoice{number: "B", total: 20})
	r.decidePayment("release", r.latest("A"))
	r.HandOver()
	r.expect("A incomplete missing-value, B failed refused", "")
	if detail := r.handovers()[0].Detail; !strings.Contains(strings.ToLower(detail), "currency") {
		t.Errorf("the missing value is not named: %q", detail)
	}
	if kept, err := erp.Unfinished(t.Context(), r.Pool, []uuid.UUID{r.latest("A")}); err != nil || len(kept) != 1 {
		t.Errorf("the purge keeps %v, %v", kept, err)
	}
	r.ERP.Vendors = []suppliers.Supplier{
		acme,
		{VendorNumber: "70013", Name: "Bad", Accounts: []string{"DE00370400440532013000"}},
	}
	r.connect(erptest.Lookup)
	_, err := r.Services.ERP.LoadSuppliers(t.Context())
	r.check(err)
	r.HandOver()
	r.expect("A delivered, B delivered", "A=10 B=20")
	var d api.ERPDestination
	if r.Get(accounts.Viewer, "/erp/destinations/books", &d); d.Suppliers.Count != 1 || len(d.Suppliers.Skipped) != 1 || r.ERP.Bookings[0].Invoice.VendorNumber != "70012" {
		t.Errorf("the load gave %+v, and the invoice has the vendor number %q", d.Suppliers, r.ERP.Bookings[0].Invoice.VendorNumber)
	}

	for _, failure := range []error{errors.New("down"), nil} {
		r.ERP.Vendors, r.ERP.LookupErr = nil, failure
		r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/actions", api.ERPDestinationRequest{Action: "refresh"})
		if _, err := r.Services.ERP.LoadSuppliers(t.Context()); !errors.Is(err, failure) || r.One(`select count(*)::text from supplier`) != "1" {
			t.Errorf("a failed or empty load returned %v, or changed the register", err)
		}
	}
}

func TestNewDestinationGetsEarlierInvoicesOnlyOnRequest(t *testing.T) {
	r := newRig(t, "")
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "C", total: 30})
	r.call(http.StatusOK, http.MethodPost, api.Path("documents", r.latest("C"), "report"), api.NewReport{Is: documents.Posted})
	r.connect(erptest.Blind)
	r.receive(invoice{number: "D", total: 40}, invoice{number: "B", total: 21, function: "5"})
	r.expect("B unknown unknown-result, D delivered, B waiting", "D=40")
	r.decide(http.StatusOK, erp.Resend, r.handovers()[0].Document)
	r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/actions", api.ERPDestinationRequest{Action: "backfill", Since: new(time.Now().Add(-time.Hour))})
	r.HandOver()
	r.expect("A delivered, B not_sent, C unknown unknown-result, D delivered, B delivered", "A=10 B=21 D=40")
}

func TestEachInvoiceHasOneDestination(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	put := func(want int, name string, partners ...string) {
		t.Helper()
		r.call(want, http.MethodPut, "/erp/destinations/"+name, api.ERPSettings{Kind: "scripted", Partners: partners})
	}
	put(http.StatusUnprocessableEntity, "second")
	put(http.StatusUnprocessableEntity, "second", "nobody")
	put(http.StatusOK, "second", "acme")
	put(http.StatusUnprocessableEntity, "third", "bolt", "acme")
	r.receive(invoice{number: "A", total: 10})
	if r.expect("A delivered", "A=10"); r.handovers()[0].Destination != "second" {
		t.Errorf("it went to %s", r.handovers()[0].Destination)
	}
	r.call(http.StatusNoContent, http.MethodDelete, "/erp/destinations/second", nil)
	r.receive(invoice{number: "A", total: 10, function: "1"})
	r.expect("A delivered remove-entry", "A=10")
}

func TestStatusIsReportedByDocumentKey(t *testing.T) {
	r := newRig(t, erptest.Blind)
	report := func(want int, number string, body api.NewReport) {
		t.Helper()
		r.call(want, http.MethodPost, "/document-keys/"+r.One(`select erp_key::text from document where number = '`+number+`' limit 1`)+"/report", body)
	}
	r.script(erptest.LostResponse)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	report(http.StatusOK, "A", api.NewReport{Is: documents.Posted, Number: "4711", Total: model.NumberOf(decimal.NewFromInt(12))})
	report(http.StatusOK, "A", api.NewReport{Is: documents.Paid})
	r.receive(invoice{number: "B", total: 21, function: "5"})
	report(http.StatusConflict, "B", api.NewReport{Is: documents.Posted}) // the ERP means the replaced version
	r.expect("A delivered total-differs, B delivered remove-entry, B waiting", "A=10 B=20")

	r.Receive("acme", "", r.text(invoice{number: "C", total: 30})) // it has no payment status yet
	report(http.StatusOK, "C", api.NewReport{Is: documents.Taken, Number: "4712"})
	if a, c := r.report("A"), r.report("C"); a != "paid 4711" || c != "taken 4712" {
		t.Errorf("the reports are %q and %q", a, c)
	}
	r.call(http.StatusNotFound, http.MethodPost, "/document-keys/"+uuid.NewString()+"/report", api.NewReport{Is: documents.Taken})
}

func TestLastingFailureEntersTheQueueAndIsRetried(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.ERP.LookupErr = errors.New("401 Unauthorized")
	r.receive(invoice{number: "A", total: 10})
	r.expect("A queued", "")
	r.MustExec(`update erp_handover set since = since - interval '1 hour'`)
	r.HandOver()
	r.expect("A queued failing", "")
	r.ERP.LookupErr = nil
	r.HandOver()
	r.expect("A delivered", "A=10")
}
