package web

import (
	"cmp"
	"html/template"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/store/accounts"
)

var driftPages = []Page{
	{Method: http.MethodGet, Path: "/drift/{alert_id}", Role: accounts.Viewer, do: (*visit).driftReview},
	{Method: http.MethodGet, Path: "/drift/{alert_id}/next", Role: accounts.Viewer, do: (*visit).driftSkip},
	{Method: http.MethodGet, Path: "/drift/{alert_id}/raw", Role: accounts.Viewer, do: (*visit).driftDownload},
	{Method: http.MethodPost, Path: "/drift/{alert_id}/assign", Role: accounts.Operator, do: (*visit).driftAssign, again: (*visit).driftReview},
	{Method: http.MethodPost, Path: "/drift/{alert_id}/decide", Role: accounts.Operator, do: (*visit).driftDecide, again: (*visit).driftReview},
	{Method: http.MethodPost, Path: "/drift/{alert_id}/approve", Role: accounts.Approver, do: (*visit).driftApprove, again: (*visit).driftReview},
	{Method: http.MethodPost, Path: "/drift/{alert_id}/withdraw", Role: accounts.Operator, do: (*visit).driftWithdraw, again: (*visit).driftReview},
	{Method: http.MethodPost, Path: "/drift/{alert_id}/alone", Role: accounts.Admin, do: (*visit).driftDecideAlone, again: (*visit).driftReview},
}

// driftAlong hands the trail in the page's address, and more of its parameters, on to a path.
func (v *visit) driftAlong(path string, more ...string) string {
	return link(v.filtered(path, append(more, trailParameter)...), "cursor", "")
}

// driftBack returns the address of the list from which a drift was opened.
func (v *visit) driftBack() string {
	trail, _ := v.trail() // the zero trail leads to the whole queue
	return trail.List()
}

// driftItem is an alert as pages show it.
type driftItem struct {
	api.AlertItem
	Link string // to its review
}

func (v *visit) driftItems(list []api.AlertItem) []driftItem {
	items := make([]driftItem, len(list))
	for i, a := range list {
		items[i] = driftItem{a, v.driftAlong(at("drift", a.ID))}
	}
	return items
}

// Words describes what changed.
func (d driftItem) Words() string {
	return cmp.Or(d.Summary, d.Headline, wordOf("drift.class", d.Class))
}

// Decisions returns the distinct decisions that have been applied, in their order.
func (d driftItem) Decisions() (decisions []string) {
	for _, p := range d.Partial {
		if !slices.Contains(decisions, p.Decision) {
			decisions = append(decisions, p.Decision)
		}
	}
	if decisions == nil && d.Decided != nil {
		return []string{d.Decided.Decision}
	}
	return decisions
}

// NumbersOf names the documents of a partial decision.
func (driftItem) NumbersOf(p dedup.PartialDecision) string { return api.PartialNumbers(p) }

// Warning returns the advice for a payment change.
func (d driftItem) Warning() string { return locale.PaymentWarning(d.PaymentWarning) }

var (
	spacedAmount  = regexp.MustCompile(`\b\d{1,3}( \d{3}\b)*(\.\d+)?( [A-Z]{3}\b)?`)
	maskedAccount = regexp.MustCompile(`\b\w{1,4}…\w{1,4}\b`)
)

// unbroken escapes a text, and keeps each masked account and each amount with its currency on one line.
func unbroken(text string) template.HTML {
	text = spacedAmount.ReplaceAllStringFunc(text, func(amount string) string { return strings.ReplaceAll(amount, " ", "\u00a0") })
	return template.HTML(maskedAccount.ReplaceAllString(template.HTMLEscapeString(text), `<span class="whole">$0</span>`))
}

// capitalised returns text with its first letter in upper case.
func capitalised(text string) string {
	_, size := utf8.DecodeRuneInString(text)
	return strings.ToUpper(text[:size]) + text[size:]
}

// Key returns the deduplication key, escaped for display.
func (d driftItem) Key() string { return compare.Clean(d.MessageID) }

// Decidable reports whether a decision can be made or proposed.
func (d driftItem) Decidable() bool { return d.Undecided() && d.State != "awaiting_approval" }

// decidedStates are the states of the drifts that have left the queue.
var decidedStates = []string{"resolved", "auto_resolved"}

type decidedView struct {
	Items    []driftItem
	Next     string
	Partners []api.PartnerItem
	States   []string
}

func (v *visit) decidedDrifts() error {
	state := v.field("state")
	if !slices.Contains(decidedStates, state) {
		state = decidedStates[0]
	}
	list, err := get[api.Page[api.AlertItem]](v, link(v.filtered("/drift", "partner"), "state", state, "subjects", true))
	if err != nil {
		return err
	}
	view := decidedView{Items: v.driftItems(list.Items), Next: list.Next, States: decidedStates}
	if view.Partners, err = getAll[api.PartnerItem](v, "/partners"); err != nil {
		return err
	}
	return v.show("queue_decided", view)
}

// driftSubject returns one alert with its supplier, number and amount.
func (v *visit) driftSubject(id string) (driftItem, error) {
	return v.driftFrom("/drift?subjects=true", id)
}

func (v *visit) driftFrom(route, id string) (driftItem, error) {
	list, err := get[api.Page[api.AlertItem]](v, link(route, "alert_id", id, "limit", 1))
	if err != nil {
		return driftItem{}, err
	}
	if id == "" || len(list.Items) == 0 {
		return driftItem{}, dedup.ErrNoAlert
	}
	return v.driftItems(list.Items)[0], nil
}

// driftMayApprove reports whether a proposal waits that the person can approve.
func (v *visit) driftMayApprove(a api.AlertItem) bool {
	return a.State == "awaiting_approval" && a.Proposed != nil && v.mayApprove(a.Proposed.By)
}

// driftNext returns the address of the next item of the queue, or "". Another drift opens in the same view.
func (v *visit) driftNext() (string, error) {
	trail, _ := v.trail() // the zero trail follows the whole queue
	trail.Item = strings.ToLower(v.param("alert_id"))
	items, err := v.workItems(trail)
	next := v.nextWork(trail, items)
	if strings.HasPrefix(next, "/drift/") {
		next = v.filtered(next, "view", "show")
	}
	return next, err
}

// driftBelow is the cursor of the list's page that follows an alert.
func driftBelow(id string) string { return apiserver.CursorAfter(api.Prefix+"/drift", id) }

func (v *visit) driftSkip() error {
	next, err := v.driftNext()
	if err != nil {
		return err
	}
	if next == "" {
		return v.done(v.driftBack(), say("drift.no_next"))
	}
	return v.done(next, "")
}
