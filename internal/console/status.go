package console

import (
	"errors"
	"net/http"
	"slices"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/journal"
)

var statusPages = []Page{
	{Method: http.MethodGet, Path: "/failures", Role: accounts.Viewer, do: (*visit).failures},
	{Method: http.MethodPost, Path: "/messages/{partner}/{message_id}/acknowledge", Role: accounts.Operator,
		do: (*visit).sendAcknowledgement, again: (*visit).messagePage},
	{Method: http.MethodPost, Path: "/partners/{partner}/acknowledge", Role: accounts.Operator,
		do: (*visit).sendAllAcknowledgements, again: (*visit).failures},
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

// sendAllAcknowledgements sends a partner's recent unsent acknowledgements, oldest first. It stops at the first error,
// and can be repeated.
func (v *visit) sendAllAcknowledgements() error {
	partner := v.param("partner")
	rows, err := v.api.Journal.PossiblyUnacknowledged(v.ctx(), []string{partner}, status.MaxUnsentDepth)
	if err != nil {
		return err
	}
	var lines []api.JournalEntry
	for _, d := range slices.Backward(rows) {
		lines = append(lines, status.EntryOf(d))
	}
	if err := (status.Reader{Services: v.api.Services, Who: v.who}).AddStates(v.ctx(), lines); err != nil {
		return err
	}
	queued := map[dedup.Asked]bool{}
	for _, d := range lines {
		if queued[d.Content()] || !d.AwaitsAcknowledgement() {
			continue
		}
		body := map[string]string{"partner": partner, "message_id": d.MessageID, "payload_sha256": d.SHA256}
		_, err := post[any](v, "/acknowledgements/send", body)
		if no, ok := errors.AsType[*gateway.Refusal](err); ok && no.Code == gateway.AlreadyQueued {
			continue
		} else if err != nil {
			return err
		}
		queued[d.Content()] = true
	}
	notice := sayCount("failures.send_all.done", len(queued))
	recent, err := v.api.Journal.List(v.ctx(), journal.Filter{Partners: []string{partner}, Limit: status.MaxUnsentDepth + 1})
	if err != nil {
		return err
	}
	if len(recent) > status.MaxUnsentDepth {
		notice += " " + say("failures.send_all.limit", grouped(status.MaxUnsentDepth))
	}
	return v.decided("/failures", notice)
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
