package outbound

import (
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// EventData is the data of every outbound event. It contains no amounts.
type EventData struct {
	ID               uuid.UUID  `json:"outbound_id"`
	Key              string     `json:"idempotency_key"`
	Status           Status     `json:"status"`
	Type             string     `json:"type"`
	Number           string     `json:"number"`
	DocumentCount    int        `json:"document_count"`
	Test             bool       `json:"test"`
	ControlReference string     `json:"control_reference,omitempty"`
	Acceptance       string     `json:"acceptance,omitempty"`
	ReissueOf        *uuid.UUID `json:"reissue_of,omitempty"`
}

// event returns the event that reports a status of m.
func (s *Store) event(m *Message, status Status) outbox.Event {
	month := journal.Held // the purge releases it once the partner's retention is known
	if p := s.Partner(m.Partner); p != nil && !p.Retention.LegalHold {
		month = journal.Month(s.now(), p.Retention.Acknowledgements)
	}
	return outbox.Event{Partner: m.Partner, ID: s.NewID(), Month: month, Kind: outbox.KindEvent,
		Type: m.eventType(status), Subject: m.Partner + "/outbound:" + m.ID.String(),
		Data: EventData{ID: m.ID, Key: m.Key, Status: status, Type: m.Type, Number: m.Number, DocumentCount: m.DocumentCount,
			Test: m.Test, ControlReference: m.ControlReference, Acceptance: m.Acceptance, ReissueOf: m.ReissueOf}}
}

// queueStatusEvent announces the status of m, unless that is Queued, which queueTask announces.
func (s *Store) queueStatusEvent(b *pgx.Batch, m *Message) error {
	if m.announced() == Queued {
		return nil
	}
	return outbox.QueueEvents(b, []outbox.Event{s.event(m, m.Status)})
}

// queueTask puts m at the end of its partner's queue. The transaction must have run lockQueue.
func (s *Store) queueTask(b *pgx.Batch, m *Message) error {
	e := s.event(m, Queued)
	m.Sending, m.task.Event = true, e.ID
	m.task.Earliest = s.now()
	place := m.placement(s.Partner(m.Partner))
	place.Collect, m.SetAside = m.collectFor, false
	return outbox.QueuePlacedTask(b, e, TargetName, place)
}

func (m *Message) taskRef() outbox.EffectRef {
	return outbox.EffectRef{Partner: m.Partner, Event: m.task.Event, Target: TargetName}
}

// stopSending ends the attempts. One that is in progress finishes, and is still recorded.
func (m *Message) stopSending(b *pgx.Batch) {
	if m.Sending {
		m.Sending = false
		outbox.QueueFinish(b, m.taskRef())
	}
}
