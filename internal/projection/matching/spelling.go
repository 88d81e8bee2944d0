package matching

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/internal/projection/matching/chain"
)

// Numbers are stored as written. The indexes on keyOf find the candidates for other spellings, and chain.SameNumber
// decides.

// keyOf returns the SQL expression for the key of an order number.
func keyOf(number string) string {
	return `regexp_replace(upper(` + number + ` collate "C"), '[^A-Z1-9]+', '', 'g')`
}

// keyedNumbers expands the result of numberArrays, in $1 and $2, and computes each key once.
var keyedNumbers = `(
	select *, ` + keyOf("number") + ` as key from unnest($1::text[], $2::text[]) as n (partner, number) offset 0) as n`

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

// orderOnRecord is the number of one or more stored orders.
type orderOnRecord struct {
	orderNumber
	Outdated bool // an earlier release wrote its summary
}

// ordersOnRecord returns the stored orders that the given stored numbers can mean, sorted, and the numbers that have one.
func (b *batch) ordersOnRecord(ctx context.Context, wanted []orderNumber) (orders []orderOnRecord, known map[orderNumber]bool, err error) {
	if len(wanted) == 0 {
		return nil, nil, nil
	}
	known = map[orderNumber]bool{}
	outdated := map[orderNumber]bool{}
	owners, numbers := numberArrays(wanted)
	var cited string
	var o orderOnRecord
	err = pgrows.Each(ctx, b.tx, []any{&o.Partner, &cited, &o.Number, &o.Outdated}, func() {
		if chain.SameNumber(cited, storedNumber(o.Number)) {
			known[orderNumber{o.Partner, cited}] = true
			outdated[o.orderNumber] = outdated[o.orderNumber] || o.Outdated
		}
	}, `
		select n.partner, n.number, o.number, o.outdated
		from `+keyedNumbers+` cross join lateral (
			select summary ->> 'number' as number, summary -> 'version' is null as outdated from match_document
			where partner_id = n.partner and class = 'order' and `+pgrows.Seek(keyOf("number"), "n.key")+`) as o`,
		owners, numbers)
	if err != nil {
		return nil, nil, fmt.Errorf("look up orders: %w", err)
	}
	for number, old := range outdated {
		orders = append(orders, orderOnRecord{number, old})
	}
	slices.SortFunc(orders, func(a, b orderOnRecord) int {
		return cmp.Or(cmp.Compare(a.Partner, b.Partner), cmp.Compare(a.Number, b.Number))
	})
	return orders, known, nil
}

// spelling is a cited number that has the same key as the number of an order.
type spelling struct {
	Partner, Order, Number string
	IsOrder                bool // an order has exactly this number
}

// spellingsOf returns the cited numbers that have the keys of the orders. Its subquery compares the class with a column,
// because a constant would let the planner scan the partial index on the key.
func (b *batch) spellingsOf(ctx context.Context, orders []orderNumber) ([]spelling, error) {
	owners, numbers := numberArrays(orders)
	return pgrows.All(ctx, b.tx, pgx.RowToStructByPos[spelling], `
		select n.partner, n.number, r.number, r.number = n.number or exists (
			select from match_document where partner_id = n.partner and class = r.class and `+pgrows.Seek("number", "r.number")+`)
		from `+keyedNumbers+` cross join lateral (
			select distinct class, number from (
				select class, number from match_reference
				where partner_id = n.partner and class = 'order' and `+pgrows.Seek(keyOf("number"), "n.key")+`) as cited) as r`,
		owners, numbers)
}
