package matching

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/expiry"
)

// recordOwner is the owner of the row t. An ERP's order belongs to its organisation; see booksPartner.
const recordOwner = `case when starts_with(t.partner_id, '` + booksPrefix + `')
	then '` + expiry.OrganisationPrefix + `' || split_part(t.partner_id, ':', 2) else t.partner_id end`

// ExpireCitations deletes the records of purged despatch advices and invoices.
func ExpireCitations(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "match_purged", Time: expiry.TimeOf("t.document_id"), Where: `t.class <> 'order'`}.Expire(ctx, tx, s)
}

// ExpireOrders deletes the records of purged orders, with their unbilled lines, and the routes of the suppliers that have
// no other order.
func ExpireOrders(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	// Only the ID of a received order has a time.
	rows := expiry.Rows{Table: "match_document", Owner: recordOwner, Where: `t.class = 'purged_order'`,
		Time: `coalesce(` + expiry.TimeOf("t.document_id") + `, t.stored_at)`,
		Then: `delete from match_purged where totals is not null and (partner_id, document_id) in (select partner_id, document_id from expired)`}
	if s.Preview {
		return rows.Expire(ctx, tx, s)
	}
	from, args := rows.From(s)
	owners, err := pgrows.All(ctx, tx, pgx.RowTo[string], `select distinct partner_id`+from+` order by 1 limit @limit`, args)
	if err != nil || len(owners) == 0 {
		return nil, err
	}
	for _, partner := range owners {
		if err := waitForLock(ctx, tx, partner); err != nil {
			return nil, err
		}
	}
	before, err := routesOfOrders(ctx, tx, owners)
	if err != nil {
		return nil, err
	}
	rows.Where += ` and t.partner_id = any (@owners)`
	rows.Args = pgx.NamedArgs{"owners": owners}
	counts, err := rows.Expire(ctx, tx, s)
	if err != nil {
		return nil, err
	}
	after, err := routesOfOrders(ctx, tx, owners)
	if err != nil {
		return nil, err
	}
	var partners, aliases []string
	for r := range before {
		if !after[r] {
			partners = append(partners, r.partner)
			aliases = append(aliases, r.Number)
		}
	}
	if _, err := tx.Exec(ctx, `
		delete from match_reference r where partner_id = any ($1) and class = $2 and (
			(partner_id, number) in (select unnest($3::text[]), unnest($4::text[])) or not exists (
				select from match_document d where d.partner_id = r.partner_id and d.class in ('order', 'purged_order')))`,
		owners, routeClass, partners, aliases); err != nil {
		return nil, fmt.Errorf("purge the suppliers of expired orders: %w", err)
	}
	return counts, nil
}

// routesOfOrders returns the routes that the partners' stored and purged orders need.
func routesOfOrders(ctx context.Context, tx pgx.Tx, partners []string) (map[citation]bool, error) {
	routes := map[citation]bool{}
	order := summary{Document: &chain.Document{}}
	order.Class = model.ClassOrder
	add := func() {
		for _, r := range routesOf(order) {
			routes[r] = true
		}
		order.Seller = nil
	}
	if err := pgrows.Each(ctx, tx, []any{&order.partner, &order.Seller}, add, `
		select distinct partner_id, `+sellerColumn+` from match_document
		where partner_id = any ($1) and class in ('order', 'purged_order')`, partners); err != nil {
		return nil, fmt.Errorf("read the suppliers of orders: %w", err)
	}
	return routes, nil
}

// ForgetPurchases is like Forget for some orders of an ERP destination.
func ForgetPurchases(ctx context.Context, tx pgx.Tx, organisation, destination string, numbers []string) error {
	ids := make([]uuid.UUID, len(numbers))
	for i, number := range numbers {
		ids[i] = purchaseID(organisation, destination, number)
	}
	byPartner := map[string][]uuid.UUID{}
	var r documents.Ref
	if err := pgrows.Each(ctx, tx, []any{&r.Partner, &r.ID}, func() { byPartner[r.Partner] = append(byPartner[r.Partner], r.ID) }, `
		select partner_id, document_id from match_document
		where starts_with(partner_id, $1) and document_id = any ($2)`, booksPrefix+organisation+":", ids); err != nil {
		return fmt.Errorf("find the ERP's orders: %w", err)
	}
	for _, partner := range slices.Sorted(maps.Keys(byPartner)) {
		if err := Forget(ctx, tx, partner, byPartner[partner]); err != nil {
			return err
		}
	}
	return nil
}
