package web

import (
	"net/http"

	"github.com/edigw/edigw/accounts"
)

var statusPages = []Page{
	{Method: http.MethodGet, Path: "/failures", Role: accounts.Viewer, do: (*visit).failures},
	{Method: http.MethodPost, Path: "/messages/{partner}/{message_id}/acknowledge", Role: accounts.Operator,
		do: (*visit).sendAcknowledgement, again: (*visit).messagePage},
}

// failureGroup holds the failures of one kind.
type failureGroup struct {
	Kind  string
	Items []failure
	More  bool // there may be further ones
}

func (v *visit) failures() error {
	list, err := get[failureList](v, link("/failures", "kind", v.field("kind")))
	if err != nil {
		return err
	}
	var groups []failureGroup
	for _, f := range list.Items { // ordered by kind
		if len(groups) == 0 || groups[len(groups)-1].Kind != f.Kind {
			groups = append(groups, failureGroup{Kind: f.Kind, More: list.Counts[f.Kind] >= maxFailures})
		}
		g := &groups[len(groups)-1]
		g.Items = append(g.Items, f)
	}
	return v.show("failures", struct {
		Kinds  []string
		Groups []failureGroup
	}{failureKinds, groups})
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

// Tone returns the colour class of the item's state.
func (s statusItem) Tone() string { return statusTones[s.State] }

// DestinationPage returns the URL of the page for an ERP destination.
func (s statusItem) DestinationPage() string {
	if s.subscription {
		return at("outbox", "subscriptions", s.Channel)
	}
	return "/outbox"
}

// acknowledgementSummary names the state of all acknowledgements in one word. It is "sent" only if the functional
// acknowledgement has left.
func (s messageStates) acknowledgementSummary() string {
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
