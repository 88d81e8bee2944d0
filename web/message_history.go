package web

import (
	"fmt"
	"math"
	"net/http"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
)

// reception is a line of the journal with what it was answered.
type reception struct {
	Delivery delivery        `json:"delivery"`
	Answer   *acknowledgment `json:"acknowledgement,omitempty"` // findings quote the payload: for who may see that
}

// showDelivery gives one line of the journal, of what took no key too.
func (c *call) showDelivery() error {
	partner, err := c.path("partner")
	if err != nil {
		return err
	}
	id, err := c.pathID("delivery_id")
	if err != nil {
		return err
	}
	d, err := c.api.Journal.Line(c.ctx(), partner, journal.Position{ID: id, Seq: int32(min(c.whole("seq"), math.MaxInt32))})
	if err != nil {
		return err
	}
	if d == nil {
		return &problem{Status: http.StatusNotFound, Type: "not-found", Detail: fmt.Sprintf("partner %s has no matching journal entry for delivery %s", partner, id)}
	}
	lines := []delivery{deliveryOf(d)}
	if err := c.addStates(lines); err != nil {
		return err
	}
	out := reception{Delivery: lines[0]}
	if d.Ack != nil && d.AckIn != nil && c.who.SeesPayloads() {
		acks, err := c.api.Journal.Acknowledgements(c.ctx(), []journal.AckRef{{Partner: partner, ID: *d.Ack, Month: *d.AckIn}})
		if err != nil {
			return err
		}
		if a := acks[*d.Ack]; a != nil {
			out.Answer = &acknowledgment{a.Status, a.ContentType, string(a.Receipt), a.Answer, string(a.Functional)}
		}
	}
	return c.reply(http.StatusOK, out)
}

const (
	maxMessageEvents = 200
	eventReach       = 5 * time.Second // an event is looked for so long before and after a step
)

// messageEvents are the events and notices about a key, the earliest first.
type messageEvents struct {
	Items   []messageEvent `json:"items"`
	Omitted bool           `json:"omitted,omitempty"` // there are later ones
}

type messageEvent struct {
	ID   uuid.UUID `json:"event_id"`
	Type string    `json:"type"`
	At   time.Time `json:"at"`
}

func (c *call) listMessageEvents() error {
	m, err := c.gatherMessage()
	if err != nil {
		return err
	}
	events, err := c.eventsOf(m)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, events)
}

// eventsOf looks for events around each recorded step of a key, since an event is written in the transaction of its
// cause.
func (c *call) eventsOf(m *message) (messageEvents, error) {
	var during []outbox.Stretch
	around := func(took time.Duration, times ...time.Time) {
		for _, t := range times {
			if !t.IsZero() {
				during = append(during, outbox.Stretch{From: t.Add(-eventReach), To: t.Add(took + eventReach)})
			}
		}
	}
	around(0, m.FirstAt)
	for _, d := range m.Receptions {
		if d.Verdict != "duplicate" {
			around(time.Duration(d.Took)*time.Microsecond, d.Received)
		}
	}
	for _, a := range m.Alerts {
		around(0, a.Opened, a.Updated)
	}
	for _, a := range m.Sent {
		around(0, orZero(a.Ended), orZero(a.Answered))
	}
	for _, subject := range m.auditSubjects() {
		acts, err := c.api.Accounts.ListAudit(c.ctx(), accounts.AuditFilter{Partner: m.Partner, Subject: subject, Since: m.FirstAt, Limit: maxLimit})
		if err != nil {
			return messageEvents{}, err
		}
		for _, act := range acts {
			if act.Action != "payload.read" {
				around(0, act.At)
			}
		}
	}
	subjects := []string{m.Partner + "/" + m.MessageID}
	for _, d := range m.Documents {
		subjects = append(subjects, m.Partner+"/"+d.ID.String())
	}
	list, err := c.api.Feed.About(c.ctx(), m.Partner, subjects, during, maxMessageEvents+1)
	if err != nil {
		return messageEvents{}, err
	}
	out := messageEvents{Items: []messageEvent{}, Omitted: len(list) > maxMessageEvents}
	for _, r := range list[:min(len(list), maxMessageEvents)] {
		out.Items = append(out.Items, messageEvent{r.ID, r.Type, r.At.UTC()})
	}
	return out, nil
}

// maxFollowed bounds the alerts, transport ids and acknowledgements of a key that are each read
// by statements of their own: the latest.
const maxFollowed = 10

// auditSubjects are the names under which the audit log speaks of a key.
func (m *message) auditSubjects() []string {
	subjects := []string{m.MessageID}
	for _, a := range m.Alerts[:min(len(m.Alerts), maxFollowed)] {
		subjects = append(subjects, a.ID.String())
	}
	return subjects
}
