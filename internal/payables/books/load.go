package books

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// chunkRecords is the number of records that a load holds in memory.
const chunkRecords = 2000

// maxDeferred is the number of changed records that a staged load holds back, so that its transaction writes late.
const maxDeferred = 50_000

// Effect counts the rows that a load has read, and the records that it has changed.
type Effect struct {
	Rows    int `json:"rows"`
	Added   int `json:"added"`
	Changed int `json:"changed"`
	Removed int `json:"removed"`
}

// Load writes the records of one kind. It can span several updates, and writes nothing for an unchanged record.
type Load struct {
	Effect
	kind      ledger.Kind
	seen      map[int64]int32 // the number of rows so far, by ref
	chunk     map[int64]*row
	unindexed []int64
	earliest  string // the first date of a receipt from the API or a file

	staging   *uuid.UUID              // the row of books_load, once new records are staged
	outdated  []int64                 // the records that write removes
	unwritten [][]any                 // and those that it then adds
	deferred  map[int64]deferredOrder // the orders among those, which later rows can continue
}

type deferredOrder struct {
	order *ledger.Order
	index int // in Load.unwritten
}

// row is a record that has been read but not written.
type row struct {
	record    ledger.Record
	counts    bool
	continued bool // an order with lines in an earlier chunk
}

// NewLoad returns an empty load.
func NewLoad(kind ledger.Kind) *Load {
	return &Load{kind: kind, seen: map[int64]int32{}, chunk: map[int64]*row{}, deferred: map[int64]deferredOrder{}}
}

func (l *Load) refOf(u *Update, id string) int64 { return recordRef(u.Destination, l.kind, id) }

func recordRef(destination string, kind ledger.Kind, id string) int64 {
	return digestOf(destination, string(kind), id)
}

// Put adds or replaces records. It removes cancelled invoices and receipts and lifted blocks, and joins the lines of orders
// with the same ID. It returns an error of records unchanged, and an *Invalid for an invalid record.
func (l *Load) Put(ctx context.Context, u *Update, records iter.Seq2[ledger.Record, error]) error {
	u.Kinds[l.kind] = Count{u.Kinds[l.kind].Records, u.now}
	if l.kind == ledger.Invoices && u.Kinds[l.kind].Records == 0 {
		u.WholeBookings = true
	}
	for record, err := range records {
		if err != nil {
			return err
		}
		l.Rows++
		if err := l.add(u, record); err != nil {
			return &Invalid{l.Rows, err.Error()}
		}
		// Blocks are few, and are not staged.
		if l.Rows == chunkRecords && u.pool != nil && l.kind != ledger.Blocks {
			if err := l.startStaging(ctx, u); err != nil {
				return err
			}
		}
		if l.Rows%chunkRecords == 0 {
			if err := l.flush(ctx, u); err != nil {
				return err
			}
		}
	}
	if err := l.flush(ctx, u); err != nil {
		return err
	}
	if l.staging != nil {
		if err := l.publish(ctx, u); err != nil {
			return fmt.Errorf("publish ERP records: %w", err)
		}
	}
	if err := l.write(ctx, u); err != nil || len(l.unindexed) == 0 {
		return err
	}
	// In key order, each page of the index is visited once, however large the load is.
	if _, err := u.tx.Exec(ctx, `
		insert into books_key (key, day, ref) select unnest(keys), day, ref from books_record where ref = any ($1) order by 1, 2, 3`,
		l.unindexed); err != nil {
		return fmt.Errorf("index ERP records: %w", err)
	}
	l.unindexed = nil
	return nil
}

// Each adapts a list of records to Put.
func Each(list []ledger.Record) iter.Seq2[ledger.Record, error] {
	return func(yield func(ledger.Record, error) bool) {
		for _, record := range list {
			if !yield(record, nil) {
				return
			}
		}
	}
}

func (l *Load) add(u *Update, record ledger.Record) error {
	id, derived, counts := identify(record)
	ref := l.refOf(u, id)
	earlier := l.seen[ref]
	l.seen[ref]++
	if u.Source != "" { // an unfinished draft in the ERP must not stop the read
		l.chunk[ref] = &row{record: record, counts: counts}
		return nil
	}
	if err := validate(record); err != nil {
		return err
	}
	if x, isReceipt := record.(*ledger.Receipt); isReceipt && x.Date != "" {
		l.earliest = min(cmp.Or(l.earliest, x.Date), x.Date)
		u.ReceiptsFrom = min(u.ReceiptsFrom, x.Date)
	}
	switch {
	case earlier == 0:
	case derived: // two equal rows are two entries
		ref = l.refOf(u, id+strconv.Itoa(int(earlier)))
		l.seen[ref]++
	case l.kind == ledger.Orders && l.chunk[ref] != nil:
		return join(l.chunk[ref].record.(*ledger.Order), record.(*ledger.Order))
	case l.kind == ledger.Blocks && !counts: // a block in any row counts
		return nil
	case l.kind == ledger.Invoices, l.kind == ledger.Receipts:
		return fmt.Errorf("the ID %.60q occurs twice; give each record its own, or none", id)
	}
	l.chunk[ref] = &row{record, counts, earlier > 0 && l.kind == ledger.Orders}
	return nil
}

// join adds further rows to an order. The order is cancelled only if all of its rows are.
func join(order, more *ledger.Order) error {
	switch {
	case vendorID(order.Vendor) != vendorID(more.Vendor) || order.Number != more.Number || order.Currency != more.Currency:
		return fmt.Errorf("the rows of order %.60q differ in their vendor, number or currency", order.Number)
	case len(order.Lines)+len(more.Lines) > maxOrderLines:
		return fmt.Errorf("order %.60q has more than %d lines", order.Number, maxOrderLines)
	case order.Cancelled == more.Cancelled:
		order.Lines = append(order.Lines, more.Lines...)
	case order.Cancelled:
		*order = *more
	}
	return nil
}

// version is the stored form of a record in the chunk.
type version struct {
	Ref, Digest int64
	Document    *uuid.UUID
	Order       *ledger.Order
}

func (l *Load) flush(ctx context.Context, u *Update) error {
	if len(l.chunk) == 0 {
		return nil
	}
	refs := slices.Sorted(maps.Keys(l.chunk))
	list, err := pgrows.All(ctx, u.tx, pgx.RowToStructByPos[version], `
		select ref, digest, document_id, case when kind = 'orders' then record end from books_record where ref = any ($1)`, refs)
	if err != nil {
		return fmt.Errorf("read ERP records: %w", err)
	}
	versions := make(map[int64]version, len(list))
	for _, v := range list {
		versions[v.Ref] = v
	}
	var staged [][]any
	for _, ref := range refs {
		r := l.chunk[ref]
		old, exists := versions[ref]
		if !r.counts {
			if exists {
				l.outdated = append(l.outdated, ref)
				l.Removed++
			}
			continue
		}
		earlier, isDeferred := l.deferred[ref]
		if isDeferred {
			old.Order, old.Digest = earlier.order, 0
		}
		if r.continued {
			if err := join(old.Order, r.record.(*ledger.Order)); err != nil {
				return &Invalid{l.Rows, err.Error()}
			}
			r.record = old.Order
		}
		text, err := json.Marshal(r.record)
		if err != nil {
			return fmt.Errorf("encode an ERP record: %w", err)
		}
		text = bytes.ReplaceAll(text, []byte(`\u0000`), []byte(`\ufffd`)) // PostgreSQL's text cannot hold NUL
		digest := digestOf(string(text))
		switch {
		case !exists:
			l.Added++
		case digest == old.Digest:
			continue
		case !r.continued:
			l.Changed++
		}
		if exists && !isDeferred {
			l.outdated = append(l.outdated, ref)
		}
		keys := u.keysOf(r.record)
		day, _ := dayOf(r.record) // it only orders the candidates
		u.note(r.record, keys, 1)
		values := []any{ref, digest, day, u.Destination, string(l.kind), keys, text, old.Document, nil}
		switch {
		case isDeferred:
			u.note(earlier.order, nil, -1)
			l.unwritten[earlier.index] = values
		case l.staging != nil && !exists:
			values[len(values)-1] = [16]byte(*l.staging)
			staged = append(staged, values)
		default:
			if order, isOrder := r.record.(*ledger.Order); isOrder {
				l.deferred[ref] = deferredOrder{order, len(l.unwritten)}
			}
			l.unindexed = append(l.unindexed, ref)
			l.unwritten = append(l.unwritten, values)
		}
	}
	clear(l.chunk)
	if err := store(ctx, u.pool, staged); err != nil || l.staging != nil && len(l.unwritten) < maxDeferred {
		return err
	}
	return l.write(ctx, u)
}

// write makes the changes that belong in the update's own transaction.
func (l *Load) write(ctx context.Context, u *Update) error {
	if _, err := u.remove(ctx, l.outdated); err != nil {
		return err
	}
	err := store(ctx, u.tx, l.unwritten)
	l.outdated, l.unwritten = nil, nil
	clear(l.deferred)
	return err
}

type copier interface {
	CopyFrom(context.Context, pgx.Identifier, []string, pgx.CopyFromSource) (int64, error)
}

func store(ctx context.Context, db copier, rows [][]any) error {
	if len(rows) == 0 {
		return nil
	}
	columns := []string{"ref", "digest", "day", "destination", "kind", "keys", "record", "document_id", "load_id"}
	if _, err := db.CopyFrom(ctx, pgx.Identifier{"books_record"}, columns, pgx.CopyFromRows(rows)); err != nil {
		return fmt.Errorf("store ERP records: %w", err)
	}
	return nil
}

// Remove deletes records by their IDs.
func (l *Load) Remove(ctx context.Context, u *Update, ids []string) error {
	refs := make([]int64, len(ids))
	for i, id := range ids {
		refs[i] = l.refOf(u, id)
	}
	n, err := u.remove(ctx, refs)
	l.Removed += n
	return err
}

// RemoveOthers deletes the records of the load's kind that it has not been given.
func (l *Load) RemoveOthers(ctx context.Context, u *Update) error {
	var ref int64
	var others []int64
	if err := pgrows.Each(ctx, u.tx, []any{&ref}, func() {
		if l.seen[ref] == 0 {
			others = append(others, ref)
		}
	}, `select ref from books_record where destination = $1 and kind = $2`, u.Destination, l.kind); err != nil {
		return fmt.Errorf("list ERP records: %w", err)
	}
	switch l.kind {
	case ledger.Invoices:
		u.WholeBookings = true
	case ledger.Receipts:
		u.ReceiptsFrom = l.earliest
	}
	n, err := u.remove(ctx, others)
	l.Removed += n
	return err
}
