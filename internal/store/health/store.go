package health

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// row is a state as it was read. All times are the database's, so the gateways' clocks need not agree.
type row struct {
	State
	probing bool
	now     time.Time
}

const columns = `service, revision, failures, abandoned, witnesses, writing, limited, paused, cause, failure, since,
	due_at, coalesce(probe_until > now(), false), now()`

func scan(from pgx.CollectableRow) (*row, error) {
	r := &row{}
	err := from.Scan(&r.Service, &r.Revision, &r.Failures, &r.Abandoned, &r.Witnesses, &r.Writing, &r.Limited, &r.Paused,
		&r.Cause, &r.Failure, &r.Since, &r.Due, &r.probing, &r.now)
	r.Since, r.Due = r.Since.UTC(), r.Due.UTC()
	return r, err
}

func readAll(ctx context.Context, q pgrows.Querier) (map[string]*row, error) {
	list, err := pgrows.All(ctx, q, scan, `select `+columns+` from service_health`)
	if err != nil {
		return nil, fmt.Errorf("read the health of external services: %w", err)
	}
	rows := make(map[string]*row, len(list))
	for _, r := range list {
		rows[r.Service] = r
	}
	return rows, nil
}

// Failing returns the states of the services whose last job failed, by service.
func Failing(ctx context.Context, q pgrows.Querier) (map[string]*State, error) {
	rows, err := readAll(ctx, q)
	states := map[string]*State{}
	for service, r := range rows {
		if r.Failures > 0 {
			states[service] = &r.State
		}
	}
	return states, err
}

// reset forgets the failures. A limited service stays limited, so that one job tests the fix before all the others run.
const reset = `failures = 0, abandoned = 0, witnesses = '{}', writing = false, paused = false, since = now(),
	due_at = now(), probe = null, probe_until = null`

// Resume ends a service's pause, because its cause has probably been fixed.
func (m *Monitor) Resume(ctx context.Context, db *pgxpool.Pool, service string) error {
	return m.write(ctx, db, `update service_health set `+reset+` where service = $1`, service)
}

// Forget deletes the state of a service that no longer exists.
func (m *Monitor) Forget(ctx context.Context, db *pgxpool.Pool, service string) error {
	return m.write(ctx, db, `delete from service_health where service = $1`, service)
}

// writeTimeout bounds a change of the state, which continues during a shutdown.
const writeTimeout = 10 * time.Second

// write runs a statement whose first parameter is the service.
func (m *Monitor) write(ctx context.Context, db *pgxpool.Pool, sql, service string, args ...any) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	defer m.invalidate()
	if _, err := db.Exec(ctx, sql, append([]any{service}, args...)...); err != nil {
		return fmt.Errorf("save the health of %s: %w", service, err)
	}
	return nil
}
