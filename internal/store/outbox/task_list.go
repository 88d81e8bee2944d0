package outbox

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Effects reads outbound tasks.
type Effects struct {
	Pool *pgxpool.Pool
}

// EffectFilter selects the results of List. Empty fields match everything.
type EffectFilter struct {
	Partner, Target string
	States          []State
	Before          *EffectRef // cursor: return only older tasks
	Limit           int
}

// List returns the matching tasks, newest event first. It omits the tasks of submitted documents.
func (s Effects) List(ctx context.Context, f EffectFilter) ([]*Effect, error) {
	var search pgbulk.Search
	sql := f.statement(&search)
	list, err := pgbulk.Page(ctx, s.Pool, sql, search.Args, func(row pgx.CollectableRow) (*Effect, error) { return scanTask(row) })
	if err != nil {
		return nil, fmt.Errorf("list outbound tasks: %w", err)
	}
	return list, nil
}

// statement builds the query of Effects.List. The form of each condition selects an index.
func (f EffectFilter) statement(s *pgbulk.Search) string {
	order := newestFirst("e", f.Partner)
	switch {
	case len(f.States) > 0 && !slices.Contains(f.States, Done): // few tasks are unfinished
		s.If(true, notDone)
		order = newestFirst("e", "")
	case f.Partner == "":
		s.Is(`e.target || ''`, f.Target)
	}
	s.If(len(f.States) > 0, `true`+inStates(f.States))
	s.If(true, notDocument)
	s.Is(`e.partner_id`, f.Partner)
	s.Is(`e.target`, f.Target)
	if b := f.Before; b != nil {
		s.If(true, `(e.event_id, e.partner_id, e.target) < (?, ?, ?)`, b.Event, b.Partner, b.Target)
	}
	return `select ` + taskColumns + ` from effect e` + s.Where() + order + s.Bind(`, e.target desc limit ?`, f.Limit)
}

// notDone is the predicate of the partial index effect_open.
const notDone = `e.state + 0 <> 3`

// inStates returns a condition that restricts effect e to the given states. They are literals, so that the planner can
// use the partial indexes on unfinished tasks.
func inStates(list []State) string {
	if len(list) == 0 {
		return ""
	}
	n := make([]string, len(list))
	for i, s := range list {
		n[i] = strconv.Itoa(int(s))
	}
	return ` and e.state in (` + strings.Join(n, ", ") + `)`
}

// newestFirst returns the ORDER BY clause for the table with the given alias. It matches the primary key for one
// partner, and the indexes of migration 00040 for all partners.
func newestFirst(as, partner string) string {
	if partner != "" {
		return ` order by ` + as + `.event_id desc`
	}
	return ` order by ` + as + `.event_id desc nulls last, ` + as + `.partner_id desc`
}

// Standing is the number of unfinished tasks of one target, kind and state.
type Standing struct {
	Target string
	State  State
	Count  int
	Oldest time.Duration // age of the oldest task
	Kind   TaskKind
}

// Open counts the unfinished tasks.
func (s Effects) Open(ctx context.Context) ([]Standing, error) {
	const count = `select target, state, count(*), now() - min(created_at), ` + taskKindSQL + ` from effect e`
	// Each half matches a partial index.
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[Standing], count+` where state in (1, 2) group by 1, 2, 5
		union all `+count+` where state in (4, 5) group by 1, 2, 5`)
	if err != nil {
		return nil, fmt.Errorf("count outbound tasks: %w", err)
	}
	return list, nil
}

// NotBegun returns how long a target's oldest unstarted task has been due, or 0 if there is no such task.
func (s Effects) NotBegun(ctx context.Context, target string) (since time.Duration, err error) {
	err = s.Pool.QueryRow(ctx, `
		select coalesce(max(now() - due_at), interval '0')
		from effect where target = $1 and state = 1 and attempts = 0 and due_at <= now()`, target).Scan(&since)
	if err != nil {
		return 0, fmt.Errorf("look up unstarted outbound tasks: %w", err)
	}
	return since, nil
}
