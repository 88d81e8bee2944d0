package scenarios_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func (r *rig) workQueue(query string) (q api.Queue) {
	r.T.Helper()
	r.Get(accounts.Admin, "/queue?"+query, &q)
	return q
}

func TestNewerBlocksDoNotDisplaceACriticalItem(t *testing.T) {
	r := newRig(t, "")
	r.receive(invoice{number: "FIRST", total: 10})
	r.receive(invoice{number: "STRANGER", total: 20, account: "DE02120300000000202051"})
	r.MustExec(`
		insert into payment (partner_id, document_id, document_key, number, supplier, currency, amount, received_at, since,
			status, reasons, attention, due)
		select case n when 1 then 'small' else 'acme' end, ('f' || lpad(n::text, 31, '0'))::uuid, gen_random_uuid(),
			'N' || n || 'X', 'Other', 'EUR', 100 + n, now(), now(), 'blocked', '[{"code": "other", "text": "Blocked"}]', true, false
		from generate_series(1, 1200) as n`)
	q := r.workQueue("kind=payment")
	if q.Critical != 1 || q.Counts[api.QueuePayment] != 1201 || !q.Truncated || q.Items[0].Number != "STRANGER" || q.Items[1].Number != "N1200X" {
		t.Errorf("%+v, starting with %+v", q.QueueSummary, q.Items[:2])
	}
	for query, want := range map[string]string{"q=STRANGER": "STRANGER", "partner=acme": "STRANGER", "q=N2X": "N2X"} {
		if q := r.workQueue(query); len(q.Items) == 0 || q.Items[0].Number != want || q.Critical != 1 {
			t.Errorf("%s: %d items and %d critical, want %s first", query, len(q.Items), q.Critical, want)
		}
	}
	if q := r.workQueue("partner=small"); len(q.Items) != 1 || q.Items[0].Number != "N1X" || q.Critical != 0 {
		t.Errorf("the other partner has %d items and %d critical, want only N1X", len(q.Items), q.Critical)
	}
}

func TestVendorsWithEquivalentNumbersAreSkippedAndReported(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	load := func(wantCause string) {
		t.Helper()
		r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/actions", api.ERPDestinationRequest{Action: "refresh"})
		if _, err := r.Services.ERP.LoadSuppliers(t.Context()); !errors.Is(err, r.ERP.LookupErr) {
			t.Fatal(err)
		}
		var causes string
		for _, item := range r.workQueue("kind=erp").Items {
			causes += item.Cause
		}
		if causes != wantCause {
			t.Errorf("the queue has %q, want %q", causes, wantCause)
		}
	}
	r.ERP.Vendors = []suppliers.Supplier{{VendorNumber: "70", Name: "Tea"}, {VendorNumber: "71", Name: "Removed"}}
	load("")
	r.ERP.Vendors = []suppliers.Supplier{{VendorNumber: "70", Name: "Tea"}, {VendorNumber: "070", Name: "Milk"}, {VendorNumber: "72", Name: "New"}}
	load("vendors-skipped")
	if got := r.One(`select string_agg(vendor_number, ' ') from supplier`); got != "72" {
		t.Errorf("the register has %q", got)
	}
	r.ERP.LookupErr = errors.New("no right to read vendors")
	for range 6 { // this never pauses the deliveries
		load("register-failed")
	}
}
