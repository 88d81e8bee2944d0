package documents

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

func scanPartnerAndID(row pgx.CollectableRow) (r Ref, err error) {
	err = row.Scan(&r.Partner, &r.ID)
	return r, err
}

// advanceIndex passes the documents after the cursor of a pass to add, in order, and then moves the cursor. It reports
// whether their number has reached the limit.
func (s Store) advanceIndex(ctx context.Context, cursors, pass string, until time.Time, limit int, add func(Refs) error) (bool, error) {
	refs, err := pgbulk.Page(ctx, s.Pool, `
		select partner_id, document_id from document
		where octet_length(partner_id) > 0 and document_id < $2 and document_id > coalesce(
			(select document_id from `+cursors+` where pass = $1::text), '00000000-0000-0000-0000-000000000000')
		order by document_id nulls first limit $3`, []any{pass, idAt(until), limit}, scanPartnerAndID)
	if err != nil || len(refs) == 0 {
		return false, err
	}
	if err := add(refs); err != nil {
		return false, err
	}
	_, err = s.Pool.Exec(ctx, `
		insert into `+cursors+` as c (pass, document_id) values ($1, $2)
		on conflict (pass) do update set document_id = greatest(c.document_id, excluded.document_id)`, pass, refs[len(refs)-1].ID)
	return len(refs) == limit, err
}

// addToIndex runs an insert that reads the given documents as "examined", and whose parameters start at $4. refs is a
// nonempty part of a page of advanceIndex, so one scan of an index range finds them.
func (s Store) addToIndex(ctx context.Context, refs Refs, insert string, args ...any) error {
	_, ids := refs.Arrays()
	if _, err := pgbulk.Page(ctx, s.Pool, `
		with page as materialized (
			select partner_id, document_id, class, supplier_name, purge_on, number, payable, tax_inclusive, tax_exclusive, line_total
			from document where octet_length(partner_id) > 0 and document_id between $1 and $2 order by document_id nulls first),
		examined as (select * from page where (document_id in (select unnest($3::uuid[]))) is true) `+insert,
		append([]any{ids[0], ids[len(ids)-1], ids}, args...), pgx.RowTo[int]); err != nil {
		return fmt.Errorf("index documents: %w", err)
	}
	return nil
}
