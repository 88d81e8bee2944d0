package invoices

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/model"
)

// Total is the number and the signed sum of the invoices with one status and currency.
type Total struct {
	Status, Currency string
	Count            int
	Amount           documents.Number // absent if none of them states one
	Repeats          int              // how many of Count are not in Amount, because another version stands for their debt
}

// Totals adds up the matching invoices, in the order of Statuses, after the subtotals for Unbooked. If the filter has no
// period and there are too many documents to examine, complete is false and there are no totals. In grouped totals,
// a version that repeats the debt of another counts without its amount.
func (s Store) Totals(ctx context.Context, f Filter) (list []Total, complete bool, err error) {
	totals := map[[2]string]Total{}
	changed := map[uuid.UUID]bool{} // the invoices of which a held version has been counted
	add := func(status string, i *Invoice) {
		key := [2]string{status, i.Currency}
		t := totals[key]
		t.Status, t.Currency = status, i.Currency
		counted := 1
		if f.Grouped && i.versionOf != uuid.Nil && status == Held {
			if changed[i.versionOf] {
				counted = 0
			}
			changed[i.versionOf] = true
		}
		t.Count += counted
		switch {
		case f.Grouped && i.repeatsDebt():
			t.Repeats += counted
		case i.Total.Valid():
			t.Amount = model.Add(t.Amount, i.Total)
		}
		totals[key] = t
	}
	next, err := s.walk(ctx, f, idRange{limit: maxBatch}, f.budget(), func(i *Invoice) bool {
		add(i.Status, i)
		if i.unbooked() {
			add(Unbooked, i)
		}
		return true
	})
	if err != nil || next != uuid.Nil {
		return nil, false, err
	}
	return slices.SortedFunc(maps.Values(totals), func(a, b Total) int {
		return cmp.Or(slices.Index(Statuses, a.Status)-slices.Index(Statuses, b.Status), cmp.Compare(a.Currency, b.Currency))
	}), true, nil
}

// automationSample is the number of invoices on which the share of manual work is based.
const automationSample = 2000

// ManualCauses counts the latest matching invoices by Invoice.ManualCause. sampled is set if there may be more.
func (s Store) ManualCauses(ctx context.Context, f Filter) (counts map[string]int, sampled bool, err error) {
	f.history = true
	counts = map[string]int{}
	seen := 0
	next, err := s.walk(ctx, f, idRange{limit: maxBatch / 4}, f.budget(), func(i *Invoice) bool {
		if i.Situation != "checking" && i.Situation != "unchecked" { // otherwise the answer is not known
			counts[i.ManualCause()]++
		}
		seen++
		return seen < automationSample
	})
	return counts, seen == automationSample || next != uuid.Nil, err
}
