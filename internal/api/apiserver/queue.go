package apiserver

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
)

var queueRoutes = []Route{{
	Method: http.MethodGet, Path: "/queue", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listQueue", do: (*call).listQueue,
	Query: append([]Parameter{
		partnerFilter,
		{"kind", Text, api.QueueKinds, "Return only items of this kind"},
		{"change", Text, nil, `Return only the drifts of this group. The value "payment" selects every possible change ` +
			"of a bank account or payee"},
		{"q", Text, nil, "Search by part of the supplier's name or of the number, by amount, or by a name and one of these. " +
			"An item about several documents has the number of the first and the sum of all"},
	}, paging...),
	summary: "List everything that needs a person, by risk and amount",
	description: "A possible change of a bank account or payee is critical. A suspected duplicate or an increased total " +
		"is high, and another business change is medium. Within one risk, the items with an amount come first, by " +
		"currency and largest first, and then the oldest. If the user's amounts are withheld, amounts affect neither the " +
		"risk nor the order: every changed total is high. The cursor is a " +
		"position, so start again from the first page after you deal with items.",
	response: ok[api.Queue]("A page of the work queue"),
}, {
	Method: http.MethodGet, Path: "/queue/summary", Role: accounts.Viewer, amounts: noAmounts,
	id: "showQueueSummary", do: (*call).showQueueSummary,
	summary: "Count the items of the work queue by kind",
	response: ok[api.QueueSummary]("The counts. Those of drifts, suspected duplicates and approvals are current; the " +
		"others may be up to ten seconds old"),
}, {
	Method: http.MethodPost, Path: "/queue/dismiss", Role: accounts.Operator, amounts: noAmounts,
	id: "dismissQueueItems", do: (*call).dismissQueueItems,
	summary: "Dismiss failures and warnings from the work queue",
	description: "A dismissal applies to all users and is audited. A rejection does not return. A condition that lasts, " +
		"such as an expiring certificate, returns after seven days. If an item cannot be dismissed, none is.",
	request:  jsonBody[api.QueueDismissal](`{"item_ids": ["9f2c51e07ab34d6c81e5"], "note": "The partner will resend it"}`),
	response: ok[api.QueueDismissed]("The items have left the queue"),
}}

// problemCache shares the last search for problems, because every page view asks for the queue's counts.
type problemCache struct {
	sync.Mutex
	last  status.Problems // read-only
	until time.Time
	stale atomic.Bool // set by a request that may have dealt with a problem
}

// queuedProblems searches for the problems that the filter selects. With a nil filter it returns only the counts, which
// are reused for ten times as long as the search took, between one second and ten.
func (c *call) queuedProblems(filter *status.QueueFilter) (status.Problems, error) {
	cache := &c.api.problems
	cache.Lock()
	defer cache.Unlock()
	began := time.Now()
	if stale := cache.stale.Swap(false); !stale && filter == nil && began.Before(cache.until) {
		return cache.last, nil
	}
	ctx, cancel := context.WithTimeout(c.ctx(), 30*time.Second) // other requests wait for the lock
	defer cancel()
	if filter == nil {
		filter = &status.QueueFilter{Selects: func(api.QueueItem) bool { return false }}
	}
	found, err := c.status().QueuedProblems(ctx, *filter)
	cache.last = status.Problems{Counts: found.Counts, Critical: found.Critical}
	cache.until = began
	if err == nil {
		cache.until = time.Now().Add(min(max(10*time.Since(began), time.Second), 10*time.Second))
	}
	return found, err
}

func (c *call) queueSummary(problems status.Problems) (api.QueueSummary, error) {
	alerts, err := c.api.Alerts.Backlog(c.ctx())
	s := api.QueueSummary{Total: alerts.Drifts + alerts.Duplicates + alerts.Proposals,
		Critical: alerts.PaymentChanges + problems.Critical, Counts: map[string]int{}}
	for _, kind := range api.QueueKinds {
		s.Counts[kind] = 0
	}
	s.Counts[api.QueueDrift], s.Counts[api.QueueDuplicate], s.Counts[api.QueueApproval] = alerts.Drifts, alerts.Duplicates, alerts.Proposals
	for kind, n := range problems.Counts {
		s.Counts[kind] += n
		s.Total += n
	}
	return s, err
}

func (c *call) showQueueSummary() error {
	problems, err := c.queuedProblems(nil)
	if err != nil {
		return err
	}
	summary, err := c.queueSummary(problems)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, summary)
}

func (c *call) listQueue() error {
	from, err := strconv.Atoi(cmp.Or(c.cursor, "0"))
	if err != nil || from < 0 {
		return badCursor()
	}
	filter, err := c.queueFilter()
	if err != nil {
		return err
	}
	problems, err := c.queuedProblems(&filter)
	if err != nil {
		return err
	}
	alerts, more, err := c.status().QueuedAlerts(c.ctx(), status.QueueFilter{})
	if err != nil {
		return err
	}
	out := api.Queue{Offset: from, Items: []api.QueueItem{}, Groups: c.queueGroups(alerts)}
	if more && cmp.Or(c.text["partner"], c.text["kind"], c.text["change"], c.text["q"]) != "" {
		if alerts, more, err = c.status().QueuedAlerts(c.ctx(), filter); err != nil {
			return err
		}
	}
	out.Truncated = problems.Truncated || more
	if out.QueueSummary, err = c.queueSummary(problems); err != nil {
		return err
	}
	items := slices.DeleteFunc(slices.Concat(alerts, problems.Items), func(w status.Work) bool { return !c.selects(w.QueueItem) })
	if err := c.addSubjects(items); err != nil {
		return err
	}
	if text := strings.TrimSpace(c.text["q"]); text != "" {
		matches := c.subjectMatcher(text)
		items = slices.DeleteFunc(items, func(w status.Work) bool { return !matches(w.Subject) })
	}
	out.Batches = queueBatches(items)
	status.SortQueue(items)
	items = items[min(from, len(items)):]
	if len(items) > c.limit {
		items, out.Next = items[:c.limit], c.after(strconv.Itoa(from+c.limit))
	}
	for _, w := range items {
		if w.Detail != "" && c.who.SeesAmounts() {
			w.Summary = locale.Say("queue.with_detail", w.Summary, w.Detail)
		}
		out.Items = append(out.Items, w.QueueItem)
	}
	return c.reply(http.StatusOK, out)
}

func (c *call) queueFilter() (status.QueueFilter, error) {
	filter := status.QueueFilter{Partner: c.text["partner"], Selects: c.selects, WithoutAmounts: !c.who.SeesAmounts()}
	text := strings.TrimSpace(c.text["q"])
	if text == "" {
		return filter, nil
	}
	partners, err := c.api.Partners.List(c.ctx())
	names := map[string]string{}
	for _, p := range partners {
		names[p.ID] = p.Name
	}
	matches := c.subjectMatcher(text)
	filter.Matches = func(item api.QueueItem) bool {
		item.Supplier = cmp.Or(item.Supplier, names[item.Partner], item.Partner)
		return matches(item.Subject)
	}
	return filter, err
}

// selects reports whether an item matches the request's filters.
func (c *call) selects(item api.QueueItem) bool {
	partner, kind, change := c.text["partner"], c.text["kind"], c.text["change"]
	return (partner == "" || partner == item.Partner) && (kind == "" || kind == item.Kind) &&
		(change == "" || change == item.Change || change == api.PaymentChange && item.PaymentChange)
}

// queueGroups counts the alerts by what changed. A payment change is counted both in its own group and in "payment".
func (c *call) queueGroups(alerts []status.Work) []api.QueueGroup {
	groups, index := []api.QueueGroup{}, map[string]int{}
	count := func(change string) *api.QueueGroup {
		if _, known := index[change]; !known {
			index[change], groups = len(groups), append(groups, api.QueueGroup{Change: change})
		}
		g := &groups[index[change]]
		g.Count++
		return g
	}
	for _, w := range alerts {
		switch g := count(w.Change); {
		case w.PaymentChange:
			if w.Change != api.PaymentChange {
				count(api.PaymentChange)
			}
		case w.Proposed != nil:
			if c.who.Role.AtLeast(accounts.Approver) && !strings.EqualFold(w.Proposed.By, c.who.Person) {
				g.Approvable++
			}
		case w.Alert.DigestsSeen() == 1:
			g.Decidable++
		}
	}
	slices.SortFunc(groups, func(a, b api.QueueGroup) int { return cmp.Or(b.Count-a.Count, strings.Compare(a.Change, b.Change)) })
	return groups
}

// maxBatches limits the batches that the queue lists.
const maxBatches = 100

// queueBatches counts the drifts that QueueGroup.Decidable counts, but for each supplier. The items need their subjects.
func queueBatches(items []status.Work) (batches []api.QueueBatch) {
	counts := map[api.QueueBatch]int{}
	for _, w := range items {
		if w.Alert != nil && !w.PaymentChange && w.Proposed == nil && w.Alert.DigestsSeen() == 1 {
			counts[api.QueueBatch{Change: w.Change, Partner: w.Partner, Supplier: w.Supplier}]++
		}
	}
	for b, n := range counts {
		b.Count = n
		batches = append(batches, b)
	}
	slices.SortFunc(batches, func(a, b api.QueueBatch) int {
		return cmp.Or(b.Count-a.Count, strings.Compare(a.Change, b.Change), strings.Compare(a.Partner, b.Partner),
			strings.Compare(a.Supplier, b.Supplier))
	})
	return batches[:min(len(batches), maxBatches)]
}

func (c *call) dismissQueueItems() error {
	var asked api.QueueDismissal
	if err := c.decode(&asked); err != nil {
		return err
	}
	unfit := func(format string, args ...any) error {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: fmt.Sprintf(format, args...)}
	}
	if n := len(asked.Items); n == 0 || n > api.MaxLimit {
		return unfit("item_ids must list between 1 and %d items", api.MaxLimit)
	}
	filter := status.QueueFilter{Selects: func(item api.QueueItem) bool { return slices.Contains(asked.Items, item.ID) }}
	problems, err := c.queuedProblems(&filter)
	if err != nil {
		return err
	}
	alerts, _, err := c.status().QueuedAlerts(c.ctx(), filter)
	if err != nil {
		return err
	}
	chosen := slices.Concat(alerts, problems.Items)
	if i := slices.IndexFunc(chosen, func(w status.Work) bool { return !w.Dismissible }); i >= 0 {
		return unfit("item %s cannot be dismissed, so nothing was changed; it leaves the queue when it is decided or fixed at %s",
			chosen[i].ID, chosen[i].Page)
	}
	for _, w := range chosen {
		detail, err := json.Marshal(map[string]string{"cause": w.Cause, "console_path": w.Page, "note": asked.Note})
		if err != nil {
			return err
		}
		entry := accounts.Entry{Who: c.who.Person, Role: c.who.Role, Action: status.DismissalAction, Subject: w.ID,
			Partner: w.Partner, Detail: detail}
		if err := c.api.Record(c.ctx(), entry); err != nil {
			return err
		}
	}
	return c.reply(http.StatusOK, api.QueueDismissed{Dismissed: len(chosen)})
}
