package partners

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/tiendc/go-deepcopy"
)

// cache holds what a Store has decoded, so that it decodes once for each change. Every use begins by reading the version
// of the configuration, so an answer includes the changes that other processes have committed. Nothing in it is modified,
// and exported methods return only copies.
type cache struct {
	configuration cached[*decoded]
	retentions    cached[map[string]*Retained] // not yet settled
}

// creatingCache guards Store.shared. A Store has no constructor, and is copied by value.
var creatingCache sync.Mutex

func (s *Store) cache() *cache {
	creatingCache.Lock()
	defer creatingCache.Unlock()
	if s.shared == nil {
		s.shared = &cache{}
	}
	return s.shared
}

// version identifies a state of the configuration. The counter alone does not: it repeats after a restore.
type version struct {
	counter   int64
	changedAt int64 // Unix time in microseconds
}

// readVersion returns the current version and the database time.
func readVersion(ctx context.Context, q rowQuerier) (v version, now time.Time, err error) {
	var changedAt time.Time
	if err := q.QueryRow(ctx, `select counter, changed_at, now() from configuration`).Scan(&v.counter, &changedAt, &now); err != nil {
		return v, now, fmt.Errorf("read configuration counter: %w", err)
	}
	v.changedAt = changedAt.UnixMicro()
	return v, now, nil
}

// cached is a value that depends only on the version of the configuration.
type cached[T any] struct {
	mu      sync.Mutex
	latest  *reading[T]   // nil if there is none
	loading chan struct{} // closed when the running load ends; nil if there is none
}

// reading is a value with the version that it belongs to, and the database time at which that was current.
type reading[T any] struct {
	value   T
	version version
	now     time.Time
}

// get returns the current value, which the caller must not modify. Concurrent callers share one call of load.
func (c *cached[T]) get(ctx context.Context, s *Store, load func(context.Context, pgx.Tx) (T, error)) (reading[T], error) {
	for {
		current, now, err := readVersion(ctx, s.Pool)
		if err != nil {
			return reading[T]{}, err
		}
		c.mu.Lock()
		latest, loading := c.latest, c.loading
		switch {
		case latest != nil && latest.version == current:
			c.mu.Unlock()
			return reading[T]{latest.value, current, now}, nil
		case loading == nil:
			c.loading = make(chan struct{})
			c.mu.Unlock()
			return c.refresh(ctx, s, load)
		}
		c.mu.Unlock()
		select {
		case <-loading:
		case <-ctx.Done():
			return reading[T]{}, ctx.Err()
		}
	}
}

// refresh reads the value and its version from one snapshot, and wakes the callers that wait for it.
func (c *cached[T]) refresh(ctx context.Context, s *Store, load func(context.Context, pgx.Tx) (T, error)) (r reading[T], err error) {
	var loaded *reading[T]
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.latest = loaded
		close(c.loading)
		c.loading = nil
	}()
	err = s.atOnce(ctx, func(tx pgx.Tx) (err error) {
		if r.version, r.now, err = readVersion(ctx, tx); err != nil {
			return err
		}
		r.value, err = load(ctx, tx)
		return err
	})
	if err == nil {
		loaded = new(r)
	}
	return r, err
}

func (c *cached[T]) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.latest = nil
}

// decoded is the whole configuration, with the summaries of its partners in the order of their IDs.
type decoded struct {
	*configuration
	summaries []Summary
}

// decoded returns the current configuration, which the caller must not modify.
func (s *Store) decoded(ctx context.Context) (*decoded, error) {
	r, err := s.cache().configuration.get(ctx, s, func(ctx context.Context, tx pgx.Tx) (*decoded, error) {
		c, err := read(ctx, tx)
		if err != nil {
			return nil, err
		}
		d := &decoded{configuration: c}
		for _, p := range sorted(c.partners) {
			d.summaries = append(d.summaries, p.value(s.now()).Summary())
		}
		return d, nil
	})
	return r.value, err
}

// snapshot returns a private copy of the current configuration.
func (s *Store) snapshot(ctx context.Context) (*configuration, error) {
	d, err := s.decoded(ctx)
	if err != nil {
		return nil, err
	}
	c := &configuration{counter: d.counter, revisions: maps.Clone(d.revisions), applied: maps.Clone(d.applied),
		tokens: slices.Clone(d.tokens), partners: make(map[string]*stored, len(d.partners))}
	for id, p := range d.partners {
		own := *p
		own.earlier = slices.Clone(p.earlier)
		if own.spec, err = deepCopy(&p.spec); err != nil {
			return nil, err
		}
		c.partners[id] = &own
	}
	c.organisations, err = deepCopy(&d.organisations)
	return c, err
}

func deepCopy[T any](from *T) (to T, err error) {
	err = deepcopy.Copy(&to, from)
	return to, err
}
