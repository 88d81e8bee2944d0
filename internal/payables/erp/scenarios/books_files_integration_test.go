//go:build integration && long

package scenarios_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestAnInvoiceInSeveralRowsIsOneEntry(t *testing.T) {
	const head, own = "Vendor name,Invoice number,Invoice date,", "ACME,S-4711,DATE,"
	r := newRig(t, erptest.Blind)
	r.receive(invoice{number: "S-4711", total: 10})
	for _, rows := range [][]string{
		{head + "Cost Centre,Amount", own + "North,4", own + "South,4", own + "East,2"},
		{head + "Voucher,Amount", own + "V77,5", own + "V77,5"},
		{head + "Item Total,Total", own + "6,10", own + "3,10"},
		{head + "Type,Amount", own + "PI,10", own + "PP,10"},
	} {
		r.upload(http.StatusOK, "replace=true", rows...)
		r.expect("S-4711 delivered", "S-4711=10")
	}
	for _, rows := range [][]string{
		{head + "Account,Amount", own + "4000,10", own + "4100,10"},
		{head + "Currency,Amount", own + "EUR,10", own + "EUR,8.40"},
	} {
		r.upload(http.StatusOK, "replace=true", rows...)
		r.expect("S-4711 delivered duplicate-entry", "S-4711=10")
		r.upload(http.StatusOK, "replace=true", head+"Amount", own+"74.60") // in the local currency
		r.expect("S-4711 delivered", "S-4711=10")
	}

	r.upload(http.StatusUnprocessableEntity, "", "No.,Vendor name,Invoice Ref,Invoice date,Amount", "1,ACME,S-4712,DATE,20")
	r.upload(http.StatusOK, "", head+"Document Type,Amount", "ACME,S-4712,DATE,KR,-20", "ACME,,DATE,ZV,20")
	r.receive(invoice{number: "S-4712", total: 20})
	r.expectPayments("S-4711 released", "S-4712 blocked possible-duplicate")
}

func TestABookingReplacesItsRowsFromAnEarlierRelease(t *testing.T) {
	r := newRig(t, erptest.Blind)
	row := func(total int) ledger.Invoice {
		return ledger.Invoice{Vendor: ledger.Vendor{Name: "ACME"}, Number: "S-1", Date: issued(), Total: amount(total)}
	}
	r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/books", api.ERPBooksLoad{Invoices: []ledger.Invoice{row(4), row(4), row(2)}})
	for _, want := range [][3]int{{3, 1, 3}, {3, 0, 0}} {
		body := r.upload(http.StatusOK, "", "Vendor name,Invoice number,Invoice date,Amount", "ACME,S-1,DATE,4", "ACME,S-1,DATE,4", "ACME,S-1,DATE,2")
		var got api.ERPBooksResult
		if err := json.Unmarshal([]byte(body), &got); err != nil || [3]int{got.Rows, got.Added, got.Removed} != want {
			t.Errorf("got %s, want rows, added and removed %v", body, want)
		}
	}

	r.One(`with earlier as (update books set state = state - 'whole_bookings' returning 1) select count(*)::text from earlier`)
	for _, c := range []struct {
		query    string
		warnings int
	}{{"", 1}, {"", 1}, {"replace=true", 0}, {"", 0}} {
		body := r.upload(http.StatusOK, c.query, "Vendor name,Invoice number,Invoice date,Type,Amount", "ACME,S-1,DATE,KR,-10")
		var got api.ERPBooksResult
		if err := json.Unmarshal([]byte(body), &got); err != nil || len(got.Warnings) != c.warnings {
			t.Errorf("load with %q: got %s, want %d warnings", c.query, body, c.warnings)
		}
	}
}
