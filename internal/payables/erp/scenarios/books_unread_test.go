//go:build integration && long

package scenarios_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
)

func TestUnreadableReceiptsStopOnlyInvoicesForOrdersWithoutTheThreeWayMatch(t *testing.T) {
	r := newBooksRig(t)
	r.wrapAdapter(func(a adapter.Adapter) adapter.Adapter {
		return struct {
			adapter.Adapter
			adapter.SupplierLister
			adapter.BooksReader
			assignmentWriter
		}{Adapter: a, SupplierLister: a.(adapter.SupplierLister), BooksReader: r}
	})
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "scripted", ThreeWay: new(false)})
	r.purchase("P-11", 100)
	r.read()
	r.onRead = func(q adapter.BooksQuery) {
		if r.readErr = nil; q.Kind == ledger.Receipts {
			r.readErr = errors.New("access denied")
		}
	}
	r.bill("ORDERED", "P-11", 100, 10)
	r.settle(invoice{number: "PLAIN", total: 7})
	const booked = `select string_agg(progress -> 'ref' ->> 'number', ' ' order by document_id) from erp_handover where state = 'delivered'`
	if got := r.One(booked); got != "PLAIN" {
		t.Errorf("%q are delivered, want only PLAIN", got)
	}
	r.expectIn(r.One(`select state ->> 'failure' from books`), "receipts", "access denied")

	r.onRead = func(q adapter.BooksQuery) {
		if q.Kind == ledger.Receipts && !q.Since.IsZero() {
			t.Error("the next read omits the receipts that changed during the failure")
		}
	}
	r.read()
	r.MustExec(`update erp_handover set job_at = now() - interval '1 year' where job_at is not null`)
	r.HandOver()
	if got := r.One(booked); got != "ORDERED PLAIN" {
		t.Errorf("%q are delivered, want both", got)
	}
}
