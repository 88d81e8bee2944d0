//go:build integration && long

package matching_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// newPortalRig has a second partner in the supplier's organisation.
func newPortalRig(t *testing.T) rig {
	r := newRig(t)
	r.MustApply("{kind: Partner, id: portal, organisation: buyer-0, identifiers: [{qualifier: ZZ, id: PORTAL}]}")
	return r
}

func (r rig) throughPortal(d trade, replacements ...string) {
	r.T.Helper()
	r.Receive("portal", "", strings.NewReplacer(append(replacements, "SUPPLIER0", "PORTAL")...).Replace(d.Text(r.supplier)))
}

// expectPayments decides the payments, and compares their statuses and the reasons that concern orders.
func (r rig) expectPayments(want string) {
	r.T.Helper()
	r.Assess()
	got := r.One(`select string_agg(concat_ws(' ', number, status, (select string_agg(distinct x ->> 'code', ' ')
		from jsonb_array_elements(reasons) as x where x ->> 'code' like 'order-%')), ', ' order by document_id) from payment`)
	if got != want {
		r.T.Fatalf("got  %s\nwant %s\n%s", got, want, r.One(`select string_agg(reasons::text, E'\n') from payment`))
	}
}

func TestOrderLimitsItsSupplierOnEveryRoute(t *testing.T) {
	r := newPortalRig(t)
	r.throughPortal(invoice(2, 6))
	r.throughPortal(invoice(3, 99), "9520001000034", "9520001000010") // another supplier
	r.expectPayments("INV-2 released, INV-3 released")
	r.MustExec(`delete from outbox`) // the events have expired
	r.step(order)
	r.receive(invoice(4, 7))
	r.expectPayments("INV-2 released, INV-3 released, INV-4 blocked order-mismatch")

	r.receive(trade{Type: "CREDIT", Number: "CN-1", Day: 5, Header: "RFF+IV:INV-2'", Quantity: 3})
	r.throughPortal(invoice(6, 1))
	r.expectPayments("INV-2 released, INV-3 released, INV-4 released, CN-1 released, INV-6 blocked order-mismatch")
	equal(t, "totals", r.chainOf("INV-4")[0], "PO-1 live 10///11")
}

func TestOrderOutOfSightDoesNotPass(t *testing.T) {
	t.Run("purged", func(t *testing.T) {
		r := newPortalRig(t)
		r.step(order)
		r.MustExec(`update document set purge_on = current_date - 2, received_at = now() - interval '900 days';
			delete from inbox; delete from document_key`)
		r.purge()
		r.throughPortal(invoice(3, 10))
		r.expectPayments("INV-3 blocked order-not-compared")
	})
	t.Run("left with the identifier's former partner", func(t *testing.T) {
		r := newRig(t)
		r.step(order, invoice(3, 10))
		r.MustApply(strings.Replace(r.supplier.Configuration(), "SUPPLIER0", "RETIRED", 1) +
			"---\n{kind: Partner, id: successor, organisation: buyer-0, identifiers: [{qualifier: ZZ, id: SUPPLIER0}]}")
		r.Receive("successor", "", invoice(4, 7).Text(r.supplier))
		r.expectPayments("INV-3 released, INV-4 blocked order-mismatch")
	})
	t.Run("moved to another organisation with its partner", func(t *testing.T) {
		r := newPortalRig(t)
		r.step(order)
		r.MustApply(strings.NewReplacer("buyer-0", "elsewhere", "BUYER0", "ELSEWHERE").Replace(r.supplier.Configuration()))
		r.throughPortal(invoice(3, 20))
		r.throughPortal(invoice(4, 99), "9520001000034", "9520001000010") // another supplier
		r.throughPortal(invoice(5, 7), "PO-1", "X-77")
		r.expectPayments("INV-3 blocked order-not-compared, INV-4 released, INV-5 released")
	})
	t.Run("held", func(t *testing.T) {
		r := newRig(t)
		text := order.Text(r.supplier)
		r.Receive(r.supplier.ID(), "", strings.Replace(text, "PO-1", "PO-2", 1))
		r.Receive(r.supplier.ID(), "", text) // with the same control reference
		r.receive(invoice(3, 20))
		r.expectPayments("INV-3 blocked order-not-compared")
	})
	t.Run("behind other suppliers' orders", func(t *testing.T) {
		r := newRig(t)
		r.receive(order)
		for i := range 50 {
			other := trade{Type: "ORDERS", Number: fmt.Sprint("X-", i+1), Quantity: i + 1}
			r.Receive(r.supplier.ID(), "", strings.Replace(other.Text(r.supplier), "9520001000034", "9520001000010", 1))
		}
		r.receive(trade{Type: "INVOIC", Number: "DEAR", Day: 2, Quantity: 10, Price: 20})
		r.expectPayments("DEAR blocked order-not-compared")
	})
	t.Run("not cited", func(t *testing.T) {
		r := newPortalRig(t)
		r.receive(order, trade{Type: "INVOIC", Number: "DEAR", Day: 2, Quantity: 10, Price: 20})
		r.throughPortal(trade{Type: "INVOIC", Number: "NOTE", Day: 3, Header: "RFF+DQ:LS-8'", Quantity: 3})
		byTelephone := trade{Type: "INVOIC", Number: "PHONE", Day: 4, Header: "RFF+DQ:LS-9'", Quantity: 4}
		r.Receive(r.supplier.ID(), "", strings.Replace(byTelephone.Text(r.supplier), "9520000001018", "4006381333931", 1))
		r.expectPayments("DEAR blocked order-not-compared, NOTE blocked order-not-compared, PHONE released")
	})
}

func TestReleasedInvoiceIsJudgedByTheTermsOfItsDate(t *testing.T) {
	r := newRig(t)
	r.MustApply(r.supplier.Configuration() + "price_tolerance: 10%\n")
	first := invoice(3, 4)
	first.Price = 11
	r.receive(order, first)
	r.expectPayments("INV-3 released")
	r.MustApply(r.supplier.Configuration())
	for _, later := range []trade{
		invoice(4, 1),
		{Type: "ORDERS", Number: "PO-1", Function: "5", Quantity: 10, Price: 8},
		{Type: "DESADV", Number: "LS-1", Day: 9, Header: ofOrder, Quantity: 2},
	} {
		r.receive(later)
		r.expectPayments("INV-3 released, INV-4 released")
	}
	equal(t, "events", r.events(), "")
}

func TestPurchaseFromTheERPJoinsTheChain(t *testing.T) {
	r := newPortalRig(t)
	n := func(value int64) model.Number { return model.NumberOf(decimal.NewFromInt(value)) }
	p := chain.Purchase{ThreeWay: true, Order: &ledger.Order{Number: "PO-0001", Vendor: ledger.Vendor{Number: "7", TaxID: "9520001000034"},
		Lines: []ledger.OrderLine{{ID: "17", Item: ledger.Item{GTIN: "9520000001018"}, Quantity: n(10), Price: n(10)}}}}
	record := func(received int64, want chain.Result) {
		t.Helper()
		p.Receipts = []*ledger.Receipt{{OrderLine: "17", Quantity: n(received)}}
		if err := pgx.BeginFunc(t.Context(), r.Pool, func(tx pgx.Tx) error {
			return r.Matcher().RecordPurchases(t.Context(), tx, nil, "buyer-0", []chain.Purchase{p})
		}); err != nil {
			t.Fatal(err)
		}
		equal(t, fmt.Sprint(received, " received"), r.verdict("INV-3").Result, want)
	}
	r.step(invoice(3, 6))
	record(0, chain.AwaitingGoods)
	equal(t, "changes", r.changes(), []string{"INV-3"})
	record(6, chain.Matched)
	p.Removed = true
	record(6, chain.OrderUnknown)
	p.Removed = false
	record(6, chain.Matched)

	r.Send(r.supplier, order)
	r.throughPortal(invoice(4, 4))
	r.Match()
	equal(t, "one chain", r.chainOf("INV-3"), []string{"PO-0001 live 10///10", "PO-1 live", "INV-3 live despatch-not-compared",
		"INV-4 live despatch-not-compared goods-not-received"})
	record(5, chain.AwaitingGoods)
	p.Removed = true
	record(5, chain.Matched)
}

func TestHeldCopyOfAnAdviceCountsOnEveryRoute(t *testing.T) {
	r := newPortalRig(t)
	advice := func(number, note string) trade {
		return trade{Type: "DESADV", Number: number, Day: 2, Header: ofOrder + "RFF+DQ:" + note + "'", Quantity: 4}
	}
	first, second := invoice(3, 4), invoice(4, 3)
	first.Header += "RFF+AAK:LS-1'"
	second.Header += "RFF+AAK:LS-3'"
	r.step(order, advice("LS-1", "DN-1"), advice("LS-2", "DN-2"), first, second)
	equal(t, "before the copy", r.warnings("INV-4"), nil)
	r.throughPortal(advice("LS-3", "DN-1"))
	r.Match()
	equal(t, "held", r.One(`select string_agg(number, ' ') from document_decision where action = 'hold'`), "LS-3")
	equal(t, "after the copy", r.warnings("INV-4"), []string{chain.ExceedsDespatch})
}

func TestAdviceWithoutAnOrderLimitsItsInvoice(t *testing.T) {
	r := newPortalRig(t)
	advice := func(number string, day int) trade {
		return trade{Type: "DESADV", Number: number, Day: day, Quantity: 5}
	}
	r.receive(advice("LS-1", 1), advice("LS-2", 1),
		trade{Type: "INVOIC", Number: "LINE", Day: 2, Line: "RFF+AAK:LS-1'", Quantity: 6},
		trade{Type: "INVOIC", Number: "OTHER", Day: 3, Header: "RFF+AAK:LS-2'", Line: "RFF+AAK:LS-9'", Quantity: 7},
		trade{Type: "INVOIC", Number: "LATE", Day: 4, Header: "RFF+AAK:LS-3'", Quantity: 8},
		trade{Type: "INVOIC", Number: "RIGHT", Day: 5, Line: "RFF+AAK:LS-4'", Quantity: 5},
		trade{Type: "INVOIC", Number: "REUSED", Day: 6, Header: "RFF+AAK:LS-5'", Quantity: 9})
	r.expectPayments("LINE blocked order-mismatch, OTHER released, LATE released, RIGHT released, REUSED released")
	r.throughPortal(advice("LS-3", 4))
	r.receive(advice("LS-4", 5), advice("LS-5", 28))
	r.expectPayments("LINE blocked order-mismatch, OTHER released, LATE blocked order-mismatch, RIGHT released, REUSED released")
}

func TestOrderSentByAnEarlierReleaseHasItsDiscountsAndCharges(t *testing.T) {
	r := newRig(t)
	r.Send(r.supplier, trade{Type: "ORDERS", Number: "PO-1", Header: "ALC+A'MOA+8:300'", Quantity: 200})
	r.Send(r.supplier, trade{Type: "ORDERS", Number: "PO-2", Header: "ALC+C'MOA+8:300'", Quantity: 100})
	r.Match()
	r.MustExec(`update match_document set summary = summary - '{allowances,charges,rate,seller}'::text[] || '{"version": 2}'`)
	r.step(invoice(3, 200), trade{Type: "INVOIC", Number: "FREIGHT", Day: 4, Header: "RFF+ON:PO-2'ALC+C'MOA+8:300'", Quantity: 100})
	equal(t, "omitted discount", r.warnings("INV-3"), []string{chain.AmountExceedsOrder})
	equal(t, "ordered freight", r.verdict("FREIGHT").Result, chain.Matched)
	equal(t, "events", r.events(), "match.mismatch INV-3")
}

func TestAnOrderWaitsForTheBacklogOfEveryPartner(t *testing.T) {
	r := newPortalRig(t)
	r.throughPortal(invoice(2, 6))
	r.expectPayments("INV-2 released")
	r.MustExec(`delete from outbox`) // the events have expired
	r.receive(order, invoice(4, 7))
	r.expectPayments("INV-2 released, INV-4 blocked order-mismatch")
}
