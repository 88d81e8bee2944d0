package payment

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/platform/paymentchecks"
	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/outbox"
)

// This file makes the invoices of earlier releases count.

// indexBacklog stores a page of the bills that the claimed organisations lack, and reports whether there may be more.
// Until there are none, their new invoices stay pending. An earlier release that is still running adds to the backlog.
func (b *batch) indexBacklog(ctx context.Context) (more bool, err error) {
	locked := map[string]bool{}
	for _, id := range b.claimed {
		locked[b.partners[id].Organisation] = true
	}
	var ids []string
	for id, p := range b.partners {
		if locked[p.Organisation] {
			ids = append(ids, id)
		}
	}
	var decided, cursors documents.Refs
	var r documents.Ref
	var isCursor bool
	add := func() {
		if isCursor {
			cursors = append(cursors, r)
		} else {
			decided = append(decided, r)
		}
	}
	// The order makes the planner use the partial index.
	if err := pgrows.Each(ctx, b.tx, []any{&r.Partner, &r.ID, &isCursor}, add, `
		(select partner_id, document_id, false from payment
			where has_bill is null and status <> 'pending' and partner_id || '' = any ($1) order by partner_id limit $2)
		union all
		(select partner_id, document_id, true from payment_bill_backlog where partner_id || '' = any ($1) limit 100)`,
		ids, pageInvoices); err != nil {
		return false, fmt.Errorf("find the invoices of earlier releases: %w", err)
	}
	if len(decided) > 0 {
		n, err := b.indexPage(ctx, decided)
		return n < len(decided) || n == pageInvoices || len(cursors) > 0, err
	}
	for i, indexed := 0, 0; i < len(cursors) && indexed < pageInvoices; i++ {
		n, err := b.indexAfter(ctx, cursors[i])
		if err != nil {
			return false, err
		}
		indexed += n
	}
	return len(cursors) > 0, nil
}

// indexAfter indexes the next page of a partner's invoices, moves its cursor, and returns their number.
func (b *batch) indexAfter(ctx context.Context, cursor documents.Ref) (int, error) {
	refs, err := documents.InvoicesAfter(ctx, b.tx, cursor, pageInvoices)
	if err != nil {
		return 0, err
	}
	n, err := b.indexPage(ctx, refs)
	if err != nil {
		return 0, err
	}
	if n == len(refs) && n < pageInvoices {
		_, err = b.tx.Exec(ctx, `delete from payment_bill_backlog where partner_id = $1`, cursor.Partner)
	} else {
		_, err = b.tx.Exec(ctx, `update payment_bill_backlog set document_id = $2 where partner_id = $1`, cursor.Partner, refs[n-1].ID)
	}
	if err != nil {
		return 0, fmt.Errorf("move the cursor of earlier invoices: %w", err)
	}
	return n, nil
}

// indexPage stores the bills of as many invoices as fit into memory, and returns their number.
func (b *batch) indexPage(ctx context.Context, refs documents.Refs) (int, error) {
	n, err := refs.HeadersThatFit(ctx, b.tx, pageMemory)
	if err != nil {
		return 0, err
	}
	stored, err := refs[:n].Load(ctx, b.tx, documents.WithDetail)
	if err != nil {
		return 0, err
	}
	invoices := map[uuid.UUID]*documents.Stored{}
	for i := range stored {
		if d := &stored[i]; Assessed(d) {
			invoices[d.ID] = d
		}
	}
	_, ids := refs[:n].Arrays()
	statuses, err := pgrows.All(ctx, b.tx, scan, `
		update payment set has_bill = true where document_id = any ($1) and has_bill is null returning `+paymentColumns, ids)
	if err != nil {
		return 0, fmt.Errorf("mark the invoices of earlier releases: %w", err)
	}
	if err := b.inheritAssignments(ctx, stored); err != nil {
		return 0, err
	}
	return n, storedBills{}.index(ctx, b.tx, b.comparisons, b.partners, invoices, statuses)
}

// adoptCancelled gives a status to those of the ended invoices that are unchecked or older than payment statuses, and
// have been cancelled. They may have been paid, so they enter the work queue.
func (b *batch) adoptCancelled(ctx context.Context, writes *pgx.Batch, ended documents.Refs) error {
	if len(ended) == 0 {
		return nil
	}
	began, _, err := readStart(ctx, b.tx)
	if err != nil || began.IsZero() && !slices.ContainsFunc(ended, func(r documents.Ref) bool {
		return !b.partners[r.Partner].PaymentChecksSince.IsZero()
	}) {
		return err
	}
	invoices, err := ended.Load(ctx, b.tx, documents.Columns)
	var adopted []*Payment
	for _, d := range invoices {
		unchecked := d.ReceivedAt.Before(began) || precedesChecks(b.partners[d.Partner], d.ReceivedAt)
		if d.CancelledBy != nil && unchecked && Assessed(&d) {
			x := pendingFor(&d)
			x.WasReleased = true
			adopted = append(adopted, x)
		}
	}
	if adopted != nil {
		writes.Queue(paymentchecks.Known)
	}
	queueInserts(writes, adopted, map[uuid.UUID]outbox.Place{})
	return err
}
