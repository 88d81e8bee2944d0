package books

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// stored is a row of books_record.
type stored struct {
	ref         int64
	destination string
	keys        []int64
	record      ledger.Record
	document    uuid.UUID

	bill *billing.Bill // of an invoice, once it is needed
}

const storedColumns = `ref, destination, kind, keys, record, document_id`

func scanStored(row pgx.CollectableRow) (r *stored, err error) {
	r = &stored{}
	var kind ledger.Kind
	var text []byte
	if err := row.Scan(&r.ref, &r.destination, &kind, &r.keys, &text, &r.document); err != nil {
		return nil, err
	}
	r.record, err = decode(kind, text)
	return r, err
}

const unlimited = math.MaxInt32

// find returns at least the newest limit records under each key, newest first.
func find(ctx context.Context, q pgrows.Querier, keys []int64, limit int) (map[int64][]*stored, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	list, err := pgrows.All(ctx, q, scanStored, `
		select `+storedColumns+` from books_record where ref = any (array(
			select k.ref from unnest($1::int8[]) as wanted (key)
			cross join lateral (select ref from books_key where key = wanted.key order by day desc limit $2) as k))
			and `+isPublished+`
		order by day desc, ref`, slices.Compact(slices.Sorted(slices.Values(keys))), limit)
	if err != nil {
		return nil, fmt.Errorf("search the ERP's records: %w", err)
	}
	found := map[int64][]*stored{}
	for _, r := range list {
		for _, key := range r.keys {
			found[key] = append(found[key], r)
		}
	}
	return found, nil
}

// Drafts returns the IDs of the invoices that a user of the ERP can still delete.
func Drafts(ctx context.Context, q pgrows.Querier, destination string) (ids []string, err error) {
	key := draftKey(destination)
	found, err := find(ctx, q, []int64{key}, unlimited)
	for _, r := range found[key] {
		ids = append(ids, r.record.(*ledger.Invoice).ID)
	}
	return ids, err
}

// Query asks for the records that bear on a received invoice, in all books of its organisation.
type Query struct {
	Document     uuid.UUID
	Organisation string
	Aliases      []string            // of the supplier
	Registered   *suppliers.Supplier // its entry in the register, if any
	Bill         *billing.Bill
	Orders       bool // set Result.OrdersIn
}

func (q *Query) keys() []int64 {
	return slices.Concat(q.Bill.Probes(q.Organisation, q.Aliases...), q.Bill.VendorlessKeys(q.Organisation),
		vendorKeys(ledger.Blocks, q.Organisation, q.Aliases))
}

func (q *Query) isSupplier(v ledger.Vendor) bool {
	return (&suppliers.Resolved{All: q.Aliases}).Is(AliasesOf(v))
}

// isRecord reports whether the invoice would be booked for this vendor. A supplier's second record is often blocked only to
// retire it.
func (q *Query) isRecord(v ledger.Vendor) bool {
	if q.Registered != nil && v.Number != "" {
		return q.Registered.HasNumber(v.Number)
	}
	return q.isSupplier(v)
}

// Compare returns an entry of the ERP with the reasons to take it for the invoice, and whether they suffice.
func (q *Query) Compare(destination string, x *ledger.Invoice) (Entry, bool) {
	return q.compare(destination, x, BillOf(x))
}

func (q *Query) compare(destination string, x *ledger.Invoice, bill *billing.Bill) (Entry, bool) {
	known := debt.Known{Source: debt.Books, Bill: bill, Number: x.Number, Supplier: billing.OtherVendor}
	if q.isSupplier(x.Vendor) {
		known.Supplier = billing.SameSupplier
	}
	id, _, counts := identify(x)
	entry := Entry{Invoice: x, Ref: digestOf(destination, string(ledger.Invoices), id), Destination: destination}
	f := debt.JudgePair(debt.Invoice{Bill: q.Bill}, known)
	if f == nil {
		return entry, false
	}
	entry.Rule = f.Rule
	entry.Why = f.Matches[0].Text()
	return entry, counts
}

// Entry is an invoice in the ERP that may be the same debt as a received one.
type Entry struct {
	*ledger.Invoice
	Ref         int64 // identifies it in all books
	Destination string
	Document    uuid.UUID // see Update.Attribute
	Rule        string    // the name of a debt.Rule
	Why         string
}

// Foreign reports whether the entry is not known to stand for a received invoice.
func (e Entry) Foreign() bool { return e.Handover == uuid.Nil && e.Document == uuid.Nil }

// Describe names an entry for an operator, such as "entry PI-7 (S 4713, 70012 Acme, 2026-11-27, 119.00 EUR)".
func Describe(x *ledger.Invoice) string {
	values := []string{cmp.Or(x.Number, "no number"), x.Vendor.Number + " " + x.Vendor.Name, x.Date, x.Total.String() + " " + x.Currency}
	for i, value := range values {
		values[i] = display.Shorten(strings.TrimSpace(value), 60)
	}
	name := "an entry"
	if id := cmp.Or(x.Entry, x.ID); id != "" {
		name = "entry " + display.Shorten(id, 60)
	}
	values = slices.DeleteFunc(values, func(value string) bool { return value == "" })
	return display.Printable(name + " (" + strings.Join(values, ", ") + ")")
}

// Result is the answer to a Query.
type Result struct {
	Entries  []Entry
	Blocks   map[string]*ledger.Block // of the supplier, by destination
	OrdersIn string                   // the destination that has the supplier's newest order, if any
}

// Search answers queries with at most two statements.
func Search(ctx context.Context, db pgrows.Querier, queries ...Query) ([]Result, error) {
	keys, orderKeys := make([][]int64, len(queries)), make([][]int64, len(queries))
	for i, q := range queries {
		keys[i] = q.keys()
		if q.Orders {
			orderKeys[i] = vendorKeys(ledger.Orders, q.Organisation, q.Aliases)
		}
	}
	found, err := find(ctx, db, slices.Concat(keys...), unlimited)
	if err != nil {
		return nil, err
	}
	orders, err := find(ctx, db, slices.Concat(orderKeys...), 1)
	if err != nil {
		return nil, err
	}
	results := make([]Result, len(queries))
	for i, q := range queries {
		var candidates []*stored
		for _, key := range keys[i] {
			candidates = append(candidates, found[key]...)
		}
		for _, key := range orderKeys[i] {
			candidates = append(candidates, orders[key]...)
		}
		slices.SortFunc(candidates, func(a, b *stored) int { return cmp.Compare(a.ref, b.ref) })
		results[i] = q.answer(slices.Compact(candidates))
	}
	return results, nil
}

func (q *Query) answer(candidates []*stored) Result {
	result := Result{Blocks: map[string]*ledger.Block{}}
	for _, r := range candidates {
		switch x := r.record.(type) {
		case *ledger.Invoice:
			if r.bill == nil {
				r.bill = BillOf(x)
			}
			if entry, same := q.compare(r.destination, x, r.bill); same {
				entry.Ref = r.ref
				entry.Document = r.document
				result.Entries = append(result.Entries, entry)
			}
		case *ledger.Block:
			if q.isRecord(x.Vendor) {
				result.Blocks[r.destination] = x
			}
		case *ledger.Order:
			if q.isSupplier(x.Vendor) {
				result.OrdersIn = r.destination
			}
		}
	}
	return result
}

// QueueWatch records the keys of queries, so that Update.Watchers returns their invoices when an answer may have changed.
func QueueWatch(b *pgx.Batch, queries []Query) {
	var document, key, organisation pgbulk.Column
	for _, q := range queries {
		for _, k := range q.keys() {
			document.UUID(q.Document)
			key.Int8(k)
			organisation.Text(q.Organisation)
		}
	}
	if key.Rows() > 0 {
		pgbulk.Queue(b, `
			insert into books_watch (document_id, key, organisation_id)
			select unnest($1::uuid[]), unnest($2::int8[]), unnest($3::text[]) on conflict do nothing`, &document, &key, &organisation)
	}
}

// Forget ends the watch of purged documents. Their entries then count like any other.
func Forget(ctx context.Context, tx pgpartition.Querier, documents []uuid.UUID) error {
	if _, err := tx.Exec(ctx, `
		with ended as (delete from books_watch where document_id = any ($1) returning key)
		update books_record set document_id = null where document_id = any ($1)
			and ref = any (array(select ref from books_key where key = any (array(select key from ended))))`, documents); err != nil {
		return fmt.Errorf("purge the watched keys of invoices: %w", err)
	}
	return nil
}
