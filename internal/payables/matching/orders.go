package matching

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Numbers are stored as written. The indexes on keyColumn find the candidates for other spellings under all partners, and
// docnumber.Same decides.
const keyColumn = `regexp_replace(upper(number), '[^A-Z1-9]+', '', 'g')`

// keyOf computes keyColumn for a stored number.
func keyOf(number string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z':
			return r - 'a' + 'A'
		case r >= 'A' && r <= 'Z', r >= '1' && r <= '9':
			return r
		}
		return -1
	}, number)
}

// orderNumber is an order number of one partner.
type orderNumber struct{ Partner, Number string }

// numberArrays returns the distinct orders as parallel arrays.
func numberArrays(orders []orderNumber) (owners, numbers []string) {
	seen := map[orderNumber]bool{}
	for _, o := range orders {
		if !seen[o] {
			seen[o] = true
			owners = append(owners, o.Partner)
			numbers = append(numbers, o.Number)
		}
	}
	return owners, numbers
}

// orderKey is the key of an order number within an organisation.
type orderKey struct{ organisation, key string }

func (dir directory) keyOf(o orderNumber) orderKey {
	return orderKey{dir.organisation(o.Partner), keyOf(o.Number)}
}

// orderOnRecord is a stored order, or one version of it.
type orderOnRecord struct {
	party
	id            uuid.UUID
	number, buyer string
	sent, purged  bool
	outdated      bool // a release that stored no changes or other spellings wrote its summary
}

func (o *orderOnRecord) inBooks() bool { return strings.HasPrefix(o.partner, booksPrefix) }

// isCitedAs reports whether o is on record under a spelling of the stored number.
func (o *orderOnRecord) isCitedAs(number string) bool {
	return !o.purged && docnumber.Same(number, storedNumber(o.number))
}

// ordersOnRecord returns the orders that have the keys of the given stored numbers. Those of the ERP come last.
func (dir directory) ordersOnRecord(ctx context.Context, q pgrows.Querier, wanted []orderNumber) (map[orderKey][]*orderOnRecord, error) {
	return dir.findOrders(ctx, q, wanted, false)
}

// findOrders is like ordersOnRecord. With moved, it adds the orders of partners that have left the organisation.
func (dir directory) findOrders(
	ctx context.Context, q pgrows.Querier, wanted []orderNumber, moved bool,
) (map[orderKey][]*orderOnRecord, error) {
	if len(wanted) == 0 {
		return nil, nil
	}
	found := map[orderKey][]*orderOnRecord{}
	keys := map[string]bool{}
	for _, o := range wanted {
		k := dir.keyOf(o)
		found[k] = nil
		keys[k.key] = true
	}
	scan := func(row pgx.CollectableRow) (*orderOnRecord, error) {
		o := &orderOnRecord{}
		return o, row.Scan(&o.partner, &o.id, &o.number, &o.buyer, &o.seller, &o.sent, &o.purged, &o.outdated)
	}
	orders, err := pgrows.All(ctx, q, scan, `
		select o.* from unnest($1::text[]) as key cross join lateral (
			select partner_id, document_id, summary ->> 'number', coalesce(summary ->> 'buyer', ''), `+sellerColumn+`,
				outbound_id is not null, class <> 'order', summary -> 'version' is null
			from match_document where class in ('order', 'purged_order') and `+pgrows.Seek(keyColumn, "key")+`) as o
		order by starts_with(o.partner_id, $2), 1, 3`, slices.Collect(maps.Keys(keys)), booksPrefix)
	if err != nil {
		return nil, fmt.Errorf("look up orders: %w", err)
	}
	for _, o := range orders {
		k := dir.keyOf(orderNumber{o.partner, storedNumber(o.number)})
		if list, isWanted := found[k]; isWanted {
			found[k] = append(list, o)
		}
		if p := dir(o.partner); moved && p != nil {
			for _, id := range p.FormerOrganisations {
				former := orderKey{id, k.key}
				if list, isWanted := found[former]; isWanted && former != k {
					found[former] = append(list, o)
				}
			}
		}
	}
	return found, nil
}

// affectedOrders returns a comparison for each order that the batch's documents cite, directly or through others.
func (b *batch) affectedOrders(ctx context.Context) ([]*comparison, error) {
	if len(b.touched) == 0 {
		return nil, nil
	}
	var owners, classes, numbers []string
	for r := range b.touched {
		owners = append(owners, r.partner)
		classes = append(classes, r.Class)
		numbers = append(numbers, r.Number)
	}
	cited, err := pgrows.All(ctx, b.tx, pgx.RowToStructByPos[orderNumber], `
		with recursive cited (partner, class, number) as (
			select unnest($1::text[]), unnest($2::text[]) collate "C", unnest($3::text[]) collate "C"
			union
			select c.partner, r.class, r.number from cited c
			cross join lateral (select partner_id, document_id from match_document
				where class <> 'order' and class || '' = c.class and $4::jsonb ? partner_id and `+pgrows.Seek("number", "c.number")+`) as d
			cross join lateral (select class, number from match_reference
				where partner_id = d.partner_id and `+pgrows.Seek("document_id", "d.document_id")+`) as r
			where c.class <> 'order')
		select partner, number from cited where class = 'order'`, owners, classes, numbers, b.scope)
	if err != nil {
		return nil, fmt.Errorf("find the affected orders: %w", err)
	}
	orders, err := b.dir.ordersOnRecord(ctx, b.tx, cited)
	if err != nil {
		return nil, err
	}
	var shared []*party
	for _, list := range orders {
		for _, o := range list {
			if slices.ContainsFunc(list, func(other *orderOnRecord) bool {
				return other.partner != o.partner && other.isCitedAs(storedNumber(o.number))
			}) {
				shared = append(shared, &o.party)
			}
		}
	}
	if err := b.dir.resolve(ctx, b.tx, shared); err != nil {
		return nil, err
	}
	byKey := map[orderKey][]*comparison{}
	for k, list := range orders {
		byKey[k] = joinOrders(k, list)
	}
	affected := map[*comparison]bool{}
	for _, o := range cited {
		list := byKey[b.dir.keyOf(o)]
		own := slices.ContainsFunc(list, func(c *comparison) bool { return c.has(o) })
		for _, c := range list {
			if c.has(o) || !own && c.orders[0].isCitedAs(o.Number) {
				affected[c] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(affected), func(a, b *comparison) int {
		return cmp.Or(cmp.Compare(a.home, b.home), cmp.Compare(a.number, b.number))
	}), nil
}

// joinOrders returns the comparisons for the orders that have one key. An order that is on record under several partners,
// or also in the ERP, has one.
func joinOrders(k orderKey, orders []*orderOnRecord) (list []*comparison) {
	for _, o := range orders {
		if o.purged {
			continue
		}
		i := -1
		for _, joins := range []func(*orderOnRecord) bool{
			func(other *orderOnRecord) bool { return other.number == o.number && other.partner == o.partner },
			func(other *orderOnRecord) bool {
				// Orders that the organisation has received as a seller share their supplier.
				sameBuyer := o.sent || other.sent || o.inBooks() || o.buyer == other.buyer
				return other.number == o.number && sameBuyer && sameSupplier(o.Resolved, other.Resolved)
			},
			func(other *orderOnRecord) bool {
				return o.inBooks() && !other.inBooks() && other.isCitedAs(storedNumber(o.number)) && sameSupplier(o.Resolved, other.Resolved)
			},
		} {
			if i < 0 {
				i = slices.IndexFunc(list, func(c *comparison) bool { return slices.ContainsFunc(c.orders, joins) })
			}
		}
		if i < 0 {
			i = len(list)
			list = append(list, &comparison{orderKey: k, home: o.partner, number: o.number})
		}
		list[i].orders = append(list[i].orders, o)
	}
	for _, c := range list {
		c.namesakes = list
	}
	return list
}
