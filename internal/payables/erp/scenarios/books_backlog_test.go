//go:build integration && long

package scenarios_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestManyOrdersAreMatchedInPagesWhileInvoicesWait(t *testing.T) {
	r := &booksRig{rig: newRig(t, erptest.Lookup)}
	var load api.ERPBooksLoad
	for i := range 4100 { // the lines of each order span several chunks of the load
		order := r.purchase(fmt.Sprint("P-", 1+i%1100), 0)
		order.Lines[0].ID = fmt.Sprint(i)
		load.Orders = append(load.Orders, *order)
	}
	r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/books", load)
	r.expectIn(r.One(`
		select concat_ws(' ', count(*), (select state #>> '{kinds,orders,records}' from books), sum(json_array_length(record -> 'lines')),
			(select count(*) from books_key) - sum(cardinality(keys)), (select count(*) from match_document)) from books_record`),
		"1100 1100 4100 0 0")
	r.bill("A-100", "P-777", 400, 10)
	r.bill("B-200", "P-999", 301, 10)
	r.Assess()
	r.expectPayments("A-100 pending books-outdated", "B-200 pending books-outdated")
	for more := true; more; {
		var err error
		more, err = r.Services.ERP.FollowBooks(t.Context())
		r.check(err)
	}
	r.Assess()
	r.expectPayments("A-100 released", "B-200 blocked order-mismatch")
}

func TestLongOrderIsComparedAfterItsLoad(t *testing.T) {
	r := &booksRig{rig: newRig(t, erptest.Lookup)}
	var load api.ERPBooksLoad
	for i := range 600 {
		order := r.purchase("P-1", 0)
		order.Lines[0].ID = fmt.Sprint(i)
		load.Orders = append(load.Orders, *order)
	}
	r.call(http.StatusOK, http.MethodPost, "/erp/destinations/books/books", load)
	r.bill("A-100", "P-1", 1, 20)
	r.Assess()
	r.expectPayments("A-100 pending books-outdated")
	_, err := r.Services.ERP.FollowBooks(t.Context())
	r.check(err)
	r.Assess()
	r.expectPayments("A-100 blocked order-mismatch")
}
