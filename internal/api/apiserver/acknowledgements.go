package apiserver

import (
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

var acknowledgementRoutes = []Route{{
	Method: http.MethodGet, Path: "/acknowledgements", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listAcknowledgements", do: (*call).listAcknowledgements, Query: acknowledgementFilters,
	summary:  "List functional acknowledgements that are sent separately rather than in the response to a delivery",
	response: ok[api.Page[api.SentAcknowledgement]]("A page, newest first"),
}, {
	Method: http.MethodPost, Path: "/acknowledgements/send", Role: accounts.Operator, amounts: redactsAmounts,
	id: "sendAcknowledgement", do: (*call).sendAcknowledgement,
	summary: "Send a stored functional acknowledgement over the partner's current channel",
	description: "For an acknowledgement that was stored while the partner had no channel. The stored bytes are " +
		"queued once; a second request is refused with 409.",
	request:  jsonBody[api.AcknowledgementRequest](`{"partner": "acme", "message_id": "unb:9520001000010:14:9520002000019:14:1"}`),
	response: replies[api.QueuedAcknowledgement](http.StatusAccepted, "The acknowledgement is queued"),
}}

// acceptances are what a partner's answer says: edi.Acceptance.
var acceptances = []string{"unknown", "received", "accepted", "accepted with errors", "partly accepted", "rejected"}

var acknowledgementFilters = append([]Parameter{
	partnerFilter,
	messageIDFilter,
	{"reference", Text, nil, "Filter by the control reference of the outbound interchange"},
	{"state", Text, []string{"undelivered"}, "Return only acknowledgements whose delivery has not been confirmed"},
	{"acceptance", Text, acceptances, "Filter by the overall result of the partner's responses to the acknowledgement"},
	{"answer_message_id", Text, nil, "Filter by the key of the interchange in which the partner responded to the " +
		"acknowledgement"},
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
