package purge

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/documents"
)

// purgeStoredKeys is step 4. It deletes the expired stored keys, which package dedup and the reports call guards.
func (r *run) purgeStoredKeys(ctx context.Context) error {
	return r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
		list, err := dedup.TakeGuards(ctx, tx, r.rules.today(), r.batchSize())
		if err != nil || len(list) == 0 {
			return false, err
		}
		byDocuments, err := r.keptByDocuments(ctx, tx, list)
		if err != nil {
			return false, err
		}
		reviewed, err := r.storedKeysInReview(ctx, tx, list)
		if err != nil {
			return false, err
		}
		var expired, keep []lineage.Ref
		var days []time.Time
		for i := range list {
			g := &list[i]
			// Step 2 has run, so a deduplication key that still exists is being kept.
			reason, recheck := r.rules.keepStoredKey(g, reviewed[g.Ref], byDocuments[g.Ref],
				func(*dedup.Due) bool { return false })
			if reason == "" {
				expired = append(expired, g.Ref)
				t.add(g.Partner, "guards", "", pgpartition.Has{Rows: 1, Bytes: g.Bytes})
				continue
			}
			t.add(g.Partner, "guards", reason, pgpartition.Has{Rows: 1})
			keep, days = append(keep, g.Ref), append(days, recheck)
		}
		if err := dedup.GuardsOn(ctx, tx, keep, days); err != nil {
			return false, err
		}
		return true, dedup.DeleteGuards(ctx, tx, expired)
	})
}

// never is the purge date of a stored key whose document is kept indefinitely. Step 1 brings it forward when the partner's
// periods change.
var never = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// keptByDocuments returns, for each stored key with a document that outlasts this run, why and until when the last of its
// documents is kept.
func (r *run) keptByDocuments(ctx context.Context, q pgpartition.Querier, list []dedup.DueGuard) (map[lineage.Ref]keeping, error) {
	keyOf := map[uuid.UUID]lineage.Ref{}
	var refs documents.Refs
	for i := range list {
		for _, id := range list[i].IDs {
			keyOf[id] = list[i].Ref
			refs = append(refs, documents.Ref{Partner: list[i].Partner, ID: id})
		}
	}
	stored, err := documents.StillStored(ctx, q, refs)
	if err != nil {
		return nil, err
	}
	kept := map[lineage.Ref]keeping{}
	keep := func(d documents.Due, k keeping) {
		if k.recheck.IsZero() {
			k.recheck = never
		}
		if key := keyOf[d.ID]; k.recheck.After(kept[key].recheck) {
			kept[key] = k
		}
	}
	var expired []documents.Due
	for _, d := range stored {
		if reason, recheck := r.rules.keepDocument(d.Partner, d.Class, d.Received, dedup.Kept{}, false); reason != "" {
			keep(d, keeping{reason, recheck})
		} else {
			expired = append(expired, d)
		}
	}
	if len(expired) == 0 {
		return kept, nil
	}
	results, err := r.keepDocuments(ctx, q, expired, false)
	for i, k := range results {
		switch {
		case k.reason != "":
			keep(expired[i], k)
		case !r.preview: // step 3 has skipped the document, because it was locked or not yet due
			keep(expired[i], keeping{InForce, r.rules.today()})
		}
	}
	return kept, err
}

// storedKeysInReview returns the stored keys that have a document with an open drift.
func (r *run) storedKeysInReview(ctx context.Context, q pgpartition.Querier, list []dedup.DueGuard) (map[lineage.Ref]bool, error) {
	of := map[string][]*dedup.DueGuard{}
	for i := range list {
		of[list[i].Partner] = append(of[list[i].Partner], &list[i])
	}
	found := map[lineage.Ref]bool{}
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
					found[g.Ref] = true
				}
			}
		}
	}
	return found, nil
}
