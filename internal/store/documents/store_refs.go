package documents

import (
	"context"
	"fmt"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Ref identifies a document and the interchange that contained it.
type Ref struct {
	Partner   string
	ID        uuid.UUID
	MessageID string
	Number    string
}

const refColumns = `partner_id, document_id, message_id, number`

// numberIs returns the condition that a document's number matches text, in the terms of the index of folded numbers.
func numberIs(q *pgbulk.Search, text string, match Comparison) string {
	number, sought := folded(`number`), folded(q.Bind(`?::text`, text))
	if match == MatchPrefix {
		return number + ` >= ` + sought + ` and ` + number + ` < ` + sought + q.Bind(` || ?`, "\U0010ffff")
	}
	if match == MatchExact {
		return number + ` = ` + sought + q.Bind(` and number || '' = ?`, text)
	}
	return number + ` = ` + sought
}

// Numbered returns up to limit of the partners' documents whose number matches text, or whose header order reference
// is text as written, in upper case or in lower case. A document can appear more than once.
func (s Store) Numbered(ctx context.Context, partners []string, text string, match Comparison, limit int) ([]Ref, error) {
	q := pgbulk.Search{Args: []any{partners, limit, []string{text, strings.ToUpper(text), strings.ToLower(text)}}}
	const found = `lateral (select ` + refColumns + ` from document where partner_id = p.id and `
	sql := `(select d.* from unnest($1::text[]) as p (id), ` + found + numberIs(&q, text, MatchFolded) + ` limit $2) d)
		union all (select d.* from unnest($1::text[]) as p (id), (select distinct unnest($3::text[])) as s (text), ` + found + `
			octet_length(order_reference) <= 140 and order_reference between s.text and s.text order by order_reference desc limit $2) d)`
	if match == MatchPrefix { // last, so that the limit does not displace complete matches
		sql += ` union all (select d.* from unnest($1::text[]) as p (id), ` + found + numberIs(&q, text, match) +
			` order by ` + folded(`number`) + ` desc limit $2) d)`
	}
	list, err := pgbulk.Page(ctx, s.Pool, sql+` limit $2`, q.Args, pgx.RowToStructByPos[Ref])
	if err != nil {
		return nil, fmt.Errorf("find documents by %q: %w", text, err)
	}
	return list, nil
}

// Among returns the documents of refs that match f, without their detail and in no particular order. It ignores the
// partner and the paging of f, and takes one round trip.
func (s Store) Among(ctx context.Context, refs []Ref, f Filter) (list []Stored, err error) {
	ids := map[string][]uuid.UUID{}
	for _, r := range refs {
		ids[r.Partner] = append(ids[r.Partner], r.ID)
	}
	var b pgx.Batch
	for f.Partner = range ids {
		c := f.conditions()
		sql := `select ` + listedColumns + ` from unnest(` + c.bind(ids[f.Partner]) + `::uuid[]) as k (id),
			lateral (select * from document where partner_id = $1 and document_id = k.id offset 0) as d where ` + c.String()
		b.Queue(sql, c.args...).Query(func(rows pgx.Rows) (err error) {
			list, err = pgx.AppendRows(list, rows, scanListed)
			return err
		})
	}
	if b.Len() == 0 {
		return nil, nil
	}
	if err := s.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return nil, fmt.Errorf("read documents: %w", err)
	}
	return list, nil
}

// Leading returns one document for each of refs, without its detail, in one statement: the document with the ID or,
// if the ID is zero, any document of the interchange. An element is nil if there is no such document.
func (s Store) Leading(ctx context.Context, refs []Ref) ([]*Stored, error) {
	var partners, keys []string
	var ids []uuid.UUID
	for _, r := range refs {
		partners, ids, keys = append(partners, r.Partner), append(ids, r.ID), append(keys, r.MessageID)
	}
	list := make([]*Stored, len(refs))
	_, err := pgbulk.Page(ctx, s.Pool, `
		select `+listedColumns+`, k.n from unnest($1::text[], $2::uuid[], $3::text[]) with ordinality as k (partner, id, key, n), lateral (
			(select * from document where partner_id = k.partner and document_id = k.id and k.id <> $4)
			union all (select * from document where partner_id = k.partner and message_id = k.key and k.id = $4 limit 1)) as d`,
		[]any{partners, ids, keys, uuid.Nil}, func(row pgx.CollectableRow) (n int, err error) {
			var d Stored
			if err = d.scan(row, &d.Severities, &n); err == nil {
				list[n-1] = &d
			}
			return n, err
		})
	if err != nil {
		return nil, fmt.Errorf("read the documents of deliveries: %w", err)
	}
	return list, nil
}
