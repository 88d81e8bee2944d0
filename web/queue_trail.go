package web

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
)

// trailParameter is the query parameter that holds a workTrail.
const trailParameter = "queue"

// workTrail records where in the work queue a page was opened, so that a decision on that page can open the next item.
type workTrail struct {
	Item     string
	Position int // in the filtered queue; used once the item has left it
	Filters  url.Values
}

// queueFilters are the parameters that select and order the queue's items, both in the console and in the API.
var queueFilters = []string{"kind", "change", "partner", "risk", "assignee", "assigned", "sort", "problem"}

func parseTrail(text string) (workTrail, bool) {
	parts := append(strings.SplitN(text, ".", 3), "", "")
	position, errPosition := strconv.Atoi(parts[1])
	filters, errFilters := url.ParseQuery(parts[2])
	if errPosition != nil || errFilters != nil || position < 0 {
		return workTrail{}, false
	}
	return workTrail{parts[0], position, filters}, true
}

// kindTrail returns the trail to an item among those of its kind.
func kindTrail(kind, item string) workTrail {
	return workTrail{Item: item, Filters: url.Values{"kind": {kind}}}
}

// String returns the value of trailParameter.
func (t workTrail) String() string {
	return fmt.Sprintf("%s.%d%s", t.Item, t.Position, strings.Replace(t.filter(""), "?", ".", 1))
}

// filter adds the trail's filters to a path.
func (t workTrail) filter(path string) string {
	for _, name := range queueFilters {
		path = link(path, name, t.Filters.Get(name))
	}
	return path
}

// to returns the address of an item's page, with the trail.
func (t workTrail) to(item api.QueueItem) string {
	t.Item = item.ID
	return link(item.Page, trailParameter, t)
}

// List returns the address of the queue as it was filtered.
func (t workTrail) List() string {
	return t.filter("/queue")
}

// trail returns the trail in the request's address.
func (v *visit) trail() (workTrail, bool) { return parseTrail(v.r.URL.Query().Get(trailParameter)) }

// formTrail returns the trail of the page from which a form was sent.
func (v *visit) formTrail() (workTrail, bool) {
	t, ok := v.trail()
	if from, err := url.Parse(v.referrer()); !ok && err == nil {
		return parseTrail(from.Query().Get(trailParameter))
	}
	return t, ok
}

// workItems returns all items of the queue as the trail filters it. An item whose assignee can no longer deal with it
// counts as unassigned, so that it is not skipped.
func (v *visit) workItems(t workTrail) ([]api.QueueItem, error) {
	return v.allItems(t.filter(queueSource))
}

func (v *visit) allItems(source string) ([]api.QueueItem, error) {
	q, err := ask[api.Queue](v, http.MethodGet, source, nil, apiserver.WholeQueueHeader, "true")
	for i, item := range q.Items {
		if len(q.Assignees) > 0 && !slices.Contains(q.Assignees, item.Assignee) { // a viewer gets no list of assignees
			q.Items[i].Assignee = ""
			q.Items[i].SharedBy = slices.DeleteFunc(item.SharedBy, func(owner string) bool { return !slices.Contains(q.Assignees, owner) })
		}
	}
	return q.Items, err
}

func (t workTrail) indexIn(items []api.QueueItem) int {
	return slices.IndexFunc(items, func(item api.QueueItem) bool { return item.ID == t.Item })
}

// nextWork returns the address of the first item after the trail's that the user can deal with, or "" if there is none.
// At the end of the queue it continues from the top.
func (v *visit) nextWork(t workTrail, items []api.QueueItem) string {
	from := min(t.Position, len(items))
	if i := t.indexIn(items); i >= 0 {
		from = i + 1
	}
	for n := range items {
		t.Position = (from + n) % len(items)
		item := items[t.Position]
		mine := len(item.Owners()) == 0 || slices.Contains(item.Owners(), v.who.Person) || t.Filters.Has("assignee")
		if item.Proposed != nil {
			mine = v.mayApprove(item.Proposed.By)
		}
		if mine && item.ID != t.Item {
			return t.to(item)
		}
	}
	return ""
}

// openNext leads to the next item or, if there is none, to the queue.
func (v *visit) openNext(t workTrail, notice string) error {
	items, err := v.workItems(t)
	if err != nil { // the action has been taken, and the queue's page reports the error
		return v.done(t.List(), notice)
	}
	if next := v.nextWork(t, items); next != "" {
		return v.done(next, notice)
	}
	return v.done(t.List(), strings.TrimSpace(say("queue.no_next")+" "+notice))
}

func (v *visit) skipWork() error {
	t, _ := v.trail() // the zero trail opens the first item
	return v.openNext(t, "")
}

// decided ends a form like done. If its page was opened from the queue and the item has now left the queue, it opens
// the next item instead.
func (v *visit) decided(to, notice string) error {
	t, ok := v.formTrail()
	if !ok {
		return v.done(to, notice)
	}
	items, err := v.workItems(t)
	if err != nil || t.indexIn(items) >= 0 {
		return v.done(link(to, trailParameter, t), notice)
	}
	if next := v.nextWork(t, items); next != "" {
		return v.done(next, notice)
	}
	return v.done(t.List(), notice)
}

// trailBar is shown above a page that was opened from the queue.
type trailBar struct {
	Trail        workTrail
	Item         *api.QueueItem // nil if it has left the queue
	Place, Count int
	HasAssignee  bool   // the page has its own form for assigning the item
	Summary      string // of the item, unless the page states it
}

// TrailBar returns nil unless the page was opened from the queue.
func (s screen) TrailBar() *trailBar {
	t, ok := s.visit.trail()
	if !ok || s.Who.Person == "" {
		return nil
	}
	items, err := s.visit.workItems(t)
	if err != nil { // the page is useful without the bar
		return nil
	}
	bar := &trailBar{Trail: t, Count: len(items)}
	if i := t.indexIn(items); i >= 0 {
		bar.Item, bar.Place = &items[i], i+1
		bar.HasAssignee = s.reviews(items[i])
		if !s.states(items[i]) {
			bar.Summary = items[i].Summary
		}
	}
	return bar
}

// states reports whether the page begins with the summary of a queue item.
func (s screen) states(item api.QueueItem) bool {
	switch d := s.Data.(type) {
	case *driftView, problemView:
		return true
	case documentView:
		isReason := func(r api.PaymentReason) bool { return r.Code == item.Cause }
		return s.reviews(item) || slices.ContainsFunc(orZero(d.Payment).Reasons, isReason)
	}
	return false
}

// reviews reports whether the page is the review of a queue item that is a drift.
func (s screen) reviews(item api.QueueItem) bool {
	drift, _ := s.Data.(*driftView)
	if d, ok := s.Data.(documentView); ok {
		drift = d.Drift
	}
	return drift != nil && drift.ID.String() == item.ID
}
