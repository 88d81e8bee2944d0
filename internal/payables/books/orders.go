package books

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// maxRespelled is the number of a vendor's latest orders among which another spelling of a number is sought.
const maxRespelled = 2000

// returnsKey finds the returns of an order. It differs from orderKey, under which release 67662624 expects only the order.
func returnsKey(destination, number string) int64 { return digestOf("returns", destination, number) }

func assignedKey(destination, number string) int64 { return digestOf("assigned", destination, number) }

// Orders returns the stored orders that have exactly the given numbers.
func (b *Books) Orders(ctx context.Context, q pgrows.Querier, numbers []string) (map[string]*ledger.Order, error) {
	list, err := b.Purchases(ctx, q, numbers)
	orders := map[string]*ledger.Order{}
	for _, p := range list {
		if !p.Removed {
			orders[p.Order.Number] = p.Order
		}
	}
	return orders, err
}

// Purchases returns everything that is stored about orders, including the entries that stand for received invoices.
func (b *Books) Purchases(ctx context.Context, q pgrows.Querier, numbers []string) ([]chain.Purchase, error) {
	_, recorded := b.Kinds[ledger.Receipts]
	return b.readPurchases(ctx, q, numbers, recorded, func(*stored) bool { return true })
}

func (b *Books) readPurchases(ctx context.Context, q pgrows.Querier, numbers []string, threeWay bool, counts func(entry *stored) bool,
) ([]chain.Purchase, error) {
	var keys []int64
	for _, number := range numbers {
		keys = append(keys, orderKey(b.Destination, number), returnsKey(b.Destination, number))
	}
	found, err := find(ctx, q, keys, unlimited)
	if err != nil {
		return nil, err
	}
	list := make([]chain.Purchase, len(numbers))
	for i, number := range numbers {
		p := &list[i]
		*p = chain.Purchase{Source: b.Destination, Entities: b.Entities, Order: &ledger.Order{Number: number}, ThreeWay: threeWay, Removed: true,
			Loaded: b.Source == "", ReceiptsFrom: b.ReceiptsFrom}
		for _, r := range found[returnsKey(b.Destination, number)] {
			if x := r.record.(*ledger.Order); !x.Cancelled {
				p.Returns = append(p.Returns, x)
			}
		}
		for _, r := range found[orderKey(b.Destination, number)] {
			switch x := r.record.(type) {
			case *ledger.Order:
				if p.Removed || p.Order.Cancelled { // a number can be reused, and the newest order comes first
					p.Order = x
				}
				p.Removed = false
			case *ledger.Receipt:
				p.Receipts = append(p.Receipts, x)
			case *ledger.Invoice:
				if counts(r) {
					p.Invoices = append(p.Invoices, x)
				}
			}
		}
	}
	return list, nil
}

// CitedOrders maps the order numbers that a vendor cites to those of its stored orders. Another spelling must fit only one
// order, and the number of a return stands for its order. foreign lists the cited orders that belong to another vendor.
// isOwn recognises the vendor's orders that its number and name do not show.
func (b *Books) CitedOrders(ctx context.Context, q pgrows.Querier, vendor ledger.Vendor, cited []string, isOwn func(*ledger.Order) bool,
) (own map[string]string, foreign []string, err error) {
	supplier := suppliers.Resolved{All: AliasesOf(vendor)}
	exact, err := b.Orders(ctx, q, cited)
	if err != nil {
		return nil, nil, err
	}
	own = map[string]string{}
	var spellings *docnumber.Index[string]
	for _, number := range cited {
		o := exact[number]
		if o == nil {
			if spellings == nil {
				if spellings, err = b.orderNumbers(ctx, q, supplier.All); err != nil {
					return nil, nil, err
				}
			}
			found := spellings.Find(number)
			if len(found) != 1 {
				continue
			}
			respelled, err := b.Orders(ctx, q, found)
			if err != nil {
				return nil, nil, err
			}
			o = respelled[found[0]]
		}
		switch {
		case o == nil:
		case !supplier.Is(AliasesOf(o.Vendor)) && !isOwn(o):
			foreign = append(foreign, o.Number)
		case o.ReturnOf != "":
			own[number] = o.ReturnOf
		default:
			own[number] = o.Number
		}
	}
	return own, slices.Compact(slices.Sorted(slices.Values(foreign))), nil
}

func (b *Books) orderNumbers(ctx context.Context, q pgrows.Querier, aliases []string) (*docnumber.Index[string], error) {
	index := &docnumber.Index[string]{}
	var number string
	if err := pgrows.Each(ctx, q, []any{&number}, func() { index.Add(number, number) }, `
		select distinct record ->> 'number' from books_record where ref = any (array(
			select k.ref from unnest($1::int8[]) as wanted (key)
			cross join lateral (select ref from books_key where key = wanted.key order by day desc limit $2) as k))
			and destination = $3 and `+isPublished,
		vendorKeys(ledger.Orders, b.Organisation, aliases), maxRespelled, b.Destination); err != nil {
		return nil, fmt.Errorf("list the vendor's orders: %w", err)
	}
	return index, nil
}

// LatestOrders returns the newest orders of a vendor that are neither cancelled nor returns. It reads at most limit for each of
// the aliases.
func (b *Books) LatestOrders(ctx context.Context, q pgrows.Querier, aliases []string, limit int) ([]*ledger.Order, error) {
	keys := vendorKeys(ledger.Orders, b.Organisation, aliases)
	found, err := find(ctx, q, keys, limit)
	supplier := suppliers.Resolved{All: aliases}
	var orders []*ledger.Order
	seen := map[int64]bool{}
	for _, key := range keys {
		for _, r := range found[key] {
			o := r.record.(*ledger.Order)
			inForce := r.destination == b.Destination && !o.Cancelled && o.ReturnOf == ""
			if inForce && !seen[r.ref] && supplier.Is(AliasesOf(o.Vendor)) {
				orders = append(orders, o)
			}
			seen[r.ref] = true
		}
	}
	return orders, err
}

func (b *Books) assignedKeys(numbers []string) (keys []int64) {
	for _, number := range numbers {
		keys = append(keys, assignedKey(b.Destination, number))
	}
	return keys
}

// Claimants returns the documents that have been passed to ClaimOrders with one of the orders.
func (b *Books) Claimants(ctx context.Context, q pgrows.Querier, numbers []string) ([]uuid.UUID, error) {
	ids, err := pgrows.All(ctx, q, pgx.RowTo[uuid.UUID], `select distinct document_id from books_watch where key = any ($1)`,
		b.assignedKeys(numbers))
	if err != nil {
		return nil, fmt.Errorf("find the documents that are assigned to the orders: %w", err)
	}
	return ids, nil
}

// ClaimOrders notes that a received document may get assignments to orders. It returns the documents for which that has
// been noted before.
func (b *Books) ClaimOrders(ctx context.Context, q pgpartition.Querier, document uuid.UUID, numbers []string) ([]uuid.UUID, error) {
	ids, err := pgrows.All(ctx, q, pgx.RowTo[uuid.UUID], `
		with claimed as (
			insert into books_watch (document_id, key, organisation_id) select $2, unnest($1::int8[]), $3 on conflict do nothing)
		select distinct document_id from books_watch where key = any ($1)`, b.assignedKeys(numbers), document, b.Organisation)
	if err != nil {
		return nil, fmt.Errorf("find the other documents that are assigned to the orders: %w", err)
	}
	return ids, nil
}
