// Package conversion runs the jobs that bring the rows of earlier releases up to date, and records their completion.
//
// A conversion is finished once a pass has left no work, provided that no earlier release was running at that time or has
// run since. A rolling upgrade or a rollback therefore reopens it. The record is restored together with the rows that it
// covers. A finished conversion runs no statement; the list reads the records of all its conversions once a minute.
package conversion

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
)

// Conversion is a projection that can finish. Its Pass must return projection.ErrWaiting if it leaves rows to another
// process, which may fail. Its Name identifies its record, so a conversion that has to run again needs a new one.
type Conversion struct {
	projection.Projection

	// Reopened, if not nil, returns the time of the last change, other than a write by an earlier release, that may have
	// added work. It must not run a statement.
	Reopened func() time.Time
}

const (
	// settleTime exceeds the time for which a process can commit after its last checkpoint.
	settleTime = 10 * time.Minute
	// refreshInterval is the longest time that a process takes to notice an earlier release or a restore.
	refreshInterval = time.Minute
)

// List holds the state of one process's conversions. It is safe for concurrent use.
type List struct {
	Pool *pgxpool.Pool
	Now  func() time.Time // paces the reads of the records, whose times are the database's

	mu      sync.Mutex
	read    time.Time            // when the following fields were read
	asOf    time.Time            // the same by the database's clock
	earlier time.Time            // the last checkpoint of an earlier release
	checked map[string]time.Time // by name, the start of the last pass that left no work
}

// Projections returns the conversions as projections, whose passes do nothing while they are finished.
func (l *List) Projections(conversions ...Conversion) []projection.Projection {
	var list []projection.Projection
	for _, c := range conversions {
		p := c.Projection
		p.Pass = func(ctx context.Context) (bool, error) { return l.pass(ctx, &c) }
		list = append(list, p)
	}
	return list
}

func (l *List) pass(ctx context.Context, c *Conversion) (more bool, err error) {
	s, err := l.stateOf(ctx, c)
	if err != nil || s.finished {
		return false, err
	}
	if more, err = c.Pass(ctx); more || err != nil || !s.settled {
		return more, err
	}
	if aside, err := projection.ListSetAside(ctx, l.Pool, c.Name); err != nil || len(aside) > 0 {
		return false, err // a finished conversion would not retry them
	}
	if _, err := l.Pool.Exec(ctx, `
		insert into conversion as c (name, checked_at) values ($1, $2)
		on conflict (name) do update set checked_at = greatest(c.checked_at, excluded.checked_at)`, c.Name, s.asOf); err != nil {
		return false, fmt.Errorf("record the completion of conversion %s: %w", c.Name, err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.checked[c.Name] = s.asOf
	return false, nil
}

// state is the state of a conversion before a pass.
type state struct {
	asOf     time.Time // no later than the start of the pass
	settled  bool      // nothing adds work any more, so the pass can finish the conversion
	finished bool
}

func (l *List) stateOf(ctx context.Context, c *Conversion) (state, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.Now().Sub(l.read).Abs() >= refreshInterval {
		if err := l.refresh(ctx); err != nil {
			return state{}, err
		}
	}
	changed := l.earlier
	if c.Reopened != nil && c.Reopened().After(changed) {
		changed = c.Reopened()
	}
	settles := changed.Add(settleTime)
	return state{asOf: l.asOf, settled: l.asOf.After(settles), finished: l.checked[c.Name].After(settles)}, nil
}

func (l *List) refresh(ctx context.Context) error {
	checked := map[string]time.Time{}
	var name string
	var at, asOf, earlier time.Time
	if err := pgrows.Each(ctx, l.Pool, []any{&asOf, &earlier, &name, &at}, func() { checked[name] = at }, `
		select now(), coalesce(e.at, 'epoch'), coalesce(name, ''), coalesce(checked_at, 'epoch')
		from (`+lastEarlierRelease+`) as e (at) left join conversion on true`); err != nil {
		return fmt.Errorf("read the finished conversions: %w", err)
	}
	l.read = l.Now()
	l.asOf, l.earlier, l.checked = asOf, earlier, checked
	return nil
}

// lastEarlierRelease selects the time of the last checkpoint that an earlier release wrote, or null. Such a release
// advances number, but not own_number.
const lastEarlierRelease = `select max(case when own_number = number then earlier_at else marked_at end) from node`
