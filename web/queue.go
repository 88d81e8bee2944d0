package web

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
)

var workPages = []Page{
	{Method: http.MethodGet, Path: "/queue", Role: accounts.Viewer, Live: true, do: (*visit).workQueue},
	{Method: http.MethodGet, Path: "/queue/next", Role: accounts.Viewer, do: (*visit).skipWork},
	{Method: http.MethodPost, Path: "/queue/dismiss", Role: accounts.Operator, do: (*visit).dismissWork},
	{Method: http.MethodPost, Path: "/queue/retry", Role: accounts.Operator, do: (*visit).retryWork},
	{Method: http.MethodPost, Path: "/queue/resolve", Role: accounts.Operator, do: (*visit).resolveProblem, again: (*visit).problemPage},
	{Method: http.MethodPost, Path: "/queue/assign", Role: accounts.Operator, do: (*visit).assignWork},
	{Method: http.MethodGet, Path: "/queue/decided", Role: accounts.Viewer, do: (*visit).decidedDrifts},
	{Method: http.MethodPost, Path: "/queue/approve", Role: accounts.Approver, do: (*visit).approveProposal},
	{Method: http.MethodPost, Path: "/queue/decline", Role: accounts.Operator, do: (*visit).declineProposal},
}

// queueSource is the API's queue as the console shows it, with all proposals in one list, and each cause once.
const queueSource = ungroupedQueue + "&causes=grouped"

const ungroupedQueue = "/queue?approvals=all"

const maxChangeChips = 8

// workView is a page of the work queue.
type workView struct {
	api.Queue
	Rows    []workRow
	Kinds   []workChip
	Changes []workChip

	Partners partnerNames
	Waiting  int // the rows that the partner filter alone selects
}

type workRow struct {
	api.QueueItem
	Link string
}

// workRows returns the rows for a page of the queue, which was requested with the filters of trail.
func workRows(q api.Queue, trail workTrail) (rows []workRow) {
	for i, item := range q.Items {
		trail.Position = q.Offset + i
		rows = append(rows, workRow{item, trail.to(item)})
	}
	return rows
}

type workChip struct {
	Value, Label string
	Count        int
}

func (v *visit) workQueue() error {
	if v.field("problem") != "" {
		return v.problemPage()
	}
	kind, change := v.field("kind"), v.field("change")
	q, err := get[api.Queue](v, v.filtered(queueSource, queueFilters...))
	if err != nil {
		return err
	}
	q.QueueSummary = q.OfRows()
	trail := workTrail{Filters: v.r.URL.Query()}
	waiting := q.Total
	if err := v.countFiltered(&q); err != nil {
		return err
	}
	if v.queuePartners == nil {
		if v.queuePartners, err = getAll[api.PartnerItem](v, "/partners"); err != nil {
			return err
		}
	}
	view := workView{Queue: q, Rows: workRows(q, trail), Partners: v.queuePartners, Waiting: waiting}
	for _, k := range api.QueueKinds {
		if q.Counts[k] > 0 || k == kind {
			view.Kinds = append(view.Kinds, workChip{k, wordOf("queue.kind", k), q.Counts[k]})
		}
	}
	for _, g := range q.Groups {
		chip := workChip{g.Change, changeLabel(g.Change), g.Count}
		if g.Change == change || g.Change == api.PaymentChange || g.Change != api.QueueDuplicate && len(view.Changes) < maxChangeChips {
			view.Changes = append(view.Changes, chip)
		}
	}
	return v.show("queue", view)
}

// countFiltered makes the counts of q follow the filters by assignee and risk, which the links of its chips keep.
func (v *visit) countFiltered(q *api.Queue) error {
	if v.field("assigned")+v.field("assignee")+v.field("risk") == "" {
		return nil
	}
	filtered := func(source string) ([]api.QueueItem, error) {
		return v.allItems(link(v.filtered(source, "partner", "assigned", "assignee", "risk"), "cursor", ""))
	}
	rows, err := filtered(queueSource)
	if err != nil {
		return err
	}
	q.Total, q.Counts = len(rows), map[string]int{}
	for _, row := range rows {
		q.Counts[row.Kind]++
	}
	items, err := filtered(ungroupedQueue)
	for i, g := range q.Groups {
		q.Groups[i].Count = 0
		for _, item := range items {
			if item.Change == g.Change || item.PaymentChange && g.Change == api.PaymentChange {
				q.Groups[i].Count++
			}
		}
	}
	q.Groups = slices.DeleteFunc(q.Groups, func(g api.QueueGroup) bool { return g.Count == 0 && g.Change != v.field("change") })
	return err
}

// changeLabel names a group of drifts, such as "Price, quantity".
func changeLabel(change string) string {
	var words []string
	for i, facet := range strings.Split(change, "-") {
		word := locale.Optional("queue.change." + facet)
		if word == "" {
			word = wordOf("drift.class", facet)
		}
		if i > 0 {
			word = strings.ToLower(word)
		}
		words = append(words, word)
	}
	return strings.Join(words, ", ")
}

var workIcons = map[string]string{
	api.QueueDrift: "drift", api.QueueDuplicate: "duplicate", api.QueueApproval: "approval", api.QueueFailure: "alert",
	api.QueueSend: "send", api.QueueMail: "mail", api.QueueWarning: "clock", api.QueuePayment: "bank", api.QueueERP: "plug",
}

// riskTone returns the class that colours a risk.
func riskTone(risk string) string {
	return map[string]string{"critical": "bad", "high": "warn", "medium": "info"}[risk]
}

// Icon returns the name of the icon for the item's kind.
func (r workRow) Icon() string { return workIcons[r.Kind] }

// HasAmount reports whether the row shows an amount.
func (r workRow) HasAmount() bool {
	if r.Problem != nil {
		return len(r.Problem.Amounts) > 0
	}
	return r.Amount.Valid()
}

// Occurrences says what a row of several items counts. It returns "" if the title has that number.
func (r workRow) Occurrences() string {
	switch p := r.Problem; {
	case r.Group != nil:
		return sayCount("cause.interchanges", p.Count)
	case p.Count == 1, strings.Contains(" "+r.Summary, " "+locale.Number(p.Count)+" "):
		return ""
	default:
		return sayCount("queue.members", p.Count)
	}
}

// Overdue reports whether the due date has passed.
func (r workRow) Overdue() bool {
	return r.DueDate != "" && r.DueDate < time.Now().UTC().Format(time.DateOnly)
}

// Age returns how long the item has been waiting, or "" if that is unknown.
func (r workRow) Age() string {
	if r.Since.IsZero() {
		return ""
	}
	return ageInWords(r.Since)
}

func ageInWords(since time.Time) string {
	switch age := time.Since(since); {
	case age < time.Minute:
		return say("drift.age.now")
	case age < time.Hour:
		return say("drift.age.minutes", int(age.Minutes()))
	case age < 48*time.Hour:
		return say("drift.age.hours", int(age.Hours()))
	default:
		return say("drift.age.days", int(age.Hours()/24))
	}
}

// sumText formats an amount with at least two decimals and its currency. It returns "" for an absent amount.
func sumText(amount model.Number, currency string) string {
	if !amount.Valid() {
		return ""
	}
	d := amount.Decimal()
	return strings.TrimSpace(grouped(d.StringFixed(max(2, -d.Exponent()))) + "\u00a0" + currency)
}

// dismissalView asks for the confirmation of a dismissal.
type dismissalView struct {
	api.QueueDismissed
	Items        []string
	Cutoff       string // Until, for the form
	Action, Back string
}

// dismissWork first shows what a dismissal gives up. The form on that page dismisses no more than it shows.
func (v *visit) dismissWork() error {
	asked := api.QueueDismissal{Items: append([]string{}, v.r.PostForm["item"]...), Note: v.field("note")}
	asked.Count, _ = strconv.Atoi(v.field("count"))
	until, err := time.Parse(time.RFC3339Nano, v.field("until"))
	asked.Until, asked.DryRun = until, err != nil || asked.Count <= 0
	result, err := post[api.QueueDismissed](v, "/queue/dismiss", asked)
	if err != nil {
		return err
	}
	if asked.DryRun && result.Dismissed > 0 {
		return v.show("queue_dismiss", dismissalView{QueueDismissed: result, Items: asked.Items, Cutoff: result.Until.Format(time.RFC3339Nano),
			Action: v.filtered("/queue/dismiss", "kind", "partner", trailParameter), Back: cmp.Or(v.referrer(), "/queue")})
	}
	notice := queueNotice(result.Dismissed, sayCount("queue.dismissed", result.Count))
	if trail, ok := parseTrail(v.field(trailParameter)); ok {
		return v.openNext(trail, notice)
	}
	return v.done(v.filtered("/queue", "kind", "partner"), notice)
}

func (v *visit) retryWork() error {
	result, err := post[api.QueueRetried](v, "/queue/retry", api.QueueRetry{Items: append([]string{}, v.r.PostForm["item"]...)})
	if err != nil {
		return err
	}
	return v.done(cmp.Or(v.referrer(), "/queue"), queueNotice(result.Retried, sayCount("queue.retried", result.Retried)))
}

// assignWork assigns items, and returns to the page of the form.
func (v *visit) assignWork() error {
	back := cmp.Or(v.referrer(), "/queue")
	asked := api.QueueAssignment{Items: v.r.PostForm["item"], Person: v.field("person")}
	if len(asked.Items) == 0 {
		return v.done(back, caution+say("queue.none_selected"))
	}
	result, err := post[api.QueueAssigned](v, "/queue/assign", asked)
	if err != nil {
		return err
	}
	if asked.Person == "" {
		return v.done(back, queueNotice(result.Assigned, sayCount("queue.unassigned", result.Assigned)))
	}
	return v.done(back, queueNotice(result.Assigned, locale.Count("queue.assigned", result.Assigned, asked.Person)))
}

// queueNotice returns the notice of an action on so many items, or a caution if it has found none.
func queueNotice(items int, notice string) string {
	if items == 0 {
		return caution + say("form.nothing_left")
	}
	return notice
}
