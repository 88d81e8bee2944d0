package matching

import (
	"context"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Reading many lines takes as long as comparing them, so it is also done between two attempts of a transaction.

const (
	maxLinesInPlace = 10_000 // that one attempt reads
	// maxKeptLines bounds the memory for the results that are kept for later attempts. Further lines are read in place.
	maxKeptLines = 2 * maxLines
)

// LineWork derives a result from the lines of documents, which never change, for each of some items.
type LineWork[I any, K comparable, R any] struct {
	// Key identifies everything else that the result depends on. Each kind of work has its own key type.
	Key func(I) K
	// Lines returns the number of lines that an item needs.
	Lines func(I) int
	// Do returns a result for each item. It must not write, and may be called with the pool after the transaction has ended.
	Do func(ctx context.Context, q pgrows.Querier, items []I) ([]R, error)
}

// Run returns a result for each item, which the caller must not change. If the work is too long for the transaction, the
// error ends the attempt, and [Transact] does the work before the next.
func (w LineWork[I, K, R]) Run(ctx context.Context, c *Comparisons, tx pgrows.Querier, items []I) ([]R, error) {
	if len(items) == 0 {
		return nil, nil
	}
	if c == nil {
		return w.Do(ctx, tx, items)
	}
	results := make([]R, len(items))
	var missing []I
	var places []int
	lines := 0
	for i, item := range items {
		if result, known := c.derived[w.Key(item)]; known {
			results[i] = result.(R)
			continue
		}
		missing = append(missing, item)
		places = append(places, i)
		lines += 1 + w.Lines(item)
	}
	if missing == nil {
		return results, nil
	}
	keep := c.keptLines < maxKeptLines
	if keep {
		c.keptLines += lines
	}
	do := func(ctx context.Context, q pgrows.Querier) error {
		list, err := w.Do(ctx, q, missing)
		if err != nil {
			return err
		}
		if c.derived == nil {
			c.derived = map[any]any{}
		}
		for i, result := range list {
			results[places[i]] = result
			if keep {
				c.derived[w.Key(missing[i])] = result
			}
		}
		return nil
	}
	if c.linesInPlace += lines; keep && c.linesInPlace > maxLinesInPlace {
		c.reads = append(c.reads, do)
		return nil, errPostponed
	}
	return results, do(ctx, tx)
}
