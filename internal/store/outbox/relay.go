package outbox

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Relay carries out the tasks of one target. Each task is first pending, then started, then done. To run a Relay, pass
// the work queue returned by its Source method to lease.Workers.
type Relay struct {
	Pool   *pgxpool.Pool
	Target Target
	NewID  func() uuid.UUID
	Log    *slog.Logger
	Hook   func(point string) // fault injection in tests; otherwise nil
	Share  int                // concurrent tasks per partner in this process; 0 means no limit
	// Wake, if not nil, is called when an ordered queue has room for another task; see lease.Workers.Wake.
	Wake func()

	active partnerLimiter
}

// Source returns the relay's work queue.
func (r *Relay) Source() lease.Source {
	return lease.Source{Name: "outbound tasks of " + r.Target.Name, Due: r.duePartners, Take: r.take}
}

// duePartners returns the partners that have a due task, are not in backoff and are below their Share. The recursive
// query reads one index entry for each partner.
func (r *Relay) duePartners(ctx context.Context) ([]string, error) {
	list, err := pgrows.All(ctx, r.Pool, pgx.RowTo[string], `
		with recursive first (partner_id, due_at) as (
			(select partner_id, due_at from effect where target = $1 and state in (1, 2) order by partner_id, due_at limit 1)
			union all
			select n.partner_id, n.due_at
			from first f cross join lateral (
				select e.partner_id, e.due_at from effect e
				where e.target = $1 and e.state in (1, 2) and e.partner_id > f.partner_id
				order by e.partner_id, e.due_at limit 1) as n)
		select partner_id from first f
		where due_at <= now() and `+deliveryEnabled+`
			and not exists (select from effect_pause p where p.partner_id = f.partner_id and p.target = $1 and p.due_at > now())`, r.Target.Name)
	if err != nil {
		return nil, fmt.Errorf("look up due outbound tasks: %w", err)
	}
	return slices.DeleteFunc(list, func(partner string) bool { return !r.active.hasRoom(partner, r.share(partner)) }), nil
}

// share returns the limit on the partner's concurrent tasks in this process.
func (r *Relay) share(partner string) int {
	if r.Target.Ordered && r.Share == 0 {
		return r.Target.queue(partner).InFlight
	}
	return r.Share
}

// take leases one of the partner's tasks, or returns nil if none is available.
func (r *Relay) take(ctx context.Context, partner string, term time.Duration) (lease.Piece, error) {
	if !r.active.acquire(partner, r.share(partner)) {
		return nil, nil
	}
	next := r.leaseTask
	if r.Target.Ordered {
		next = r.leaseFromQueue
	}
	p, err := next(ctx, partner, term)
	if p == nil {
		r.active.release(partner)
		return nil, err
	}
	r.hook("effect started")
	return p, nil
}

// leaseTask leases the partner's longest-due task and marks it Started in the same statement, because the target may be
// contacted from then on. It returns nil while the partner is in backoff. When the backoff ends, the process that moves
// effect_pause.due_at forward gets the only probe.
func (r *Relay) leaseTask(ctx context.Context, partner string, term time.Duration) (*leasedTask, error) {
	t := &leasedTask{relay: r, term: term}
	scan := func(row pgx.CollectableRow) (*Effect, error) {
		return scanTask(row, &t.previous, &t.takenOver, &t.partnerFailures)
	}
	task, err := pgrows.One(ctx, r.Pool, scan, `
		with pause as materialized (
			select failures, due_at from effect_pause where target = $1 and partner_id = $2),
		due as materialized ( -- otherwise the planner may run it again for each row, and lease several tasks
			select event_id, state, lease_id is not null as leased from effect e
			where target = $1 and partner_id = $2 and state in (1, 2) and due_at <= now() and `+deliveryEnabled+`
				and not exists (select from pause where due_at > now()) and not `+waitsForEarlier+`
			order by due_at limit 1
			for update skip locked),
		probe as (
			update effect_pause set due_at = now() + $4
			where target = $1 and partner_id = $2 and due_at <= now() and exists (select from due)
			returning failures)
		update effect as e set lease_id = $3, due_at = now() + $4, state = 2, started_at = coalesce(e.started_at, now()),
			place = case when due.state = 2 then e.place else $5 end -- only the original place knows a started task's result
		from due
		where e.partner_id = $2 and e.event_id = due.event_id and e.target = $1
			and (not exists (select from pause) or exists (select from probe))
		returning `+taskColumns+`, due.state, due.leased, coalesce((select failures from probe), 0)`, r.Target.Name, partner, r.NewID(), term, r.Target.Place)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("acquire an outbound task for partner %s: %w", partner, err)
	}
	t.task = task
	return t, nil
}

func (r *Relay) hook(point string) {
	if r.Hook != nil {
		r.Hook(point)
	}
}
