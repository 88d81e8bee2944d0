package erp

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/projection"
)

const (
	// dueInterval is how often runIndependently looks for further work while a destination is busy.
	dueInterval = 2 * time.Second
	// destinationTimeout limits a destination's pass without progress. It exceeds the limit of every request.
	destinationTimeout = supplierTimeout + 5*time.Minute
)

// passes holds the due work of a projection, by destination.
type passes map[string]func(context.Context) (more bool, err error)

// runIndependently runs the passes that are due concurrently, and returns once none is running. Until then it keeps
// starting those of the destinations that are not busy, so that a slow ERP delays no other.
func (s *Store) runIndependently(ctx context.Context, job string, due func(busy []string) (passes, error)) (more bool, err error) {
	type result struct {
		name string
		more bool
		err  error
	}
	results := make(chan result)
	busy := []string{}             // not nil, which would be null in SQL
	failures := map[string]error{} // the last of each destination
	start := func() {
		var list passes
		list, err = due(busy)
		for name, pass := range list {
			if slices.Contains(busy, name) {
				continue
			}
			busy = append(busy, name)
			go func() {
				r := result{name: name}
				r.more, r.err = projection.Isolate(ctx, s.Pool, job, name, destinationTimeout, pass)
				results <- r
			}()
		}
	}
	ticker := time.NewTicker(dueInterval)
	defer ticker.Stop()
	for start(); len(busy) > 0; {
		select {
		case <-ticker.C:
			start()
		case r := <-results:
			busy = slices.DeleteFunc(busy, func(name string) bool { return name == r.name })
			more = more || r.more
			if r.err != nil {
				failures[r.name] = fmt.Errorf("destination %s: %w", r.name, r.err)
			}
		}
	}
	return more, errors.Join(append(slices.Collect(maps.Values(failures)), err)...)
}
