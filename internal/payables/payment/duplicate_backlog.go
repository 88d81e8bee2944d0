package payment

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/paymentchecks"
)

// This file makes the invoices of earlier releases count.

// BacklogJob is the name under which the invoices of the backlog are set aside.
const BacklogJob = "payment_backlog"

// lacksBill is the condition that an earlier release has decided a status. Queries order by partner_id, which makes the
// planner use the partial index.
const lacksBill = `has_bill is null and status <> 'pending'`

// awaitBacklogs gives up the partners whose organisation lacks bills. Their new invoices stay pending, because any of them
// may repeat an unread one. An earlier release that is still running adds to the backlog.
func (b *batch) awaitBacklogs(ctx context.Context) error {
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
	behind, err := pgrows.All(ctx, b.tx, pgx.RowTo[string], `
		with recursive behind (id) as ( -- reads one row of each partner, however long its backlog is
			(select partner_id from payment where `+lacksBill+` order by partner_id limit 1)
			union all
			select (select partner_id from payment where `+lacksBill+` and partner_id > id order by partner_id limit 1)
			from behind where id is not null)
		select id from behind where id = any ($1)
		union all
		select partner_id from payment_bill_backlog where partner_id || '' = any ($1)`, ids)
	if err != nil {
		return fmt.Errorf("find the invoices of earlier releases: %w", err)
	}
	for _, id := range behind {
		b.backlogged = append(b.backlogged, b.partners[id].Organisation)
	}
	b.claimed = slices.DeleteFunc(b.claimed, func(id string) bool { return slices.Contains(b.backlogged, b.partners[id].Organisation) })
	return nil
}

// indexBacklogs stores a page of the bills that each waiting organisation lacks, and reports whether it has made progress.
// An invoice that fails is set aside, and stays in the backlog.
func (p *pass) indexBacklogs(ctx context.Context) (advanced bool, failures error) {
	for _, organisation := range slices.Sorted(maps.Keys(p.backlogs)) {
		indexed, err := p.indexBacklog(ctx, organisation)
		advanced = advanced || indexed
		if errors.Is(err, errClaimed) {
			continue
		}
		if failures = errors.Join(failures, err); projection.IsEnvironmental(err) {
			break
		}
	}
	return advanced, failures
}

var errClaimed = errors.New("another gateway is working on the organisation")

func (p *pass) indexBacklog(ctx context.Context, organisation string) (advanced bool, err error) {
	guard, err := projection.NewGuard(ctx, p.Pool, BacklogJob)
	if err != nil {
		return false, err
	}
	ids := partnerIDs(maps.Values(p.partners), organisation)
	docs, err := pgrows.All(ctx, p.Pool, pgx.RowToStructByPos[projection.Document], `
		select $2::text, partner_id, document_id from payment
		where `+lacksBill+` and partner_id || '' = any ($1) and document_id <> all ($3) order by partner_id limit $4`,
		ids, projection.Received, guard.Skipped(), pageInvoices)
	if err != nil {
		return false, fmt.Errorf("find the invoices of earlier releases: %w", err)
	}
	for _, d := range guard.Due() {
		if slices.Contains(ids, d.Partner) {
			docs = append(docs, d)
		}
	}
	if len(docs) > 0 {
		err := guard.Each(ctx, docs, p.indexBills)
		return !projection.IsEnvironmental(err), err
	}
	cursors, err := pgrows.All(ctx, p.Pool, func(row pgx.CollectableRow) (r documents.Ref, err error) {
		err = row.Scan(&r.Partner, &r.ID)
		return r, err
	}, `select partner_id, document_id from payment_bill_backlog where partner_id || '' = any ($1)`, ids)
	if err != nil {
		return false, fmt.Errorf("read the cursors of earlier invoices: %w", err)
	}
	for i, total := 0, 0; i < len(cursors) && total < pageInvoices; i++ {
		refs, err := documents.InvoicesAfter(ctx, p.Pool, cursors[i], pageInvoices)
		if err != nil {
			return advanced, err
		}
		isLast := len(refs) < pageInvoices
		if n := slices.IndexFunc(refs, func(r documents.Ref) bool { return guard.IsSetAside(r.ID) }); n == 0 {
			continue
		} else if n > 0 {
			refs, isLast = refs[:n], false
		}
		if err := p.indexAfter(ctx, guard, cursors[i], refs, isLast); err != nil {
			_, setAside := errors.AsType[*projection.SetAsideError](err)
			return advanced || setAside, err
		}
		advanced = true
		total += len(refs)
	}
	return advanced, nil
}

// indexAfter indexes the invoices that follow a partner's cursor, and moves it if all of them succeed.
func (p *pass) indexAfter(ctx context.Context, guard *projection.Guard, cursor documents.Ref, refs documents.Refs, isLast bool) error {
	docs := make([]projection.Document, len(refs))
	for i, r := range refs {
		docs[i] = projection.Document{Subject: projection.Received, Partner: r.Partner, ID: r.ID}
	}
	err := guard.Each(ctx, docs, p.indexBills)
	if err != nil {
		return err
	}
	const unmoved = ` where partner_id = $1 and document_id = $2` // by another gateway, or by closeGaps
	if isLast {
		_, err = p.Pool.Exec(ctx, `delete from payment_bill_backlog`+unmoved, cursor.Partner, cursor.ID)
	} else {
		_, err = p.Pool.Exec(ctx, `update payment_bill_backlog set document_id = $3`+unmoved, cursor.Partner, cursor.ID, refs[len(refs)-1].ID)
	}
	if err != nil {
		return fmt.Errorf("move the cursor of earlier invoices: %w", err)
	}
	return nil
}

// indexBills stores the bills of invoices of one organisation.
func (p *pass) indexBills(ctx context.Context, docs []projection.Document) error {
	refs := make(documents.Refs, len(docs))
	for i, d := range docs {
		refs[i] = documents.Ref{Partner: d.Partner, ID: d.ID}
	}
	organisation := p.partners[docs[0].Partner].Organisation
	for len(refs) > 0 {
		var n int
		if err := matching.Transact(ctx, p.Pool, func(tx pgx.Tx, comparisons *matching.Comparisons) (err error) {
			var locked bool
			if err := tx.QueryRow(ctx, `select pg_try_advisory_xact_lock(`+lockKey+`)`, organisation).Scan(&locked); err != nil {
				return fmt.Errorf("lock the payments of organisation %s: %w", organisation, err)
			}
			if !locked {
				return projection.Environmental(errClaimed)
			}
			if err := projection.UseIndexes(ctx, tx); err != nil {
				return err
			}
			n, err = (&batch{pass: p, tx: tx, comparisons: comparisons}).indexPage(ctx, refs)
			return err
		}); err != nil {
			return err
		}
		refs = refs[n:]
		projection.Extend(ctx, 0)
	}
	return nil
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
	return n, storedBills{}.index(ctx, b.tx, b.comparisons, b.Recent, b.partners, invoices, statuses)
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
		unchecked := d.PostedAt().Before(began) || precedesChecks(b.partners[d.Partner], d.PostedAt())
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
