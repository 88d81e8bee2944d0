//go:build integration && long

package scenarios_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// load stores books through the API.
func (r *rig) load(destination string, body api.ERPBooksLoad) {
	r.T.Helper()
	r.call(http.StatusOK, http.MethodPost, "/erp/destinations/"+destination+"/books", body)
}

func exported(entry, number string, total int) ledger.Invoice {
	return ledger.Invoice{Entry: entry, Vendor: acmeVendor, Number: number, Date: issued(), Currency: "EUR", Total: amount(total)}
}

func TestBooksThatAreLoadedExpireOnlyWithAMaximumAge(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.Services.ERP.Kinds[0] = erp.WithLoadedBooks(r.Services.ERP.Kinds[0])
	now := r.Services.ERP.Now
	r.Services.ERP.Now = func() time.Time { return now().AddDate(0, 0, -2) }
	r.load("books", api.ERPBooksLoad{Invoices: []ledger.Invoice{exported("", "OLD-1", 5)}, Blocks: []ledger.Block{}})
	r.Services.ERP.Now = now
	r.receive(invoice{number: "A-100", total: 10})

	r.connect(erptest.Lookup, "books_max_age", "26h")
	r.receive(invoice{number: "B-200", total: 20}, invoice{number: "C-300", total: 30})
	r.load("books", api.ERPBooksLoad{Blocks: []ledger.Block{}})
	r.HandOver()
	r.expectPayments("A-100 released", "B-200 pending books-outdated", "C-300 pending books-outdated")
	r.expectIn(r.call(http.StatusOK, http.MethodGet, "/queue", nil), "books-expired", "The invoices of ERP destination books")

	r.load("books", api.ERPBooksLoad{Invoices: []ledger.Invoice{exported("", "B200", 20)}})
	r.HandOver()
	r.expectPayments("A-100 released", "B-200 blocked possible-duplicate", "C-300 released")
	if body := r.call(http.StatusOK, http.MethodGet, "/queue", nil); strings.Contains(body, "books-expired") {
		t.Errorf("the work queue is %s", body)
	}
}

func TestBooksCountARespelledOwnEntryOnceAgainstItsOrder(t *testing.T) {
	r := &booksRig{rig: newRig(t, erptest.Lookup)}
	r.load("books", api.ERPBooksLoad{Orders: []ledger.Order{*r.purchase("P-11", 0)}})
	r.bill("RE-4711", "P-11", 100, 10)
	r.HandOver()
	own := exported("", "4711", 1000)
	own.Order = "P-11"
	r.load("books", api.ERPBooksLoad{Invoices: []ledger.Invoice{own}})
	r.Assess() // before the reconciliation
	r.expectPayments("RE-4711 released")
	r.reconcile()
	r.expect("RE-4711 delivered", "RE-4711=1000")
}

func TestBooksDoNotReportAnInvoiceAsItsOwnCopy(t *testing.T) {
	t.Run("a row for each account", func(t *testing.T) {
		r := newRig(t, erptest.Blind)
		r.receive(invoice{number: "S-4711", total: 10})
		r.load("books", api.ERPBooksLoad{Invoices: []ledger.Invoice{exported("77", "S-4711", 3), exported("77", "S-4711", 7)}})
		r.reconcile()
		r.expect("S-4711 delivered", "S-4711=10")
		r.load("books", api.ERPBooksLoad{Invoices: []ledger.Invoice{exported("78", "S-4711", 10)}})
		r.reconcile()
		r.expect("S-4711 delivered duplicate-entry", "S-4711=10")
	})
	t.Run("two destinations with one export", func(t *testing.T) {
		r := newRig(t, erptest.Blind)
		r.call(http.StatusOK, http.MethodPut, "/erp/destinations/second", api.ERPSettings{Kind: "scripted", Partners: []string{"acme"}})
		r.receive(invoice{number: "S-4711", total: 10})
		for _, name := range []string{"books", "second"} {
			r.load(name, api.ERPBooksLoad{Invoices: []ledger.Invoice{exported("77", "S-4711", 10)}})
			r.reconcile()
		}
		r.expect("S-4711 delivered", "S-4711=10")
	})
	t.Run("delivered through a folder before", func(t *testing.T) {
		r := newBooksRig(t)
		r.receive(invoice{number: "S-4711", total: 10})
		r.settle()
		r.MustExec(`update erp_handover set progress = progress || '{"place": "folder in"}'`)
		r.ERP.Bookings = nil
		r.key("S-4711", 10)
		r.read()
		r.expect("S-4711 delivered", "")
		r.key("S 4711", 10)
		r.read()
		r.expect("S-4711 delivered duplicate-entry", "")
	})
}

func TestBooksBlockOnlyMismatchesAfterOptingOut(t *testing.T) {
	r := newBooksRig(t)
	set := func(on bool) {
		r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "scripted", ThreeWay: &on})
		r.settle()
	}
	r.bill("WAITING-1", r.purchase("P-11", 0).Number, 100, 10)
	r.bill("DEAR-2", r.purchase("P-22", 100).Number, 100, 13)
	r.purchase("P-33", 90)
	r.settle()
	set(false)
	r.bill("LATER-3", "P-33", 90, 10)
	r.settle()
	r.expectPayments("WAITING-1 released", "DEAR-2 blocked order-not-compared", "LATER-3 released")

	r.takeIn("P-11", 100)
	set(true)
	r.bill("EXTRA-4", "P-11", 50, 10)
	r.settle()
	r.expectPayments("WAITING-1 released", "DEAR-2 blocked order-mismatch", "LATER-3 released", "EXTRA-4 blocked order-mismatch")
}

func TestBooksReleaseInvoicesDuringAFullRead(t *testing.T) {
	r := newBooksRig(t)
	for i := range 3 {
		r.key(fmt.Sprint("OLD-", i), 500+i)
	}
	r.read()
	r.MustExec(`update books set state = state || '{"full_at": "2020-01-01T00:00:00Z"}' where destination = 'books'`)
	want := []string{"A-100 released", "B-200 blocked possible-duplicate"}
	var keyed, checked bool
	r.onRead = func(q adapter.BooksQuery) {
		switch {
		case q.Kind != ledger.Invoices:
		case !q.Since.IsZero() && !keyed: // on a page that the full read has passed
			keyed = true
			r.records = slices.Insert(r.records[:3:3], 0, ledger.Record(r.key("B200", 20)))
		case !q.Since.IsZero():
		case q.After == "":
			r.receive(invoice{number: "A-100", total: 10}, invoice{number: "B-200", total: 20})
		default:
			checked = true
			r.Assess()
			r.expectPayments(want...)
		}
	}
	r.read()
	r.expectPayments(want...)
	if !checked {
		t.Error("the full read had no second page")
	}
}

func TestBooksFindAnEntryThatTheERPCommitsLate(t *testing.T) {
	r := newBooksRig(t)
	// commit adds an entry that only a read of the changes since its transaction began can see.
	commit := func(number string, total int, age time.Duration) {
		began, seen := time.Now().Add(-age), false
		r.onRead = func(q adapter.BooksQuery) {
			if q.Kind == ledger.Invoices && !seen && !q.Since.After(began) {
				seen = true
				r.key(number, total)
			}
		}
	}
	r.read()
	commit("A100", 10, 4*time.Minute)
	r.settle(invoice{number: "A-100", total: 10})
	r.expectPayments("A-100 blocked possible-duplicate")

	commit("B200", 20, time.Hour)
	r.MustExec(`update books set state = state || jsonb_build_object('full_at', now() - interval '25 hours')`)
	r.settle(invoice{number: "B-200", total: 20})
	r.expectPayments("A-100 blocked possible-duplicate", "B-200 blocked possible-duplicate")
}

func TestBooksAreReadWhileAnotherERPHangs(t *testing.T) {
	r := newBooksRig(t)
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/second", api.ERPSettings{Kind: "scripted", Partners: []string{"acme"}})
	var reads atomic.Int32
	r.onRead = func(q adapter.BooksQuery) {
		if q.Kind != ledger.Blocks || reads.Add(1) > 1 {
			return
		}
		// The first request hangs until the other destination has been read twice.
		wait.Until(t, "the other destination has been read twice", func() bool {
			if reads.Load() >= 3 {
				return true
			}
			_, err := r.Services.ERP.Pool.Exec(t.Context(), `update books set state = state - 'read_at'`)
			if err != nil {
				t.Error(err)
			}
			return err != nil
		})
	}
	r.read()
	if n := reads.Load(); n < 3 {
		t.Errorf("%d reads have begun, want 3", n)
	}
}

func TestBooksOfTwoDestinationsWithOneOrderNumber(t *testing.T) {
	r := &booksRig{rig: newRig(t, erptest.Lookup)}
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/second", api.ERPSettings{Kind: "scripted", Partners: []string{"acme"}})
	shared, own, other := r.purchase("P-11", 0), r.purchase("P-22", 0), r.purchase("P-22", 0)
	other.Date = time.Now().AddDate(0, 0, -10).Format(time.DateOnly)
	other.Lines[0].Price = amount(13)
	r.load("books", api.ERPBooksLoad{Orders: []ledger.Order{*shared, *other}})
	r.load("second", api.ERPBooksLoad{Orders: []ledger.Order{*shared, *own}})
	r.bill("A-100", "P-11", 100, 10)
	r.bill("B-200", "P-22", 90, 13)
	r.Assess()
	r.expectPayments("A-100 released", "B-200 blocked order-not-compared")
}
