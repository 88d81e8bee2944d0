package purge

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/months"
)

// purgeStoredKeys is step 3. It deletes the expired stored keys, which package dedup and the reports call guards.
func (r *run) purgeStoredKeys(ctx context.Context) error {
	return r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
		list, err := dedup.TakeGuards(ctx, tx, r.rules.today(), r.batchSize())
		if err != nil || len(list) == 0 {
			return false, err
		}
		shipments, err := r.shipmentExpiries(ctx, tx, list)
		if err != nil {
			return false, err
		}
		reviewed, err := r.storedKeysInReview(ctx, tx, list)
		if err != nil {
			return false, err
		}
		var expired, keep []dedup.GuardRef
		var days []time.Time
		for i := range list {
			g := &list[i]
			// Step 2 has run, so a deduplication key that still exists is being kept.
			reason, recheck := r.rules.keepStoredKey(g, reviewed[g.GuardRef], shipments, func(*dedup.Due) bool { return false })
			if reason == "" {
				expired = append(expired, g.GuardRef)
				t.add(g.Partner, "guards", "", months.Has{Rows: 1, Bytes: g.Bytes})
				continue
			}
			t.add(g.Partner, "guards", reason, months.Has{Rows: 1})
			keep, days = append(keep, g.GuardRef), append(days, recheck)
		}
		if err := dedup.GuardsOn(ctx, tx, keep, days); err != nil {
			return false, err
		}
		return true, dedup.DeleteGuards(ctx, tx, expired)
	})
}

// shipmentPeriod covers the year in which documents.QueueShipmentCandidates finds a despatch advice.
const shipmentPeriod = 366 * 24 * time.Hour

// shipmentExpiries returns the last day on which each stored key of a live despatch advice is needed to recognise its
// shipment. An advice without its key is not compared with the partner's later ones.
func (r *run) shipmentExpiries(ctx context.Context, tx pgx.Tx, list []dedup.DueGuard) (map[dedup.GuardRef]time.Time, error) {
	keyOf := map[uuid.UUID]dedup.GuardRef{}
	ids := map[string][]uuid.UUID{}
	for i := range list {
		g := &list[i]
		if p := r.rules.Partners[g.Partner]; p == nil || storedKeyPeriod(p) >= shipmentPeriod {
			continue
		}
		ids[g.Partner] = append(ids[g.Partner], g.IDs...)
		for _, id := range g.IDs {
			keyOf[id] = g.GuardRef
		}
	}
	expiries := map[dedup.GuardRef]time.Time{}
	for partner, ids := range ids {
		period := shipmentPeriod
		if stored := r.rules.Partners[partner].InForce.Document(documents.ClassDespatch); stored > 0 {
			period = min(period, stored)
		}
		headers, err := documents.LoadHeaders(ctx, tx, partner, ids)
		if err != nil {
			return nil, err
		}
		for i := range headers {
			d := &headers[i]
			on := day(d.PostedAt().Add(period))
			if d.Class == documents.ClassDespatch && d.Live && on.After(expiries[keyOf[d.ID]]) {
				expiries[keyOf[d.ID]] = on
			}
		}
	}
	return expiries, nil
}

// storedKeysInReview returns the stored keys that have a document with an open drift.
func (r *run) storedKeysInReview(ctx context.Context, q months.Querier, list []dedup.DueGuard) (map[dedup.GuardRef]bool, error) {
	of := map[string][]*dedup.DueGuard{}
	for i := range list {
		of[list[i].Partner] = append(of[list[i].Partner], &list[i])
	}
	found := map[dedup.GuardRef]bool{}
	for partner, guards := range of {
		in, err := dedup.InReview(ctx, q, partner)
		if err != nil {
			return nil, err
		}
		if in.None() {
			continue
		}
		var ids []uuid.UUID
		for _, g := range guards {
			ids = append(ids, g.IDs...)
		}
		numbers, err := documents.NumbersOf(ctx, q, partner, ids)
		if err != nil {
			return nil, err
		}
		for _, g := range guards {
			for _, id := range g.IDs {
				if number, ok := numbers[id]; in.All || ok && in.Has(number) {
					found[g.GuardRef] = true
				}
			}
		}
	}
	return found, nil
}
