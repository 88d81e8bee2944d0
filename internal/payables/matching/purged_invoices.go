package matching

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// RememberInvoices records the unknown orders of the invoices that tx is about to purge. It precedes Forget.
func RememberInvoices(ctx context.Context, tx pgx.Tx, refs documents.Refs) error {
	invoices, err := refs.Load(ctx, tx, documents.Columns)
	invoices = slices.DeleteFunc(invoices, func(d documents.Stored) bool { return !d.Live })
	if err != nil || len(invoices) == 0 {
		return err
	}
	verdicts, err := Verdicts(ctx, tx, invoices)
	if err != nil {
		return err
	}
	var owners, numbers, dates []string
	var ids []uuid.UUID
	for i := range invoices {
		d := &invoices[i]
		for _, number := range verdicts[d.ID].unknown {
			owners = append(owners, d.Partner)
			ids = append(ids, d.ID)
			numbers = append(numbers, storedNumber(number))
			dates = append(dates, d.IssueDate)
		}
	}
	if _, err := tx.Exec(ctx, `
		insert into match_purged (class, seller, partner_id, document_id, number, issue_date)
		select 'invoice', '{}', * from unnest($1::text[], $2::uuid[], $3::text[], $4::text[]) on conflict do nothing`,
		owners, ids, numbers, dates); err != nil {
		return fmt.Errorf("record the orders of purged invoices: %w", err)
	}
	return nil
}

// findPurgedInvoices marks the orders that were billed by an invoice that was purged before they arrived. An order of a
// later date has only reused the number.
func (b *batch) findPurgedInvoices(ctx context.Context, list []*comparison) error {
	var keys, owners []string
	var ids []uuid.UUID
	for _, c := range list {
		keys = append(keys, c.key)
		owners = append(owners, c.orders[0].partner)
		ids = append(ids, c.orders[0].id)
	}
	var i int
	var cited orderNumber
	return pgrows.Each(ctx, b.tx, []any{&i, &cited.Partner, &cited.Number}, func() {
		if c := list[i]; b.dir.keyOf(cited) == c.orderKey && c.orders[0].isCitedAs(cited.Number) {
			c.options.Purged = true
		}
	}, `
		select place - 1, p.partner_id, p.number
		from unnest($1::text[], $2::text[], $3::uuid[]) with ordinality as k (key, partner, id, place) cross join lateral (
			select partner_id, number, issue_date from match_purged where class = 'invoice' and `+pgrows.Seek(keyColumn, "key")+`) as p
		where p.issue_date = '' or p.issue_date >= (
			select coalesce(summary ->> 'issue_date', '') from match_document
			where partner_id = partner and `+pgrows.Seek("document_id", "id")+`)`, keys, owners, ids)
}
