package queue

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/msgtype"
	"github.com/edigw/edigw/internal/platform/stagekey"
	"github.com/edigw/edigw/journal"
)

func findDrifts(ctx context.Context, s *Search) (err error) {
	for a := range Records(&err, func(last *dedup.Alert) ([]*dedup.Alert, error) {
		return s.Alerts.List(ctx, dedup.AlertFilter{State: dedup.Undecided, Partner: s.scope.Partner, Before: last.ID, Limit: PageSize})
	}) {
		item := ItemOf(a)
		item.Test = item.Test || stagekey.Is(a.MessageID)
		item.Last = a.Updated
		if cause := CauseOf(a); cause != "" {
			item.Reason = cause
			item.Count = a.DigestsSeen()
			item.action = api.ActionResolve
			item.list = api.WithQuery("/drift/cause", "partner", a.Partner, "cause", cause)
		} else if summary := item.Summary; item.Payloads > 1 {
			item.Count = item.Payloads
			item.summarise = func(int) string { return summary }
		} else {
			s.groupByDifference(&item, a)
		}
		s.Add(item)
	}
	return err
}

// groupByDifference gives a reason to an alert whose difference others may share: an upgrade of the partner's mapping, or the
// repetition of another partner's documents. Any other keeps its own row.
func (s *Search) groupByDifference(item *Item, a *dedup.Alert) {
	d := difference.In(a.Detail)
	if !d.Known() || a.DigestsSeen() != 1 || MayChangePayment(a) && (d.Partner == "" || item.Proposed != nil) {
		return
	}
	if a.Kind == dedup.KindDocument && d.Partner == "" && d.Number == "" { // its headline says only that the content differs
		item.Summary = d.Words
	}
	item.Reason = d.Key()
	item.documents = d.Documents
	item.summarise = func(documents int) string { return s.describeDifference(d, documents) }
	if p := item.Proposed; p != nil {
		item.formerReason = item.Reason
		item.Reason += fmt.Sprintf("%q", []string{p.Decision, p.By, p.Reason, p.Note}) // the approver sees these once
		item.action = api.ActionApprove
		item.summarise = func(documents int) string {
			return locale.Say("queue.row.proposal", locale.Word("drift.decision", p.Decision), s.describeDifference(d, documents))
		}
	} else if d.Number != "" {
		item.suggested = gateway.ProcessAsNew
	}
}

func (s *Search) describeDifference(d difference.Difference, n int) string {
	documents := locale.Count("queue.row.documents", n)
	if d.Class == msgtype.Invoice {
		documents = locale.Count("queue.row.invoices", n)
	}
	switch {
	case d.Number != "":
		return locale.Say("queue.row.shared_number", documents, d.Number)
	case d.Partner != "":
		return locale.Say("queue.row.duplicates", documents, cmp.Or(orZero(s.Gateway.Partner(d.Partner)).Name, d.Partner))
	case !strings.Contains(d.Words, " removed"):
		return locale.Say("queue.row.added", d.Words, documents)
	case !strings.Contains(d.Words, " added"):
		return locale.Say("queue.row.removed", d.Words, documents)
	}
	return locale.Say("queue.row.segments", d.Words, documents)
}

// soleNumber returns the document number of a changed interchange, if it has exactly one. The headline names those of several.
func (s *Search) soleNumber(ctx context.Context, a *dedup.Alert) (string, error) {
	if a.Kind != dedup.KindInterchange || a.Class != string(compare.Business) {
		return "", nil
	}
	rows, err := s.Journal.List(ctx, journal.Filter{Partners: []string{a.Partner}, MessageIDs: []string{a.MessageID},
		Outcome: "accepted", Limit: 1})
	if err != nil || len(rows) == 0 {
		return "", err
	}
	original := []api.JournalEntry{status.EntryOf(rows[0])}
	if err := s.AddStates(ctx, original); err != nil || len(original[0].Numbers) != 1 {
		return "", err
	}
	return original[0].Numbers[0], nil
}
