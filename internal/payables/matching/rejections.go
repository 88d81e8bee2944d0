package matching

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

// QueueRejection notes that an invoice has been rejected, or that its rejection has been overturned, so that its orders are
// compared again. The note is a row of match_reference, which is purged with the invoice.
func QueueRejection(writes *pgx.Batch, invoice documents.Ref) {
	// The update locks an earlier note until the decision is visible.
	writes.Queue(`
		insert into match_reference (partner_id, document_id, class, number) values ($1, $2, 'rejection', '')
		on conflict (partner_id, class, number, document_id) do update set number = ''`, invoice.Partner, invoice.ID)
}

// followRejections takes the notes of QueueRejection.
func (m *Matcher) followRejections(ctx context.Context, guard *projection.Guard) error {
	invoices, err := pgrows.All(ctx, m.Pool, scanRef, `
		select partner_id, document_id from match_reference
		where class <> 'order' and class || '' = 'rejection' and `+pgrows.Seek("number", "''"))
	var docs []projection.Document
	for _, r := range invoices {
		if m.Partner(r.Partner) != nil && !m.isOff(r.Partner) && !guard.IsSetAside(r.ID) {
			docs = append(docs, projection.Document{Subject: projection.Received, Partner: r.Partner, ID: r.ID})
		}
	}
	for chunk := range slices.Chunk(docs, headersAtOnce) {
		if err == nil {
			err = guard.Each(ctx, chunk, func(ctx context.Context, docs []projection.Document) error {
				return m.transact(ctx, func(b *batch) error { return b.compareAgain(ctx, refsOfDocuments(docs...)) })
			})
		}
	}
	if err != nil {
		return fmt.Errorf("compare the orders of rejected invoices: %w", err)
	}
	return nil
}

// CompareNow compares the orders of invoices without waiting for their events, and may be called while Pass runs. It does
// nothing and reports false while earlier documents are being indexed.
func (m *Matcher) CompareNow(ctx context.Context, invoices documents.Refs) (bool, error) {
	owners, _ := invoices.Arrays()
	ordering, err := m.inScope(ctx, owners)
	if err != nil || len(ordering) == 0 {
		return err == nil, err
	}
	colleagues := m.colleagues(ordering)
	if backlog, err := m.readBacklog(ctx, colleagues); err != nil || len(backlog) > 0 {
		return false, err
	}
	if behind, err := m.isBehindSwitch(ctx, colleagues); err != nil || behind {
		return false, err
	}
	invoices = slices.DeleteFunc(slices.Clone(invoices), func(r documents.Ref) bool { return !slices.Contains(ordering, r.Partner) })
	err = m.transact(ctx, func(b *batch) error { return b.compareAgain(ctx, invoices) })
	return err == nil, err
}

func (b *batch) compareAgain(ctx context.Context, invoices documents.Refs) error {
	var organisations []string
	var writes pgx.Batch
	for _, r := range invoices {
		b.reviewed[r.ID] = true
		organisations = append(organisations, b.dir.organisation(r.Partner))
		writes.Queue(`delete from match_reference where partner_id = $1 and class = 'rejection' and number = '' and document_id = $2`,
			r.Partner, r.ID)
	}
	if err := b.lock(ctx, organisations...); err != nil {
		return err
	}
	if err := b.send(ctx, &writes); err != nil {
		return err
	}
	if err := b.indexReceived(ctx, invoices); err != nil {
		return err
	}
	return b.compare(ctx)
}
