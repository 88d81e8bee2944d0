package web

import (
	"cmp"
	"encoding/hex"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
)

var messagesPages = []Page{
	{Method: http.MethodGet, Path: "/messages", Role: accounts.Viewer, do: (*visit).messagesList, again: (*visit).messagesForm},
	{Method: http.MethodGet, Path: "/messages/{partner}/{message_id}", Role: accounts.Viewer, do: (*visit).messagePage},
	{Method: http.MethodPost, Path: "/messages/{partner}/{message_id}", Role: accounts.Operator, do: (*visit).reEvaluate, again: (*visit).messagePage},
	{Method: http.MethodGet, Path: "/messages/{partner}/{message_id}/raw", Role: accounts.Viewer, do: (*visit).messageDownload},
	{Method: http.MethodGet, Path: "/messages/{partner}/{message_id}/evidence", Role: accounts.Viewer, do: (*visit).messageDownload},
	{Method: http.MethodGet, Path: "/deliveries/{partner}/{delivery_id}", Role: accounts.Viewer, do: (*visit).messageReception},
	{Method: http.MethodGet, Path: "/deliveries/{partner}/{delivery_id}/raw", Role: accounts.Viewer, do: (*visit).messageDownload},
}

var messagesKind = listKind{
	filters: []listFilter{
		{"partner", "partner", ""}, {"transport", "messages.transport", "messages.transport"}, {"message_id", "messages.key", ""},
		{"document", "messages.number", ""}, {"reference", "lists.reference", ""}, {"match", "lists.match", "lists.match"},
		{"sha256", "messages.digest", ""}, {"verdict", "messages.verdict", "messages.verdict"},
		{"result", "messages.outcome", "lists.result"},
		{"outcome", "lists.told", "messages.outcome"}, {"acknowledgement", "messages.acknowledgement", "messages.acknowledgement"},
		{"after", "messages.after", ""}, {"before", "messages.before", ""},
	},
	shortcuts: []listShortcut{
		{"result", "held", "lists.held"}, {"result", "rejected", "lists.rejected"},
		{"result", "retry", "lists.retries"}, {"result", "unverified", "lists.unverified"},
	},
}

// messagesView is the search form and what it found.
type messagesView struct {
	listView[api.JournalEntry]
	ByDigest bool
}

// messagesChoice is a filter that has a fixed set of values.
type messagesChoice struct {
	Name, Label, Words string
	Values             []string
}

// Choices returns the filters that the form offers as lists.
func (messagesView) Choices() (list []messagesChoice) {
	for _, p := range apiserver.MessageFilters {
		i := slices.IndexFunc(messagesKind.filters, func(f listFilter) bool { return f.name == p.Name })
		if i >= 0 && p.Values != nil && p.Name != "match" {
			list = append(list, messagesChoice{p.Name, say(messagesKind.filters[i].label), messagesKind.filters[i].words, p.Values})
		}
	}
	return list
}

func (v *visit) messagesForm() error { return v.showMessages("") }

func (v *visit) showMessages(target string) error {
	list, err := loadList[api.JournalEntry](v, messagesKind, target)
	if err != nil {
		return err
	}
	return v.show("messages", messagesView{list, v.field("sha256") != "" || messagesIsDigest(v.field("q"))})
}

func (v *visit) messagesList() error {
	target := v.filtered("/messages?with=summary", messagesKind.names()...)
	if v.field("reference")+v.field("document") != "" && v.field("match") != "exact" {
		target = link(target, "match", "prefix")
	}
	if digest := v.field("sha256"); digest != "" && !messagesIsDigest(digest) {
		return objection(http.StatusBadRequest, "messages.bad_digest").About("sha256")
	}
	for _, name := range []string{"after", "before"} {
		if text := v.field(name); text != "" {
			t, ok := messagesTime(text)
			if !ok {
				return objection(http.StatusBadRequest, "messages.bad_time", text).About(name)
			}
			v.r.Form.Set(name, t.Format(messagesTimeField))
			target = link(target, name, t.Format(time.RFC3339Nano))
		}
	}
	return v.showMessages(target)
}

func messagesIsDigest(text string) bool {
	b, err := hex.DecodeString(text)
	return err == nil && len(b) == 32
}

const messagesTimeField = "2006-01-02T15:04:05"

// messagesTime reads what the form sends, which is UTC, or a link.
func messagesTime(text string) (time.Time, bool) {
	for _, layout := range []string{messagesTimeField, "2006-01-02T15:04", time.DateOnly, time.RFC3339} {
		if t, err := time.Parse(layout, text); err == nil {
			return t.UTC(), true
		}
	}
	return time.Time{}, false
}

// messageBadge is one of the three states, as it is shown.
type messageBadge struct{ Of, Word, Tone string }

var messageTones = map[string]string{
	"valid": "good", "processed": "good", "sent": "good", "not_sent": "warn", "pending": "info", "partly": "warn", "held": "warn",
	"invalid": "bad", "unverified": "bad", "dead": "bad", "failed": "bad",
}

// stateBadges returns the known states in display order.
func stateBadges(s api.MessageStates) (list []messageBadge) {
	for _, x := range [][2]string{{"messages.validation", s.Validation}, {"messages.processing", s.Processing}, {"messages.acknowledgement", acknowledgementSummary(s)}} {
		if x[1] != "" {
			list = append(list, messageBadge{say(x[0]), wordOf(x[0], x[1]), messageTones[x[1]]})
		}
	}
	return list
}

// deliveryBadges returns the delivery's status labels. They are worded to make clear that a duplicate was not processed again
// and that a rejected delivery was not accepted.
func deliveryBadges(d api.JournalEntry) []messageBadge {
	s := d.States
	switch {
	case d.Outcome == "rejected" && d.Verdict != "refused": // even if a later delivery of the payload was accepted
		s.Validation, s.Processing = "invalid", "none"
	case d.Verdict == "duplicate" && s.Processing == "processed", d.Absorbed > 0 && d.Absorbed == d.Messages:
		s.Processing = "once"
	case d.Verdict == "refused":
		s.Acknowledgement = "refusal"
	}
	return stateBadges(s)
}

// messageDownload hands on the route that has the page's own path.
func (v *visit) messageDownload() error {
	return v.download(v.filtered(v.r.URL.EscapedPath(), "sha256", "with"))
}

func (v *visit) messageReception() error {
	r, err := get[api.JournalEntryDetail](v, v.filtered(at("deliveries", v.param("partner"), v.param("delivery_id")), "seq"))
	if err != nil {
		return err
	}
	if r.Answer != nil {
		subject := cmp.Or(r.Delivery.MessageID, "delivery:"+v.param("delivery_id"))
		if err := v.recordLook(r.Delivery.Partner, subject, "delivery_id", r.Delivery.ID); err != nil {
			return err
		}
	}
	return v.show("message_reception", r)
}
