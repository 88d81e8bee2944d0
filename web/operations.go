package web

import (
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

var operationsPages = []Page{
	{Method: http.MethodGet, Path: "/", Role: accounts.Viewer, Live: true, do: (*visit).overview},
	{Method: http.MethodGet, Path: "/settings", Role: accounts.Admin, do: (*visit).settings},

	{Method: http.MethodGet, Path: "/deadletters", Role: accounts.Viewer, do: (*visit).deadLetters},
	{Method: http.MethodPost, Path: "/deadletters", Role: accounts.Operator, do: (*visit).treatDeadLetters, again: (*visit).deadLetters},
	{Method: http.MethodGet, Path: "/acknowledgements", Role: accounts.Viewer, do: (*visit).acknowledgements},
	{Method: http.MethodPost, Path: "/acknowledgements/resend", Role: accounts.Operator, do: (*visit).resendAcknowledgement, again: (*visit).acknowledgements},
	{Method: http.MethodGet, Path: "/gaps", Role: accounts.Viewer, do: (*visit).gaps},
	{Method: http.MethodPost, Path: "/gaps/dismiss", Role: accounts.Operator, do: (*visit).dismissGap, again: (*visit).gaps},

	{Method: http.MethodGet, Path: "/outbox", Role: accounts.Viewer, do: (*visit).outbox},
	{Method: http.MethodPost, Path: "/outbox/resolve", Role: accounts.Operator, do: (*visit).resolveEffect, again: (*visit).outbox},
	{Method: http.MethodPost, Path: "/outbox/hold", Role: accounts.Operator, do: errandTo("/outgoing/hold", "reason", "/outbox", "outbox.hold.done"), again: (*visit).outbox},
	{Method: http.MethodPost, Path: "/outbox/confirm", Role: accounts.Admin, do: errandTo("/outgoing/confirm", "note", "/outbox", "outbox.confirm.done"), again: (*visit).outbox},
	{Method: http.MethodGet, Path: "/outbox/subscriptions/{subscription}", Role: accounts.Viewer, do: (*visit).subscription},
	{Method: http.MethodPost, Path: "/outbox/subscriptions/{subscription}", Role: accounts.Operator, do: (*visit).steerSubscription, again: (*visit).subscription},

	{Method: http.MethodGet, Path: "/retention", Role: accounts.Viewer, do: (*visit).purgeRuns},
	{Method: http.MethodGet, Path: "/retention/runs/{run_id}", Role: accounts.Viewer, Live: true, do: (*visit).purgeRun},
	{Method: http.MethodPost, Path: "/retention/preview", Role: accounts.Operator, do: (*visit).previewPurge, again: (*visit).purgeRuns},
	{Method: http.MethodPost, Path: "/retention/purge", Role: accounts.Admin, do: (*visit).beginPurge, again: (*visit).purgeRuns},
	{Method: http.MethodPost, Path: "/retention/pause", Role: accounts.Operator, do: errandTo("/retention/pause", "reason", "/retention", "purge.pause.done"), again: (*visit).purgeRuns},
	{Method: http.MethodPost, Path: "/retention/resume", Role: accounts.Admin, do: errandTo("/retention/resume", "", "/retention", "purge.resume.done"), again: (*visit).purgeRuns},
	{Method: http.MethodPost, Path: "/retention/confirm-clock", Role: accounts.Admin, do: errandTo("/retention/confirm-clock", "note", "/retention", "purge.clock.done"), again: (*visit).purgeRuns},
	{Method: http.MethodGet, Path: "/retention/holds", Role: accounts.Viewer, do: (*visit).legalHolds},
	{Method: http.MethodPost, Path: "/retention/holds", Role: accounts.Admin, do: (*visit).addLegalHold, again: (*visit).legalHolds},
	{Method: http.MethodPost, Path: "/retention/holds/end", Role: accounts.Admin, do: (*visit).endLegalHold, again: (*visit).legalHolds},
	{Method: http.MethodGet, Path: "/retention/partners", Role: accounts.Viewer, do: (*visit).retentionPartners},
	{Method: http.MethodGet, Path: "/partners/{partner}/retention", Role: accounts.Viewer, do: (*visit).retention},
	{Method: http.MethodGet, Path: "/partners/{partner}/retention/inventory", Role: accounts.Viewer, do: (*visit).retentionInventory},
	{Method: http.MethodPost, Path: "/partners/{partner}/retention/preview", Role: accounts.Operator, do: (*visit).previewRetention, again: (*visit).retention},
	{Method: http.MethodPost, Path: "/partners/{partner}/retention", Role: accounts.Admin, do: (*visit).changeRetention, again: (*visit).retention},
}

// errand is a small form for one act, as the templates "errand" and "errand-why" show it. The
// second unfolds and asks for the field why.
type errand struct {
	Text    string // key of its name; Text.why is that of its question
	Action  string
	Hidden  map[string]string
	Refused bool // this one of the page's was sent
	Why     string
	Invalid template.HTMLAttr // of the field why
}

// Errand returns a form action that keeps the page's filters. hidden holds alternating field names and values.
func (s screen) Errand(text, path string, hidden ...any) errand {
	r := s.visit.r
	e := errand{Text: text, Action: s.visit.sameView(path), Hidden: map[string]string{}, Refused: s.Problem != nil && r.URL.EscapedPath() == path}
	for pair := range slices.Chunk(hidden, 2) {
		name, value := fmt.Sprint(pair[0]), fmt.Sprint(pair[1])
		e.Hidden[name], e.Refused = value, e.Refused && r.PostForm.Get(name) == value
	}
	if e.Refused {
		e.Why, e.Invalid = r.PostForm.Get("why"), s.Invalid("why", "reason", "note")
	}
	return e
}

// sameView is path with the filters of the request's address, and nothing else of it: in a
// form's action that would count as filled in.
func (v *visit) sameView(path string) string {
	return v.filtered(path, "partner", "state", "acceptance", "reference", "message_id", trailParameter)
}

// errand posts to a route, and goes back to a list as it was filtered.
func (v *visit) errand(route string, body any, back, notice string) error {
	if v.r.PostForm.Has("why") && v.field("why") == "" {
		return objection(http.StatusUnprocessableEntity, "errand.no_reason").About("why")
	}
	if _, err := post[any](v, route, body); err != nil {
		return err
	}
	return v.decided(v.sameView(back), notice)
}

// errandTo is one whose route takes the field why under a name of its own, or nothing.
func errandTo(route, why, back, notice string) func(*visit) error {
	return func(v *visit) error {
		var body any
		if why != "" {
			body = map[string]string{why: v.field("why")}
		}
		return v.errand(route, body, back, say(notice))
	}
}

// queueView is a page of a list that is filtered by partner.
type queueView[T any] struct {
	api.Page[T]
	Partners []api.PartnerItem
	State    string // that was asked for
}

// PartnerName returns the name of the partner with the given ID, or the ID if the partner is unknown.
func (q queueView[T]) PartnerName(id string) string {
	if i := slices.IndexFunc(q.Partners, func(p api.PartnerItem) bool { return p.ID == id }); i >= 0 {
		return q.Partners[i].Name
	}
	return id
}

func queueOf[T any](v *visit, target string, filters ...string) (q queueView[T], err error) {
	target = v.filtered(target, append(filters, "partner")...)
	address, err := url.Parse(target)
	if err != nil {
		return q, err
	}
	q.State = address.Query().Get("state")
	if q.Page, err = get[api.Page[T]](v, target); err != nil {
		return q, err
	}
	q.Partners, err = getAll[api.PartnerItem](v, "/partners")
	return q, err
}

func showQueue[T any](v *visit, name, target string, filters ...string) error {
	q, err := queueOf[T](v, target, filters...)
	if err != nil {
		return err
	}
	return v.show(name, q)
}

// settings shows those that somebody has set first.
type settingsView struct {
	api.ProcessSettings
	Changed, Defaults []api.Setting
}

func (v *visit) settings() error {
	s, err := get[api.ProcessSettings](v, "/settings")
	if err != nil {
		return err
	}
	view := settingsView{ProcessSettings: s}
	for _, setting := range s.Settings {
		if setting.Origin == "default" {
			view.Defaults = append(view.Defaults, setting)
		} else {
			view.Changed = append(view.Changed, setting)
		}
	}
	return v.show("settings", view)
}
