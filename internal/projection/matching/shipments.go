package matching

import (
	"context"

	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/msgtype"
	"github.com/edigw/edigw/internal/doc/shipment"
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
