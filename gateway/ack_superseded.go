package gateway

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/outbox"
)

// isCorrected reports whether another payload of k has corrected, completed or replaced v. A drift and a reused
// reference leave the original valid.
func isCorrected(k *dedup.Key, v *dedup.Variant) bool {
	corrected := unfinished(v) && v.Epoch == k.Epoch && v != k.Current()
	return corrected || v.State == dedup.Superseded
}

// AcknowledgementSuperseded reports whether it is too late to queue the stored acknowledgement of v, because it would
// contradict that of a correction. A 997 or 999 does not if the correction's names other groups. stored returns the
// stored acknowledgement of a payload of k, or nil.
func AcknowledgementSuperseded(k *dedup.Key, v *dedup.Variant, stored func(*dedup.Variant) *FunctionalAcknowledgement) bool {
	if !isCorrected(k, v) {
		return false
	}
	if v.State == dedup.Superseded {
		return true
	}
	own, _ := stored(v).namedGroups()
	newer, _ := stored(k.Current()).namedGroups()
	return len(own) == 0 || len(newer) == 0 || slices.ContainsFunc(own, func(group string) bool {
		_, named := slices.BinarySearch(newer, group)
		return named
	})
}

// Corrected applies AcknowledgementSuperseded to a queued acknowledgement. It is meant for outbox.Target.Corrected.
func (g *Gateway) Corrected(ctx context.Context, a outbox.QueuedAcknowledgement, later []outbox.QueuedAcknowledgement) (bool, error) {
	ref := dedup.Ref{Partner: a.Partner, ID: a.MessageID}
	keys, err := dedup.Load(ctx, g.Pool, []dedup.Ref{ref})
	k := keys[ref]
	if err != nil || k == nil {
		return false, err
	}
	queued := map[[32]byte]*FunctionalAcknowledgement{}
	for _, each := range append(slices.Clip(later), a) {
		queued[[32]byte(each.SHA256)] = &FunctionalAcknowledgement{Type: each.Body.Type, Content: each.Body.Content, Base64: each.Body.Base64}
	}
	v := k.Find([32]byte(a.SHA256))
	return v != nil && AcknowledgementSuperseded(k, v, func(v *dedup.Variant) *FunctionalAcknowledgement { return queued[v.SHA256] }), nil
}

// isFirstUnderKey reports whether r created its key, which therefore has no earlier acknowledgement.
func (r *result) isFirstUnderKey() bool { return r.row.is(ruleFirst) }

// queueSupersessions withdraws the acknowledgements that the new ones in results make out of date: the earlier ones for
// the same payload, and those of the payloads that it corrects, if it answers all their subjects. Call it after the
// events have been queued, because one delivery can contain both an interchange and its correction.
func queueSupersessions(b *pgx.Batch, results []*result, events []outbox.Event) {
	for _, r := range results {
		if r.functional == nil || r.isFirstUnderKey() {
			continue
		}
		digest := r.p.ic.PayloadSHA256
		var corrected [][]byte
		var current []uuid.UUID
		corrects := r.row.Effect.works() && r.variant == r.key.Current()
		for _, v := range r.key.Variants {
			if corrects && isCorrected(r.key, v) {
				corrected = append(corrected, v.SHA256[:])
			}
		}
		for _, e := range events {
			if a := e.Acknowledges; a != nil && e.Partner == r.key.Partner && a.MessageID == r.key.ID && a.SHA256 == digest {
				current = append(current, e.ID)
			}
		}
		outbox.QueueSupersede(b, outbox.Key{Partner: r.key.Partner, ID: r.key.ID}, digest[:], acknowledgedSubjects(r.p.ic), corrected, current)
	}
}
