package status

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// ParkedEventOf describes a parked event, with the document that it is about.
func (r Reader) ParkedEventOf(ctx context.Context, a *outbox.Aside) (api.ParkedEvent, error) {
	parked := api.ParkedEvent{Aside: a, State: a.State.String()}
	e, err := outbox.Feed{Pool: r.Subscriptions.Pool}.Event(ctx, a.Partner, a.Event)
	if errors.Is(err, outbox.ErrNoSuchEvent) {
		return parked, nil
	}
	if err != nil {
		return parked, err
	}
	parked.Type = e.Type
	parked.Published = e.Stable.ID
	var data struct {
		Document uuid.UUID `json:"document_id"`
	}
	if json.Unmarshal(e.Body, &data) != nil || data.Document == uuid.Nil { // it is about something else
		return parked, nil
	}
	docs, err := r.Documents.GetParts(ctx, a.Partner, []uuid.UUID{data.Document}, documents.Columns)
	if len(docs) > 0 {
		parked.Document = new(DocumentOf(&docs[0]))
	}
	return parked, err
}
