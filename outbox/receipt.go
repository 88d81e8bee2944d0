package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// ReceiptDue is the type of an outbox row that holds a transport receipt to be sent. Subscriptions cannot select this
// type.
const ReceiptDue = "receipt.due"

// MDNTarget is the target that sends asynchronous AS2 MDNs.
const MDNTarget = "as2-mdn"

// ReceiptBody is the body of a ReceiptDue row: a MIME entity and its destination.
type ReceiptBody struct {
	Type        string      `json:"type"` // MDN
	MessageID   string      `json:"message_id"`
	Address     string      `json:"address"`
	ContentType string      `json:"content_type"`
	Fields      [][2]string `json:"fields,omitempty"`
	Content     []byte      `json:"content"` // base64 in JSON
}

// Transaction is the part of a database transaction that SendReceiptAgain uses.
type Transaction interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
}

// SendReceiptAgain handles a repeated request for a receipt. If a stored receipt answers the same request (it has the
// same Binding as e), that receipt is resent to the address given in the new request; otherwise e is sent. A pending
// receipt with a different Binding is abandoned, since the sender is no longer waiting for it. The request shows that
// the partner is reachable, so any backoff for the partner's address is reset.
func SendReceiptAgain(ctx context.Context, tx Transaction, e Event) error {
	a := e.Acknowledges
	body, ok := e.Data.(ReceiptBody)
	if !ok {
		return fmt.Errorf("the receipt for %s has no body", a.MessageID)
	}
	var event uuid.UUID
	var month time.Time
	err := tx.QueryRow(ctx, `
		select a.event_id, a.event_month
		from functional_acknowledgement a
			join effect x on x.partner_id = a.partner_id and x.event_id = a.event_id
			join outbox o on o.partner_id = a.partner_id and o.event_id = a.event_id and o.purge_month = a.event_month -- both outlived by it
		where a.partner_id = $1 and a.message_id = $2 and a.payload_sha256 = $3 and a.type = $4 and a.binding is not distinct from $5
		order by a.created_at desc, a.event_id desc limit 1`, e.Partner, a.MessageID, a.SHA256[:], a.Type, a.Binding).Scan(&event, &month)
	if err != nil && err != pgx.ErrNoRows {
		return fmt.Errorf("look up the receipt for %s: %w", a.MessageID, err)
	}
	var b pgx.Batch
	if err == nil {
		b.Queue(`
			update outbox set body = jsonb_set(body, '{address}', to_jsonb($4::text))
			where partner_id = $1 and event_id = $2 and purge_month = $3 and body->>'address' <> $4`, e.Partner, event, month, body.Address)
		// What waits for its next try is due now: whoever asks again is there again. One that
		// is being brought may have come and been lost, or goes to the address of before: it is
		// taken from who brings it, after whom another does.
		b.Queue(`
			with again as materialized (
				select partner_id, event_id, target from effect
				where partner_id = $1 and event_id = $2 and (state in (2, 3, 4, 5) or state = 1 and due_at > now())
				for update)
			update effect e set state = 1, attempts = 0, due_at = now(), lease_id = null, place = '', ended_at = null
			from again
			where e.partner_id = again.partner_id and e.event_id = again.event_id and e.target = again.target`, e.Partner, event)
	} else {
		b.Queue(`
			with late as materialized (
				select x.partner_id, x.event_id, x.target
				from functional_acknowledgement a join effect x on x.partner_id = a.partner_id and x.event_id = a.event_id
				where a.partner_id = $1 and a.message_id = $2 and a.payload_sha256 = $3 and a.type = $4 and x.state = 1
				order by x.event_id
				for update of x skip locked)
			update effect x set state = 4, failure = 'a retry of the message is answered instead', ended_at = now()
			from late
			where x.partner_id = late.partner_id and x.event_id = late.event_id and x.target = late.target`, e.Partner, a.MessageID, a.SHA256[:], a.Type)
		if err := QueueEvents(&b, []Event{e}); err != nil {
			return err
		}
	}
	b.Queue(`delete from effect_pause where partner_id = $1 and target = any($2)`, e.Partner, e.Targets) // last: a relay locks it behind its effect
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("resend the receipt for %s: %w", a.MessageID, err)
	}
	return nil
}
