package outbound

import (
	"cmp"
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/search"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// searchedText is the searchable text in the expression of the index outbound_document_terms.
const searchedText = `search_text(header ->> 'number', header #>> '{totals,payable}', header #>> '{totals,tax_inclusive}',
	coalesce(header #>> '{totals,tax_exclusive}', header #>> '{totals,lines}'))`

// latestSearched is the number of latest messages that Find reads directly if the index has too many candidates.
const latestSearched = 2000

// Find returns the IDs of the partners' messages that have a document that matches t, and are older than the message
// before unless that is zero. The gap says whether other matches may have been passed over.
func (s *Store) Find(ctx context.Context, partners []string, t search.Term, before uuid.UUID) (ids []uuid.UUID, gap search.Gap, err error) {
	if t.Empty() {
		return nil, gap, nil
	}
	const documents = `select partner_id, outbound_id, ` + searchedText + ` as searched from outbound_document`
	q := pgbulk.Search{Args: []any{partners, cmp.Or(before, uuid.Max), search.MaxCandidates, latestSearched}}
	sql := `
		with candidates as materialized (` + t.Candidates(&q, documents, searchedText, partners) + `),
		gap as materialized (select count(*) >= $3::int as crowded from candidates),
		latest as materialized (
			select d.* from (
				select partner_id, outbound_id from outbound_message where (table gap) and outbound_id < $2
				order by outbound_id desc limit $4) as m,
			lateral (` + documents + ` where partner_id = m.partner_id and outbound_id = m.outbound_id offset 0) as d limit $3::int)
		select crowded, array(
			select distinct outbound_id from (table candidates union all table latest) as x
			where outbound_id < $2 and array_position($1::text[], partner_id) is not null and ` + t.Condition(&q, `searched`) + `)
		from gap`
	if _, err := pgbulk.PageWithBitmaps(ctx, s.Pool, sql, q.Args, func(row pgx.CollectableRow) (any, error) {
		return nil, row.Scan(&gap.Crowded, &ids)
	}); err != nil {
		return nil, gap, fmt.Errorf("find outbound messages by part of a number or by amount: %w", err)
	}
	return ids, gap, nil
}
