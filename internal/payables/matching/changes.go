package matching

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// queueChanges notes that the verdicts of received invoices may have changed.
func queueChanges(writes *pgx.Batch, invoices documents.Refs) {
	if len(invoices) > 0 {
		owners, ids := invoices.Arrays()
		writes.Queue(`
			insert into match_change (partner_id, document_id, xid)
			select unnest($1::text[]), unnest($2::uuid[]), pg_current_xact_id() on conflict do nothing`, owners, ids)
	}
}

// TakeChanges removes up to limit entries for each partner from the queue of received invoices whose verdict may have
// changed. It returns the invoices, and whether more may be waiting. The entries return if tx rolls back. The queue has one
// consumer, which reads the verdicts after this call.
func TakeChanges(ctx context.Context, tx pgx.Tx, partners []string, limit int) (refs documents.Refs, more bool, err error) {
	refs, err = pgrows.All(ctx, tx, scanRef, `
		delete from match_change where ctid = any(array(
			select c.ctid from unnest($1::text[]) as partner cross join lateral (
				select ctid from match_change where partner_id = partner order by document_id limit $2 for update skip locked) as c))
		returning partner_id, document_id`, partners, limit)
	if err != nil {
		return nil, false, fmt.Errorf("take the changed verdicts: %w", err)
	}
	taken := map[string]int{}
	for _, r := range refs {
		taken[r.Partner]++
		more = more || taken[r.Partner] == limit
	}
	return refs.Distinct(), more, nil
}

// PartnersWithChanges returns the partners for which TakeChanges has entries. It reads one index entry for each.
func PartnersWithChanges(ctx context.Context, q pgrows.Querier) ([]string, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		with recursive changed (id) as (
			select min(partner_id) from match_change
			union all
			select (select min(partner_id) from match_change where partner_id > c.id) from changed c where c.id is not null)
		select id from changed where id is not null`)
	if err != nil {
		return nil, fmt.Errorf("find the partners with changed verdicts: %w", err)
	}
	return list, nil
}
