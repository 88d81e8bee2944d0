package gateway

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/platform/pgtx"
)

// IndexLoads reads some despatch advices of earlier releases again, and adds the keys that their loads have today. The key
// of a load covers its quantities, so a renumbered copy would not find an advice whose quantities were misread. IndexLoads
// reports whether more may be waiting. Concurrent calls are safe.
func (g *Gateway) IndexLoads(ctx context.Context) (more bool, err error) {
	const batch = 100
	if waiting, err := documents.HasOutdatedShipments(ctx, g.Pool); err != nil || !waiting {
		return false, err
	}
	n, err := g.IndexLoadsOf(ctx, nil, batch)
	return n == batch, err
}

// IndexLoadsOf is like IndexLoads, but considers only the given advices, unless among is nil. It returns the number that it
// has indexed, which is at most limit.
func (g *Gateway) IndexLoadsOf(ctx context.Context, among []uuid.UUID, limit int) (int, error) {
	tx, err := g.begin(ctx)
	if err != nil {
		return 0, err
	}
	defer tx.End()
	var outdated []*documents.Candidate
	documents.QueueOutdatedShipmentsOf(tx.Batch, among, limit, func(c *documents.Candidate) { outdated = append(outdated, c) })
	if err := tx.Flush(ctx); err != nil {
		return 0, fmt.Errorf("find the despatch advices of earlier releases: %w", err)
	}
	originals := &originalReader{g: g, s: tx}
	defer originals.close()
	for _, c := range outdated {
		keys, err := g.currentLoadKeys(ctx, tx, originals, c)
		if err != nil {
			return 0, fmt.Errorf("read despatch advice %s again: %w", c.ID, err)
		}
		documents.QueueCurrentShipment(tx.Batch, c, keys)
	}
	return len(outdated), tx.Commit(ctx)
}

// currentLoadKeys returns none if the advice names no load, or its payload is no longer stored.
func (g *Gateway) currentLoadKeys(ctx context.Context, tx *pgtx.Tx, originals *originalReader, c *documents.Candidate) ([]shipment.Key, error) {
	headers, err := documents.LoadHeaders(ctx, tx.Conn, c.Partner, []uuid.UUID{c.ID})
	if err != nil {
		return nil, err
	}
	owner := g.Partner(c.Partner)
	if owner == nil || len(headers) == 0 || !shipment.NamesLoad(&headers[0].Document) {
		return nil, nil
	}
	ref := dedup.Ref{Partner: c.Partner, ID: c.MessageID}
	keys, err := dedup.Load(ctx, tx.Conn, []dedup.Ref{ref})
	if err != nil {
		return nil, err
	}
	d, err := originals.Document(ctx, keys[ref], c.MessageIndex, c.MessageSHA256, owner)
	if err != nil || d == nil {
		return nil, err
	}
	return shipment.Loads(shipment.Keys(d)), nil
}
