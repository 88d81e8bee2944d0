package matching

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// This file finds the open orders that an invoice without an order may bill.

// findRoutes returns the invoices that cite no order, under each partner that may have orders for their supplier.
func (x *investigation) findRoutes(ctx context.Context) (map[string]map[*Unlinked]bool, error) {
	byPartner := map[string]map[*Unlinked]bool{}
	add := func(partner string, u *Unlinked) {
		if byPartner[partner] == nil {
			byPartner[partner] = map[*Unlinked]bool{}
		}
		byPartner[partner][u] = true
	}
	byAlias := map[string][]*Unlinked{}
	for _, u := range x.list {
		if u.Released || u.Verdict.Result != chain.NoOrder || u.Verdict.unknown != nil {
			continue
		}
		add(u.Invoice.Partner, u)
		for _, alias := range u.Supplier.All {
			alias = storedNumber(alias)
			byAlias[alias] = append(byAlias[alias], u)
		}
	}
	if len(byAlias) == 0 {
		return nil, nil
	}
	var alias, partner string
	return byPartner, pgrows.Each(ctx, x.tx, []any{&alias, &partner}, func() {
		for _, u := range byAlias[alias] {
			if x.dir.organisation(partner) == u.Supplier.Organisation {
				add(partner, u)
			}
		}
	}, `
		select alias, r.partner_id from unnest($1::text[]) as alias cross join lateral (
			select partner_id from match_reference where class <> 'order' and class || '' = $2 and `+pgrows.Seek("number", "alias")+`) as r`,
		slices.Collect(maps.Keys(byAlias)), routeClass)
}

// unbilledLines selects from match_link.totals. The index match_link_open has the same expression.
const unbilledLines = `'$[*] ? (@.invoiced.double() < @.ordered.double())'`

// servedEntities selects the legal entities of the ERP's order o, or null for any other order. Destinations that share an ERP
// each have a copy, and only one of those has totals.
var servedEntities = `case when o.terms is not null then array(
	select jsonb_array_elements_text(coalesce(books -> 'entities', '[""]')) from (
		select summary -> 'books' as books from match_document
		where class in ('order', 'purged_order') and ` + pgrows.Seek(keyColumn, "o.key") + `) as copy
	where books ->> 'terms' = o.terms) end`

// openOrder describes an open order, which may have been purged, without its lines.
type openOrder struct {
	party
	id           uuid.UUID
	number, date string
	entities     []string // see servedEntities
}

func (o *openOrder) mayBeBilledBy(u *Unlinked) bool {
	otherEntity := o.entities != nil && !slices.Contains(o.entities, u.Entity)
	return !otherEntity && related(&u.Supplier, o.Resolved) && WithinAYear(o.date, u.Invoice.IssueDate)
}

// findOpen sets the open orders of the supplier for each invoice that cites none.
func (x *investigation) findOpen(ctx context.Context) error {
	byPartner, err := x.findRoutes(ctx)
	if err != nil || byPartner == nil {
		return err
	}
	orders, err := x.listOpen(ctx, slices.Sorted(maps.Keys(byPartner)))
	if err != nil {
		return err
	}
	billedBy := map[documents.Ref][]*Unlinked{}
	numbers := map[documents.Ref]string{}
	for _, o := range orders {
		for u := range byPartner[o.partner] {
			if ref := (documents.Ref{Partner: o.partner, ID: o.id}); o.mayBeBilledBy(u) {
				billedBy[ref] = append(billedBy[ref], u)
				numbers[ref] = o.number
			}
		}
	}
	if len(billedBy) == 0 {
		return nil
	}
	owners, ids := documents.Refs(slices.Collect(maps.Keys(billedBy))).Arrays()
	var ref documents.Ref
	var totals string
	return pgrows.Each(ctx, x.tx, []any{&ref.Partner, &ref.ID, &totals}, func() {
		open := &openTotals{number: numbers[ref], encoded: []byte(totals), inBooks: strings.HasPrefix(ref.Partner, booksPrefix)}
		for _, u := range billedBy[ref] {
			u.open = append(u.open, open)
		}
	}, `
		select partner, id, totals::text from unnest($1::text[], $2::uuid[]) as o (partner, id) cross join lateral (
			select totals from match_link where partner_id = partner and order_id = id and totals @? `+unbilledLines+`
			union all
			select totals from match_purged where partner_id = partner and document_id = id and totals is not null) as t
		order by id desc`, owners, ids)
}

// earliestOrderDate returns a date before which no order is [WithinAYear] of any invoice, or "".
func (x *investigation) earliestOrderDate() string {
	earliest := slices.MinFunc(x.list, func(a, b *Unlinked) int { return strings.Compare(a.Invoice.IssueDate, b.Invoice.IssueDate) })
	day, err := time.Parse(time.DateOnly, earliest.Invoice.IssueDate)
	if err != nil {
		return ""
	}
	return day.AddDate(0, 0, -366).Format(time.DateOnly)
}

// listOpen returns the partners' open orders that are recent enough, with their suppliers.
func (x *investigation) listOpen(ctx context.Context, partners []string) ([]*openOrder, error) {
	var parties []*party
	scan := func(row pgx.CollectableRow) (*openOrder, error) {
		o := &openOrder{}
		parties = append(parties, &o.party)
		return o, row.Scan(&o.partner, &o.id, &o.number, &o.date, &o.seller, &o.entities)
	}
	orders, err := pgrows.All(ctx, x.tx, scan, `
		select partner, order_id, number, date, seller, `+servedEntities+` from unnest($1::text[]) as partner cross join lateral (
			select l.order_id, d.* from (
				select distinct order_id from match_link where partner_id = partner and totals @? `+unbilledLines+`) as l
			cross join lateral (
				select summary ->> 'number', coalesce(summary ->> 'issue_date', ''), `+sellerColumn+`,
					summary #>> '{books,terms}', `+keyColumn+` from match_document
				where partner_id = partner and `+pgrows.Seek("document_id", "l.order_id")+`) as d (number, date, seller, terms, key)) as o
		where date = '' or date >= $2
		union all
		select partner, document_id, number, issue_date, seller, null from unnest($1::text[]) as partner cross join lateral (
			select * from match_purged where partner_id = partner and totals is not null offset 0) as o
		where issue_date = '' or issue_date >= $2`, partners, x.earliestOrderDate())
	if err != nil {
		return nil, err
	}
	return orders, x.dir.resolve(ctx, x.tx, parties)
}
