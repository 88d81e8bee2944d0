package web

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

var statusPages = []Page{
	{Method: http.MethodGet, Path: "/failures", Role: accounts.Viewer, do: (*visit).failures},
	{Method: http.MethodPost, Path: "/messages/{partner}/{message_id}/acknowledge", Role: accounts.Operator,
		do: (*visit).sendAcknowledgement, again: (*visit).messagePage},
}

// failures shows the queue's rows of the kind failure, each with its causes and remedies.
func (v *visit) failures() error {
	if v.field("kind") == api.QueueMail { // a released address
		return v.done(link("/queue", "kind", api.QueueMail), "")
	}
	q, err := get[api.Queue](v, v.filtered(link(queueSource, "kind", api.QueueFailure)))
	if err != nil {
		return err
	}
	q.Total = q.Rows[api.QueueFailure]
	return v.show("failures", workView{Queue: q, Rows: workRows(q, kindTrail(api.QueueFailure, ""))})
}

// sendAcknowledgement sends the stored functional acknowledgement that a message's page shows as not sent.
func (v *visit) sendAcknowledgement() error {
	partner, key, digest := v.param("partner"), v.param("message_id"), v.field("sha256")
	body := map[string]string{"partner": partner, "message_id": key, "payload_sha256": digest}
	if _, err := post[any](v, "/acknowledgements/send", body); err != nil {
		return err
	}
	return v.done(link(at("messages", partner, key), "sha256", digest), say("status.send.done"))
}

var statusTones = map[string]string{
	"returned": "good", "delivered": "good", "pending": "info", "unknown": "warn", "paused": "warn", "not_sent": "warn",
	"retrying": "bad", "failed": "bad",
}

// statusTone returns the colour class of the item's state.
func statusTone(s api.StatusItem) string { return statusTones[s.State] }

// destinationPage returns the URL of the page for an ERP destination.
func destinationPage(s api.StatusItem) string {
	if s.Subscription {
		return at("outbox", "subscriptions", s.Channel)
	}
	return "/outbox"
}

// acknowledgementSummary names the state of all acknowledgements in one word. It is "sent" only if the functional
// acknowledgement has left.
func acknowledgementSummary(s api.MessageStates) string {
	if s.Acknowledgement != "delivered" {
		return s.Acknowledgement
	}
	switch s.Functional {
	case "returned", "delivered":
		return "sent"
	case "none":
		if s.Receipt != "none" {
			return "receipt_only"
		}
	}
	return s.Functional
}
