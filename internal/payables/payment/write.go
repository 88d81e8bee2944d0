package payment

import (
	"strconv"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/store/outbox"
)

// statusColumns are the columns that an assessment writes, and statusValues reads them from the result of statusArrays.
const (
	statusColumns = `status, since, reasons, was_released, attention, decision, proposal, has_bill, vendor_number, depends_on, wake_at`
	statusValues  = `unnest($1::text[]), unnest($2::timestamptz[]), unnest($3::jsonb[]), unnest($4::boolean[]),
		unnest($5::boolean[]), unnest($6::jsonb[]), unnest($7::jsonb[]), unnest($8::boolean[]), unnest($9::text[]),
		unnest($10::text[])::int8[], unnest($11::timestamptz[])`
)

func statusArrays(list []*Payment) []any {
	var status, since, reasons, released, attention, decision, proposal, hasBill, vendor, depends, wake pgbulk.Column
	addDecision := func(c *pgbulk.Column, d *Decision) {
		if d == nil {
			c.Null()
		} else {
			c.Marshal(d)
		}
	}
	for _, p := range list {
		status.Text(string(p.Status))
		since.Time(p.Since)
		reasons.Marshal(append([]Reason{}, p.Reasons...))
		released.Bool(p.WasReleased)
		attention.Bool(p.Attention)
		addDecision(&decision, p.Decision)
		addDecision(&proposal, p.Proposal)
		if p.Status == Pending { // an earlier release may yet decide it
			hasBill.Null()
		} else {
			hasBill.Bool(true)
		}
		vendor.TextOrNull(p.vendorNumber)
		depends.TextOrNull(arrayLiteral(p.dependsOn))
		if p.wakeAt.IsZero() {
			wake.Null()
		} else {
			wake.Time(p.wakeAt)
		}
	}
	return []any{&status, &since, &reasons, &released, &attention, &decision, &proposal, &hasBill, &vendor, &depends, &wake}
}

// arrayLiteral returns the text form of an array, or "" if it is empty.
func arrayLiteral(numbers []int64) string {
	if len(numbers) == 0 {
		return ""
	}
	texts := make([]string, len(numbers))
	for i, n := range numbers {
		texts[i] = strconv.FormatInt(n, 10)
	}
	return "{" + strings.Join(texts, ",") + "}"
}

// queueInserts adds distinct invoices. places has the events of the pending ones. After a restore, an event may be read
// again at another place.
func queueInserts(b *pgx.Batch, list []*Payment, places map[uuid.UUID]outbox.Place) {
	if len(list) == 0 {
		return
	}
	var partner, document, key, number, supplier, currency, amount, received, due, xid, event pgbulk.Column
	for _, p := range list {
		partner.Text(p.Partner)
		document.UUID(p.Document)
		key.UUID(p.Key)
		number.Text(p.Number)
		supplier.Text(p.Supplier)
		currency.Text(p.Currency)
		if p.Amount.Valid() {
			amount.Text(p.Amount.String())
		} else {
			amount.Null()
		}
		received.Time(p.ReceivedAt)
		due.Bool(p.unchecked())
		if p.unchecked() {
			xid.Text(strconv.FormatUint(places[p.Document].XID, 10))
			event.UUID(places[p.Document].ID)
		} else {
			xid.Null()
			event.Null()
		}
	}
	args := append(statusArrays(list), &partner, &document, &key, &number, &supplier, &currency, &amount, &received, &due, &xid, &event)
	sql := `
		insert into payment (` + statusColumns + `,
			partner_id, document_id, document_key, number, supplier, currency, amount, received_at, due, xid, event_id)
		select ` + statusValues + `, unnest($12::text[]), unnest($13::uuid[]), unnest($14::uuid[]), unnest($15::text[]),
			unnest($16::text[]), unnest($17::text[]), unnest($18::text[])::numeric, unnest($19::timestamptz[]),
			unnest($20::boolean[]), unnest($21::text[])::xid8, unnest($22::uuid[])`
	if places != nil { // a decided status must fail on a conflict, because its event would be written anyway
		sql += ` on conflict (partner_id, document_id) do update set xid = excluded.xid where payment.status = 'pending'`
	}
	pgbulk.Queue(b, sql, args...)
}

// queueUpdates writes the statuses of distinct stored invoices.
func queueUpdates(b *pgx.Batch, list []*Payment) {
	if len(list) == 0 {
		return
	}
	var document pgbulk.Column
	for _, p := range list {
		document.UUID(p.Document)
	}
	pgbulk.Queue(b, `
		update payment set (`+statusColumns+`) = (k.`+strings.ReplaceAll(statusColumns, ", ", ", k.")+`),
			due = false, xid = null, event_id = null, earlier = `+earlierStatuses+`
		from (select `+statusValues+`, unnest($12::uuid[])) as k (`+statusColumns+`, id)
		where document_id = k.id`, append(statusArrays(list), &document)...)
}

// queueDue marks invoices as due.
func queueDue(b *pgx.Batch, ids []uuid.UUID) {
	if len(ids) > 0 {
		b.Queue(`update payment set due = true where document_id = any ($1) and not due`, ids)
	}
}
