package scenarios_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

const (
	citesOrder = "RFF+ON:PO-1'"
	uncompared = " blocked! " + payment.OrderNotCompared
)

var badInvoice = webtest.Trade{Type: "INVOIC", Number: "BAD", Day: 3, Header: citesOrder, Quantity: 10}

func (r *rig) receiveTrade(docs ...webtest.Trade) {
	for _, d := range docs {
		r.Receive(firstSupplier.ID(), "", d.Text(firstSupplier))
	}
}

// setAsideWithOrder receives order PO-1 and at once its invoice BAD, whose summary cannot be stored.
func setAsideWithOrder(t *testing.T, invoice webtest.Trade) *rig {
	r := newRig(t)
	r.addSuppliers(0, 1)
	r.MustExec(`alter table match_document add constraint poison check (number <> 'BAD') not valid`)
	r.receiveTrade(webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 10}, invoice)
	r.AwaitFeed()
	matcher := r.Matcher()
	wait.Until(t, "only the invoice is set aside", func() bool {
		more, _ := matcher.Pass(t.Context())
		return !more && r.One(`select coalesce(string_agg(number || ' ' || (retry_at > now()), ''), '')
			from job_set_aside join document on document_id = subject_id`) == "BAD true"
	})
	r.MustExec(`update job_set_aside set retry_at = null`)
	r.Assess()
	r.expect("BAD" + uncompared)
	return r
}

func TestASetAsideInvoiceWithholdsItsOrders(t *testing.T) {
	onLine := badInvoice
	onLine.Header, onLine.Line = "", citesOrder
	for name, invoice := range map[string]webtest.Trade{"header": badInvoice, "line": onLine} {
		t.Run(name, func(t *testing.T) {
			r := setAsideWithOrder(t, invoice)
			r.decide(accounts.Operator, "release", "", http.StatusConflict, "BAD")
			r.receiveTrade(
				webtest.Trade{Type: "INVOIC", Number: "LATER", Day: 20, Header: citesOrder, Quantity: 7},
				webtest.Trade{Type: "ORDERS", Number: "PO-10", Quantity: 3},
				webtest.Trade{Type: "INVOIC", Number: "OTHER", Day: 5, Header: "RFF+ON:PO-10'", Quantity: 3})
			r.Assess()
			r.expect("BAD"+uncompared, "LATER"+uncompared, "OTHER released")

			r.MustExec(`alter table match_document drop constraint poison`)
			r.RetrySetAside("BAD")
			r.Assess()
			r.expect("BAD released", "LATER blocked! "+payment.OrderMismatch, "OTHER released")
		})
	}
}

func TestRejectingASetAsideInvoiceClosesItsItemAndFreesItsOrder(t *testing.T) {
	r := setAsideWithOrder(t, badInvoice)
	r.receiveTrade(
		webtest.Trade{Type: "ORDERS", Number: "PO-1", Function: "5", Quantity: 9},
		webtest.Trade{Type: "INVOIC", Number: "GOOD", Day: 20, Header: citesOrder, Quantity: 7})
	r.Assess()
	r.expect("BAD"+uncompared, "GOOD"+uncompared)
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "BAD")
	r.expect("BAD rejected "+payment.OrderNotCompared, "GOOD released")
	r.expectNothingSetAside()

	// The refusal starts a retry, which shows that the invoice exceeds the order.
	r.MustExec(`alter table match_document drop constraint poison`)
	r.decide(accounts.Operator, "release", "", http.StatusConflict, "BAD")
	r.is("records", r.One(`select count(*)::text from job_set_aside`), "0")
	r.is("status", r.One(`select status || ' ' || (reasons #>> '{0,code}') from payment where number = 'BAD'`),
		"rejected "+payment.OrderMismatch)
}

func TestCancellingASetAsideInvoiceClosesItsItemAndFreesItsOrder(t *testing.T) {
	r := setAsideWithOrder(t, badInvoice)
	cancellation := badInvoice
	cancellation.Function = "1"
	r.receiveTrade(webtest.Trade{Type: "INVOIC", Number: "GOOD", Day: 20, Header: citesOrder, Quantity: 7})
	r.Assess()
	r.MustExec(`alter table match_document drop constraint poison`) // the cancellation has the same number
	r.receiveTrade(cancellation)
	r.Assess()
	r.expect("BAD rejected "+payment.Ended, "GOOD released")
	r.expectNothingSetAside()
}

func TestTheStatusOfAnInvoiceSaysThatPaymentHasSetItAside(t *testing.T) {
	r := newRig(t)
	r.billThree()
	r.Match()
	payments := &payment.Projection{Store: r.Services.Payments, Matcher: r.Matcher()}
	r.RunUntilSetAside(r.Plant(payment.Job, "B0", func() error { return errors.New("planted") }), payments.Pass)
	list, _, err := invoices.Store{Pool: r.Pool}.List(t.Context(), invoices.Filter{Status: invoices.Blocked}, [16]byte{}, 10)
	if err != nil || len(list) != 1 {
		t.Fatalf("blocked invoices: %v, %v", list, err)
	}
	i := list[0]
	r.is("invoice", fmt.Sprintln(i.Number, i.Situation, i.Next, i.ManualCause()), "B0 set-aside administrator failure\n")
}

func TestAnOrderFromTheERPIsRecordedWithoutItsSetAsideInvoice(t *testing.T) {
	r := setAsideWithOrder(t, badInvoice)
	ten := model.NumberOf(decimal.NewFromInt(10))
	purchase := chain.Purchase{Order: &ledger.Order{Number: "PO-1", Vendor: ledger.Vendor{Number: "7", TaxID: "9520001000034"},
		Lines: []ledger.OrderLine{{ID: "17", Item: ledger.Item{GTIN: "9520000001018"}, Quantity: ten, Price: ten}}}}
	if err := pgx.BeginFunc(t.Context(), r.Pool, func(tx pgx.Tx) error {
		return r.Matcher().RecordPurchases(t.Context(), tx, nil, "buyer-0", []chain.Purchase{purchase})
	}); err != nil {
		t.Fatal(err)
	}
	r.Assess()
	r.expect("BAD" + uncompared)
	r.RetrySetAside("BAD")
}
