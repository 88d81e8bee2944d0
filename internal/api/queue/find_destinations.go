package queue

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
)

// troubledStream is a partner's stream that is failing, or that has parked events.
type troubledStream struct {
	Subscription, Partner string
	Count                 int // of attempts, or of parked events
	Since                 *time.Time
	Failure               string
}

// findFailingSubscriptions finds the destinations that cannot be opened, were paused by the gateway or fail to take events.
func findFailingSubscriptions(ctx context.Context, s *Search) error {
	list, err := s.Subscriptions.List(ctx)
	if err != nil || len(list) == 0 {
		return err
	}
	add := func(f api.Failure, cause, detail string) {
		f.Kind = "subscription"
		f.Page = api.Path("outbox", "subscriptions", f.Name)
		f.Diagnosis = status.DiagnosisOf(&journal.Diagnosis{Cause: cause, Detail: detail})
		item := itemOfFailure(f)
		item.Reason = f.Name
		item.Supplier = f.Name
		item.words = f.Name
		item.list = f.Page
		s.Add(item)
	}
	streams, err := pgrows.All(ctx, s.Subscriptions.Pool, pgx.RowToStructByPos[troubledStream], `
		select subscription, partner_id, attempts, failing_since, failure from subscription_stream where attempts > 0 order by 1, 2`)
	if err != nil {
		return fmt.Errorf("list the failing streams: %w", err)
	}
	for _, sub := range list {
		if sub.Failure != "" {
			add(api.Failure{Name: sub.Name, At: sub.Changed}, "destination-unusable", sub.Failure)
		} else if sub.Paused != nil && sub.PausedBy == "" {
			add(api.Failure{Name: sub.Name, At: *sub.Paused}, "destination-stopped", sub.Reason)
		}
		for _, t := range streams {
			// The stream of a partner that has been removed from the subscription is never tried again.
			selected := len(sub.Partners) == 0 || sub.Originals || slices.Contains(sub.Partners, t.Partner)
			if t.Subscription == sub.Name && selected {
				add(api.Failure{Name: sub.Name, Partner: t.Partner, At: orZero(t.Since), Count: int64(t.Count)}, "destination-failing", t.Failure)
			}
		}
	}
	return nil
}

// maxNamedStreams limits the items whose parked document is looked up.
const maxNamedStreams = 50

// findParkedEvents omits the events that a restore has withheld, which have a kind of their own.
func findParkedEvents(ctx context.Context, s *Search) error {
	streams, err := pgrows.All(ctx, s.Subscriptions.Pool, pgx.RowToStructByPos[troubledStream], `
		select subscription, partner_id, count(*), min(since), '' from subscription_event
		where state = 2 and not uncertain group by 1, 2 order by 4`)
	if err != nil {
		return fmt.Errorf("count the parked events: %w", err)
	}
	for i, t := range streams {
		page := api.Path("outbox", "subscriptions", t.Subscription)
		item := Item{Reason: t.Subscription, words: t.Subscription, list: page, QueueItem: api.QueueItem{
			ID: api.ItemID("parked", t.Partner, t.Subscription), Kind: api.QueueFailure, Cause: "parked_events", Risk: "high",
			Partner: t.Partner, Since: orZero(t.Since), Summary: locale.Count("queue.parked", t.Count, t.Subscription), Page: page}}
		if i < maxNamedStreams {
			if err := s.nameParkedDocument(ctx, &item, t); err != nil {
				return err
			}
		}
		s.Add(item)
	}
	return nil
}

// maxParkedRead limits the events of one stream that are read to name a document.
const maxParkedRead = 10

// nameParkedDocument gives an item the document of the latest parked event that has one.
func (s *Search) nameParkedDocument(ctx context.Context, item *Item, t troubledStream) error {
	list, err := s.Subscriptions.Asides(ctx, outbox.AsideFilter{Partner: t.Partner, Subscription: t.Subscription, Limit: maxParkedRead})
	for _, a := range list {
		if a.State != outbox.SetAside {
			continue
		}
		e, err := s.ParkedEventOf(ctx, a)
		if err != nil {
			return err
		}
		if d := e.Document; d != nil {
			item.Subject = api.Subject{Supplier: d.SellerName(), Number: d.Number, Amount: d.Amount, Currency: d.Currency}
			item.Summary = locale.Count("queue.parked_document", t.Count, t.Subscription)
			break
		}
	}
	return err
}

func findStuckTasks(ctx context.Context, s *Search) (err error) {
	for t := range Records(&err, func(last *outbox.Effect) ([]*outbox.Effect, error) {
		filter := outbox.EffectFilter{States: []outbox.State{outbox.GivenUp, outbox.Unknown}, Limit: PageSize}
		if last.Target != "" {
			filter.Before = &outbox.EffectRef{Partner: last.Partner, Event: last.Event, Target: last.Target}
		}
		return s.Effects.List(ctx, filter)
	}) {
		if t.Kind.IsReply() { // it is a failing acknowledgement
			continue
		}
		summary := locale.Say("queue.task."+t.State.String(), t.Target)
		s.Add(Item{Reason: t.Target + " " + t.State.String(), words: summary, list: "/outbox", QueueItem: api.QueueItem{
			ID: api.ItemID("task", t.Partner, t.Event, t.Target), Kind: api.QueueFailure, Cause: "stuck_task", Risk: "high",
			Partner: t.Partner, Since: t.Created, Summary: summary, Page: api.WithQuery("/outbox", "partner", t.Partner)}})
	}
	return err
}
