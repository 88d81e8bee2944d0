package status

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/inbound/keyreuse"
)

// CauseOf returns the cause of an undecided drift if a partner setting removes it, and otherwise "". All payloads of
// the alert must fit the cause, so a change of business content never has one.
func CauseOf(a *dedup.Alert) string {
	if a.Kind != dedup.KindInterchange || !a.Undecided() || a.Proposed != nil || MayChangePayment(a) {
		return ""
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

// causeGroups collects drifts into one item for each partner and cause.
type causeGroups map[[2]string]*Work

// add reports false if the drift has no cause.
func (groups causeGroups) add(w Work) bool {
	cause := CauseOf(w.Alert)
	if cause == "" {
		return false
	}
	item := groups[[2]string{w.Partner, cause}]
	if item == nil {
		item = &Work{QueueItem: api.QueueItem{ID: itemID("drift", w.Partner, cause), Kind: api.QueueDrift, Cause: cause,
			Risk: w.Risk, Partner: w.Partner, Change: w.Change, Test: w.Test, Assignee: w.Assignee,
			Summary: locale.Word("cause.summary", cause), Page: api.WithQuery("/drift/cause", "partner", w.Partner, "cause", cause),
			Group: &api.DriftCause{Partner: w.Partner, Cause: cause, Change: w.Change, First: w.Since}}}
		groups[[2]string{w.Partner, cause}] = item
	}
	g := item.Group
	g.Drifts++
	g.Payloads += w.Alert.DigestsSeen()
	if w.Since.Before(g.First) {
		g.First = w.Since
	}
	if w.Alert.Updated.After(g.Last) {
		g.Last = w.Alert.Updated.UTC()
	}
	if item.Assignee != w.Assignee {
		item.Assignee = ""
	}
	item.Since = g.First
	item.Test = item.Test && w.Test
	if len(item.Members) < MaxQueuedAlerts {
		item.Members = append(item.Members, w.Alert)
	}
	return true
}

// items returns the groups by partner and cause. One with fewer than minimum payloads is replaced by its drifts.
func (groups causeGroups) items(minimum int) (items []Work) {
	for _, item := range slices.SortedFunc(maps.Values(groups), func(a, b *Work) int {
		return cmp.Or(strings.Compare(a.Partner, b.Partner), strings.Compare(a.Cause, b.Cause))
	}) {
		if item.Group.Payloads >= minimum {
			items = append(items, *item)
			continue
		}
		for _, a := range item.Members {
			items = append(items, WorkOf(a))
		}
	}
	return items
}
