package matching_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/platform/pgrows"
)

// manyLines is enough for a comparison to be postponed.
const manyLines = 600

// receiveLong receives d with manyLines copies of its line.
func (r rig) receiveLong(d trade) {
	r.T.Helper()
	d.Quantity, d.Price = 1, 10
	for i := 2; i <= manyLines; i++ {
		d.Line += fmt.Sprintf("LIN+%d++9520000001018:EN'QTY+47:1:PCE'MOA+203:10'PRI+AAA:10'", i)
	}
	totals := fmt.Sprintf("MOA+79:%d'MOA+77:%[1]d'", 10*manyLines)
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
}
