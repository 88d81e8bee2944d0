package gateway

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// The refusal codes of SendAcknowledgement.
const (
	NoChannel     RefusalCode = "no-channel"      // the partner has no channel for functional acknowledgements
	NothingToSend RefusalCode = "nothing-to-send" // no acknowledgement is stored, or it is outdated
	AlreadyQueued RefusalCode = "already-queued"  // the acknowledgement is in the outbox
)

// SendAcknowledgement queues the stored functional acknowledgement of an interchange on the partner's current route,
// and returns its outbox ID. It is for acknowledgements that were stored for the response, which AS2 and AS4 cannot
// carry. The stored bytes are sent unchanged, and are queued at most once. It also sends an acknowledgement that
// was omitted after a restore, on the route on which that was queued. If nothing can be sent, the error is a *Refusal.
func (g *Gateway) SendAcknowledgement(ctx context.Context, l Letter, by Person) (uuid.UUID, error) {
	x := g.newDeadLetterTask(l, by, false)
	if x.owner == nil {
		return uuid.Nil, refusal(NoLongerKept, "partner %s is not configured", l.Partner)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), defaultTimeout)
	defer cancel()
	tx, err := g.begin(ctx)
	if err != nil {
		return uuid.Nil, err
	}
	defer tx.End()
	dedup.QueueLock(tx.Batch, []dedup.Ref{x.ref}, func(dedup.Ref) {}) // serialises concurrent requests
	if err := tx.Flush(ctx); err != nil {
		return uuid.Nil, fmt.Errorf("lock message %s: %w", l.MessageID, err)
	}
	keys, err := dedup.Load(ctx, tx.Conn, []dedup.Ref{x.ref})
	if err != nil {
		return uuid.Nil, err
	}
	v, err := x.selectVariant(keys[x.ref])
	if err != nil {
		return uuid.Nil, err
	}
	p := &part{owner: x.owner, key: x.ref}
	if v != nil {
		if p.carriage, err = g.storedCarriage(ctx, tx.Conn, x.ref.Partner, v); err != nil {
			return uuid.Nil, err
		}
	}
	route := p.route(partners.ForAcknowledgements)
	if !route.Sends() {
		return uuid.Nil, refusal(NoChannel, "partner %s has no channel for acknowledgements: set acknowledge_by to as2, as4, "+
			"webhook or folder, with the partner's address, or set route.via to its hub, and try again", route.Carrier.ID)
	}
	commit := func(event uuid.UUID, detail map[string]any) (uuid.UUID, error) {
		detail["payload_sha256"] = hexOf(v.SHA256)
		detail["event_id"] = event
		g.audit(ctx, tx, Act{By: by, Action: "acknowledgement.sent", Subject: x.ref.ID, Partner: x.ref.Partner, Detail: detail})
		return event, tx.Commit(ctx)
	}
	if v != nil {
		omitted, err := outbox.SendOmitted(ctx, tx.Conn, outbox.Key{Partner: x.ref.Partner, ID: x.ref.ID}, v.SHA256[:])
		if err != nil {
			return uuid.Nil, err
		}
		if omitted != uuid.Nil {
			return commit(omitted, map[string]any{})
		}
	}
	stored, err := unsentAcknowledgement(ctx, tx, keys[x.ref], v)
	if err != nil {
		return uuid.Nil, err
	}
	text := edi.Bytes(stored.bytes())
	format, err := formatAt(text, g.Formats, 0)
	if err != nil {
		return uuid.Nil, fmt.Errorf("read the stored %s: %w", stored.Type, err)
	}
	envelope, err := format.Split(text, 0, codec.Reading{Undigested: true})
	if err != nil {
		return uuid.Nil, fmt.Errorf("read the stored %s: %w", stored.Type, err)
	}
	p.format, p.ic = format, &edi.Interchange{Syntax: envelope.Syntax, PayloadSHA256: v.SHA256}
	e := g.acknowledgementEvent(p, g.Now(), route, strings.TrimLeft(envelope.ControlReference, "0"), stored)
	tx.Check(outbox.QueueEvents(tx.Batch, []outbox.Event{e}))
	return commit(e.ID, map[string]any{"type": stored.Type, "by": route.Channel})
}

// unsentAcknowledgement returns the stored functional acknowledgement of v, or a *Refusal if it must not be queued.
func unsentAcknowledgement(ctx context.Context, tx *pgtx.Tx, k *dedup.Key, v *dedup.Variant) (*FunctionalAcknowledgement, error) {
	if v == nil {
		return nil, refusal(WhichPayload, "this message has no current payload: select one by its digest")
	}
	var refs []journal.AckRef
	for _, each := range []*dedup.Variant{v, k.Current()} {
		refs = append(refs, journal.AckRef{Partner: k.Partner, ID: each.Ack.ID, Month: each.Ack.Month})
	}
	acks, err := journal.ReadAcknowledgements(ctx, tx.Conn, refs)
	if err != nil {
		return nil, err
	}
	stored := func(v *dedup.Variant) *FunctionalAcknowledgement {
		var receipt InterchangeReceipt
		if a := acks[v.Ack.ID]; a == nil || json.Unmarshal(a.Answer, &receipt) != nil {
			return nil
		}
		return receipt.Acknowledgement
	}
	if AcknowledgementSuperseded(k, v, stored) {
		return nil, refusal(NothingToSend, "this payload has been corrected or replaced, so its acknowledgement is out of date")
	}
	queued, err := outbox.ReadProgress(ctx, tx.Conn, []string{k.Partner}, []string{k.ID}, [][]byte{v.SHA256[:]})
	if err != nil {
		return nil, err
	}
	if queued[0].Functional != 0 {
		return nil, refusal(AlreadyQueued, "the %s has already been queued: to send it again, use `edigw outbound acknowledgements resend`", queued[0].Type)
	}
	own := stored(v)
	if own == nil || len(own.bytes()) == 0 {
		return nil, refusal(NothingToSend, "no functional acknowledgement is stored for this message: none was due, or it has been purged")
	}
	return own, nil
}
