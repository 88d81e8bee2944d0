package status

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/approval"
)

// MaxQueuedAlerts limits the alerts that the work queue lists. The riskiest ones are listed.
const MaxQueuedAlerts = 2000

// QueuedAlerts returns the queue items for the undecided alerts that the filter selects, and whether there are more.
// It passes every undecided alert of the filter's partner to count, unless that is nil.
func (r Reader) QueuedAlerts(ctx context.Context, filter QueueFilter, count func(Work)) (items []Work, truncated bool, err error) {
	list, groups := newShortlist(filter, MaxQueuedAlerts), causeGroups{}
	for a := range records(&err, func(last *dedup.Alert) ([]*dedup.Alert, error) {
		return r.Alerts.List(ctx, dedup.AlertFilter{State: dedup.Undecided, Partner: filter.Partner, Before: last.ID, Limit: queuePage})
	}) {
		w := WorkOf(a)
		if count != nil {
			count(w)
		}
		grouped := filter.GroupFrom > 0 && filter.selects(w.QueueItem) && groups.add(w)
		if !grouped {
			list.offer("", w)
		}
	}
	items, truncated = list.result()
	return append(items, groups.items(filter.GroupFrom)...), truncated, err
}

// AlertsWithRisk returns the latest undecided alerts of a filter that can have a risk. Only the amounts in the payloads
// tell "high" from "medium", so for these it returns up to MaxQueuedAlerts+1 candidates instead of the filter's limit.
func (r Reader) AlertsWithRisk(ctx context.Context, f dedup.AlertFilter, risk string) (list []*dedup.Alert, err error) {
	limit := f.Limit
	if risk == "high" || risk == "medium" {
		limit = MaxQueuedAlerts + 1
	}
	f.State = cmp.Or(f.State, dedup.Undecided)
	f.Limit = queuePage
	for a := range records(&err, func(last *dedup.Alert) ([]*dedup.Alert, error) {
		f.Before = cmp.Or(last.ID, f.Before)
		return r.Alerts.List(ctx, f)
	}) {
		if len(list) == limit || !a.Undecided() { // a filter for a decided state matches no risk
			break
		}
		if highest := riskOf(a); highest == risk || highest == "high" && risk == "medium" {
			list = append(list, a)
		}
	}
	return list, err
}

// WorkOf returns the queue item for an alert.
func WorkOf(a *dedup.Alert) Work {
	w := Work{Alert: a, QueueItem: api.QueueItem{ID: a.ID.String(), Kind: api.QueueDrift, Cause: a.Class,
		Risk: riskOf(a), Partner: a.Partner, Since: a.Opened.UTC(), Test: a.Test,
		Summary: cmp.Or(a.Headline, locale.Word("drift.class", a.Class)), Page: api.Path("drift", a.ID),
		Change: ChangeOf(a), PaymentWarning: PaymentWarningOf(a), Assignee: a.Assignee}}
	w.PaymentChange = w.PaymentWarning != ""
	if len(a.Documents) > 0 {
		w.Number, w.More = a.Documents[0], len(a.Documents)-1
		w.Summary = strings.TrimPrefix(w.Summary, a.HeldClass()+" "+w.Number+" changed: ") // the row shows the number
	}
	if a.Kind == dedup.KindInterchange && a.DigestsSeen() > 1 { // the row's number and amount are those of the payload at issue
		w.Summary = locale.Say("queue.several_payloads", w.Summary, a.DigestsSeen())
	}
	if a.State == "awaiting_approval" && a.Proposed != nil {
		w.Kind = api.QueueApproval
		w.propose(approval.Drift, *a.Proposed)
		w.Confirmation = approval.ConfirmationIn(a.Proposed.Facts).Text
	} else if a.SuspectsDuplicate() {
		w.Kind = api.QueueDuplicate
	}
	return w
}

// riskOf rates an alert without reading its amounts, so a drift that may increase the sum owed is high until
// [Work.RuleOutIncrease] is called. The severity cannot serve, because it is critical for nearly every changed invoice.
func riskOf(a *dedup.Alert) string {
	severity := compare.Severity(a.Severity)
	switch {
	case MayChangePayment(a):
		return "critical"
	case a.SuspectsDuplicate(), severity == compare.Critical && slices.ContainsFunc(a.Review().Changes, mayChangeSum):
		return "high"
	case severity == compare.Low, severity == compare.Info:
		return "low"
	}
	return "medium"
}

func mayChangeSum(facet string) bool {
	return slices.Contains([]compare.Facet{compare.Total, compare.Due, compare.Amount, compare.Currency, compare.Document},
		compare.Facet(facet))
}

// RuleOutIncrease lowers the risk of a drift in which no invoice asks for more than its original. The result reveals
// how two amounts compare, so it must not be shown to a user whose amounts are withheld.
func (w *Work) RuleOutIncrease() {
	if w.Risk == "high" && !w.Alert.SuspectsDuplicate() && w.Alert.DigestsSeen() == 1 { // only one payload was compared
		w.Risk = "medium"
	}
}

// MayChangePayment reports whether accepting an alert's payload may send money to another account or payee. That cannot
// be ruled out for a severe alert whose changes are not known, as in one that an earlier release opened.
// [dedup.Alerts.Backlog] counts by the same rule.
func MayChangePayment(a *dedup.Alert) bool { return PaymentWarningOf(a) != "" }

// PaymentWarningOf returns the reason for MayChangePayment, or "".
func PaymentWarningOf(a *dedup.Alert) string {
	review := a.Review()
	incomplete := len(review.Changes) == 0 || slices.Contains(review.Changes, dedup.NotCompared) || a.DigestsSeen() > 1+review.Merged
	mayConcernInvoice := a.Class == string(compare.Business) && (a.Severity == string(compare.Critical) || a.Kind != dedup.KindDocument)
	changesPayee := slices.Contains(review.Changes, string(compare.Payee))
	for _, finding := range api.PaymentFindings {
		if slices.Contains(review.Changes, dedup.Found+finding) || finding == api.WarnPayee && changesPayee {
			return finding
		}
	}
	switch {
	case slices.Contains(review.Changes, string(compare.Account)):
		return api.WarnDetails
	case incomplete && mayConcernInvoice:
		return api.WarnNotCompared
	}
	return ""
}

// FacetsOf returns the kinds of value that differ, without the details for warnings.
func FacetsOf(a *dedup.Alert) []string {
	return slices.DeleteFunc(a.Review().Changes, func(change string) bool { return strings.HasPrefix(change, dedup.Found) })
}

// ChangeOf names the group of an alert: the facets that changed, joined by hyphens, or else its class.
//
// Totals and counts follow from other changes, so they name a group only if nothing else changed. The same holds for
// the bank account and payee: such a drift stays among those that it resembles, where it is shown as left out.
func ChangeOf(a *dedup.Alert) string {
	switch {
	case a.Kind == dedup.KindTransport:
		return dedup.KindTransport
	case a.SuspectsDuplicate():
		return api.QueueDuplicate
	case a.Class != string(compare.Business):
		return a.Class
	}
	var facets []string
	var total, payment bool
	for _, change := range FacetsOf(a) {
		switch compare.Facet(change) {
		case compare.Total, compare.Due, compare.Amount:
			total = true
		case compare.Account, compare.Payee:
			payment = true
		case compare.Count, compare.Control, dedup.NotCompared:
		default:
			facets = append(facets, change)
		}
	}
	switch {
	case len(facets) > 0:
		return strings.Join(facets, "-")
	case total:
		return string(compare.Total)
	case payment:
		return api.PaymentChange
	}
	return string(compare.Other)
}
