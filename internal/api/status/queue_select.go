package status

import (
	"iter"
	"slices"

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
}

// shortlist keeps the first items of each group in the order of SortQueue, however many it is offered.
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
	if f.Partner != "" && f.Partner != w.Partner || f.Selects != nil && !f.Selects(w.QueueItem) {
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
		SortQueue(items)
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
	SortQueue(items)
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
