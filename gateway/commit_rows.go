package gateway

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// rowSet is everything that one plan writes. Keys, documents, payloads, alerts and events come from the plan itself,
// because the documents of a large interchange do not fit in memory. Reprocessing sets only plan and acks.
type rowSet struct {
	*plan
	acks        []*journal.Acknowledgement
	receipt     *Receipt
	deliveries  []*journal.Delivery
	jobs        []dedup.Job           // work left to deferred workers
	redelivered []dedup.Ref           // unchanged keys whose deduplication window is extended
	resend      []outbox.Acknowledged // duplicates whose functional acknowledgement is resent if it is unconfirmed
}

// deliveryRows builds the row set of a delivery whose receipt has been rendered.
func (g *Gateway) deliveryRows(pl *plan, r *Receipt) (*rowSet, error) {
	pl.placePayload() // again, because the document key check may have held a message
	s := &rowSet{plan: pl, receipt: r, acks: pl.interchangeAcks(), deliveries: pl.journalRows(r)}
	redelivered := func(k *dedup.Key) {
		if k != nil && !k.Changed() && !k.FromClaim() {
			s.redelivered = append(s.redelivered, k.Ref)
		}
	}
	redelivered(pl.transportKey)
	for _, res := range pl.results {
		redelivered(res.key)
		if res.row != nil && res.row.Effect.works() && res.variant.State == dedup.Received {
			s.jobs = append(s.jobs, dedup.Job{Ref: res.key.Ref, SHA256: res.variant.SHA256, Traceparent: pl.in.trace.traceparent})
		}
		if res.verdict == Duplicate && res.key != nil && res.p != nil {
			s.resend = append(s.resend, outbox.Acknowledged{Partner: res.key.Partner, MessageID: res.key.ID, SHA256: res.p.ic.PayloadSHA256[:]})
		}
	}
	if pl.answered {
		parts, err := pl.storedParts()
		if err != nil {
			return nil, wrap("encode the receipt", err)
		}
		s.acks = append(s.acks, &journal.Acknowledgement{
			Partner: pl.in.Partner.ID, ID: pl.transportVariant.Ack.ID, Month: pl.transportVariant.Ack.Month,
			Status: int16(r.Rendered.Status), ContentType: r.Rendered.ContentType, Fields: r.Rendered.Fields,
			Receipt: r.Rendered.Body, Answer: parts, Binding: pl.in.Binding,
		})
	}
	return s, nil
}

// interchangeAcks returns the new stored responses of the plan's interchanges.
func (pl *plan) interchangeAcks() (acks []*journal.Acknowledgement) {
	for _, r := range pl.results {
		if r.ack.ID != uuid.Nil {
			acks = append(acks, &journal.Acknowledgement{Partner: r.key.Partner, ID: r.ack.ID, Month: r.ack.Month, Answer: r.item.JSON})
		}
	}
	return acks
}

// queueDuplicateEffects queues the two effects of a duplicate. Both are idempotent and skip locked rows.
func (s *rowSet) queueDuplicateEffects(b *pgx.Batch) {
	if len(s.redelivered) > 0 {
		dedup.QueueLastDelivery(b, dedup.SortRefs(s.redelivered))
	}
	outbox.QueueAcknowledgeAgain(b, s.resend)
}

// LastDeliveries queues the database updates for duplicates that were answered without a transaction. The updates
// extend the deduplication window of their keys and resend any functional acknowledgements that are not confirmed as
// delivered. Assign LastDeliveries to journal.Batch.Also.
func LastDeliveries(b *pgx.Batch, ds []*journal.Delivery) {
	var s rowSet
	for _, d := range ds {
		for _, id := range []string{d.MessageID, d.TransportID} {
			if id != "" {
				s.redelivered = append(s.redelivered, dedup.Ref{Partner: d.Partner, ID: id})
			}
		}
		if d.MessageID != "" && Verdict(d.Verdict) == Duplicate {
			s.resend = append(s.resend, outbox.Acknowledged{Partner: d.Partner, MessageID: d.MessageID, SHA256: d.SHA256})
		}
	}
	s.queueDuplicateEffects(b)
}

// journalRows returns one journal row per interchange, under the partner that owns its key. The partner that made the
// delivery always gets at least one row.
func (pl *plan) journalRows(r *Receipt) (rows []*journal.Delivery) {
	in, outcome := pl.in, r.Outcome()
	if in.paused != nil {
		outcome = ToldPartly.Told().Word
	}
	add := func(owner *partners.Partner) *journal.Delivery {
		d := &journal.Delivery{
			Partner: owner.ID, ID: in.id, Seq: int32(len(rows)), Month: month(in.now, owner, owner.Retention.Deliveries),
			Received: in.now, Transport: in.Transport, TransportID: in.TransportID, SHA256: in.SHA256[:],
			Verdict: string(r.Verdict), Outcome: outcome, Status: r.status(in.Delivery),
			Bytes: in.receivedSize(), Took: in.took(), Remote: in.Remote, Filename: in.Filename,
			UnsentReceipt: in.UnsentReceipt,
		}
		in.carriageOf(owner).record(d)
		if in.mode.isRecorded() && d.DeliveredBy == "" {
			d.DeliveredBy = in.Recorded.DeliveredBy
		}
		if owner.ID == in.Partner.ID { // certificate labels and the whole payload are private to the sender
			d.Signer = in.Signer
			if whole := pl.wholePayload(); whole != nil {
				d.Payload, d.PayloadIn = &whole.ID, &whole.Month
			}
		}
		rows = append(rows, d)
		return d
	}
	hasOwnRow := false
	for _, res := range pl.results {
		if res.p.isPostponed() {
			continue
		}
		owner, messageID := in.Partner, ""
		if res.key != nil {
			owner, messageID = res.p.owner, res.key.ID
		} else if in.TransportID == "" { // keyed by the payload digest
			messageID = in.key.ID
		}
		d := add(owner)
		d.MessageID, d.Verdict, d.Outcome = messageID, string(res.verdict), res.answer.Told().Word
		d.Rule, d.Alert, d.Diagnosis = pl.rule(res), alertOf(res.drift), res.p.deadCause(res.variant)
		d.DocumentNumbers = res.p.unpostedNumbers(d, res.variant)
		if res.p != nil {
			if res.p.isUnparsed() {
				d.Filename = res.p.filename
			}
			if d.SHA256 = res.p.ic.PayloadSHA256[:]; res.p.reject != nil {
				d.Detail = res.p.reject.Detail
			} else if res.p.fault != nil {
				d.Detail = res.p.fault.Error()
			}
		} else { // the transport ID decided for the whole payload
			d.Detail = pl.soleSenderTag()
		}
		if res.answer == ToldSenderNotAllowed { // the status of an AS2 or AS4 response does not show the cause
			d.Diagnosis = &journal.Diagnosis{Cause: CauseSenderNotAllowed, Detail: d.Detail}
		}
		if v := res.variant; v != nil && len(pl.payloads) > 0 && v.DeliveryID == in.id && v.Payload.ID != uuid.Nil {
			d.Payload, d.PayloadIn = &v.Payload.ID, &v.Payload.Month
		}
		if v := res.variant; v != nil && v.Ack.ID != uuid.Nil && res.answer != ToldTryAgain {
			d.Ack, d.AckIn = &v.Ack.ID, &v.Ack.Month
		}
		hasOwnRow = hasOwnRow || owner.ID == in.Partner.ID
	}
	if !hasOwnRow {
		if d := add(in.Partner); d.Payload != nil {
			d.Detail = pl.soleSenderTag()
		}
	}
	return rows
}

// took returns the processing time so far, in microseconds.
func (in *deliveryState) took() int32 {
	return int32(min(time.Since(in.started).Microseconds(), 1<<31-1))
}

// month returns the purge month, and thus the partition, of a row that is retained for keep. Rows of a partner under
// legal hold go to the held partition, which is never purged.
func month(now time.Time, p *partners.Partner, keep time.Duration) time.Time {
	if p.Retention.LegalHold {
		return journal.Held
	}
	return journal.Month(now, keep)
}
