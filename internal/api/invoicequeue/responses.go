package invoicequeue

import (
	"context"
	"math"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/payables/respond"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/stableid"
)

// responses adds the rejections of which a supplier has not been notified, and those that no longer hold. Once a
// response has been submitted, its outbound message reports any failure.
func responses(ctx context.Context, s *queue.Search) error {
	if s.Responses == nil {
		return nil
	}
	list, err := s.Responses.NeedingAttention(ctx, s.Now.Add(-queue.Window), math.MaxInt32)
	if err != nil {
		return err
	}
	ids, subjects := map[string][]uuid.UUID{}, map[uuid.UUID]api.Subject{}
	for _, r := range list {
		ids[r.Partner] = append(ids[r.Partner], r.Document)
	}
	for partner := range ids {
		for page := range slices.Chunk(ids[partner], queue.PageSize) {
			invoices, err := documents.Headers(ctx, s.Responses.Pool, partner, page)
			if err != nil {
				return err
			}
			for i := range invoices {
				subjects[invoices[i].ID] = api.Subject{Supplier: invoices[i].Supplier.Name, Number: invoices[i].Number}
			}
		}
	}
	for _, r := range list {
		item := api.QueueItem{ID: stableid.ItemID("response", r.Document, r.Code, r.Since.UnixMicro()), Kind: api.QueueWarning, Cause: "response",
			Risk: "medium", Partner: r.Partner, Subject: subjects[r.Document], Summary: locale.Say("queue.response.unsent", r.Detail),
			Since: r.Since, Page: api.Path("documents", r.Document)}
		switch {
		case r.Code == respond.Contradiction:
			item.Risk, item.Summary = "high", r.Detail
		case r.State == respond.Withheld:
			item.Risk = "low"
		}
		s.Add(queue.Item{QueueItem: item, Invoice: r.Document, Expires: r.Since.Add(queue.Window)})
	}
	return nil
}
