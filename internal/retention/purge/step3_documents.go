package purge

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/held"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/internal/projection/reporting"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// purgeDocuments is step 3. It deletes the expired documents, with their lines and packages.
func (r *run) purgeDocuments(ctx context.Context) error { return r.purgeDocumentsExcept(ctx, nil) }

// purgeDocumentsExcept deletes the expired documents of all partners except the given ones.
func (r *run) purgeDocumentsExcept(ctx context.Context, except []string) error {
	return r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
		list, err := documents.TakeDue(ctx, tx, r.rules.today(), except, r.batchSize())
		if err != nil || len(list) == 0 {
			return false, err
		}
		expired, keep, err := r.classifyDocuments(ctx, tx, list, t)
		if err != nil {
			return false, err
		}
		for partner, s := range keep {
			if err := documents.PurgeOn(ctx, tx, partner, s.ids, s.days); err != nil {
				return false, err
			}
		}
		if len(expired) == 0 {
			return true, nil
		}
		if err := r.Layer.Forget(ctx, tx, expired); err != nil {
			return false, err
		}
		owners, ids := refsOf(expired).Arrays()
		if err := outbox.ForgetInvoices(ctx, tx, owners, ids); err != nil {
			return false, err
		}
		has, err := documents.Goes(ctx, tx, expired, true)
		t.addDeleted(has)
		return true, err
	})
}

func refsOf(list []documents.Due) documents.Refs {
	refs := make(documents.Refs, len(list))
	for i, d := range list {
		refs[i] = documents.Ref{Partner: d.Partner, ID: d.ID}
	}
	return refs
}

// postponed lists a partner's kept documents with their new purge dates. A nil date means never.
type postponed struct {
	ids  []uuid.UUID
	days []*time.Time
}

// classifyDocuments divides due documents into those to delete and those to keep, and counts the latter in t.
func (r *run) classifyDocuments(ctx context.Context, q pgpartition.Querier, list []documents.Due, t tally) (expired []documents.Due, keep map[string]*postponed, err error) {
	results, err := r.keepDocuments(ctx, q, list, !r.preview)
	if err != nil {
		return nil, nil, err
	}
	keep = map[string]*postponed{}
	for i, d := range list {
		k := results[i]
		if k.reason == "" {
			expired = append(expired, d)
			continue
		}
		t.add(d.Partner, "documents", k.reason, pgpartition.Has{Rows: 1})
		s := keep[d.Partner]
		if s == nil {
			s = &postponed{}
			keep[d.Partner] = s
		}
		day := &k.recheck
		if k.recheck.IsZero() {
			day = nil
		}
		s.ids, s.days = append(s.ids, d.ID), append(s.days, day)
	}
	return expired, keep, nil
}

// keepDocuments applies keepDocument to each document, and also keeps those that unfinished work needs. If lock is set,
// it locks the records of that work.
func (r *run) keepDocuments(ctx context.Context, q pgpartition.Querier, list []documents.Due, lock bool) ([]keeping, error) {
	refs := make([]dedup.Ref, len(list))
	ids := make([]uuid.UUID, len(list))
	for i, d := range list {
		refs[i], ids[i] = dedup.Ref{Partner: d.Partner, ID: d.MessageID}, d.ID
	}
	open, err := r.Layer.OpenWork(ctx, q, refsOf(list), lock)
	if err != nil {
		return nil, err
	}
	kept, err := dedup.KeptOf(ctx, q, refs)
	if err != nil {
		return nil, err
	}
	originals, err := dedup.OriginalsInReview(ctx, q, ids)
	if err != nil {
		return nil, err
	}
	awaited, err := r.undeliveredDocuments(ctx, q, list)
	if err != nil {
		return nil, err
	}
	reviewed := map[string]dedup.Reviewed{}
	results := make([]keeping, len(list))
	for i, d := range list {
		in, loaded := reviewed[d.Partner]
		if !loaded {
			if in, err = dedup.InReview(ctx, q, d.Partner); err != nil {
				return nil, err
			}
			reviewed[d.Partner] = in
		}
		compared := in.Has(d.Number) || slices.Contains(originals, d.ID)
		reason, recheck := r.rules.keepDocument(d.Partner, d.Class, d.Received, kept[refs[i]], compared)
		if reason == "" && open[d.ID] != "" {
			reason, recheck = open[d.ID], r.rules.recheck(d.Partner)
		}
		if why := awaited[documentItem(d)]; reason == "" && why != "" {
			reason, recheck = why, r.rules.recheck(d.Partner)
		}
		results[i] = keeping{reason, recheck}
	}
	return results, nil
}

// purgeDecisions deletes the recorded decisions that are older than their documents may be, because they name suppliers
// and amounts. Their key may be kept for longer, and forever if its control reference is reused.
func (r *run) purgeDecisions(ctx context.Context) error {
	expired := func(partner, class string, received *time.Time) bool {
		if received == nil {
			return !r.rules.legalHold(partner)
		}
		reason, _ := r.rules.keepDocument(partner, class, *received, dedup.Kept{}, false)
		return reason == ""
	}
	var after dedup.Ref
	return r.inBatches(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
		last, err := dedup.PurgeDocumentDecisions(ctx, tx, after, r.batchSize(), expired)
		r.onCommit = func() { after = last }
		return last != dedup.Ref{}, err
	})
}

// purgeDriftCopies deletes the drift contents that are too old for copy detection.
func (r *run) purgeDriftCopies(ctx context.Context) error {
	return r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
		has, err := dedup.ForgetCopies(ctx, tx, 10*r.batchSize())
		t.addDeleted(has)
		if err != nil || len(has) > 0 {
			return true, err
		}
		return r.limitDriftCopies(ctx, tx, t)
	})
}

// purgeGaps deletes the closed sequence gaps that are older than their partner's deliveries may be.
func (r *run) purgeGaps(ctx context.Context) error {
	return r.inBatches(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
		before := map[string]time.Time{}
		for id, p := range r.rules.Partners {
			if !p.InForce.LegalHold {
				before[id] = r.rules.Now.Add(-p.InForce.Deliveries)
			}
		}
		return false, baselines.PurgeGaps(ctx, tx, before)
	})
}

// purgeSetAside deletes the records of failed jobs whose subject has gone.
func (r *run) purgeSetAside(ctx context.Context) error { return projection.Forget(ctx, r.Pool) }

// purgeDescriptions deletes the descriptions of held messages whose payloads or keys have gone.
func (r *run) purgeDescriptions(ctx context.Context) error {
	due, err := r.findDue(ctx, held.WithObsolete)
	if err != nil {
		return err
	}
	for _, id := range due {
		if err := held.Forget(ctx, r.Pool, id); err != nil {
			return err
		}
	}
	return nil
}

// purgeFigures deletes the figures of the overview and the report that are older than their partner's invoices may be.
func (r *run) purgeFigures(ctx context.Context) error {
	due, err := r.findDue(ctx, r.withOldFigures)
	if err != nil {
		return err
	}
	for _, id := range due {
		if err := r.refreshRules(ctx); err != nil {
			return err
		}
		if err := reporting.Forget(ctx, r.Pool, id, r.rules.figureCutoff(id)); err != nil {
			return err
		}
	}
	if err := r.refreshRules(ctx); err != nil {
		return err
	}
	before := map[string]time.Time{}
	for id := range r.rules.Partners {
		if !r.rules.legalHold(id) {
			before[id] = r.rules.figureCutoff(id)
		}
	}
	return r.Layer.ExpireIndex(ctx, r.Pool, before)
}

// figureCutoff returns the zero time for a partner that is under legal hold or keeps its invoices forever.
func (r rules) figureCutoff(partner string) time.Time {
	periods := r.Partners[partner].InForce
	if periods.LegalHold || periods.Invoices == 0 {
		return time.Time{}
	}
	return day(r.Now.Add(-periods.Invoices))
}
