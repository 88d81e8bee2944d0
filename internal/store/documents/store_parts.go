package documents

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/search"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

const (
	// searchedText is the searchable text of a row of the table document.
	searchedText = `search_text(number, payable::text, tax_inclusive::text, coalesce(tax_exclusive, line_total)::text)`
	// searchCursor is the last document that a pass of AdvanceSearch has examined. The pass's name must follow.
	searchCursor = `select coalesce(max(document_id::text)::uuid, '00000000-0000-0000-0000-000000000000') as id
		from document_search_cursor where pass = `

	// searchDelay is the usual limit of the time between the making of a document's ID and the start of its transaction.
	searchDelay = 5 * time.Minute
	// maxUnindexed limits the documents that Find reads because they are not indexed yet.
	maxUnindexed = 50_000
	// searchOverlap is the number of indexed documents that Find also reads, in case one committed after searchDelay.
	searchOverlap = 2000
)

// AdvanceSearch passes to add the documents that the index of Find lacks; see AddToSearch. Each call examines up to limit
// documents per pass, and reports whether more are waiting. Concurrent calls are safe.
//
// Documents do not commit in the order of their IDs. The first pass therefore stays searchDelay behind the oldest open
// transaction, and a second one examines each document again after idSlack.
func (s Store) AdvanceSearch(ctx context.Context, now time.Time, limit int, add func(Refs) error) (more bool, err error) {
	var open time.Duration
	if err := s.Pool.QueryRow(ctx, `
		select coalesce(now() - min(xact_start), '0') from pg_stat_activity
		where datname = current_database() and backend_xid is not null`).Scan(&open); err != nil {
		return false, fmt.Errorf("find the oldest open transaction: %w", err)
	}
	for _, pass := range []struct {
		name  string
		delay time.Duration
	}{{"newest", open + searchDelay}, {"settled", open + idSlack}} {
		full, err := s.advanceIndex(ctx, "document_search_cursor", pass.name, now.Add(-pass.delay), limit, add)
		if err != nil {
			return false, fmt.Errorf("index documents for the search: %w", err)
		}
		if full { // so that the second pass does not repeat the work of a first pass that is behind
			return true, nil
		}
	}
	return false, nil
}

// RewindIndexes makes AdvanceSearch and AdvanceSellers examine the documents since a time again, because some have been
// stored long after they got their IDs.
func (s Store) RewindIndexes(ctx context.Context, since time.Time) error {
	if _, err := s.Pool.Exec(ctx, `
		with sellers as (update document_seller_cursor set document_id = $1 where document_id > $1)
		update document_search_cursor set document_id = $1 where document_id > $1`, idAt(since)); err != nil {
		return fmt.Errorf("rewind the indexes of documents: %w", err)
	}
	return nil
}

// AddToSearch adds some documents to the index that Find uses.
func (s Store) AddToSearch(ctx context.Context, refs Refs) error {
	return s.addToIndex(ctx, refs, `
		insert into document_search (partner_id, document_id, searched)
		select partner_id, document_id, `+searchedText+` from examined e
		where not exists (select from document_search where partner_id = e.partner_id and document_id = e.document_id offset 0)
			and (purge_on is null or purge_on > current_date or exists ( -- otherwise the purge may be deleting it
				select from document where partner_id = e.partner_id and document_id = e.document_id for key share))
		on conflict do nothing`)
}

// Find returns the latest documents of the partners, at most limit, that match t and are older than the document
// before. It reads the documents that AdvanceSearch has not reached directly, so a document is found as soon as it has
// committed. The gap says whether other matches may have been passed over.
func (s Store) Find(ctx context.Context, partners []string, t search.Term, before uuid.UUID, limit int) ([]Ref, search.Gap, error) {
	if t.Empty() {
		return nil, search.Gap{}, nil
	}
	q := pgbulk.Search{Args: []any{partners, before, limit, search.MaxCandidates, maxUnindexed, searchOverlap}}
	const (
		latest = `select partner_id, document_id, ` + searchedText + ` as searched from document
			where octet_length(partner_id) > 0 and document_id < $2 and document_id `
		newestFirst = ` (select id from indexed) order by document_id desc nulls last limit `
	)
	// If there are too many candidates, those that were read are arbitrary, so more of the latest documents are read.
	sql := `
		with indexed as materialized (` + searchCursor + `'newest'),
		candidates as materialized (` +
		t.Candidates(&q, `select partner_id, document_id, searched from document_search`, `searched`, partners) + `),
		unindexed as materialized (` + latest + `>` + newestFirst + `$5),
		gap as materialized (select (select count(*) >= $4::int from candidates) as crowded, (select count(*) >= $5 from unindexed) as behind),
		overlap as materialized (` + latest + `<=` + newestFirst + `(select case when crowded then $4::int else $6::int end from gap)),
		found as (
			select distinct document_id, partner_id from (table candidates union all table unindexed union all table overlap) as x
			where document_id < $2 and array_position($1::text[], partner_id) is not null and ` + t.Condition(&q, `searched`) + `
			order by document_id desc limit $3)
		select crowded, behind, coalesce(d.partner_id, ''), d.document_id, coalesce(d.message_id, ''), coalesce(d.number, '')
		from gap left join (select d.* from found f, lateral (
			select ` + refColumns + ` from document where partner_id = f.partner_id and document_id = f.document_id offset 0) as d) as d on true
		order by d.document_id desc`
	var gap search.Gap
	var refs []Ref
	if _, err := pgbulk.PageWithBitmaps(ctx, s.Pool, sql, q.Args, func(row pgx.CollectableRow) (r Ref, err error) {
		var id *uuid.UUID
		if err = row.Scan(&gap.Crowded, &gap.Unindexed, &r.Partner, &id, &r.MessageID, &r.Number); err == nil && id != nil {
			r.ID = *id
			refs = append(refs, r)
		}
		return r, err
	}); err != nil {
		return nil, gap, fmt.Errorf("find documents by part of a number or by amount: %w", err)
	}
	return refs, gap, nil
}
