package matching_test

import (
	"slices"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

func (r rig) verdict(number string) matching.Verdict {
	r.T.Helper()
	d := r.document(number)
	verdicts, err := matching.Verdicts(r.T.Context(), r.Pool, []documents.Stored{*d})
	if err != nil {
		r.T.Fatal(err)
	}
	return verdicts[d.ID]
}

func (r rig) results(numbers ...string) (list []chain.Result) {
	r.T.Helper()
	for _, number := range numbers {
		list = append(list, r.verdict(number).Result)
	}
	return list
}

// changes empties the queue of changed verdicts, and returns the numbers of the invoices.
func (r rig) changes() (numbers []string) {
	r.T.Helper()
	ctx := r.T.Context()
	waiting, err := matching.PartnersWithChanges(ctx, r.Pool)
	if err != nil {
		r.T.Fatal(err)
	}
	for _, partner := range waiting {
		var refs documents.Refs
		if err := pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) (err error) {
			refs, _, err = matching.TakeChanges(ctx, tx, []string{partner}, 100)
			return err
		}); err != nil {
			r.T.Fatal(err)
		}
		for _, ref := range refs {
			numbers = append(numbers, r.One(`select number from document where document_id = '`+ref.ID.String()+`'`))
		}
	}
	slices.Sort(numbers)
	return numbers
}

func TestVerdictsFollowTheEvidence(t *testing.T) {
	r := newRig(t)
	r.step(trade{Type: "INVOIC", Number: "INV-2", Day: 2, Quantity: 1}, invoice(3, 6),
		trade{Type: "INVOIC", Number: "INV-4", Day: 4, Line: ofOrder, Quantity: 5})
	equal(t, "without orders", r.results("INV-2", "INV-3", "INV-4"), []chain.Result{chain.NoOrder, chain.OrderUnknown, chain.OrderUnknown})

	r.step(order)
	equal(t, "with the order", r.results("INV-2", "INV-3", "INV-4"), []chain.Result{chain.NoOrder, chain.Matched, chain.Mismatch})
	equal(t, "codes", r.verdict("INV-4").Codes, []string{chain.ExceedsOrder})
	equal(t, "changes", r.changes(), []string{"INV-3", "INV-4"})
	equal(t, "changes once taken", r.changes(), nil)

	r.step(trade{Type: "DESADV", Number: "LS-1", Header: ofOrder, Quantity: 2})
	equal(t, "after a short delivery", r.results("INV-3"), []chain.Result{chain.Mismatch})
	equal(t, "changes", r.changes(), []string{"INV-3", "INV-4"})
}

func TestLateInvoiceNamesTheRivalThatItPushedOverTheOrder(t *testing.T) {
	r := newRig(t)
	r.step(order, invoice(5, 10))
	r.step(invoice(3, 10))
	equal(t, "results", r.results("INV-3", "INV-5"), []chain.Result{chain.Matched, chain.Mismatch})
	equal(t, "rivals", r.verdict("INV-3").Rivals, []uuid.UUID{r.document("INV-5").ID})

	r.changes()
	r.step(trade{Type: "CREDIT", Number: "CN-1", Day: 6, Header: "RFF+IV:INV-5'", Quantity: 10})
	equal(t, "changes", r.changes(), []string{"CN-1", "INV-3", "INV-5"})
	equal(t, "rivals after the credit", r.verdict("INV-3").Rivals, nil)
}

func TestProgressWaitsOnlyForPartnersWithOrders(t *testing.T) {
	r := newRig(t)
	progress := func() outbox.Place {
		t.Helper()
		places, err := r.Matcher().Progress(t.Context(), []string{r.supplier.ID()})
		if err != nil {
			t.Fatal(err)
		}
		return places[r.supplier.ID()]
	}
	r.receive(invoice(3, 1))
	equal(t, "without orders", progress(), matching.End)
	r.receive(order)
	equal(t, "before matching", progress(), outbox.Place{})
	r.Match()
	equal(t, "after matching", progress().String(), r.One(`select xid || '-' || event_id from outbox order by xid desc, event_id desc limit 1`))
}
