package matching_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/documents"
)

// manyLines is enough for a comparison to be postponed.
const manyLines = 600

// receiveLong receives d with manyLines copies of its line.
func (r rig) receiveLong(d trade) {
	r.T.Helper()
	r.receiveLines(d, manyLines)
}

func (r rig) receiveLines(d trade, n int) {
	r.T.Helper()
	d.Quantity, d.Price = 1, 10
	var lines strings.Builder
	for i := 2; i <= n; i++ {
		fmt.Fprintf(&lines, "LIN+%d++9520000001018:EN'QTY+47:1:PCE'MOA+203:10'PRI+AAA:10'", i)
	}
	d.Line += lines.String()
	totals := fmt.Sprintf("MOA+79:%d'MOA+77:%[1]d'", 10*n)
	r.Receive(r.supplier.ID(), "", strings.Replace(d.Text(r.supplier), "MOA+79:10'MOA+77:10'", totals, 1))
}

// matchWith runs one pass, and returns the number of transactions that read the inputs of a comparison.
func (r rig) matchWith(decisions func(attempt int) chain.Decisions) (attempts int, err error) {
	r.AwaitFeed()
	m := r.Matcher()
	transactions := map[string]bool{}
	m.Decisions = func(ctx context.Context, q pgrows.Querier, _ documents.Refs) (chain.Decisions, error) {
		ids, err := pgrows.All(ctx, q, pgx.RowTo[string], `select pg_current_xact_id()::text`)
		for _, id := range ids {
			transactions[id] = true
		}
		return decisions(len(transactions)), err
	}
	_, err = m.Pass(r.T.Context())
	return len(transactions), err
}

func TestLongComparisonRunsBetweenTransactions(t *testing.T) {
	r := newRig(t)
	r.step(trade{Type: "ORDERS", Number: "PO-1", Quantity: manyLines})
	match := func(want int, decisions func(attempt int) chain.Decisions) {
		t.Helper()
		if attempts, err := r.matchWith(decisions); err != nil || attempts != want {
			t.Fatalf("%d transactions, want %d; error %v", attempts, want, err)
		}
	}
	r.receive(invoice(1, 1))
	match(1, func(int) chain.Decisions { return chain.Decisions{} })

	// A decision about another order's invoice is no input.
	r.receiveLong(invoice(2, 0))
	match(2, func(int) chain.Decisions { return chain.Decisions{Released: map[uuid.UUID]bool{uuid.New(): true}} })
	equal(t, "warnings", r.warnings("INV-2"), []string{chain.ExceedsOrder})

	// The first invoice is rejected while the order is being compared, which makes room for the second.
	r.receive(invoice(3, 1))
	first := r.document("INV-1").ID
	match(3, func(attempt int) chain.Decisions {
		return chain.Decisions{Rejected: map[uuid.UUID]bool{first: attempt > 1}}
	})
	equal(t, "events", r.events(), "match.mismatch INV-2, match.resolved INV-2, match.mismatch INV-1, match.mismatch INV-3")
}

func TestPaymentUsesThePostponedComparisonWithoutACredit(t *testing.T) {
	r := newRig(t)
	r.receive(trade{Type: "ORDERS", Number: "PO-1", Quantity: manyLines})
	r.receiveLong(invoice(1, 0))
	r.Assess()
	// The credit note is blocked, because its totals differ. It must not make room for another invoice.
	credit := trade{Type: "CREDIT", Number: "CN-1", Day: 2, Header: ofOrder, Quantity: 1}.Text(r.supplier)
	r.Receive(r.supplier.ID(), "", strings.Replace(credit, "MOA+79:10'MOA+77:10'", "MOA+79:90'MOA+77:90'", 1))
	r.receive(invoice(3, 1))
	r.Assess()
	status := func(number string) string {
		return r.One(`select status from payment where document_id = '` + r.document(number).ID.String() + `'`)
	}
	equal(t, "warnings", r.warnings("INV-3"), nil)
	equal(t, "statuses", []string{status("INV-1"), status("CN-1"), status("INV-3")},
		[]string{string(payment.Released), string(payment.Blocked), string(payment.Blocked)})

	// An operator's release is recorded once. It needs a second person, because the goods may be paid twice.
	_, err := r.Services.Payments.Act(t.Context(), r.Services.Accounts, payment.Request{Action: payment.Release,
		Documents: []uuid.UUID{r.document("INV-3").ID}, Note: "agreed", By: approval.Person{Name: "ann"}, Role: accounts.Approver})
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "audit", r.One(`select string_agg(action, ' ') from audit_entry where action like 'payment.%'`), "payment.proposed")
}

func TestInvoicesWhoseLinesAreReadBetweenTransactionsAreAssessed(t *testing.T) {
	const n = 10_001
	r := newRig(t)
	r.step(trade{Type: "ORDERS", Number: "PO-1", Quantity: 2 * n}, trade{Type: "ORDERS", Number: "PO-2", Quantity: 1, Price: 5})
	r.receiveLines(invoice(1, 0), n)
	r.Assess()
	equal(t, "chain", r.chainOf("INV-1"), []string{"PO-1 live 20002///10001", "INV-1 live despatch-not-compared"})

	// This one cites no order, and is compared with the open ones.
	r.receiveLines(trade{Type: "INVOIC", Number: "INV-2", Day: 2}, n/2)
	r.Assess()
	equal(t, "statuses", r.One(`select string_agg(status, ' ' order by document_id) from payment`), "released released")
}

func TestOrderThatKeepsChangingIsRetriedUntilItSettles(t *testing.T) {
	r := newRig(t)
	r.step(trade{Type: "ORDERS", Number: "PO-1", Quantity: manyLines}, invoice(1, 1), invoice(2, 1), invoice(3, 1))
	r.receiveLong(invoice(4, 0))
	ids := []uuid.UUID{r.document("INV-1").ID, r.document("INV-2").ID, r.document("INV-3").ID}
	r.AwaitFeed()
	m, calls := r.Matcher(), 0
	m.Decisions = func(context.Context, pgrows.Querier, documents.Refs) (chain.Decisions, error) {
		calls++
		d := chain.Decisions{Released: map[uuid.UUID]bool{}, Accepted: map[uuid.UUID]bool{}}
		for i, id := range ids {
			d.Released[id], d.Accepted[id] = calls>>i&1 == 1, calls>>(i+3)&1 == 1
		}
		return d, nil
	}
	pass := func() {
		t.Helper()
		_, err := m.Pass(t.Context())
		if _, setAside := errors.AsType[*projection.SetAsideError](err); !setAside {
			t.Fatalf("the invoice was not set aside: %v", err)
		}
	}
	pass()
	r.One(`update job_set_aside set attempts = 100, retry_at = now() returning job`)
	pass()
	equal(t, "has a retry", r.One(`select (retry_at is not null)::text from job_set_aside`), "true")

	r.One(`update job_set_aside set retry_at = now() returning job`)
	if _, err := r.matchWith(func(int) chain.Decisions { return chain.Decisions{} }); err != nil {
		t.Fatal(err)
	}
	equal(t, "set aside", r.One(`select count(*)::text from job_set_aside`), "0")
	equal(t, "warnings", r.warnings("INV-4"), slices.Repeat([]string{chain.ExceedsOrder}, 3))
}

func TestManyLinesAreReadOutsideTheTransaction(t *testing.T) {
	r := newRig(t)
	outside := map[int]bool{} // by the number of lines
	work := matching.LineWork[int, int, int]{
		Key:   func(lines int) int { return lines },
		Lines: func(lines int) int { return lines },
		Do: func(_ context.Context, q pgrows.Querier, items []int) ([]int, error) {
			if _, repeated := outside[items[0]]; repeated {
				t.Errorf("%d lines are read again", items[0])
			}
			_, inTransaction := q.(pgx.Tx)
			outside[items[0]] = !inTransaction
			return items, nil
		},
	}
	var results []int
	err := matching.Transact(t.Context(), r.Pool, func(tx pgx.Tx, c *matching.Comparisons) (err error) {
		if _, err = work.Run(t.Context(), c, tx, []int{5}); err == nil {
			results, err = work.Run(t.Context(), c, tx, []int{5, 50_000})
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "results", results, []int{5, 50_000})
	equal(t, "read outside", outside, map[int]bool{5: false, 50_000: true})
}
