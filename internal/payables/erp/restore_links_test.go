package erp

import (
	"testing"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
)

func TestADraftReturnsOnlyWhileItsOrderLineIsOpen(t *testing.T) {
	number := func(n int64) model.Number { return model.NumberOf(decimal.NewFromInt(n)) }
	for name, c := range map[string]struct {
		line                  string
		own, others, received int64 // of 100 ordered
		fits                  bool
	}{
		"alone":                      {"a", 100, 0, 100, true},
		"returned, credit to follow": {"a", 100, 0, 60, true},
		"beside a partial invoice":   {"a", 60, 40, 100, true},
		"taken":                      {"a", 100, 100, 100, false},
		"received goods taken":       {"a", 50, 20, 50, false},
		"line deleted":               {"b", 100, 0, 100, false},
		"credit":                     {"a", -40, 100, 60, true},
		"credited by another":        {"a", -100, 0, 0, false},
	} {
		a := &chain.OrderAccount{Billed: map[string]decimal.Decimal{"a": decimal.NewFromInt(c.others)}}
		a.ThreeWay = true
		a.Order = &ledger.Order{Lines: []ledger.OrderLine{{ID: "a", Quantity: number(100)}}}
		a.Receipts = []*ledger.Receipt{{OrderLine: "a", Quantity: number(c.received)}}
		assignments := []ledger.Assignment{{OrderLine: c.line, Quantity: decimal.NewFromInt(c.own)}}
		if got := assignmentsFit(assignments, []*chain.OrderAccount{a}); got != c.fits {
			t.Errorf("%s: fits is %t", name, got)
		}
	}
}

func TestADraftThatIsBeingRestoredReservesItsOrderLines(t *testing.T) {
	h := &Handover{Document: uuid.UUID{1}, State: Withdrawing}
	h.Entry.Status, h.Restoring = documents.Refused, true
	h.Assignments = []ledger.Assignment{{OrderLine: "a", Quantity: decimal.NewFromInt(60)}}
	if got := accountOf(chain.Purchase{}, []*Handover{h}, uuid.Max).Billed["a"].String(); got != "60" {
		t.Errorf("%s are billed, want 60", got)
	}
}
