package gateway

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Elsewhere is the destination of an asynchronous MDN. The MDN is written to the outbox in the same transaction as the
// delivery.
type Elsewhere struct {
	Type    string // receipt type: MDN
	Target  string // the outbox target that sends the MDN
	Address string // the URL that the sender requested
}

// asyncReceiptEvent returns the outbox event for an asynchronous receipt. It returns nil if the receipt is synchronous, or if
// the sender has to retry and gets none.
func (g *Gateway) asyncReceiptEvent(in *deliveryState, r *Receipt) *outbox.Event {
	signal, _ := r.Signal()
	if in.Elsewhere == nil || signal == SignalTryAgain {
		return nil
	}
	body := outbox.ReceiptBody{Type: in.Elsewhere.Type, MessageID: r.MessageID, Address: in.Elsewhere.Address, ContentType: r.Rendered.ContentType, Content: r.Rendered.Body}
	for _, f := range r.Rendered.Fields {
		body.Fields = append(body.Fields, [2]string{f.Name, f.Value})
	}
	by := in.Transport
	if in.Elsewhere.Target == outbox.AcknowledgementSource {
		by = outbox.BySource
	}
	return &outbox.Event{Partner: in.Partner.ID, ID: g.NewID(), Month: month(in.now, in.Partner, in.Partner.Retention.Acknowledgements),
		Kind: outbox.KindAcknowledgement, Type: outbox.ReceiptDue, Subject: in.Partner.ID + "/" + r.MessageID, Targets: []string{in.Elsewhere.Target}, Data: body,
		Acknowledges: &outbox.Acknowledgement{Type: in.Elsewhere.Type, By: by, MessageID: r.MessageID, SHA256: in.SHA256, Binding: in.Binding}}
}

// queueAsyncReceipt queues the asynchronous receipt. A retry shows that the sender has not got it, whatever its server
// responded, so the matching receipt is sent again.
func (g *Gateway) queueAsyncReceipt(ctx context.Context, s *pgtx.Tx, pl *plan, r *Receipt) error {
	e := g.asyncReceiptEvent(pl.in, r)
	if e == nil {
		return nil
	}
	if pl.answered {
		return outbox.QueueEvents(s.Batch, []outbox.Event{*e})
	}
	if err := s.Flush(ctx); err != nil {
		return err
	}
	return outbox.SendReceiptAgain(ctx, s.Conn, *e)
}

// resendAsyncReceipt is queueAsyncReceipt for a plain duplicate, which has no transaction of its own.
func (g *Gateway) resendAsyncReceipt(ctx context.Context, in *deliveryState, r *Receipt) error {
	e := g.asyncReceiptEvent(in, r)
	if e == nil {
		return nil
	}
	if err := pgx.BeginFunc(ctx, g.Pool, func(tx pgx.Tx) error { return outbox.SendReceiptAgain(ctx, tx, *e) }); err != nil {
		return fmt.Errorf("resend the receipt for message %s: %w", r.MessageID, err)
	}
	return nil
}
