package queue

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/keyreuse"
	"github.com/edigw/edigw/internal/store/approval"
)

// AlertsWithRisk returns the latest undecided alerts of a filter that can have a risk. Only the amounts in the payloads
// tell "high" from "medium", so for these it returns up to MaxAlerts+1 candidates instead of the filter's limit.
func AlertsWithRisk(ctx context.Context, alerts dedup.Alerts, f dedup.AlertFilter, risk string) (list []*dedup.Alert, err error) {
	limit := f.Limit
	if risk == "high" || risk == "medium" {
		limit = MaxAlerts + 1
	}
	f.State = cmp.Or(f.State, dedup.Undecided)
	f.Limit = PageSize
	for a := range Records(&err, func(last *dedup.Alert) ([]*dedup.Alert, error) {
		f.Before = cmp.Or(last.ID, f.Before)
		return alerts.List(ctx, f)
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

// ItemOf returns the queue item for an alert.
func ItemOf(a *dedup.Alert) Item {
	item := Item{Alert: a, QueueItem: api.QueueItem{ID: a.ID.String(), Kind: api.QueueDrift, Cause: a.Class,
		Risk: riskOf(a), Partner: a.Partner, Since: a.Opened.UTC(), Test: a.Test,
		Summary: cmp.Or(a.Headline, locale.Word("drift.class", a.Class)), Page: api.Path("drift", a.ID),
		Change: ChangeOf(a), PaymentWarning: PaymentWarningOf(a), Assignee: a.Assignee}}
	item.Stops = holdsNewDocuments(a)
	item.PaymentChange = item.PaymentWarning != ""
	if len(a.Documents) > 0 {
		item.Number, item.More = a.Documents[0], len(a.Documents)-1
		item.Summary = strings.TrimPrefix(item.Summary, a.HeldClass()+" "+item.Number+" changed: ") // the row shows the number
	}
	if strings.HasPrefix(item.Summary, model.ClassInvoice+" ") {
		if d := difference.Decode(a.Difference()); d.Credits > 0 && d.Credits == d.Documents {
			item.Summary = api.HeadlineOfCredit(item.Summary)
		}
	}
	item.Summary = cmp.Or(SummaryOf(a), item.Summary)
	if n := a.DigestsSeen(); n > 1 && a.Kind != dedup.KindDocument { // the row's number and amount are those of one payload
		key := "queue.several_payloads"
		if a.Kind == dedup.KindTransport {
			key = "queue.several_transport_payloads"
		}
		item.Summary = locale.Say(key, item.Summary, n)
		item.Payloads = n
	}
	if a.State == "awaiting_approval" && a.Proposed != nil {
		item.Kind = api.QueueApproval
		item.Propose(approval.Drift, *a.Proposed)
		item.Confirmation = approval.ConfirmationIn(a.Proposed.Facts).Text
	} else if a.SuspectsDuplicate() {
		item.Kind = api.QueueDuplicate
	}
	return item
}

// riskOf rates an alert without reading its amounts, so a drift that may increase the sum owed is high until
// [Item.RuleOutIncrease] is called. The severity cannot serve, because it is critical for nearly every changed invoice.
func riskOf(a *dedup.Alert) string {
	severity := compare.Severity(a.Severity)
	switch {
	case MayChangePayment(a):
		return "critical"
	case a.SuspectsDuplicate(), holdsNewDocuments(a), severity == compare.Critical && slices.ContainsFunc(a.Review().Changes, mayChangeSum):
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
func (item *Item) RuleOutIncrease() {
	if item.Risk == "high" && !item.Stops && !item.Alert.SuspectsDuplicate() && item.Alert.DigestsSeen() == 1 { // only one payload was compared
		item.Risk = "medium"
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

// CauseOf returns the cause of an undecided drift if a partner setting removes it, and otherwise "". All payloads of
// the alert must fit the cause, so a change of business content never has one.
func CauseOf(a *dedup.Alert) string {
	if a.Kind == dedup.KindDocument || !a.Undecided() || a.Proposed != nil || MayChangePayment(a) {
		return ""
	}
	if a.Kind == dedup.KindTransport {
		if a.DigestsSeen() == 1 { // one reuse may be a mistake, or a changed file
			return ""
		}
		return api.CauseConstantTransportID
	}
	classes := append(a.Classes(), a.Class)
	only := func(allowed ...compare.Class) bool {
		return !slices.ContainsFunc(classes, func(class string) bool { return !slices.Contains(allowed, compare.Class(class)) })
	}
	repeatsImportedFile := only(compare.OriginalPurged) && a.Severity == string(compare.Low)
	switch {
	case only(compare.Formatting):
		return api.CauseReformatted
	case only(compare.Formatting, compare.Envelope), repeatsImportedFile:
		return api.CauseNewEnvelope
	case only(compare.DifferentDocument) && keyreuse.Explains(a):
		return api.CauseCounterReset
	case only(compare.OriginalPurged) && keyreuse.Explains(a):
		return api.CauseReusedReference
	}
	return ""
}

// holdsNewDocuments reports whether a drift has a cause that also holds the partner's next documents.
func holdsNewDocuments(a *dedup.Alert) bool {
	cause := CauseOf(a)
	return cause == api.CauseCounterReset || cause == api.CauseReusedReference || cause == api.CauseConstantTransportID
}
