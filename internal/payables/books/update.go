package books

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// maxTouched is the number of changed keys beyond which every watching invoice counts as concerned.
const maxTouched = 200_000

// lockKey identifies the advisory lock on the books of the destination in $1.
const lockKey = `hashtext('edigw books'), hashtext($1)`

// Update changes the books of one destination in a transaction. After changing the state and the records, the caller
// passes on Purchases and Watchers, and then calls Save.
type Update struct {
	Books
	tx   pgx.Tx
	pool *pgxpool.Pool // see Stage
	now  time.Time

	BillsOrders bool // an invoice that cites an order has been stored

	requiredReceipts bool                    // before the update
	threeWay         bool                    // likewise
	entities         []string                // likewise
	orders           map[string]bool         // the numbers of the orders whose records have changed
	touched          map[ledger.Kind][]int64 // the keys of the changed records
}

// Begin locks a destination's books, which need not exist.
func Begin(ctx context.Context, tx pgx.Tx, destination, organisation string, now time.Time) (*Update, error) {
	u := &Update{tx: tx, now: now.UTC(), orders: map[string]bool{}, touched: map[ledger.Kind][]int64{}}
	var b pgx.Batch
	b.Queue(`select set_config('statement_timeout', '15min', true), set_config('lock_timeout', '1min', true)`)
	b.Queue(`select pg_advisory_xact_lock(`+lockKey+`)`, destination)
	b.Queue(`select `+Column+` from (select $1::text as name) as d`, destination).
		QueryRow(func(row pgx.Row) error { return row.Scan(&u.Books) })
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return nil, fmt.Errorf("lock the books of %s: %w", destination, err)
	}
	u.Destination = destination
	u.Organisation = organisation
	u.requiredReceipts = u.requiresReceipts()
	u.threeWay = u.ThreeWay
	u.entities = u.Entities
	if u.Kinds == nil {
		u.Kinds = map[ledger.Kind]Count{}
	}
	return u, nil
}

// Save stores the state. It comes last, because a payment decision writes the same row while it holds its own lock.
func (u *Update) Save(ctx context.Context) error {
	if _, err := u.tx.Exec(ctx, `
		insert into books (destination, organisation_id, state) values ($1, $2, $3)
		on conflict (destination) do update set organisation_id = $2, state = $3, loading_at = null`,
		u.Destination, u.Organisation, u.State); err != nil {
		return fmt.Errorf("store the state of the books of %s: %w", u.Destination, err)
	}
	return nil
}

// Clear removes all records of some kinds, which then count as not recorded.
func (u *Update) Clear(ctx context.Context, kinds ...ledger.Kind) error {
	for _, kind := range kinds {
		if err := NewLoad(kind).RemoveOthers(ctx, u); err != nil {
			return err
		}
		delete(u.Kinds, kind)
	}
	return nil
}

// Drop deletes the state of a destination whose records have been cleared.
func Drop(ctx context.Context, tx pgx.Tx, destination string) error {
	_, err := tx.Exec(ctx, `
		with failed as (delete from books_load where destination = $1) delete from books where destination = $1`, destination)
	return err
}

// note accounts for a record that is added (n = 1) or removed (n = -1).
func (u *Update) note(record ledger.Record, keys []int64, n int) {
	kind := record.Kind()
	u.Kinds[kind] = Count{u.Kinds[kind].Records + n, u.Kinds[kind].At}
	u.BillsOrders = u.BillsOrders || n > 0 && kind == ledger.Invoices && len(ordersOf(record)) > 0
	if len(u.touched[kind]) < maxTouched {
		u.touched[kind] = append(u.touched[kind], keys...)
	}
	if _, recorded := u.Kinds[ledger.Orders]; recorded {
		for _, number := range ordersOf(record) {
			u.orders[number] = true
		}
		if x, isOrder := record.(*ledger.Order); isOrder && x.ReturnOf != "" {
			u.orders[x.ReturnOf] = true
		}
	}
}

// removeRecords begins a statement that deletes the records $1 with their keys.
const removeRecords = `
	with removed as (delete from books_record where ref = any ($1) returning *),
	unindexed as (
		delete from books_key where ctid = any (array(
			select (select ctid from books_key k where (k.key, k.day, k.ref) = (x.key, r.day, r.ref))
			from removed r, unnest(r.keys) as x (key))))`

// remove deletes records with their keys, and returns their number.
func (u *Update) remove(ctx context.Context, refs []int64) (n int, err error) {
	for part := range slices.Chunk(refs, chunkRecords) {
		removed, err := pgrows.All(ctx, u.tx, scanStored, removeRecords+` select `+storedColumns+` from removed`, part)
		if err != nil {
			return n, fmt.Errorf("remove ERP records: %w", err)
		}
		for _, r := range removed {
			u.note(r.record, r.keys, -1)
		}
		n += len(removed)
	}
	return n, nil
}

// Attribute records which received invoices some entries stand for, by Entry.Ref, so that each counts once.
func (u *Update) Attribute(ctx context.Context, documents map[int64]uuid.UUID) error {
	refs := slices.Collect(maps.Keys(documents))
	ids := make([]uuid.UUID, len(refs))
	for i, ref := range refs {
		ids[i] = documents[ref]
	}
	changed, err := pgrows.All(ctx, u.tx, scanStored, `
		update books_record set document_id = ($2::uuid[])[array_position($1, ref)]
		where ref = any ($1::int8[]) and document_id is null returning `+storedColumns, refs, ids)
	if err != nil {
		return fmt.Errorf("attribute ERP entries: %w", err)
	}
	for _, r := range changed {
		u.note(r.record, r.keys, 0)
	}
	return nil
}

// Changed reports whether a record of one kind has been added, changed or removed.
func (u *Update) Changed(kind ledger.Kind) bool { return len(u.touched[kind]) > 0 }

// Watchers returns the received invoices that a changed record of one kind concerns; see QueueWatch.
func (u *Update) Watchers(ctx context.Context, kind ledger.Kind) ([]uuid.UUID, error) {
	keys := u.touched[kind]
	if len(keys) == 0 {
		return nil, nil
	}
	where, arg := `key = any ($1)`, any(keys)
	if len(keys) >= maxTouched {
		where, arg = `organisation_id = $1`, u.Organisation
	}
	ids, err := pgrows.All(ctx, u.tx, pgx.RowTo[uuid.UUID], `select distinct document_id from books_watch where `+where, arg)
	if err != nil {
		return nil, fmt.Errorf("find the invoices that ERP records concern: %w", err)
	}
	return ids, nil
}

// Purchases passes the complete state of each changed order to record, in batches. If there are many, it adds them to the
// backlog instead, as it does with a batch for which record returns ErrPostpone.
func (u *Update) Purchases(ctx context.Context, record func([]chain.Purchase) error) error {
	if u.requiresReceipts() != u.requiredReceipts || u.ThreeWay != u.threeWay || !slices.Equal(u.Entities, u.entities) {
		var number string
		if err := pgrows.Each(ctx, u.tx, []any{&number}, func() { u.orders[number] = true }, `
			select record ->> 'number' from books_record where destination = $1 and kind = 'orders'`, u.Destination); err != nil {
			return fmt.Errorf("list the ERP's orders: %w", err)
		}
	}
	if len(u.orders) > 2*ordersPerPage && u.InUse() {
		return u.postponeOrders(ctx, slices.Sorted(maps.Keys(u.orders)))
	}
	for numbers := range slices.Chunk(slices.Sorted(maps.Keys(u.orders)), ordersPerPage) {
		list, err := u.readPurchases(ctx, u.tx, numbers, u.requiresReceipts(), func(entry *stored) bool { return entry.document == uuid.Nil })
		if err != nil {
			return err
		}
		if u.Source != "" && !u.ThreeWay { // the orders are kept only for assignments
			for i := range list {
				list[i].Removed, list[i].OptedOut = true, true
			}
		}
		if err = record(list); errors.Is(err, ErrPostpone) {
			err = u.postponeOrders(ctx, numbers)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
