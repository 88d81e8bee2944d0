package payables

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/payables/respond"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/paymentchecks"
)

// openWork returns the reason to keep each document that awaits a payment decision, a hand-over or a response.
func openWork(ctx context.Context, q pgpartition.Querier, refs documents.Refs, lock bool) (map[uuid.UUID]string, error) {
	owners, _ := refs.Arrays()
	off, err := paymentchecks.OffAmong(ctx, q, owners...)
	if err != nil {
		return nil, err
	}
	refs = slices.DeleteFunc(slices.Clone(refs), func(r documents.Ref) bool { return off[r.Partner] })
	undecided, err := payment.Undecided(ctx, q, refs, lock) // first, because a release starts the other two
	if err != nil {
		return nil, err
	}
	owners, ids := refs.Arrays()
	handovers, err := erp.Unfinished(ctx, q, ids)
	if err != nil {
		return nil, err
	}
	responses, err := respond.Unsent(ctx, q, owners, ids)
	if err != nil {
		return nil, err
	}
	reasons := map[uuid.UUID]string{}
	for _, id := range append(handovers, responses...) {
		reasons[id] = "undelivered_effect"
	}
	for _, id := range undecided {
		reasons[id] = "undecided_invoice"
	}
	return reasons, nil
}

// forgetDocuments reduces the data about the documents to the records that later invoices need.
func forgetDocuments(ctx context.Context, tx pgx.Tx, expired []documents.Due) error {
	ids := map[string][]uuid.UUID{}
	for _, d := range expired {
		ids[d.Partner] = append(ids[d.Partner], d.ID)
	}
	off, err := paymentchecks.OffAmong(ctx, tx, slices.Collect(maps.Keys(ids))...)
	if err != nil {
		return err
	}
	byClass := map[string]documents.Refs{}
	var all, unchecked documents.Refs
	for _, d := range expired {
		ref := documents.Ref{Partner: d.Partner, ID: d.ID}
		all = append(all, ref)
		if off[d.Partner] {
			unchecked = append(unchecked, ref)
		} else {
			byClass[d.Class] = append(byClass[d.Class], ref)
		}
	}
	headers, err := unchecked.Load(ctx, tx, documents.Columns)
	if err != nil {
		return err
	}
	if err := tx.SendBatch(ctx, notePurged(headers)).Close(); err != nil {
		return fmt.Errorf("note the purge of unchecked documents: %w", err)
	}
	if err := matching.RememberInvoices(ctx, tx, byClass[model.ClassInvoice]); err != nil {
		return err
	}
	for _, partner := range slices.Sorted(maps.Keys(ids)) {
		if err := matching.Forget(ctx, tx, partner, ids[partner]); err != nil {
			return err
		}
		if err := respond.Forget(ctx, tx, partner, ids[partner]); err != nil {
			return err
		}
		if err := erp.Forget(ctx, tx, partner, ids[partner]); err != nil {
			return err
		}
	}
	if err := matching.RememberAdvices(ctx, tx, byClass[model.ClassDespatch]); err != nil {
		return err
	}
	return payment.Forget(ctx, tx, all, off)
}

// notePurged returns the statements that note the last day of each class among documents that leave no record, because
// payment checks are off. Once they are on, an invoice that reaches back to that day is blocked.
func notePurged(gone []documents.Stored) *pgx.Batch {
	type key struct{ partner, class string }
	last := map[key]string{}
	today := time.Now().UTC().Format(time.DateOnly)
	for i := range gone {
		d := &gone[i]
		if !d.Test && (d.Class == model.ClassInvoice || d.Class == model.ClassDespatch || d.Class == model.ClassOrder) {
			k := key{d.Partner, d.Class}
			last[k] = max(last[k], d.PostedAt().UTC().Format(time.DateOnly), min(d.IssueDate, today))
		}
	}
	var b pgx.Batch
	for k, day := range last {
		b.Queue(paymentchecks.NotePurged(`$1`, `$2::text`, `$3::text`), k.partner, k.class, day)
	}
	return &b
}

// forgetSent is forgetDocuments for a partner's outbound messages.
func forgetSent(ctx context.Context, tx pgpartition.Querier, partner string, messages []uuid.UUID) error {
	if _, err := tx.Exec(ctx, paymentchecks.NotePurged(`$1`, `'order'`, `(
		select to_char(max(m.created_at) at time zone 'UTC', 'YYYY-MM-DD') from outbound_message m
		where m.partner_id = $1 and m.outbound_id = any ($2) and m.class in ('order', ''))`), partner, messages); err != nil {
		return fmt.Errorf("note the purge of unchecked orders: %w", err)
	}
	return matching.ForgetSent(ctx, tx, partner, messages)
}
