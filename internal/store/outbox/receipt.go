package outbox

import (
	"context"
	"errors"
	"fmt"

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
	// The record of a receipt outlives its task and its event, and a resend needs both.
	stored := EffectRef{Partner: e.Partner}
	err := tx.QueryRow(ctx, `
		select x.event_id, x.target
		from functional_acknowledgement a
			join effect x on x.partner_id = a.partner_id and x.event_id = a.event_id
			join outbox o on o.partner_id = a.partner_id and o.event_id = a.event_id and o.purge_month = a.event_month
		where a.partner_id = $1 and a.message_id = $2 and a.payload_sha256 = $3 and a.type = $4
			and a.binding is not distinct from $5
		order by a.created_at desc, a.event_id desc limit 1`,
		e.Partner, a.MessageID, a.SHA256[:], a.Type, a.Binding).Scan(&stored.Event, &stored.Target)
	var b pgx.Batch
	switch {
	case err == nil:
		queueTaskData(&b, stored, taskData{Address: body.Address})
		// Make the task due now. An attempt in progress loses its lease, because it may be using the previous address,
		// or its receipt may be the one that the partner missed.
		b.Queue(`
			update effect set `+restartTask+`
			where partner_id = $1 and event_id = $2 and (state <> 1 or due_at > now())`, e.Partner, stored.Event)
	case errors.Is(err, pgx.ErrNoRows):
		b.Queue(`
			with outdated as materialized (
				select x.partner_id, x.event_id, x.target
				from functional_acknowledgement a join effect x on x.partner_id = a.partner_id and x.event_id = a.event_id
				where a.partner_id = $1 and a.message_id = $2 and a.payload_sha256 = $3 and a.type = $4 and x.state = 1
				order by x.event_id
				for update of x skip locked)
			update effect x set state = 4, failure = 'superseded by the receipt for a retry of the message', ended_at = now()
			from outdated
			where x.partner_id = outdated.partner_id and x.event_id = outdated.event_id and x.target = outdated.target`,
			e.Partner, a.MessageID, a.SHA256[:], a.Type)
		if err := QueueEvents(&b, []Event{e}); err != nil {
			return err
		}
	default:
		return fmt.Errorf("look up the receipt for %s: %w", a.MessageID, err)
	}
	// This comes last, because a relay locks effect before effect_pause.
	b.Queue(`delete from effect_pause where partner_id = $1 and target = any($2)`, e.Partner, e.Targets)
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("resend the receipt for %s: %w", a.MessageID, err)
	}
	return nil
}
