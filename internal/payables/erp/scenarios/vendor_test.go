//go:build integration && long

package scenarios_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func (r *rig) loadVendors(list ...suppliers.Supplier) {
	r.T.Helper()
	r.ERP.Vendors = list
	r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/actions", api.ERPDestinationRequest{Action: "refresh"})
	_, err := r.Services.ERP.LoadSuppliers(r.T.Context())
	r.check(err)
	r.HandOver()
}

func TestVendorKeepsItsEntryAndAReusedNumberInheritsNothing(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.Directory.Partner("acme").Policy.FourEyes = "off"
	r.registerVendor("acme") // without a record ID
	r.call(http.StatusOK, http.MethodPost, "/organisations/north/mappings", api.MappingLoad{Mappings: []api.Mapping{
		{MappingKey: api.MappingKey{Kind: "item", VendorNumber: "V-0771", Code: "X"}, Target: "Y"}}})
	expectMapping := func(number string) {
		t.Helper()
		if got := r.One(`select string_agg(vendor_number, ' ') from erp_mapping`); got != number {
			t.Fatalf("the mapping belongs to %q, want %q", got, number)
		}
	}
	const supplier = "NAD+SU+9520001000010::9++ACME"
	byCard := func(number string, total int, party string) {
		r.receiveChanged(invoice{number: number, total: total}, supplier, "PAI+::48'"+party)
	}
	byCard("CARD-100", 10, supplier)
	r.call(http.StatusOK, http.MethodPost, "/payments/decisions",
		api.PaymentRequest{Action: "release", Note: "checked", Standing: true, Invoices: []api.PaymentTarget{{Document: r.latest("CARD-100")}}})
	r.receiveChanged(invoice{number: "NUMBER-200", total: 20}, supplier, "NAD+SU+V-0771::92++")

	first := suppliers.Supplier{ERPID: "1", VendorNumber: "K-1", Name: "ACME", Identifiers: []string{"9520001000010"},
		Accounts: []string{"DE89370400440532013000"}}
	r.loadVendors(first)
	expectMapping("K-1")
	byCard("CARD-300", 30, supplier)
	r.expectPayments("CARD-100 released", "NUMBER-200 released", "CARD-300 released supplier-collects")
	r.expect("CARD-100 delivered, NUMBER-200 delivered, CARD-300 delivered", "CARD-100=10 CARD-300=30 NUMBER-200=20")
	r.expectBookings(3)

	second := suppliers.Supplier{ERPID: "2", VendorNumber: "V-0771", Name: "Nord", Identifiers: []string{"4000001000005"},
		Accounts: first.Accounts, Partners: []string{"acme"}}
	r.loadVendors(first, second)
	byCard("CARD-400", 40, "NAD+SU+4000001000005::9++Nord")
	if got := r.One(`select status || ' ' || (reasons -> 0 ->> 'code') from payment where number = 'CARD-400'`); got != "blocked supplier-collects" {
		t.Errorf("the invoice of the number's new holder is %s", got)
	}

	second.VendorNumber = "K-1"
	r.loadVendors(second)
	first.VendorNumber = "K-2"
	r.loadVendors(first, second)
	expectMapping("K-2")
}

func TestWaitForGoodsEndsBeforeACalculatedDueDate(t *testing.T) {
	r := newBooksRig(t)
	r.purchase("P-11", 60)
	r.Receive("acme", "", strings.NewReplacer("NAD+SU", "RFF+ON:P-11'NAD+SU", "LIN+1", "PAT+1++5:3:D:20'LIN+1", "UNT+16", "UNT+18",
		"QTY+47:1:", "QTY+47:100:", "AAA:1000", "AAA:10").Replace(r.text(invoice{number: "EARLY-1", total: 1000})))
	r.settle()
	r.expectPayments("EARLY-1 pending awaiting-receipt")
	until := started.AddDate(0, 0, -7+20-5).Format(time.DateOnly) // five days before it is due
	r.expectIn(r.One(`select reasons::text from payment`), until)
}

func TestWaitForGoodsFollowsTheOrdersTerm(t *testing.T) {
	r := newBooksRig(t)
	r.purchase("P-11", 60).PaymentDays = new(17)
	r.Receive("acme", "", strings.NewReplacer("NAD+SU", "RFF+ON:P-11'NAD+SU", "UNT+16", "UNT+17",
		"QTY+47:1:", "QTY+47:100:", "AAA:1000", "AAA:10").Replace(r.text(invoice{number: "SILENT-1", total: 1000})))
	r.settle()
	r.expectPayments("SILENT-1 pending awaiting-receipt")
	r.expectIn(r.One(`select reasons::text from payment`), started.AddDate(0, 0, -7+17-5).Format(time.DateOnly))
}

func TestBlockUnderANewNumberTakesEffectWithTheRead(t *testing.T) {
	r := newBooksRig(t)
	vendor := acme
	vendor.ERPID = "1"
	r.loadVendors(vendor)
	r.settle(invoice{number: "A-100", total: 10})
	load := func() {
		_, err := r.Services.ERP.LoadSuppliers(t.Context())
		r.check(err)
	}
	load()
	r.ERP.Vendors[0].VendorNumber = "K-2"
	r.records = []ledger.Record{&ledger.Block{Vendor: ledger.Vendor{Number: "K-2", Name: vendor.Name}}}
	r.MustExec(`update books set idle_at = null, state = state || '{"read_at": "2020-01-01T00:00:00Z"}'`)
	_, err := r.Services.ERP.ReadBooks(t.Context())
	r.check(err)
	load()
	r.Assess()
	r.expectPayments("A-100 blocked supplier-blocked")
}
