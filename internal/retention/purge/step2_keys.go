package purge

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/outbox"
)

// purgeKeys is step 2. It reports the expired keys that have a hold, and deletes the others.
func (r *run) purgeKeys(ctx context.Context) error {
	held, err := dedup.HeldDue(ctx, r.Pool, r.rules.today())
	if err != nil {
		return err
	}
	if err := r.inTransaction(ctx, func(tx pgx.Tx, t tally) error {
		for _, h := range held {
			t.add(h.Partner, "keys", dedup.HeldFor(h.Hold), pgpartition.Has{Rows: h.Rows})
		}
		return nil
	}); err != nil && err != errRulesChanged {
		return err
	}
	return r.purgeKeysExcept(ctx, nil)
}

// purgeKeysExcept deletes the expired keys of all partners except the given ones. A key that must be kept gets a later
// purge date, so that the next batch does not return it again.
func (r *run) purgeKeysExcept(ctx context.Context, except []string) error {
	return r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
		list, err := dedup.TakeDue(ctx, tx, r.rules.today(), except, r.batchSize())
		if err != nil || len(list) == 0 {
			return false, err
		}
		expired, keep, days, err := r.classifyKeys(ctx, tx, list, t)
		if err != nil {
			return false, err
		}
		if err := dedup.PurgeOn(ctx, tx, keep, days); err != nil {
			return false, err
		}
		return true, r.deleteKeys(ctx, tx, expired, t)
	})
}

// classifyKeys divides due keys into those to delete and those to keep, with a new purge date for each kept key. It
// counts the kept keys in t.
func (r *run) classifyKeys(ctx context.Context, q pgpartition.Querier, list []dedup.Due, t tally) (expired, keep []dedup.Ref, days []time.Time, err error) {
	var candidates []outbox.Key
	for i := range list {
		reason, recheck := r.rules.keepKey(&list[i])
		if reason == "" {
			candidates = append(candidates, outbox.Key(list[i].Ref))
			continue
		}
		t.add(list[i].Partner, "keys", reason, pgpartition.Has{Rows: 1})
		keep, days = append(keep, list[i].Ref), append(days, recheck)
	}
	if len(candidates) == 0 {
		return nil, keep, days, nil
	}
	undelivered, err := r.undeliveredKeys(ctx, q, candidates)
	if err != nil {
		return nil, nil, nil, err
	}
	for _, k := range candidates {
		if reason := undelivered[k]; reason != "" {
			t.add(k.Partner, "keys", reason, pgpartition.Has{Rows: 1})
			keep, days = append(keep, dedup.Ref(k)), append(days, r.rules.recheck(k.Partner))
			continue
		}
		expired = append(expired, dedup.Ref(k))
	}
	return expired, keep, days, nil
}

func (r *run) deleteKeys(ctx context.Context, tx pgx.Tx, refs []dedup.Ref, t tally) error {
	if len(refs) == 0 {
		return nil
	}
	if err := r.deleteAcknowledgements(ctx, tx, refs, t); err != nil {
		return err
	}
	has, err := dedup.DeleteKeys(ctx, tx, refs)
	t.addDeleted(has)
	return err
}

// deleteAcknowledgements deletes the acknowledgement records of the given keys. A preview only counts them.
func (r *run) deleteAcknowledgements(ctx context.Context, q pgpartition.Querier, refs []dedup.Ref, t tally) error {
	var keys []outbox.Key
	for _, ref := range refs {
		keys = append(keys, outbox.Key(ref))
	}
	acks, answers, err := outbox.ForgetAcknowledgements(ctx, q, keys, r.preview)
	if err != nil {
		return err
	}
	for partner, h := range acks {
		t.add(partner, "sent_acknowledgements", "", h)
	}
	for partner, h := range answers {
		t.add(partner, "answers", "", h)
	}
	return nil
}

// purgeOrphanAcknowledgements deletes acknowledgement records that have no deduplication key, for example because the
// interchange was rejected. They are kept as long as a key would be.
func (r *run) purgeOrphanAcknowledgements(ctx context.Context) error {
	due, err := r.findDue(ctx, r.withOldAcknowledgements)
	if err != nil {
		return err
	}
	for _, partner := range due {
		after := uuid.Nil
		if err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (more bool, err error) {
			var next uuid.UUID
			next, more, err = r.purgeOrphanPage(ctx, tx, t, partner, after, r.batchSize())
			r.onCommit = func() { after = next }
			return more, err
		}); err != nil {
			return err
		}
	}
	return nil
}

// orphanCutoff returns the time before which a partner's acknowledgement records without a key have expired. It is the zero
// time under a legal hold.
func (r rules) orphanCutoff(partner string) time.Time {
	periods := r.Partners[partner].InForce
	if periods.LegalHold {
		return time.Time{}
	}
	return r.Now.Add(-max(periods.DedupWindow, periods.Acknowledgements) - 24*time.Hour)
}

// purgeOrphanPage handles one page of a partner's acknowledgement records, and returns the cursor for the next.
func (r *run) purgeOrphanPage(ctx context.Context, q pgpartition.Querier, t tally, partner string, after uuid.UUID, limit int) (last uuid.UUID, more bool, err error) {
	list, err := outbox.OldAcknowledgements(ctx, q, partner, r.rules.orphanCutoff(partner), after, limit)
	if err != nil || len(list) == 0 {
		return after, false, err
	}
	refs := make([]dedup.Ref, len(list))
	for i, s := range list {
		refs[i] = dedup.Ref{Partner: partner, ID: s.MessageID}
	}
	known, err := dedup.Known(ctx, q, refs)
	if err != nil {
		return after, false, err
	}
	var expired []uuid.UUID
	for i, s := range list {
		if !known[refs[i]] {
			expired = append(expired, s.Event)
		}
	}
	if len(expired) > 0 {
		acks, answers, err := outbox.ForgetSent(ctx, q, partner, expired, r.preview)
		if err != nil {
			return after, false, err
		}
		t.add(partner, "sent_acknowledgements", "", acks)
		t.add(partner, "answers", "", answers)
	}
	return list[len(list)-1].Event, true, nil
}
