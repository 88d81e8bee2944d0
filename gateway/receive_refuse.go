package gateway

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
)

// Daily limits per partner on stored deliveries that failed verification. They are enough to debug onboarding, but
// cannot fill the disk.
const (
	quarantineRows  = 1000
	quarantineBytes = 64 << 20
)

// recordRejection journals a delivery that could not be opened, within the partner's daily limit, and returns its fault. No key
// is created, so the genuine message will still count as new.
//
// Anyone can send such deliveries in a partner's name. They all contend for one database row, so they queue here, one
// at a time per partner, where they hold no resource that genuine deliveries need.
func (g *Gateway) recordRejection(ctx context.Context, d *Delivery) error {
	if !d.StoredAt.IsZero() {
		return d.Fault
	}
	wait := g.maxWait()
	in := &deliveryState{Delivery: d, mode: modeOf(d), id: g.NewID(), payloadID: g.NewID(), now: g.Now(), waitBudget: &wait}
	if g.quarantine.isFull(d.Partner.ID, in.now) {
		return d.beyondQuarantine()
	}
	release, err := g.acquire(ctx, in, refusalConn)
	if err != nil {
		return err
	}
	defer release()
	if full, err := g.quarantineIsFull(ctx, in); err != nil {
		return err
	} else if full { // filled while waiting, or by another process
		return d.beyondQuarantine()
	}
	mdnEvents, err := g.rejectionMDNEvent(in)
	if err != nil {
		return err
	}
	s, err := g.begin(ctx)
	if err != nil {
		return err
	}
	defer s.End()
	var kept journal.Refused
	journal.QueueRefusedToday(s.Batch, d.Partner.ID, quarantineRows, func(r journal.Refused) { kept = r })
	if err := s.Flush(ctx); err != nil {
		return fmt.Errorf("lock the quota of rejected deliveries for partner %s: %w", d.Partner.ID, err)
	}
	s.Point(ctx, "refuse")
	if kept.Rows >= quarantineRows {
		g.quarantine.fill(d.Partner.ID, kept.Day)
		return d.beyondQuarantine()
	}
	row := in.refusedRow()
	if d.Payload != nil {
		if body, ok := d.Payload.InMemory(); ok && kept.Bytes+row.Bytes <= quarantineBytes {
			row.Payload, row.PayloadIn = &in.payloadID, &row.Month
			journal.QueuePayload(s.Batch, d.Partner.ID, in.payloadID, row.Month, body)
			if err := journal.QueueEvidence(s.Batch, []*journal.Evidence{{Partner: d.Partner.ID, Payload: in.payloadID, Month: row.Month, Exhibits: d.Evidence}}); err != nil {
				return err
			}
		}
	}
	journal.QueueDeliveries(s.Batch, []*journal.Delivery{row})
	if err := outbox.QueueEvents(s.Batch, mdnEvents); err != nil {
		return err
	}
	if err := s.Commit(ctx); err != nil {
		return fmt.Errorf("journal a rejected delivery: %w", err)
	}
	return d.Fault
}

// quarantineIsFull checks the daily limit without a lock, consulting the local cache first.
func (g *Gateway) quarantineIsFull(ctx context.Context, in *deliveryState) (bool, error) {
	if g.quarantine.isFull(in.Partner.ID, in.now) {
		return true, nil
	}
	kept, err := journal.RefusedToday(ctx, g.Pool, in.Partner.ID, quarantineRows)
	if err != nil || kept.Rows < quarantineRows {
		return false, err
	}
	g.quarantine.fill(in.Partner.ID, kept.Day)
	return true, nil
}

// refusedRow returns the journal row of a delivery that could not be opened.
func (in *deliveryState) refusedRow() *journal.Delivery {
	d := in.Delivery
	row := &journal.Delivery{Partner: d.Partner.ID, ID: in.id, Month: month(in.now, d.Partner, d.Partner.Retention.Quarantine), Received: in.now, Transport: d.Transport,
		TransportID: d.TransportID, Verdict: "refused", Outcome: d.Fault.Reason, Status: d.refusedBy(),
		Remote: d.Remote, Filename: d.Filename, Detail: d.Fault.Detail, Signer: d.Signer, Diagnosis: d.Diagnosis}
	if d.Payload != nil {
		row.Bytes, row.SHA256 = d.Payload.Size(), d.SHA256[:]
	}
	return row
}

// quarantine caches which partners have reached their daily limit, so that further rejections need no database access.
// The zero value is ready to use.
type quarantine struct {
	mu   sync.Mutex
	full map[string]time.Time // the day in database time, by partner; bounded by the number of partners
}

func (q *quarantine) fill(partner string, day time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.full == nil {
		q.full = map[string]time.Time{}
	}
	q.full[partner] = day
}

func (q *quarantine) isFull(partner string, now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	day, ok := q.full[partner]
	return ok && now.UTC().Truncate(24*time.Hour).Equal(day)
}

// QuarantineFull reports whether this process has stopped storing the partner's unverifiable deliveries for the rest
// of the day.
func (g *Gateway) QuarantineFull(partner string) bool {
	return g.quarantine.isFull(partner, g.Now())
}

// beyondQuarantine returns the fault of a delivery over the daily limit, and cancels its asynchronous MDN.
func (d *Delivery) beyondQuarantine() error {
	d.Elsewhere = nil
	return d.Fault
}

// refusedBy returns the HTTP status with which d.Fault is reported.
func (d *Delivery) refusedBy() int16 {
	if d.Refusal == nil {
		return int16(d.Fault.Answer.Told().HTTP)
	}
	return int16(d.Refusal(d.Fault))
}

// rejectionMDNEvent returns the outbox event for the asynchronous MDN of a rejected delivery, if one was requested. It
// counts against the same daily limit.
func (g *Gateway) rejectionMDNEvent(in *deliveryState) ([]outbox.Event, error) {
	if in.Elsewhere == nil || in.Render == nil {
		return nil, nil
	}
	r := &Receipt{Partner: in.Partner.ID, MessageID: in.messageID(), SHA256: in.SHA256, Answer: in.Fault.Answer}
	var err error
	if r.Rendered, err = in.Render(r); err != nil {
		return nil, fmt.Errorf("render the response to a rejected delivery: %w", err)
	}
	e := g.asyncReceiptEvent(in, r)
	if e == nil {
		return nil, nil
	}
	return []outbox.Event{*e}, nil
}
