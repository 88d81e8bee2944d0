package queue

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/stableid"
)

// findReversals finds the documents that have ended, although a translator has no file that says so.
func findReversals(ctx context.Context, s *Search) error {
	streams, err := pgrows.All(ctx, s.Subscriptions.Pool, pgx.RowToStructByPos[parkedStream], `
		select subscription, partner_id, count(*), min(since) from subscription_event where to_reverse group by 1, 2 order by 4`)
	if err != nil {
		return fmt.Errorf("count the documents to reverse: %w", err)
	}
	for _, t := range streams {
		page := api.Path("outbox", "subscriptions", t.Subscription)
		s.Add(Item{Reason: t.Subscription, Count: t.Count, words: t.Subscription, list: page, QueueItem: api.QueueItem{
			ID: stableid.ItemID(reversals, t.Partner, t.Subscription), Kind: api.QueueFailure, Cause: reversals,
			Risk: "high", Partner: t.Partner, Since: orZero(t.Since), Page: page,
			Summary: locale.Count("queue.reversal", t.Count, t.Subscription), Remedy: locale.Say("queue.reversal.remedy")}})
	}
	return nil
}
