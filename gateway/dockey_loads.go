package gateway

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/documents"
)

// IndexLoadsOf reads despatch advices of earlier releases again, and adds the keys that they have today. A renumbered
// copy would not otherwise find an advice whose tracking numbers were ignored, or whose quantities were misread. It
// considers only the given advices, unless among is nil, and returns the number that it has indexed, which is at most
// limit. Concurrent calls are safe.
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
		keys, err := g.currentShipmentKeys(ctx, tx, originals, c)
		if err != nil {
			return 0, fmt.Errorf("read despatch advice %s again: %w", c.ID, err)
		}
		documents.QueueCurrentShipment(tx.Batch, c, keys)
	}
	return len(outdated), tx.Commit(ctx)
}

// currentShipmentKeys returns the keys of a stored advice and, while its payload is stored, the loads in that.
func (g *Gateway) currentShipmentKeys(ctx context.Context, tx *pgtx.Tx, originals *originalReader, c *documents.Candidate) ([]shipment.Key, error) {
	stored, err := documents.Load(ctx, tx.Conn, c.Partner, []uuid.UUID{c.ID})
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	current := shipment.Keys(&stored[0].Document)
	owner := g.Partner(c.Partner)
	if owner == nil || !shipment.NamesLoad(&stored[0].Document) {
		return current, nil
	}
	ref := dedup.Ref{Partner: c.Partner, ID: c.MessageID}
	keys, err := dedup.Load(ctx, tx.Conn, []dedup.Ref{ref})
	if err != nil {
		return nil, err
	}
	d, err := originals.Document(ctx, keys[ref], c.MessageIndex, c.MessageSHA256, owner)
	if err != nil || d == nil {
		return current, err
	}
	return append(current, shipment.Loads(shipment.Keys(d))...), nil
}
