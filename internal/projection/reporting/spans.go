package reporting

import (
	"bytes"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/journal"
)

// spans selects deliveries and invoices by their IDs.
type spans []journal.IDRange

func compareIDs(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }

// spansOf returns the IDs of the period [from, to), except those in skip.
func spansOf(from, to time.Time, skip []uuid.UUID) (list spans) {
	rest := journal.IDsOf(from, to)
	for _, id := range slices.SortedFunc(slices.Values(skip), compareIDs) {
		if (spans{rest}).contain(id) {
			list = append(list, journal.IDRange{From: rest.From, To: id})
			rest.From = spanOfID(id).To
		}
	}
	return append(list, rest)
}

// spanOfID returns the span that contains only id.
func spanOfID(id uuid.UUID) journal.IDRange {
	next := id
	for i := len(next) - 1; i >= 0; i-- {
		if next[i]++; next[i] != 0 {
			break
		}
	}
	return journal.IDRange{From: id, To: next}
}

func (list spans) contain(id uuid.UUID) bool {
	return slices.ContainsFunc(list, func(s journal.IDRange) bool {
		return compareIDs(s.From, id) <= 0 && compareIDs(id, s.To) < 0
	})
}
