package apiserver

import (
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/status"
	"github.com/edigw/edigw/outbox"
)

// acceptances are what a partner's answer says: edi.Acceptance.
var acceptances = []string{"unknown", "received", "accepted", "accepted with errors", "partly accepted", "rejected"}

var acknowledgementFilters = append([]Parameter{
	{"partner", Text, nil},
	{"message_id", Text, nil},
	{"reference", Text, nil},
	{"state", Text, []string{"undelivered"}},
	{"acceptance", Text, acceptances},
	{"answer_message_id", Text, nil},
}, paging...)

// listAcknowledgements gives them, the latest first.
func (c *call) listAcknowledgements() error {
	f := outbox.AcknowledgementFilter{Partner: c.text["partner"], MessageID: c.text["message_id"], Reference: c.text["reference"], Acceptance: c.text["acceptance"], AnswerID: c.text["answer_message_id"], Limit: c.limit + 1}
	f.Undelivered = c.text["state"] == "undelivered"
	if c.cursor != "" {
		id, partner, _ := strings.Cut(c.cursor, "\t")
		event, err := uuid.Parse(id)
		if err != nil {
			return badCursor()
		}
		f.Before = &outbox.Acknowledgement{Event: event, Partner: partner}
	}
	items, err := c.status().SentAcknowledgements(c.ctx(), f)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(a api.SentAcknowledgement) string { return a.Event.String() + "\t" + a.Partner }))
}

// sentAbout gives what was sent of the key by another way than the response, and what
// was sent that the key's interchange answers.
func (c *call) sentAbout(m *api.MessageDetail) (err error) {
	if m.Sent, err = c.status().SentAcknowledgements(c.ctx(), outbox.AcknowledgementFilter{Partner: m.Partner, MessageID: m.MessageID, Limit: status.MaxAcknowledgements}); err != nil {
		return err
	}
	m.Answers, err = c.status().SentAcknowledgements(c.ctx(), outbox.AcknowledgementFilter{Partner: m.Partner, AnswerID: m.MessageID, Limit: status.MaxAcknowledgements})
	return err
}

// sendAcknowledgement queues a stored functional acknowledgement that was never sent.
func (c *call) sendAcknowledgement() error {
	var asked api.AcknowledgementRequest
	if err := c.decode(&asked); err != nil {
		return err
	}
	digest, err := digestOf(asked.SHA256)
	if err != nil {
		return err
	}
	l := gateway.Letter{Partner: asked.Partner, MessageID: asked.MessageID, Digest: digest}
	id, err := c.api.Gateway.SendAcknowledgement(c.ctx(), l, c.person())
	if err != nil {
		return err
	}
	return c.reply(http.StatusAccepted, api.QueuedAcknowledgement{Event: id})
}
