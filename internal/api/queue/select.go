package queue

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/problemevent"
)

// The limits of a list.
const (
	MaxAlerts  = 2000 // the riskiest ones are listed
	maxOfCause = 500  // for each other cause
)

// Filter selects items. It applies before any limit. The zero value selects all.
type Filter struct {
	Scope
	Grouped bool                     // a problem with several occurrences is one item, to which the filter applies
	Problem string                   // selects the members of a row
	Selects func(api.QueueItem) bool // nil selects all
	// Matches is a search. An item whose subject has yet to be read from its payload is listed even if it does not
	// match, so the caller must search again.
	Matches func(api.QueueItem) bool
	// WithoutAmounts removes the amounts, so that they do not decide which items are listed.
	WithoutAmounts bool
	ByDueDate      bool       // see Sort
	Visit          func(Item) // if not nil, is called for every item in the scope
}

func (f Filter) selects(item api.QueueItem) bool {
	return (f.Problem == "" || f.Problem == item.ProblemID) && (f.Selects == nil || f.Selects(item))
}

// Sort orders items by risk. Within one risk, stopped traffic comes first, and single items precede the other groups. Then
// come the items with an amount, by currency and largest first, and then the oldest. Amounts in different currencies are
// never compared. With ByDueDate, the due date precedes all of these, and items without one come last.
func (f Filter) Sort(items []Item) {
	slices.SortFunc(items, func(a, b Item) int {
		if f.ByDueDate && a.DueDate != b.DueDate {
			return cmp.Or(trueFirst(a.DueDate != "", b.DueDate != ""), strings.Compare(a.DueDate, b.DueDate))
		}
		order := cmp.Or(
			problemevent.CompareRisks(a.Risk, b.Risk),
			trueFirst(a.Stops, b.Stops),
			trueFirst(a.Problem == nil, b.Problem == nil), // a large group must not outrank a real change
			trueFirst(a.Amount.Valid(), b.Amount.Valid()))
		if order == 0 && a.Amount.Valid() {
			order = cmp.Or(strings.Compare(a.Currency, b.Currency), b.Amount.Decimal().Abs().Cmp(a.Amount.Decimal().Abs()))
		}
		return cmp.Or(order, a.Since.Compare(b.Since), strings.Compare(a.ID, b.ID))
	})
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// shortlist keeps the first items of each group in the filter's order, however many it is offered.
type shortlist struct {
	filter    Filter
	groups    map[shortlistGroup][]Item
	truncated bool
}

type shortlistGroup struct {
	name    string
	limit   int
	matches bool // so that possible matches of a search do not displace certain ones
}

func newShortlist(filter Filter) *shortlist {
	return &shortlist{filter: filter, groups: map[shortlistGroup][]Item{}}
}

func (l *shortlist) offer(item Item) {
	f := l.filter
	if !f.selects(item.QueueItem) {
		return
	}
	if f.WithoutAmounts {
		item.Amount = model.Number{}
	}
	g := shortlistGroup{name: item.Kind + " " + item.Cause, limit: maxOfCause}
	if item.Alert != nil {
		g = shortlistGroup{limit: MaxAlerts}
	}
	g.matches = f.Matches == nil || f.Matches(item.QueueItem)
	if !g.matches && item.Alert == nil && item.Rejected == nil && item.Outbound == nil {
		return
	}
	l.groups[g] = append(l.groups[g], item)
	if len(l.groups[g]) == 2*g.limit {
		l.trim(g)
	}
}

func (l *shortlist) trim(g shortlistGroup) {
	if items := l.groups[g]; len(items) > g.limit {
		l.filter.Sort(items)
		l.groups[g] = slices.Delete(items, g.limit, len(items))
		l.truncated = true
	}
}

// result returns the kept items in order, and whether others were selected too.
func (l *shortlist) result() (items []Item, truncated bool) {
	for g := range l.groups {
		l.trim(g)
		items = append(items, l.groups[g]...)
	}
	l.filter.Sort(items)
	return items, l.truncated
}

// PageSize is the number of records that are read from a store at a time.
const PageSize = 500

// Records yields all records of a paged list. page returns up to PageSize records that follow last, which is the zero
// record at first. An error ends the sequence, and is stored in failure.
func Records[T any](failure *error, page func(last *T) ([]*T, error)) iter.Seq[*T] {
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
			if len(list) < PageSize {
				return
			}
		}
	}
}
