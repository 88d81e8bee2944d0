package gateway

import (
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// newEvent returns an outbox row about one of the partner's keys or documents.
func (g *Gateway) newEvent(now time.Time, owner *partners.Partner, kind, typ, subject string, data any) outbox.Event {
	return outbox.Event{
		Partner: owner.ID, ID: g.NewID(), Month: month(now, owner, owner.Retention.Payloads),
		Kind: kind, Type: typ, Subject: owner.ID + "/" + subject, Data: data,
	}
}

// appendEvent appends e unless it is nil.
func appendEvent(events []outbox.Event, e *outbox.Event) []outbox.Event {
	if e == nil {
		return events
	}
	return append(events, *e)
}

// events returns the outbox rows that a plan causes, except document.created, which writeDocuments produces. Test
// interchanges are acknowledged but publish no events.
func (g *Gateway) events(pl *plan) (events []outbox.Event) {
	publish := func(partner, typ, subject string, stable outbox.Stable, data any) {
		e := g.newEvent(pl.in.now, pl.ownerOf(partner), outbox.KindEvent, typ, subject, data)
		e.Stable = stable
		events = append(events, e)
	}
	opened := func(a *dedup.Alert) {
		if a.State == "open" && !a.Test {
			publish(a.Partner, outbox.DriftOpened, a.MessageID, outbox.Stable{}, map[string]any{"alert_id": a.ID, "kind": a.Kind,
				"message_id": a.MessageID, "class": a.Class, "severity": a.Severity, "words": a.Headline})
		}
	}
	if pl.drift != nil && pl.drift.opened {
		opened(pl.drift.alert)
	}
	for _, a := range pl.alerts {
		opened(a)
	}
	for _, r := range pl.results {
		if r.p == nil || r.key == nil || r.p.isTest() {
			continue
		}
		if r.drift != nil && r.drift != pl.drift && r.drift.opened {
			opened(r.drift.alert)
		}
		if r.row.Effect.works() && r.row != &deferredRow { // a deferred job publishes message.processed instead
			publish(r.key.Partner, outbox.MessageReceived, r.key.ID, r.stableReceivedEvent(), map[string]any{"message_id": r.key.ID,
				"verdict": r.verdict, "outcome": r.variant.State.String(), "payload_sha256": hexOf(r.p.ic.PayloadSHA256),
				"documents": len(r.posts), "delivery_id": pl.in.id})
		}
	}
	events = slices.Concat(events, g.acknowledgementsToSend(pl), pl.advices, g.ackRejectedEvents(pl), g.alertNotices(pl))
	liveKeys := pl.check.LiveKeys()
	for _, x := range pl.check.Ended {
		if !x.Test {
			stable := stableDocumentEvent(x.ID, pl.ownerOf(x.Partner), x.Class)
			publish(x.Partner, outbox.DocumentSuperseded, x.Old.String(), stable, documentSuperseded{Document: x.Old, By: x.New,
				Cancelled: x.Cancel, Number: x.Number, Class: x.Class, Key: x.OldKey, KeyLive: liveKeys[x.OldKey],
				Reverse: pl.toReverse[x.Old]})
		}
	}
	for i := range events {
		events[i].Traceparent = pl.in.trace.traceparent
	}
	return events
}

// documentSuperseded is the data of the document.superseded event.
type documentSuperseded struct {
	Document  uuid.UUID `json:"document_id"`
	By        uuid.UUID `json:"by"`
	Cancelled bool      `json:"cancelled"`
	Number    string    `json:"number"`
	Class     string    `json:"class"`
	Key       uuid.UUID `json:"document_key"`
	Live      bool      `json:"live"`              // always false
	KeyLive   bool      `json:"key_live"`          // a new live document has taken over the key
	Reverse   bool      `json:"reverse,omitempty"` // the ERP has booked it
}

// ownerOf returns the partner with the given ID among those whose interchanges the plan holds.
func (pl *plan) ownerOf(id string) *partners.Partner {
	for _, r := range pl.results {
		if r.p != nil && r.p.owner != nil && r.p.owner.ID == id {
			return r.p.owner
		}
	}
	return pl.in.Partner
}
