package status

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
)

// QueueFilter selects items of the work queue. It applies before any limit. The zero value selects all.
type QueueFilter struct {
	Partner string
	Selects func(api.QueueItem) bool // nil selects all
	// Matches is a search. An item whose subject has yet to be read from its payload is listed even if it does not
	// match, so the caller must search again.
	Matches func(api.QueueItem) bool
	// WithoutAmounts removes the amounts, so that they do not decide which items are listed.
	WithoutAmounts bool
	ByDueDate      bool // see Sort
	// AllApprovals gives every item with a proposal the kind approval. Otherwise only alerts have it, because clients use
	// the ID of such an item as an alert ID, and look for every blocked invoice under the kind payment.
	AllApprovals bool
	// GroupFrom, if positive, is the number of payloads from which the drifts with one cause become one item.
	GroupFrom int
}

func (f QueueFilter) selects(item api.QueueItem) bool {
	return (f.Partner == "" || f.Partner == item.Partner) && (f.Selects == nil || f.Selects(item))
}

// Sort orders items by risk. Within one risk, the items with an amount come first, by currency and largest first, and then
// the oldest. Amounts in different currencies are never compared. With ByDueDate, the due date precedes all of these, and
// items without one come last.
func (f QueueFilter) Sort(items []Work) {
	first := func(is bool) int {
		if is {
			return 0
		}
		return 1
	}
	slices.SortFunc(items, func(a, b Work) int {
		if f.ByDueDate && a.DueDate != b.DueDate {
			return cmp.Or(first(a.DueDate != "")-first(b.DueDate != ""), strings.Compare(a.DueDate, b.DueDate))
		}
		order := cmp.Or(
			cmp.Compare(slices.Index(api.QueueRisks, a.Risk), slices.Index(api.QueueRisks, b.Risk)),
			cmp.Compare(first(a.Group == nil), first(b.Group == nil)), // a large group must not outrank a real change
			cmp.Compare(first(a.Amount.Valid()), first(b.Amount.Valid())))
		if order == 0 && a.Amount.Valid() {
			order = cmp.Or(strings.Compare(a.Currency, b.Currency), b.Amount.Decimal().Abs().Cmp(a.Amount.Decimal().Abs()))
		}
		return cmp.Or(order, a.Since.Compare(b.Since), strings.Compare(a.ID, b.ID))
	})
}

// shortlist keeps the first items of each group in the filter's order, however many it is offered.
type shortlist struct {
	filter    QueueFilter
	limit     int
	groups    map[shortlistGroup][]Work
	truncated bool
}

type shortlistGroup struct {
	name    string
	matches bool // so that possible matches of a search do not displace certain ones
}

func newShortlist(filter QueueFilter, limit int) *shortlist {
	return &shortlist{filter: filter, limit: limit, groups: map[shortlistGroup][]Work{}}
}

func (l *shortlist) offer(group string, w Work) {
	f := l.filter
	if !f.selects(w.QueueItem) {
		return
	}
	if f.WithoutAmounts {
		w.Amount = documents.Number{}
	}
	g := shortlistGroup{group, f.Matches == nil || f.Matches(w.QueueItem)}
	if !g.matches && w.Alert == nil && w.Rejected == nil && w.Outbound == nil {
		return
	}
	l.groups[g] = append(l.groups[g], w)
	if len(l.groups[g]) == 2*l.limit {
		l.trim(g)
	}
}

func (l *shortlist) trim(g shortlistGroup) {
	if items := l.groups[g]; len(items) > l.limit {
		l.filter.Sort(items)
		l.groups[g] = slices.Delete(items, l.limit, len(items))
		l.truncated = true
	}
}

// result returns the kept items in order, and whether others were selected too.
func (l *shortlist) result() (items []Work, truncated bool) {
	for g := range l.groups {
		l.trim(g)
		items = append(items, l.groups[g]...)
	}
	l.filter.Sort(items)
	return items, l.truncated
}

// queuePage is the number of records that are read from a store at a time.
const queuePage = 500

// records yields all records of a paged list. page returns up to queuePage records that follow last, which is the zero
// record at first. An error ends the sequence, and is stored in failure.
func records[T any](failure *error, page func(last *T) ([]*T, error)) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		for last := new(T); ; {
			list, err := page(last)
			if err != nil {
				*failure = err
				return
			}
			for _, last = range list {
				if !yield(last) {
					return
				}
			}
			if len(list) < queuePage {
				return
			}
		}
	}
}
