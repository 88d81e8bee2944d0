package recovery

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// TrackTarget makes a target log the acknowledgements and application advices that it delivers, and omit those that it
// delivered in a period which a restore has removed.
func (k *Keeper) TrackTarget(target outbox.Target) outbox.Target {
	send := target.Send
	target.Send = func(ctx context.Context, s *outbox.Step) error {
		err := send(ctx, s)
		if err == nil {
			k.LogAcknowledgement(ctx, s)
		}
		return err
	}
	target.Delivered = k.wasAcknowledged
	return target
}

// LogAcknowledgement records that an acknowledgement has arrived. If that fails, a restore sends it again.
func (k *Keeper) LogAcknowledgement(ctx context.Context, s *outbox.Step) {
	switch d, err := k.acknowledgementOf(ctx, s); {
	case err != nil:
		k.Gateway.Log.Warn("failed to log the delivery of an acknowledgement", "partner", s.Partner, "event", s.Event, "err", err)
	case d != nil:
		k.logDelivery(*d)
	}
}

// wasAcknowledged reports whether an acknowledgement that was queued after a restore had been delivered before it. Each
// record omits one task, so that an operator can send it again. An acknowledgement without a record is sent, and may
// contradict the recorded ones of its message, which therefore no longer count.
func (k *Keeper) wasAcknowledged(ctx context.Context, s *outbox.Step) (bool, error) {
	var inUse bool
	err := k.Pool.QueryRow(ctx, `select exists (select from recovery_delivery where partner_id = $1)`, s.Partner).Scan(&inUse)
	if err != nil || !inUse {
		return false, err
	}
	d, err := k.acknowledgementOf(ctx, s)
	if d == nil {
		return false, err
	}
	var delivered bool
	err = k.Pool.QueryRow(ctx, `
		with same as (
			select from recovery_delivery
			where partner_id = $1 and recipient = $2 and message_id = $3 and content = $4 and restored_at <= $5),
		used as (
			delete from recovery_delivery
			where partner_id = $1 and recipient = $2 and message_id = $3 and (content = $4 or not exists (select from same)))
		select exists (select from same)`,
		d.Partner, d.Recipient, d.MessageID, d.Content, journal.TimeOf(s.Event).Add(clockError)).Scan(&delivered)
	return delivered, err
}

// acknowledgementOf describes the acknowledgement or advice that s sends. It returns nil for any other task.
func (k *Keeper) acknowledgementOf(ctx context.Context, s *outbox.Step) (*delivery, error) {
	if s.Type != outbox.AcknowledgementDue {
		return nil, nil
	}
	var body outbox.AcknowledgementBody
	if err := json.Unmarshal(s.Body, &body); err != nil {
		return nil, nil // the target reports it
	}
	payload, err := outbox.AcknowledgedPayload(ctx, k.Pool, s)
	if payload == nil {
		return nil, err
	}
	return &delivery{Partner: s.Partner, Recipient: s.Target + " " + body.Type, MessageID: body.MessageID,
		Content: contentDigest(append(verdictSegments(body.Bytes()), payload)...)}, nil
}

// identifyingTags are the segments with an acknowledgement's own references and dates, which differ when it is written again.
var identifyingTags = []string{"UNB", "UNG", "UNH", "DTM", "UNT", "UNE", "UNZ", "ISA", "GS", "ST", "BGN", "SE", "GE", "IEA"}

// verdictSegments returns the other segments of an EDIFACT or X12 acknowledgement.
func verdictSegments(text []byte) [][]byte {
	separator, terminator := byte('+'), byte('\'')
	switch {
	case bytes.HasPrefix(text, []byte("UNA")) && len(text) > 8:
		separator, terminator = text[4], text[8]
	case bytes.HasPrefix(text, []byte("ISA")) && len(text) > 105:
		separator, terminator = text[3], text[105]
	}
	var segments [][]byte
	for segment := range bytes.SplitSeq(text, []byte{terminator}) {
		elements := bytes.Split(bytes.TrimLeft(segment, "\r\n"), []byte{separator})
		tag := string(elements[0])
		if tag == "BGM" && len(elements) > 2 {
			elements[2] = nil // its number; the following elements have the response
		}
		if !slices.Contains(identifyingTags, tag) {
			segments = append(segments, bytes.Join(elements, []byte{separator}))
		}
	}
	return segments
}
