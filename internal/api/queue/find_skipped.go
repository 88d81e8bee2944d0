package queue

import (
	"context"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
)

// findSkippedDocuments offers the backfill of each subscription that starts after some documents, although nobody has asked for that.
func findSkippedDocuments(ctx context.Context, s *Search) error {
	list, err := s.Subscriptions.List(ctx)
	for _, sub := range list {
		if sub.Skipped == 0 {
			continue
		}
		page := api.Path("outbox", "subscriptions", sub.Name)
		item := Item{Count: sub.Skipped, Reason: sub.Name, words: sub.Name, list: page, QueueItem: api.QueueItem{
			ID: stableid.ItemID(skippedDocuments, sub.Name, sub.Created.UnixMicro()), Kind: api.QueueFailure, Cause: skippedDocuments, Risk: "medium",
			Since: sub.Created, Page: page, Subject: api.Subject{Supplier: sub.Name}}}
		if item.title = "queue.row.skipped_documents"; sub.Skipped == outbox.MaxBackfill {
			item.title = "queue.row.skipped_at_least"
		}
		item.Summary = locale.Count(item.title, item.Count, sub.Name)
		s.Add(item)
	}
	return err
}
