package purge

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// ErrNoRun reports that a run does not exist or its report has expired.
var ErrNoRun = errors.New("purge run not found")

// Runs lists the runs that started before the given run, newest first. The counts for each step are summed over all
// partners.
func (p *Purger) Runs(ctx context.Context, before uuid.UUID, limit int) ([]Report, error) {
	list, err := pgrows.All(ctx, p.Pool, scanRun, selectRuns+`
		where $1::uuid = '00000000-0000-0000-0000-000000000000' or (started_at, run_id) < (select b.started_at, b.run_id from purge_run b where b.run_id = $1::uuid)
		order by started_at desc, run_id desc limit $2`, before, limit)
	if err != nil {
		return nil, fmt.Errorf("list purge runs: %w", err)
	}
	of := map[uuid.UUID]*Report{}
	ids := make([]uuid.UUID, len(list))
	for i := range list {
		list[i].Steps = []Step{}
		ids[i], of[list[i].ID] = list[i].ID, &list[i]
	}
	var run uuid.UUID
	var s Step
	add := func() { of[run].Steps = append(of[run].Steps, s) }
	err = pgrows.Each(ctx, p.Pool, []any{&run, &s.Kind, &s.Reason, &s.Rows, &s.Bytes}, add, `
		select run_id, kind, reason, sum(rows)::bigint, sum(bytes)::bigint
		from purge_step where run_id = any($1) group by run_id, kind, reason order by run_id, kind, reason`, ids)
	if err != nil {
		return nil, fmt.Errorf("read purge steps: %w", err)
	}
	return list, nil
}

const selectRuns = `select run_id, started_at, ended_at, state, node, started_by, resumes, reason from purge_run`

func scanRun(row pgx.CollectableRow) (r Report, err error) {
	return r, row.Scan(&r.ID, &r.Started, &r.Ended, &r.State, &r.Node, &r.By, &r.Resumes, &r.Reason)
}

// Get returns a run with its steps by partner. The error wraps ErrNoRun if there is no such run.
func (p *Purger) Get(ctx context.Context, run uuid.UUID) (*Report, error) {
	report, err := pgrows.One(ctx, p.Pool, scanRun, selectRuns+` where run_id = $1`, run)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("run %s: %w", run, ErrNoRun)
	}
	if err != nil {
		return nil, fmt.Errorf("read purge run %s: %w", run, err)
	}
	report.Steps, err = p.stepsOf(ctx, run)
	return &report, err
}

// Reports returns the latest runs with their steps, newest first.
func (p *Purger) Reports(ctx context.Context, before time.Time, limit int) ([]Report, error) {
	if before.IsZero() {
		before = time.Now().AddDate(1000, 0, 0)
	}
	list, err := pgrows.All(ctx, p.Pool, scanRun, selectRuns+` where started_at < $1 order by started_at desc limit $2`, before, limit)
	if err != nil {
		return nil, fmt.Errorf("list purge runs: %w", err)
	}
	for i := range list {
		if list[i].Steps, err = p.stepsOf(ctx, list[i].ID); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func (p *Purger) stepsOf(ctx context.Context, run uuid.UUID) ([]Step, error) {
	steps, err := pgrows.All(ctx, p.Pool, pgx.RowToStructByPos[Step], `
		select partner_id, kind, reason, rows, bytes from purge_step where run_id = $1 order by partner_id, kind, reason`, run)
	if err != nil {
		return nil, fmt.Errorf("read purge run %s: %w", run, err)
	}
	return steps, nil
}
