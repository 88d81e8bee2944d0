package payment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// A purged invoice keeps its bill and a record of its status, so later invoices are judged as if it were still stored.

// Undecided returns the invoices that the purge must spare: those that are in the work queue or still have to be checked.
// With lock, the statuses of the others cannot change until the transaction ends.
func Undecided(ctx context.Context, q pgrows.Querier, refs documents.Refs, lock bool) ([]uuid.UUID, error) {
	_, ids := refs.Arrays()
	query := `
		select document_id, attention or due or status in ('pending', 'blocked') or proposal is not null or has_bill is null
		from payment where document_id = any ($1) order by document_id`
	if lock {
		query += ` for update`
	}
	var undecided []uuid.UUID
	var id uuid.UUID
	var open bool
	hasStatus := map[uuid.UUID]bool{}
	if err := pgrows.Each(ctx, q, []any{&id, &open}, func() {
		hasStatus[id] = true
		if open {
			undecided = append(undecided, id)
		}
	}, query, ids); err != nil {
		return nil, fmt.Errorf("find the undecided invoices: %w", err)
	}
	refs = slices.DeleteFunc(slices.Clone(refs), func(r documents.Ref) bool { return hasStatus[r.ID] })
	headers, err := refs.Load(ctx, q, documents.Columns)
	if err != nil {
		return nil, err
	}
	var unseen []*documents.Stored
	for i := range headers {
		if d := &headers[i]; Assessed(d) {
			unseen = append(unseen, d)
		}
	}
	// A program that embeds the gateway may run no projection, and then has no cursors.
	awaited, err := selectUnseen(ctx, q, unseen, `exists (select from payment_cursor)
		and (`+isAwaited+` or exists (select from payment_bill_backlog where partner_id = partner))`)
	return append(undecided, awaited...), err
}

// Forget replaces the statuses of expired documents with records. tx is the transaction that goes on to delete them. Of
// the partners in off, which have no payment checks, only the invoices that have a status get a record.
func Forget(ctx context.Context, tx pgx.Tx, refs documents.Refs, off map[string]bool) error {
	_, ids := refs.Arrays()
	headers, err := refs.Load(ctx, tx, documents.Columns)
	if err != nil {
		return err
	}
	deleted, err := pgrows.All(ctx, tx, scan, `delete from payment where document_id = any ($1) returning `+paymentColumns, ids)
	if err != nil {
		return fmt.Errorf("purge payment statuses: %w", err)
	}
	statuses := map[uuid.UUID]*Payment{}
	for _, x := range deleted {
		statuses[x.Document] = x
	}
	records := []purgedInvoice{}
	for i := range headers {
		if d := &headers[i]; statuses[d.ID] != nil || Assessed(d) && !off[d.Partner] {
			records = append(records, purgedRecord(d, statuses[d.ID]))
		}
	}
	var writes pgx.Batch
	writes.Queue(`select set_config('edigw.purge_records', 'on', true)`) // see the trigger purged_without_record
	writes.Queue(`
		with recorded as (
			insert into payment_purged select * from jsonb_populate_recordset(null::payment_purged, $1)
			on conflict do nothing returning partner_id, document_id, received_at)
		select payment_horizon_extend(partner_id, 'invoice', max(received_at)::date) from recorded r
		where not exists (select from payment_bill b where b.document_id = r.document_id offset 0) group by partner_id`, records)
	writes.Queue(`delete from payment_lost where resent_as = any ($1)`, ids)
	if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
		return fmt.Errorf("record the purged invoices: %w", err)
	}
	return books.Forget(ctx, tx, ids)
}

// purgedInvoice is a row of the table payment_purged.
type purgedInvoice struct {
	Document    uuid.UUID    `json:"document_id"`
	Partner     string       `json:"partner_id"`
	Key         uuid.UUID    `json:"document_key"`
	Number      string       `json:"number"`
	Amount      model.Number `json:"amount,omitzero"`
	ReceivedAt  time.Time    `json:"received_at"`
	Live        bool         `json:"live"`
	Creditable  bool         `json:"creditable"`
	Status      Status       `json:"status"`
	WasReleased bool         `json:"was_released"`
	Duplicate   bool         `json:"duplicate"`
	RejectedAt  *time.Time   `json:"rejected_at"`
	RejectedBy  string       `json:"rejected_by"`
}

// purgedRecord returns the record of an invoice. x is nil if it has no status.
func purgedRecord(d *documents.Stored, x *Payment) purgedInvoice {
	r := purgedInvoice{Document: d.ID, Partner: d.Partner, Key: d.Key, Number: d.Number, ReceivedAt: d.PostedAt(), Live: d.Live}
	if x == nil {
		return r
	}
	r.Amount = x.Amount
	r.Creditable = creditable(x, d)
	r.Status = x.Status
	r.WasReleased = x.WasReleased
	r.Duplicate = x.Has(PossibleDuplicate)
	if x.rejectedByOperator() {
		r.RejectedAt, r.RejectedBy = &x.Decision.At, x.Decision.By.Name
	}
	return r
}

// payment returns the part of the invoice's last status that bears on other invoices.
func (r *purgedInvoice) payment() *Payment {
	x := &Payment{Partner: r.Partner, Document: r.Document, Key: r.Key, Number: r.Number, Amount: r.Amount,
		ReceivedAt: r.ReceivedAt, Status: r.Status, WasReleased: r.WasReleased, purged: true}
	if r.Duplicate {
		x.Reasons = []Reason{{Code: PossibleDuplicate}}
	}
	if r.RejectedAt != nil {
		x.Decision = &Decision{Action: Reject, At: *r.RejectedAt}
		x.Decision.By.Name = r.RejectedBy
	}
	return x
}

// gatherPurged adds the purged invoices that bear on a batch to a.headers, a.others and a.rejections. It follows every
// other read, so an invoice that is purged meanwhile is found in one form or the other.
func (a *assessment) gatherPurged(ctx context.Context, related []uuid.UUID) error {
	missing := slices.DeleteFunc(slices.Clone(related), func(id uuid.UUID) bool { return a.others[id] != nil })
	var keys []uuid.UUID
	var cited []string
	for _, d := range a.invoices {
		keys = append(keys, d.Key)
		cited = append(cited, citedNumbers(d)...)
	}
	records, err := pgrows.All(ctx, a.tx, pgx.RowToAddrOfStructByPos[purgedInvoice], `
		select document_id, partner_id, document_key, number, amount, received_at, live, creditable, status, was_released,
			duplicate, rejected_at, rejected_by
		from payment_purged
		where document_id = any ($1) or rejected_at is not null and document_key = any ($2) or rejected_at is not null and
			regexp_replace(number, '[^1-9]', '', 'g') = any (array(select regexp_replace(unnest($3::text[]), '[^1-9]', '', 'g')))
		order by document_id`, missing, keys, cited)
	if err != nil {
		return fmt.Errorf("read the records of purged invoices: %w", err)
	}
	var ids []uuid.UUID
	for _, r := range records {
		ids = append(ids, r.Document)
	}
	if err := a.stored.read(ctx, a.tx, ids); err != nil {
		return err
	}
	for _, r := range records {
		a.headers[r.Document] = &documents.Stored{Partner: r.Partner, Key: r.Key, ReceivedAt: r.ReceivedAt, Live: r.Live}
		if r.Status == "" {
			continue
		}
		x := r.payment()
		a.others[r.Document] = x
		if bill := a.stored[r.Document]; bill != nil && r.RejectedAt != nil && a.partners[r.Partner] != nil {
			a.rejections = append(a.rejections, rejection{Payment: x, supplier: bill.aliases, creditable: r.Creditable})
		}
	}
	return a.readHorizons(ctx)
}
