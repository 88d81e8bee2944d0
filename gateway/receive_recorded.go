package gateway

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/recorded"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// A recorded delivery takes the ordinary path, so its keys, documents and events are those of any other. It keeps its time,
// its payload and document IDs and its responses.

// ReceiveRecorded receives a delivery again that the database has lost. maxBody is as in Delivery. The error wraps
// recorded.ErrDiverges if a message would be posted that was not, or be rejected after it was accepted.
func (g *Gateway) ReceiveRecorded(ctx context.Context, past *recorded.Delivery, maxBody int64) (err error) {
	partner := g.Partner(past.Partner)
	if partner == nil {
		return fmt.Errorf("partner %s is not configured: %w", past.Partner, recorded.ErrDiverges)
	}
	spool := g.Spool
	if spool == nil {
		spool = &Spool{Dir: g.SpoolDir}
	}
	var files []*Spooled
	defer func() {
		for _, f := range files {
			err = errors.Join(err, f.Close())
		}
	}()
	for _, f := range append([]recorded.File{past.Body}, past.Evidence...) {
		content, err := f.Open()
		if err != nil {
			return err
		}
		spooled, err := spool.Take(partner, content, f.Size, f.Size+1, files...)
		if err != nil {
			return fmt.Errorf("buffer original %s: %w", past.Payload, err)
		}
		files = append(files, spooled)
	}
	d := &Delivery{Transport: past.Transport, Partner: partner, Payload: files[0].Payload, SHA256: files[0].SHA256,
		MaxBody: maxBody, Received: past.At, Filename: past.Filename, Signer: past.Signer, AS4: past.AS4,
		Charsets: []string{past.Charset}, Recorded: past}
	for i, x := range past.Evidence {
		d.Evidence = append(d.Evidence, journal.Exhibit{Name: x.Name, MediaType: x.MediaType, Body: files[i+1].Payload})
	}
	if err := d.restoreLayout(); err != nil {
		return err
	}
	d.restoreResponse()
	_, err = g.Receive(ctx, d)
	if rejection, ok := errors.AsType[*Rejection](err); ok {
		return fmt.Errorf("%v: %w", rejection, recorded.ErrDiverges)
	}
	if paused, ok := errors.AsType[*Paused](err); ok {
		if paused.Others != nil {
			return nil
		}
		return fmt.Errorf("%v: %w", paused, recorded.ErrDiverges)
	}
	return err
}

func (d *Delivery) restoreLayout() error {
	for _, x := range d.Evidence {
		if x.Name != PartEndsExhibit {
			continue
		}
		var layout partLayout
		if err := json.NewDecoder(x.Body.Reader(0, x.Body.Size())).Decode(&layout); err != nil {
			return fmt.Errorf("read the parts of original %s: %w", d.Recorded.Payload, err)
		}
		d.Parts, d.PartNames = layout.Ends, layout.Names
	}
	return nil
}

// restoreResponse gives d its recorded transport key and response. If the response is unknown or no longer true, none is
// stored, and the transport renders one for a retry.
func (d *Delivery) restoreResponse() {
	var key recorded.Key
	if i := slices.IndexFunc(d.Recorded.Keys, func(k recorded.Key) bool { return k.Transport }); i >= 0 {
		key = d.Recorded.Keys[i]
		d.SHA256 = key.SHA256
	}
	if key.ID != dedup.PayloadKey(d.SHA256) {
		d.TransportID = key.ID
	}
	if key.Ack != nil {
		d.Binding = key.Ack.Binding
	}
	d.Render = func(r *Receipt) (Rendered, error) {
		if key.Ack == nil || Answer(key.Answer) != r.Answer {
			return Rendered{Status: r.Answer.Told().HTTP}, nil
		}
		return Rendered{Status: int(key.Ack.Status), ContentType: key.Ack.ContentType, Fields: key.Ack.Fields, Body: key.Ack.Receipt}, nil
	}
}

// restoreIdentity dates a recorded delivery back, and gives it the payload ID under which the archive has it.
func (in *deliveryState) restoreIdentity() {
	if past := in.Recorded; past != nil {
		in.now = past.At
		in.payloadID = past.Payload
		in.recordedEvidence = in.Evidence
		in.readAllVariants = true // for newAlertID
		copy(in.id[:8], past.Payload[:8])
	}
}

func (in *deliveryState) recordOf(p *part) *recorded.Key {
	return in.Recorded.Find(p.key.ID, p.ic.PayloadSHA256)
}

// restoreProcessing gives p its recorded hub. If its deferred processing had ended, p is processed at once, because a
// worker would assign other IDs and send another acknowledgement.
func (g *Gateway) restoreProcessing(in *deliveryState, p *part) {
	if !in.mode.isRecorded() {
		return
	}
	if hub := in.Recorded.DeliveredBy; hub != "" && p.owner.ID == in.Partner.ID {
		p.carriage.hub = g.Partner(hub)
	}
	policy := *p.policy()
	if k := in.recordOf(p); k == nil || k.State != dedup.Received {
		policy.Processing = nil
	}
	p.arrival.Policy = &policy
}

// newDocumentBase returns the seed of p's document IDs. Any ID in a recorded response reproduces all the others.
func (g *Gateway) newDocumentBase(in *deliveryState, p *part) uuid.UUID {
	if len(in.postings) > 0 && in.postings[hexOf(p.ic.PayloadSHA256)] != uuid.Nil {
		return in.postings[hexOf(p.ic.PayloadSHA256)]
	}
	var item InterchangeReceipt
	if k := in.recordOf(p); k != nil && k.Ack != nil && json.Unmarshal(k.Ack.Answer, &item) == nil {
		if id := item.earliestPosted(); id != nil { // a decision has posted any later ones
			return *id
		}
	}
	if len(in.parts) == 1 && in.Recorded.PostedAll(in.recordOf(p)) { // the response to a deferred interchange has no IDs
		return in.Recorded.Documents[0]
	}
	return g.NewID()
}

// newAlertID returns the ID of the alert that r opens. It is the one in the recorded response, unless an earlier payload has
// opened that alert and it has been decided since.
func (g *Gateway) newAlertID(in *deliveryState, r *result) uuid.UUID {
	var item struct {
		Alert uuid.UUID `json:"alert_id"`
	}
	k := in.recordOf(r.p)
	if k == nil || k.Ack == nil || json.Unmarshal(k.Ack.Answer, &item) != nil || item.Alert == uuid.Nil {
		return g.NewID()
	}
	if slices.ContainsFunc(r.key.Variants, func(v *dedup.Variant) bool { return v.AlertID == item.Alert }) {
		return g.NewID()
	}
	return item.Alert
}

// recordedItem returns the receipt item that the partner got for r, or nil if that is unknown or no longer true.
func (in *deliveryState) recordedItem(r *result) json.RawMessage {
	if r.p == nil {
		return nil
	}
	if k := in.recordOf(r.p); k != nil && k.Ack != nil && Answer(k.Answer) == r.answer {
		return k.Ack.Answer
	}
	return nil
}

// checkAgainstRecord fails if the plan of a recorded delivery contradicts the record. It may hold a message that was posted,
// because an operator may have decided that.
func (pl *plan) checkAgainstRecord() error {
	past := pl.in.Recorded
	if past == nil || slices.ContainsFunc(pl.results, func(r *result) bool { return r.p == nil }) { // the whole payload is held
		return nil
	}
	planned := map[*recorded.Key]bool{}
	for _, r := range pl.results {
		k := pl.in.recordOf(r.p)
		planned[k] = true
		if r.stored || r.variant == nil || r.variant.State == dedup.Quarantined {
			continue
		}
		if err := r.checkAgainst(k); err != nil {
			return err
		}
	}
	for i := range past.Keys {
		if k := &past.Keys[i]; !k.Transport && !planned[k] {
			return fmt.Errorf("interchange %s would get another key, or none: %w", k.ID, recorded.ErrDiverges)
		}
	}
	return nil
}

// checkAgainst compares the planned messages with the last known outcome of k, which may be nil.
func (r *result) checkAgainst(k *recorded.Key) error {
	acceptedLater := k != nil && !HasOutcome(k.State, Answer(k.Answer), k.Outcome)
	failed := 0
	for i, m := range r.variant.Messages {
		_, posts := slices.BinarySearch(r.posts, int32(i))
		fails := m.Fate.IsRefused() || m.Fate.IsDead()
		was := k.Fate(i)
		if acceptedLater && !was.Effective() && was != dedup.Discarded && (k.Outcome == recorded.Accepted || !fails) {
			was = dedup.Posted
		}
		gainsEffect := posts && was != dedup.Posted || m.Fate == dedup.Pending && was != dedup.Pending && was != dedup.Posted
		losesEffect := (was.Effective() || was == dedup.Pending) && fails
		if gainsEffect || losesEffect {
			return fmt.Errorf("message %d of %s would be %s: %w", i+1, r.key.ID, m.Fate, recorded.ErrDiverges)
		}
		if fails {
			failed++
		}
	}
	if acceptedLater && failed == len(r.variant.Messages) {
		return fmt.Errorf("interchange %s would be rejected: %w", r.key.ID, recorded.ErrDiverges)
	}
	return nil
}

// HasOutcome reports whether a variant with a state and a stored answer has reached an outcome with which it was
// acknowledged; see Receipt.Outcome. A variant from before a successful retry or replay has not.
func HasOutcome(state dedup.State, answer Answer, outcome string) bool {
	switch outcome {
	case recorded.Accepted:
		return state != dedup.Rejected && state != dedup.Dead && state != dedup.Partly
	case recorded.Partly:
		return state != dedup.Rejected && state != dedup.Dead || answer.positive()
	}
	return true
}

// checkKeys asks Gateway.CheckKeys about a live delivery.
func (g *Gateway) checkKeys(ctx context.Context, in *deliveryState) error {
	if g.CheckKeys == nil || in.mode.isRecorded() {
		return nil
	}
	return g.CheckKeys(ctx, in.refs)
}

// queueReceivedAt dates the documents of a recorded delivery by their IDs, since searches rely on the two agreeing.
func (pl *plan) queueReceivedAt(b *pgx.Batch) {
	if !pl.in.mode.isRecorded() && pl.in.postings == nil {
		return
	}
	for _, r := range pl.results {
		var ids []uuid.UUID
		for _, i := range r.posts {
			ids = append(ids, documentID(r.p.base, int(i)))
		}
		if ids != nil {
			documents.QueueReceivedAt(b, r.p.owner.ID, ids, journal.TimeOf(r.p.base))
		}
	}
}
