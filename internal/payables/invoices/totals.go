package invoices

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
)

// Total is the number and the signed sum of the invoices with one status and currency.
type Total struct {
	Status, Currency string
	Count            int
	Amount           model.Number // absent if none of them states one
	Repeats          int          // how many of Count are not in Amount, because another version stands for their debt
}

// Totals adds up the matching invoices, in the order of Statuses, after the subtotals for Unbooked. If the filter has no
// period and there are too many documents to examine, complete is false and there are no totals. In grouped totals,
// a version that repeats the debt of another counts without its amount.
func (s Store) Totals(ctx context.Context, f Filter) (list []Total, complete bool, err error) {
	totals := map[[2]string]Total{}
	type version struct {
		status string
		of     uuid.UUID
	}
	changed := map[version]bool{} // the invoices of which a held or refused version has been counted
	add := func(status string, i *Invoice) {
		key := [2]string{status, i.Currency}
		t := totals[key]
		t.Status, t.Currency = status, i.Currency
		counted := 1
		if v := (version{status, i.versionOf}); f.Grouped && v.of != uuid.Nil {
			if changed[v] {
				counted = 0
			}
			changed[v] = true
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

// ManualWork counts invoices by the reason why they need or needed a person.
type ManualWork struct {
	Invoices, Touchless int            // each held or refused version counts
	Causes              map[string]int // by Invoice.ManualCause; with Filter.Grouped, the items of the list with that cause
	Sampled             bool           // there may be more invoices
}

// ManualCauses examines the latest matching invoices.
func (s Store) ManualCauses(ctx context.Context, f Filter) (ManualWork, error) {
	w, everyVersion := ManualWork{Causes: map[string]int{}}, f
	everyVersion.history, everyVersion.Grouped = true, false
	var seen []*Invoice
	next, err := s.walk(ctx, everyVersion, idRange{limit: maxBatch / 4}, f.budget(), func(i *Invoice) bool {
		if i.Situation != "checking" && i.Situation != "unchecked" { // otherwise the answer is not known
			w.Invoices++
			w.Causes[i.ManualCause()]++
		}
		seen = append(seen, i)
		return len(seen) < automationSample
	})
	w.Touchless, w.Sampled = w.Causes[""], len(seen) == automationSample || next != uuid.Nil
	delete(w.Causes, "")
	if err != nil || !f.Grouped {
		return w, err
	}
	for f.Cause = range w.Causes {
		rows, err := s.group(ctx, &f, slices.DeleteFunc(slices.Clone(seen), func(i *Invoice) bool { return !f.matches(i) }))
		if err != nil {
			return w, err
		}
		w.Causes[f.Cause] = len(rows)
	}
	return w, nil
}
