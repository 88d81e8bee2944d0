package documents

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// AdvanceSellers passes to add the documents whose sellers have yet to be recorded; see AddSellers. Each call examines up
// to limit documents per pass, and reports whether more are waiting. Concurrent calls are safe.
//
// Documents do not commit in the order of their IDs. One pass therefore follows the newest documents, and a second
// one examines each document again when no transaction can still add an older one.
func (s Store) AdvanceSellers(ctx context.Context, now time.Time, limit int, add func(Refs) error) (more bool, err error) {
	for pass, until := range map[string]time.Time{"newest": now.Add(time.Minute), "settled": now.Add(-idSlack)} {
		full, err := s.advanceIndex(ctx, "document_seller_cursor", pass, until, limit, add)
		if err != nil {
			return false, fmt.Errorf("index the sellers of documents: %w", err)
		}
		more = more || full
	}
	return more, nil
}

// AddSellers indexes the sellers of some documents.
func (s Store) AddSellers(ctx context.Context, partnerNames map[string]string, refs Refs) error {
	return s.addToIndex(ctx, refs, `
		insert into document_seller (partner_id, document_id, name)
		select partner_id, document_id, left(supplier_name, 200) from examined
		where class <> 'order' and supplier_name <> '' and lower(supplier_name) is distinct from lower($4::jsonb ->> partner_id)
			and (purge_on is null or purge_on >= current_date) -- otherwise the purge may be deleting it
		on conflict do nothing`, partnerNames)
}

// Seller is a supplier name in a partner's documents that differs from the partner's own name.
type Seller struct{ Partner, Name string }

// Sellers returns up to limit distinct sellers of the partners. It reads one index entry for each.
func (s Store) Sellers(ctx context.Context, partners []string, limit int) ([]Seller, error) {
	list, err := pgbulk.Page(ctx, s.Pool, `
		with recursive seller (partner_id, name) as (
			select id collate "C", ''::text collate "C" from unnest($1::text[]) as p (id)
			union all
			select s.partner_id, following.name from seller s, lateral (
				select name from document_seller where partner_id = s.partner_id and name > s.name order by name limit 1) as following)
		select partner_id, name from seller where name <> '' limit $2`, []any{partners, limit}, pgx.RowToStructByPos[Seller])
	if err != nil {
		return nil, fmt.Errorf("list sellers: %w", err)
	}
	return list, nil
}

// maxNumbered limits the documents of one partner whose seller is compared in a search by seller and number.
const maxNumbered = 2000

// OfSellers returns the latest documents of the sellers, at most limit, that are older than the document before. If
// number is not empty, it returns only those whose number matches it.
func (s Store) OfSellers(ctx context.Context, sellers []Seller, number string, match Comparison, before uuid.UUID, limit int) ([]Ref, error) {
	var partners, names []string
	for _, x := range sellers {
		partners, names = append(partners, x.Partner), append(names, x.Name)
	}
	var q pgbulk.Search
	var sql string
	if number == "" {
		sql = q.Bind(`select d.* from (
				select x.* from unnest(?::text[], ?::text[]) as s (partner_id, name), lateral (
					select partner_id, document_id from document_seller where partner_id = s.partner_id and name = s.name and document_id < ?
					order by document_id desc limit ?) as x
				order by x.document_id desc limit ?) as x,
			lateral (select `+refColumns+` from document where partner_id = x.partner_id and document_id = x.document_id offset 0) as d`,
			partners, names, before, limit, limit)
	} else {
		sql = q.Bind(`select d.* from (select distinct unnest(?::text[])) as p (id), lateral (select `+refColumns+` from (
				select `+refColumns+`, supplier_name from document where partner_id = p.id and `, partners) + numberIs(&q, number, match) +
			q.Bind(` order by `+folded(`number`)+` desc limit ?) as numbered
			where array_position(?::text[], left(supplier_name, 200)) is not null and document_id < ?) as d`, maxNumbered, names, before)
	}
	list, err := pgbulk.Page(ctx, s.Pool, sql+q.Bind(` order by d.document_id desc limit ?`, limit), q.Args, pgx.RowToStructByPos[Ref])
	if err != nil {
		return nil, fmt.Errorf("find the documents of sellers: %w", err)
	}
	return list, nil
}

// unindex removes purged documents from the indexes of sellers, of shipments and of the search.
func unindex(ctx context.Context, q pgpartition.Querier, partners []string, ids []uuid.UUID) error {
	if _, err := q.Exec(ctx, `
		with searched as (
			delete from document_search s using unnest($1::text[], $2::uuid[]) as k (partner_id, document_id)
			where s.partner_id = k.partner_id collate "C" and s.document_id = k.document_id),
		shipped as (
			delete from document_shipment s using unnest($1::text[], $2::uuid[]) as k (partner_id, document_id)
			where s.partner_id = k.partner_id collate "C" and s.document_id = k.document_id)
		delete from document_seller s using unnest($1::text[], $2::uuid[]) as k (partner_id, document_id)
		where s.partner_id = k.partner_id collate "C" and s.document_id = k.document_id`, partners, ids); err != nil {
		return fmt.Errorf("purge the search entries of documents: %w", err)
	}
	return nil
}
