package gateway

import (
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/compare"
)

// planTransportKey records the delivery under its transport ID. A new ID gets a row before it is acknowledged, and a
// known one keeps every digest that it has carried.
func (g *Gateway) planTransportKey(pl *plan) {
	in := pl.in
	if in.key.ID == "" || in.paused != nil {
		return
	}
	answer := pl.overall()
	if pl.transportVariant != nil { // rule T3
		if pl.fromStore = pl.allStored() && pl.sameAnswers(); pl.fromStore {
			return
		}
		pl.transportVariant.Messages = in.partRecords()
		pl.transportKey.Touch(pl.transportVariant)
	} else if pl.transport.Then == AdoptTransport {
		v := adoptOriginal(pl.transportKey, in.SHA256)
		v.DeliveryID, v.Messages, v.Length = in.id, in.partRecords(), in.receivedSize()
		pl.transportVariant = v
	} else {
		if pl.transportKey == nil {
			pl.transportKey = dedup.NewKey(in.key, dedup.Transport, in.now, purgeOn(in.now, in.Partner.Retention.DedupWindow))
			in.keys[in.key] = pl.transportKey
		}
		pl.transportVariant = pl.transportKey.Add(&dedup.Variant{SHA256: in.SHA256, State: dedup.Accepted, DeliveryID: in.id,
			Messages: in.partRecords(), Length: in.receivedSize()})
	}
	var carried []dedup.Carried
	for _, r := range pl.results {
		if r.key != nil {
			carried = append(carried, dedup.Carried{Ref: r.key.Ref, SHA256: r.p.ic.PayloadSHA256})
			if pl.transportKey.PurgeOn.After(r.key.PurgeOn) { // it must not outlive the interchanges it carried
				pl.transportKey.PurgeOn = r.key.PurgeOn
			}
		}
	}
	pl.transportKey.CarryAll(carried)
	if in.mode.isReleased() { // the next retry builds its response from those of the interchanges
		pl.transportVariant.State, pl.transportVariant.Answer, pl.transportVariant.Ack = dedup.Accepted, int16(answer), dedup.Stored{}
		return
	}
	pl.answerTransport(g, answer)
	if pl.noted {
		pl.drift = &driftChange{opened: true, alert: &dedup.Alert{Partner: in.Partner.ID, ID: g.NewID(), Kind: dedup.KindTransport, MessageID: in.key.ID,
			State: "auto_resolved", Class: string(compare.DifferentDocument), Severity: string(compare.Info),
			Headline: "transport ID reused with a different payload", Reason: "rule " + pl.transport.Name + ": the outcome was decided by the interchange key",
			Original: firstDigest(pl.transportKey), Digests: [][]byte{slices.Clone(in.SHA256[:])}}}
	}
}

// firstDigest returns the digest of the first payload under k, or nil if that was imported without one.
func firstDigest(k *dedup.Key) []byte {
	if k.Variants[0].NoDigest {
		return nil
	}
	return k.Variants[0].SHA256[:]
}

// answerTransport stores a new response for the transport ID. A 503 never overwrites an earlier one.
func (pl *plan) answerTransport(g *Gateway, answer Answer) {
	if answer == ToldTryAgain {
		if pl.transportVariant.Answer == 0 {
			pl.transportVariant.Answer = int16(answer)
		}
		return
	}
	pl.answered = true
	pl.transportVariant.Answer = int16(answer)
	pl.transportVariant.Ack = dedup.Stored{ID: g.NewID(), Month: month(pl.in.now, pl.in.Partner, pl.in.Partner.Retention.Acknowledgements)}
}

// partRecords returns the records of a transport variant: one per part, with the configuration revision for each part
// that was rejected without a key.
func (in *deliveryState) partRecords() []dedup.MessageState {
	ms := make([]dedup.MessageState, len(in.parts))
	for i, p := range in.parts {
		ms[i] = dedup.MessageState{SHA256: p.ic.PayloadSHA256, Fate: dedup.Posted}
		if p.key.ID == "" {
			ms[i].Fate, ms[i].Revision = dedup.RefusedMsg, in.unkeyed
		}
	}
	return ms
}

// planStoredResponse plans rules T2 and T2b.
func (g *Gateway) planStoredResponse(pl *plan) error {
	r := &result{verdict: Duplicate, answer: Answer(pl.transportVariant.Answer), stored: true}
	if pl.transport.Then == JoinTransport {
		r.verdict = Drift
		r.drift = &driftChange{alert: &dedup.Alert{Partner: pl.in.Partner.ID, ID: pl.transportVariant.AlertID}, joined: true}
	}
	pl.results = []*result{r}
	pl.fromStore = true
	pl.collect()
	return nil
}

// planTransportDrift quarantines a payload whose transport ID was used for a different one (rule T6).
func (g *Gateway) planTransportDrift(pl *plan) {
	in := pl.in
	a := &dedup.Alert{Partner: in.Partner.ID, ID: g.NewID(), Kind: dedup.KindTransport, MessageID: in.key.ID, State: "open",
		Class: string(compare.DifferentDocument), Severity: string(compare.High),
		Headline: "transport ID already used for a different payload",
		Original: firstDigest(pl.transportKey), Digests: [][]byte{slices.Clone(in.SHA256[:])}}
	a.Test = in.Partner.Testing || len(in.parts) > 0 && !slices.ContainsFunc(in.parts, func(p *part) bool { return !p.isTest() })
	pl.drift = &driftChange{alert: a, opened: true}
	for _, known := range in.alerts[in.key] {
		if known.Kind == dedup.KindTransport && known.Undecided() {
			a.ID = known.ID
			pl.drift = &driftChange{alert: a, added: true}
		}
	}
	answer := driftResponse(in.Partner.Policy.OnDrift)
	pl.transportVariant = pl.transportKey.Add(&dedup.Variant{SHA256: in.SHA256, State: dedup.Quarantined, DeliveryID: in.id,
		Messages: in.partRecords(), Length: in.receivedSize(), AlertID: a.ID})
	pl.answerTransport(g, answer)
	pl.results = []*result{{verdict: Drift, answer: answer, drift: pl.drift}}
	pl.collect()
}

// sameAnswers reports whether the transport ID's stored receipt still matches the responses of its interchanges. One
// of them may since have received a new response under another ID.
func (pl *plan) sameAnswers() bool {
	if len(pl.kept) != len(pl.results) {
		return false
	}
	for n, r := range pl.results {
		if r.answer != pl.kept[n].Answer || r.variant != nil && r.variant.Ack.ID != pl.kept[n].Ack {
			return false
		}
	}
	return true
}

func (pl *plan) allStored() bool {
	return !slices.ContainsFunc(pl.results, func(r *result) bool { return !r.stored })
}

func (pl *plan) overall() Answer {
	items := make([]Item, len(pl.results))
	for i, r := range pl.results {
		items[i].Answer = r.answer
	}
	return Overall(items)
}

// rule returns the names of the rules that applied, for the journal and the log.
func (pl *plan) rule(r *result) string {
	name := ""
	if pl.transport != nil {
		name = pl.transport.Name
	}
	if r.row != nil && r.row.Name != name {
		if name != "" {
			name += " "
		}
		name += r.row.Name
	}
	return name
}

// closeTransportDrifts returns the open transport drifts to close because this delivery processes one of their
// interchanges under another ID. The rest of such a payload has never been evaluated, and is when it arrives again.
func (pl *plan) closeTransportDrifts() (closed []dedup.Copy, err error) {
	in := pl.in
	var open []foundCopy
	again := false
	for _, c := range in.copies {
		if in.mode.isReleased() && c.Alert == in.decided.ID {
			continue
		}
		if c.Kind != dedup.KindTransport || c.State != "open" && c.State != "in_review" && c.State != "awaiting_approval" {
			continue
		}
		open = append(open, c)
		ref := dedup.Ref{Partner: in.Partner.ID, ID: c.MessageID}
		if t := in.keys[ref]; t == nil || t.Partly() { // request all keys at once: restarts are limited
			in.readAllVariants, again = true, true
			in.alsoLock = dedup.SortRefs(append(in.alsoLock, ref))
		}
	}
	if again {
		return nil, errRestart
	}
	for _, c := range open {
		t := in.keys[dedup.Ref{Partner: in.Partner.ID, ID: c.MessageID}]
		found, left := false, false
		for _, v := range t.Variants {
			switch {
			case v.AlertID != c.Alert || v.State != dedup.Quarantined:
			case !slices.ContainsFunc(v.Messages, func(m dedup.MessageState) bool { return m.SHA256 == c.Content }):
				left = true // the alert has another undecided payload
			default:
				found = true
				v.State, v.Ack = dedup.Accepted, dedup.Stored{}
				for i := range v.Messages {
					v.Messages[i] = dedup.MessageState{SHA256: v.Messages[i].SHA256, Fate: dedup.RefusedMsg} // revision zero forces re-evaluation
				}
				t.Touch(v)
			}
		}
		if found && !left {
			closed = append(closed, c.Copy)
		}
	}
	return closed, nil
}

// foundCopy is a drift that contains the same content as this delivery. told is set once a possible_copy finding
// refers to it.
type foundCopy struct {
	dedup.Copy
	partner  string
	reported bool
}

// alertOf returns the ID of the alert that a delivery opened or joined, or nil.
func alertOf(d *driftChange) *uuid.UUID {
	if d == nil {
		return nil
	}
	return &d.alert.ID
}
