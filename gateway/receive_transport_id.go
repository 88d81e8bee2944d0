package gateway

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// lookUpFormerTransportID replaces the delivery's transport key with the first of its FormerTransportIDs that is stored.
//
// It needs no lock: this version never creates a former key other than the current one, so concurrent copies of a new
// message all keep TransportID.
func (g *Gateway) lookUpFormerTransportID(ctx context.Context, in *deliveryState) error {
	if len(in.FormerTransportIDs) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, pgtx.AcquireTimeout)
	defer cancel()
	refs, stored := in.formerTransportKeys(), map[dedup.Ref]*dedup.Key{}
	if err := g.query(ctx, func(b *pgx.Batch) { dedup.QueueKeys(b, refs, stored) }); err != nil {
		return fmt.Errorf("look up transport keys in the previous format: %w", err)
	}
	if i := slices.IndexFunc(refs, func(r dedup.Ref) bool { return stored[r] != nil }); i >= 0 && refs[i] != in.key {
		in.key, in.TransportID = refs[i], refs[i].ID
		in.hasFormerKey = true
	}
	return nil
}

// queueFormerTransportKeys does the same lookup for the members of a group that have skipped theirs, in one statement. It must
// precede the claims. Any key in the result is a conflict.
func queueFormerTransportKeys(b *pgx.Batch, plans []*plan) (stored map[dedup.Ref]*dedup.Key) {
	var refs []dedup.Ref
	for _, pl := range plans {
		if pl.in.assumedNew {
			refs = append(refs, pl.in.formerTransportKeys()...)
		}
	}
	stored = map[dedup.Ref]*dedup.Key{}
	dedup.QueueKeys(b, dedup.SortRefs(refs), stored)
	return stored
}

func (in *deliveryState) formerTransportKeys() (refs []dedup.Ref) {
	for _, id := range in.FormerTransportIDs {
		refs = append(refs, dedup.Ref{Partner: in.Partner.ID, ID: id})
	}
	return refs
}
