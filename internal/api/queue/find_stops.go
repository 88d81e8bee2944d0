package queue

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
)

// findPausedDelivery reports the pause of all outbound delivery. A person's pause is a problem only while something waits. One
// that the gateway has made, as after a restore, always needs a decision.
func findPausedDelivery(ctx context.Context, s *Search) error {
	hold, err := outbox.Outgoing{Pool: s.Subscriptions.Pool}.Standing(ctx)
	if err != nil {
		return err
	}
	item := Item{Reason: s.kind.Name, Detail: hold.Reason, list: "/outbox", QueueItem: api.QueueItem{ID: stableid.ItemID("delivery paused"),
		Kind: api.QueueFailure, Cause: s.kind.Name, Risk: "high", Since: orZero(hold.Since), Page: "/outbox",
		Subject: api.Subject{Supplier: locale.Say("restore.all_partners")}}}
	if !hold.Held {
		return s.addCatchingUp(ctx, item, func() ([]*outbox.Subscription, error) { return s.Subscriptions.List(ctx) })
	}
	waiting, err := s.countHeld(ctx)
	switch {
	case err != nil:
		return err
	case hold.By == "":
		item.countAs(waiting, "queue.paused_by_gateway")
		item.Remedy = locale.Say("queue.paused_by_gateway.remedy")
	case waiting > 0:
		item.countAs(waiting, "queue.paused_delivery", hold.By)
	default:
		return nil
	}
	s.Add(item)
	return nil
}

// countHeld counts the events and outbound tasks that wait for delivery to resume.
func (s *Search) countHeld(ctx context.Context) (n int, err error) {
	list, err := s.Subscriptions.List(ctx)
	if err != nil {
		return 0, err
	}
	for _, sub := range list {
		backlogs, err := s.backlogs(ctx, []string{sub.Name})
		if err != nil {
			return 0, err
		}
		for _, b := range backlogs {
			n += b.Events
			if sub.Mail == nil { // problem emails pass the pause
				n += b.Problems
			}
		}
	}
	tasks, err := s.Effects.Open(ctx)
	for _, t := range tasks {
		if t.State == outbox.Pending || t.State == outbox.Started {
			n += t.Count
		}
	}
	return n, err
}

// CauseLongTransaction is the cause of the item about a stalled feed.
const CauseLongTransaction = "long_transaction"

// findFeedStall reports a stalled feed. The invoices that it withholds have no payment status or hand-over to report it.
func findFeedStall(ctx context.Context, s *Search) error {
	feed := outbox.Feed{Pool: s.Subscriptions.Pool}
	since, holder, err := feed.Stalled(ctx)
	if err != nil {
		return err
	}
	item := Item{Reason: FeedStall, Detail: holder, QueueItem: api.QueueItem{ID: stableid.ItemID("feed stalled"), Kind: api.QueueFailure,
		Cause: CauseLongTransaction, Risk: "high", Since: since, Page: "/", Summary: locale.Say("queue.long_transaction"),
		Subject: api.Subject{Supplier: locale.Say("overview.check.event feed")}}}
	if holder == "" {
		return s.addCatchingUp(ctx, item, func() ([]*outbox.Subscription, error) { return s.Subscriptions.List(ctx) })
	}
	documents, err := feed.Withheld(ctx)
	if documents > 1 {
		item.countAs(documents, "queue.withheld")
	}
	s.Add(item)
	return err
}

// findFullDisks finds the gateways that cannot write to their data directory, or that refuse deliveries for lack of space. A
// gateway that has stopped in that state stays listed for a day, and only then does a dismissal last.
func findFullDisks(ctx context.Context, s *Search) error {
	var node uuid.UUID
	var writeError, lowSpace string
	var since, seen time.Time
	err := pgrows.Each(ctx, s.Subscriptions.Pool, []any{&node, &writeError, &lowSpace, &since, &seen}, func() {
		item := Item{Reason: s.kind.Name, Last: seen, QueueItem: api.QueueItem{ID: stableid.ItemID("disk", node), Kind: api.QueueFailure,
			Cause: s.kind.Name, Risk: "high", Since: since, Page: "/", Summary: locale.Say("queue.disk.unwritable", writeError)}}
		if lowSpace != "" {
			item.Stops = true
			item.Summary = locale.Say("queue.disk.low", lowSpace)
		}
		s.Add(item)
	}, `
		select node_id, write_error, low_space, disk_problem_since, marked_at from node
		where (low_space <> '' or write_error <> '' and disk_problem_since < now() - $1::interval)
			and marked_at > now() - interval '1 day'`, briefFailure)
	if err != nil {
		return fmt.Errorf("list the gateways' disk problems: %w", err)
	}
	return nil
}
