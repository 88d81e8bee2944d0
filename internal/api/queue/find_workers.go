package queue

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
)

// unattendedEvents is the reason of the item about missing event workers.
const unattendedEvents = "events"

// findUnattendedWork finds the deferred messages and events that wait because no gateway has workers for them. A gateway that
// has such workers itself need not look, and only keeps a reported problem open until the backlog is gone.
func findUnattendedWork(ctx context.Context, s *Search) error {
	if err := s.findUnattendedJobs(ctx); err != nil {
		return err
	}
	item := s.unattendedItem(unattendedEvents, "/outbox")
	if s.NoEventWorkers {
		if found, err := s.findUnattendedEvents(ctx, item); found || err != nil {
			return err
		}
	}
	return s.addCatchingUp(ctx, item, func() ([]*outbox.Subscription, error) { return s.Subscriptions.List(ctx) })
}

func (s *Search) unattendedItem(work, page string) Item {
	return Item{Reason: work, list: page, QueueItem: api.QueueItem{ID: stableid.ItemID("no workers", work), Kind: api.QueueFailure,
		Cause: s.kind.Name, Risk: "high", Page: page, Subject: api.Subject{Supplier: locale.Say("restore.all_partners")}}}
}

func (s *Search) findUnattendedJobs(ctx context.Context) error {
	item := s.unattendedItem("jobs", "/messages")
	reported, err := s.reportedAt(ctx, item)
	if err != nil || reported.IsZero() && !s.NoWorkers {
		return err
	}
	var waiting int
	var oldest *time.Time
	var overdue bool // and none is running, or keeps its place until a retry
	if err := s.Jobs.Pool.QueryRow(ctx, `
		select count(*), min(since), coalesce(min(due_at) < now() - $1::interval
			and not bool_or((lease_id is not null or failures > 0 or passing > 0) and due_at > now() - $1::interval), false)
		from job`, briefFailure).Scan(&waiting, &oldest, &overdue); err != nil {
		return fmt.Errorf("count the deferred jobs: %w", err)
	}
	stopped := s.NoWorkers && overdue
	if stopped { // a worker holds no lease between two jobs
		known, err := s.allPartners(ctx)
		if err != nil {
			return err
		}
		finished, err := s.Journal.List(ctx, journal.Filter{Partners: slices.Collect(maps.Keys(known)), Transport: "worker",
			After: s.Now.Add(-briefFailure), Limit: 1})
		if err != nil {
			return err
		}
		stopped = len(finished) == 0
	}
	item.Since = orZero(oldest)
	switch {
	case stopped:
		item.countAs(waiting, "queue.no_workers")
		item.Remedy = locale.Say("queue.no_workers.remedy")
	case waiting > 0 && !reported.IsZero() && oldest.Before(later(reported, s.Now.Add(-promptDelivery))):
		item.countAs(waiting, "queue.jobs_catching_up")
	default:
		return nil
	}
	s.Add(item)
	return nil
}

// findUnattendedEvents adds item if events are overdue in a subscription of which no stream has been leased lately. It leaves
// out the events that another stop explains. That visits all partners, so it is not repeated while the database is idle.
func (s *Search) findUnattendedEvents(ctx context.Context, item Item) (found bool, err error) {
	var snapshot string
	var attended []string // taking or releasing a lease sets due_at
	if err := s.Subscriptions.Pool.QueryRow(ctx, `select pg_current_snapshot()::text`).Scan(&snapshot); err != nil {
		return false, fmt.Errorf("read the database snapshot: %w", err)
	}
	if s.queue.drained.Load() == snapshot {
		return false, nil
	}
	if err := s.Subscriptions.Pool.QueryRow(ctx, `
		select array_agg(distinct subscription) from subscription_stream where due_at > now() - $1::interval`,
		briefFailure).Scan(&attended); err != nil {
		return false, fmt.Errorf("list the active subscriptions: %w", err)
	}
	list, err := s.Subscriptions.List(ctx)
	if err != nil {
		return false, err
	}
	var unattended []string
	for _, sub := range list {
		if sub.Paused == nil && sub.Failure == "" && !slices.Contains(attended, sub.Name) {
			unattended = append(unattended, sub.Name)
		}
	}
	backlogs, err := s.backlogs(ctx, unattended)
	if err != nil {
		return false, err
	}
	stopped, err := s.stoppedStreams(ctx)
	if err != nil {
		return false, err
	}
	events := 0
	for _, b := range backlogs {
		if b.Oldest != nil && !b.hasOwnRow(stopped) {
			events += b.Events
			item.Since = earlier(item.Since, *b.Oldest)
		}
	}
	if events == 0 && len(attended) == 0 {
		s.queue.drained.Store(snapshot)
	}
	if events == 0 || s.Now.Sub(item.Since) < briefFailure {
		return false, nil
	}
	hold, err := outbox.Outgoing{Pool: s.Subscriptions.Pool}.Standing(ctx)
	if err != nil || hold.Held || s.Now.Sub(orZero(hold.ConfirmedAt)) < briefFailure {
		return false, err
	}
	if _, holder, err := (outbox.Feed{Pool: s.Subscriptions.Pool}).Stalled(ctx); err != nil || holder != "" {
		return false, err
	}
	item.countAs(events, "queue.no_event_workers")
	item.Remedy = locale.Say("queue.no_event_workers.remedy")
	s.Add(item)
	return true, nil
}
