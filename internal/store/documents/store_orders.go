package documents

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// HaveOrders returns those of the partners from which an order has been received.
func HaveOrders(ctx context.Context, q Querier, partners []string) ([]string, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[string], `
select id from unnest($1::text[]) as id
where id = (select min(partner_id) from document where class = 'order' and not test and partner_id >= id)`, partners)
	if err != nil {
		return nil, fmt.Errorf("find the partners that have orders: %w", err)
	}
	return list, nil
}

// OrderIsIndexed reports whether [Refs.EachCiting] can find documents by this order number.
func OrderIsIndexed(number string) bool { return len(number) <= model.MaxIndexed }

// EachCiting visits the documents whose header may cite one of the orders, which are given by Partner and Number: the
// numbers are equal but for case, zeros and characters other than ASCII letters and digits. It omits test documents. Only
// the ID, Class, TypeCode and OrderReference of d are set, and d is reused.
func (refs Refs) EachCiting(ctx context.Context, q Querier, visit func(order Ref, d *model.Document)) error {
	var partners, numbers []string
	for _, r := range refs {
		partners = append(partners, r.Partner)
		numbers = append(numbers, r.Number)
	}
	var order Ref
	var d model.Document
	fields := []any{&order.Partner, &order.Number, &d.ID, &d.Class, &d.TypeCode, &d.OrderReference}
	const key = `regexp_replace(upper(order_reference collate "C"), '[^A-Z1-9]+', '', 'g')`
	err := pgrows.Each(ctx, q, fields, func() { visit(order, &d) }, `
select o.partner, unnest(o.numbers), d.document_id, d.class, d.type_code, d.order_reference
from (
  select partner, `+key+` as key, array_agg(order_reference) as numbers
  from unnest($1::text[], $2::text[]) as k (partner, order_reference) group by 1, 2) as o
cross join lateral (
  select document_id, class, type_code, order_reference, test from document
  where partner_id = o.partner and octet_length(order_reference) <= 140 and `+pgrows.Seek(key, "o.key")+`) as d
where not d.test`, partners, numbers)
	if err != nil {
		return fmt.Errorf("find the documents of orders: %w", err)
	}
	return nil
}

// QueueReplaceFindings replaces those findings of a stored document that have one of the codes. It serves checks that
// run after the document was received. No other part of the detail may ever change; see [Recent].
func QueueReplaceFindings(b *pgx.Batch, partner string, id uuid.UUID, codes []string, findings []model.Finding) error {
	added, err := json.Marshal(append([]model.Finding{}, findings...))
	if err != nil {
		return fmt.Errorf("encode the findings of document %s: %w", id, err)
	}
	b.Queue(`
update document d set detail = (
  select case when kept.list || $4::jsonb = '[]' then d.detail - 'findings'
    else jsonb_set(d.detail, '{findings}', kept.list || $4::jsonb) end
  from (
    select coalesce(jsonb_agg(f.finding order by f.n), '[]') as list
    from jsonb_array_elements(d.detail -> 'findings') with ordinality as f (finding, n)
    where f.finding ->> 'code' <> all($3)) as kept)
where d.partner_id = $1 and d.document_id = $2`, partner, id, codes, string(added))
	return nil
}

// EachSSCC passes the lowest n valid SSCCs of each of the documents to visit.
func (refs Refs) EachSSCC(ctx context.Context, q Querier, n int, visit func(document uuid.UUID, sscc string)) error {
	partners, ids := refs.Arrays()
	var id uuid.UUID
	var sscc string
	err := pgrows.Each(ctx, q, []any{&id, &sscc}, func() { visit(id, sscc) }, `
select d.id, p.sscc from unnest($1::text[], $2::uuid[]) as d (partner, id) cross join lateral (
  select sscc from (
    select sscc from document_package where partner_id = d.partner and document_id = d.id and sscc_valid offset 0) as own
  order by sscc limit $3) as p
order by 1, 2`, partners, ids, n)
	if err != nil {
		return fmt.Errorf("read the SSCCs of documents: %w", err)
	}
	return nil
}

// OrderCitations visits up to limit documents of each Ref's partner whose IDs are lower than the Ref's, newest first. Only
// the ID, Class, TypeCode, Test and OrderReference of d are set, and d is reused.
func (refs Refs) OrderCitations(ctx context.Context, q Querier, limit int, visit func(partner string, d *model.Document)) error {
	partners, ids := refs.Arrays()
	var partner string
	var d model.Document
	fields := []any{&partner, &d.ID, &d.Class, &d.TypeCode, &d.Test, &d.OrderReference}
	err := pgrows.Each(ctx, q, fields, func() { visit(partner, &d) }, `
select k.partner, d.* from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
  select document_id, class, type_code, test, coalesce(order_reference, '') from document
  where partner_id = k.partner and document_id < k.id order by document_id desc limit $3) as d`, partners, ids, limit)
	if err != nil {
		return fmt.Errorf("read the order numbers of documents: %w", err)
	}
	return nil
}
