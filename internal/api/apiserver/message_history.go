package apiserver

import (
	"fmt"
	"math"
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/journal"
)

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
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found",
			Detail: fmt.Sprintf("partner %s has no matching journal entry for delivery %s", partner, id)}
	}
	lines := []api.JournalEntry{status.EntryOf(d)}
	if err := c.status().AddStates(c.ctx(), lines); err != nil {
		return err
	}
	out := api.JournalEntryDetail{Delivery: lines[0]}
	if out.Parts, err = c.partsOf(partner, d); err != nil {
		return err
	}
	if d.Ack != nil && d.AckIn != nil && c.who.SeesPayloads() {
		acks, err := c.acknowledgementsToShow([]journal.AckRef{{Partner: partner, ID: *d.Ack, Month: *d.AckIn}})
		if err != nil {
			return err
		}
		if a := acks[*d.Ack]; a != nil {
			out.Answer = &api.StoredAcknowledgement{Status: a.Status, ContentType: a.ContentType,
				Receipt: string(a.Receipt), Answer: a.Answer, Functional: string(a.Functional)}
		}
	}
	return c.reply(http.StatusOK, out)
}

func (c *call) listMessageEvents() error {
	m, err := c.gatherMessage()
	if err != nil {
		return err
	}
	events, err := c.status().EventsOf(c.ctx(), m)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, events)
}
