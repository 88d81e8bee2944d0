package console

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
)

// trailParameter is the query parameter that holds a workTrail.
const trailParameter = "queue"

// workTrail records where in the work queue a page was opened, so that a decision on that page can open the next item.
type workTrail struct {
	Item                  string
	Position              int // in the filtered queue; used once the item has left it
	Kind, Change, Partner string
}

func parseTrail(text string) (workTrail, bool) {
	parts := append(strings.SplitN(text, ".", 5), "", "", "", "")
	position, err := strconv.Atoi(parts[1])
	t := workTrail{parts[0], position, parts[2], parts[3], parts[4]}
	return t, err == nil && position >= 0 && (t.Kind == "" || slices.Contains(api.QueueKinds, t.Kind))
}

// String returns the value of trailParameter.
func (t workTrail) String() string {
	return strings.TrimRight(fmt.Sprintf("%s.%d.%s.%s.%s", t.Item, t.Position, t.Kind, t.Change, t.Partner), ".")
}

// to returns the address of an item's page, with the trail.
func (t workTrail) to(item api.QueueItem) string {
	t.Item = item.ID
	return link(item.Page, trailParameter, t)
}

// List returns the address of the queue as it was filtered.
func (t workTrail) List() string {
	return link("/queue", "kind", t.Kind, "change", t.Change, "partner", t.Partner)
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

// workItems returns all items of the queue as the trail filters it.
func (v *visit) workItems(t workTrail) (items []api.QueueItem, err error) {
	for cursor := ""; ; {
		q, err := get[api.Queue](v, link(t.List(), "limit", api.MaxLimit, "cursor", cursor))
		if items, cursor = append(items, q.Items...), q.Next; err != nil || cursor == "" {
			return items, err
		}
	}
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
		mine := item.Assignee == "" || item.Assignee == v.who.Person
		if item.Proposed != nil {
			mine = v.who.Role.AtLeast(accounts.Approver) && !strings.EqualFold(item.Proposed.By, v.who.Person)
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
	t, ok := v.trail()
	if !ok {
		t = workTrail{} // opens the first item
	}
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
}

// TrailBar returns nil unless the page was opened from the queue. A drift's page has the same controls of its own.
func (s screen) TrailBar() *trailBar {
	t, ok := s.visit.trail()
	if !ok || s.Who.Person == "" || strings.HasPrefix(s.Name, "drift") {
		return nil
	}
	items, err := s.visit.workItems(t)
	if err != nil { // the page is useful without the bar
		return nil
	}
	bar := &trailBar{Trail: t, Count: len(items)}
	if i := t.indexIn(items); i >= 0 {
		bar.Item, bar.Place = &items[i], i+1
	}
	return bar
}
