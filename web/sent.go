package web

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/accounts"
)

var sentPages = []Page{
	{Method: http.MethodGet, Path: "/sent", Role: accounts.Viewer, do: (*visit).sentList, again: (*visit).sentFilters},
	{Method: http.MethodGet, Path: "/sent/forgotten", Role: accounts.Viewer, do: (*visit).forgottenList},
	{Method: http.MethodPost, Path: "/sent", Role: accounts.Operator, do: (*visit).actOnFiltered, again: (*visit).sentList},
	{Method: http.MethodPost, Path: "/sent/queues/{partner}", Role: accounts.Operator, do: (*visit).resumeQueue},
	{Method: http.MethodGet, Path: "/sent/new", Role: accounts.Consumer, do: (*visit).sendForm},
	{Method: http.MethodPost, Path: "/sent/new", Role: accounts.Consumer, do: (*visit).send, again: (*visit).sendForm},
	{Method: http.MethodGet, Path: "/sent/{outbound_id}", Role: accounts.Viewer, Live: true, do: (*visit).sentMessage},
	{Method: http.MethodPost, Path: "/sent/{outbound_id}", Role: accounts.Operator, do: (*visit).actOnSent, again: (*visit).sentMessage},
	{Method: http.MethodGet, Path: "/sent/{outbound_id}/content", Role: accounts.Viewer, do: (*visit).sentContent},
	{Method: http.MethodGet, Path: "/sent/{outbound_id}/evidence/{entry_id}", Role: accounts.Viewer, do: (*visit).sentEvidence},
	{Method: http.MethodGet, Path: "/sent/{outbound_id}/export", Role: accounts.Viewer, do: (*visit).sentExport},
}

var sentKind = listKind{
	filters: []listFilter{
		{"partner", "partner", ""}, {"status", "sent.status", "sent.status"}, {"needs_attention", "sent.show", "sent.show"},
		{"number", "messages.number", ""}, {"control_reference", "sent.control", ""},
	},
	shortcuts: []listShortcut{
		{"needs_attention", "true", "lists.attention"}, {"status", "queued", "sent.status.queued"},
		{"status", "accepted", "sent.status.accepted"}, {"status", "rejected", "sent.status.rejected"},
	},
}

// sentListView is the search form and the outbound messages that it found.
type sentListView struct {
	listView[*outbound.Message]
	Statuses []outbound.Status
	Queues   []api.OutboundQueue // those that are failing
	Actions  []outbound.Action   // for all matching messages
	Address  string              // of this list, with its filters
}

// HasAmounts reports whether any message on the page has an amount.
func (l sentListView) HasAmounts() bool {
	return slices.ContainsFunc(l.Items, func(m *outbound.Message) bool { return m.Amount.Valid() })
}

func (v *visit) sentList() error {
	return v.showSent(v.filtered("/outbound/messages", sentKind.names()...))
}

// sentFilters shows the list's form after a filter was refused.
func (v *visit) sentFilters() error { return v.showSent("") }

func (v *visit) showSent(target string) error {
	list, err := loadList[*outbound.Message](v, sentKind, target)
	if err != nil {
		return err
	}
	queues, err := v.failingQueues(v.field("partner"))
	if err != nil {
		return err
	}
	return v.show("sent", sentListView{list, outbound.Statuses, queues, v.filteredActions(list.Items), v.filtered("/sent", sentKind.names()...)})
}

// forgottenList shows the submissions that a restore has removed.
func (v *visit) forgottenList() error {
	report, err := get[*detection.Report](v, v.filtered("/recovery", "since"))
	if err != nil {
		return err
	}
	return v.show("sent_forgotten", report)
}

func (v *visit) sendForm() error {
	known, err := getAll[api.PartnerItem](v, "/partners")
	if err != nil {
		return err
	}
	return v.show("sent_new", struct {
		Partners []api.PartnerItem
		Limit    int64
	}{known, maxForm})
}

// send submits the form's file or text. The default key is that of `edigw send`, so the same content is sent once,
// however often the form is submitted or filled in again.
func (v *visit) send() error {
	content, err := v.partnersGiven("content")
	if err != nil {
		return err
	}
	if len(content) == 0 {
		return objection(http.StatusUnprocessableEntity, "sent.new.empty").About("content")
	}
	key := v.field("key")
	if key == "" {
		key = fmt.Sprintf("sha256:%x", sha256.Sum256(content))
	}
	s, err := ask[api.Submission](v, http.MethodPost, link("/outbound/messages", "partner", v.field("partner")), content, "Idempotency-Key", key)
	if err != nil {
		return err
	}
	notice := say("sent.new.done")
	switch {
	case s.Repeated:
		notice = caution + say("sent.new.repeated")
	case s.Status == outbound.Held:
		notice = ""
	}
	for _, w := range s.Warnings[:min(len(s.Warnings), 3)] {
		notice += caution + say("sent.new.warning", w.Message)
	}
	return v.done(at("sent", s.ID), notice)
}

// sentView is the page of an outbound message.
type sentView struct {
	api.OutboundMessageDetail
	Paused      bool // the message is waiting while outbound delivery is paused
	QueuePaused bool // it is waiting in a paused queue
	Chain       chainView
}

func (v *visit) sentRoute(below ...any) string {
	return at("outbound", "messages", v.param("outbound_id")) + at(below...)
}

func (v *visit) sentMessage() (err error) {
	var view sentView
	if view.OutboundMessageDetail, err = get[api.OutboundMessageDetail](v, v.filtered(v.sentRoute(), "documents_from")); err != nil {
		return err
	}
	if view.Sending {
		delivery, err := get[api.OutboundDelivery](v, "/outgoing")
		if err != nil {
			return err
		}
		queues, err := v.failingQueues(view.Partner)
		if err != nil {
			return err
		}
		view.Paused, view.QueuePaused = delivery.Held, len(queues) > 0 && queues[0].Paused
	}
	if view.Chain, err = v.chain(v.sentRoute(), view.ID, view.Class); err != nil {
		return err
	}
	return v.show("sent_message", view)
}

// Sentence states the status in plain words.
func (m sentView) Sentence() string {
	key := string(m.Status)
	switch {
	case len(m.RejectedOrders) > 0:
		return sayCount("sent.sentence."+m.Rejected()+"_rejected", len(m.RejectedOrders), m.Partner, strings.Join(m.RejectedOrders, ", "))
	case m.Status == outbound.Queued && m.Attempts > 0:
		key = "retrying"
	case m.Status == outbound.Unknown && m.Sending:
		key = "unknown_retrying"
	case m.Acceptance == "unknown":
		key = "unknown_acceptance"
	case m.Status == outbound.Delivered && m.AcknowledgementDue != nil:
		key = "awaiting"
	case m.Status == outbound.Overdue && m.Transport == outbound.Delivered:
		key = "overdue_acknowledgement"
	case m.Acceptance == "partly accepted", m.Acceptance == "accepted with errors":
		key = m.Acceptance
	}
	return say("sent.sentence."+key, m.Partner)
}

// Responses returns the supplier's response to each of the message's orders that has one, by the order's index.
func (m sentView) Responses() map[int]*outbound.OrderResponse {
	return outbound.LatestResponses(m.History)
}

// NeedsNote reports whether the note of an action is required.
func (m sentView) NeedsNote(a outbound.Action) bool { return slices.Contains(m.NoteRequired, a) }

// NextDocument returns the index of the first document that the page does not show, or 0 if it shows the last.
func (m sentView) NextDocument() int {
	if n := len(m.Documents); n > 0 && m.Documents[n-1].Index+1 < m.DocumentCount {
		return m.Documents[n-1].Index + 1
	}
	return 0
}

func (v *visit) actOnSent() error {
	action := outbound.Action(v.field("act"))
	if !slices.Contains(outbound.Actions, action) {
		return objection(http.StatusBadRequest, "error.form")
	}
	m, err := post[*outbound.Message](v, v.sentRoute(action), api.OutboundAction{Note: v.field("note")})
	if err != nil {
		return err
	}
	return v.decided(at("sent", m.ID), wordOf("sent.done", action))
}

func (v *visit) sentContent() error { return v.downloadSent("content") }

func (v *visit) sentEvidence() error { return v.downloadSent("evidence", v.param("entry_id")) }

func (v *visit) sentExport() error { return v.downloadSent("export") }

func (v *visit) downloadSent(below ...any) error {
	if !v.who.SeesPayloads() {
		return v.payloadsWithheld()
	}
	return v.download(v.sentRoute(below...))
}

// sentTone returns the CSS class for the status of an outbound message or an attempt, or for an acceptance or an order response.
func sentTone(status any) string {
	switch fmt.Sprint(status) {
	case "delivered", "accepted", "received":
		return "good"
	case "rejected", "failed", "partly accepted":
		return "bad"
	case "held", "overdue", "unknown", "accepted with errors", "changed", "withdrawn":
		return "warn"
	case "queued", "sent":
		return "info"
	}
	return ""
}
