package matching

import (
	"context"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/msgtype"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/internal/projection/matching/chain"
)

// maxShipmentRows bounds the lines and packages that are in memory at once. The packages of a larger despatch advice are
// not compared with those of others.
const maxShipmentRows = 50_000

// addShipments sets the shipment in the summaries of the live despatch advices among headers.
func addShipments(ctx context.Context, q documents.Querier, headers []documents.Stored, byID map[uuid.UUID]*chain.Document) error {
	var chunks []documents.Refs
	rows := 0
	for i := range headers {
		h := &headers[i]
		size := h.LineCount + h.PackageCount
		if h.Class != msgtype.Despatch || !h.Live || size > maxShipmentRows {
			continue
		}
		if rows += size; chunks == nil || rows > maxShipmentRows {
			chunks = append(chunks, nil)
			rows = size
		}
		last := &chunks[len(chunks)-1]
		*last = append(*last, documents.Ref{Partner: h.Partner, ID: h.ID})
	}
	for _, chunk := range chunks {
		advices, err := chunk.Load(ctx, q, documents.WithRows)
		if err != nil {
			return err
		}
		for i := range advices {
			byID[advices[i].ID].Shipment = shipment.Of(&advices[i].Document)
		}
	}
	return nil
}

// readReviews returns the reviews of the partners' despatch advices, by partner. A held advice is not a document, so it
// has no summary.
func readReviews(ctx context.Context, q pgrows.Querier, partners ...string) (map[string]chain.Reviews, error) {
	decisions, err := dedup.HeldAdvices(ctx, q, partners)
	if err != nil {
		return nil, err
	}
	byPartner := map[string]chain.Reviews{}
	for _, d := range decisions {
		reviews, found := byPartner[d.Key.Partner]
		if !found {
			reviews = chain.Reviews{Held: map[shipment.Key][]uuid.UUID{}, Separate: map[string]bool{}}
			byPartner[d.Key.Partner] = reviews
		}
		switch {
		case d.Rule == "release-as-separate":
			reviews.Separate[d.Number] = true
		case d.Action == posting.Hold.String() && !d.Cancellation:
			var original uuid.UUID
			if d.Original != nil {
				original = d.Original.ID
			}
			for _, note := range append(d.DeliveryNotes, int64(shipment.KeyOf(shipment.Note, d.Number))) {
				key := shipment.Key(note)
				reviews.Held[key] = append(reviews.Held[key], original)
			}
		}
	}
	return byPartner, nil
}
