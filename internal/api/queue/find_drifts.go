package queue

import (
	"context"
	"regexp"
	"slices"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/stagekey"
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
		} else {
			groupByChange(&item, a)
		}
		s.Add(item)
	}
	return err
}

// groupByChange gives a reason to a drift that looks like an upgrade of the partner's mapping. Any other keeps its own row.
func groupByChange(item *Item, a *dedup.Alert) {
	if a.Class != string(compare.Business) || a.DigestsSeen() != 1 || a.SuspectsDuplicate() || MayChangePayment(a) {
		return
	}
	switch segments := SegmentChange(a.Headline); {
	case a.Kind == dedup.KindInterchange && segments != "":
		item.Reason = segments
		item.title = "queue.row.segments"
		item.words = segments
	case a.Kind == dedup.KindDocument && slices.Equal(a.Review().Changes, []string{string(compare.Other)}):
		// The document check compares only facts, and none differs. The action compares the segments.
		item.Reason = "details " + a.HeldClass()
		item.title = "queue.row.details"
	default:
		return
	}
	if item.Proposed != nil {
		item.Reason += " " + item.Proposed.Decision
		item.action = api.ActionApprove
		item.words = locale.Say("queue.row.decision", locale.Word("drift.decision", item.Proposed.Decision), locale.Count(item.title, 1, item.words))
		item.title = "queue.row.proposals"
	}
}

// segmentsHeadline is how package compare words a difference that consists only of added and removed segments.
var segmentsHeadline = regexp.MustCompile(`^((?:[A-Z][\w.:+*-]* (?:added|removed)(?:, )?)+)(?: in \d+ of \d+ messages)?$`)

// SegmentChange returns the segments that a comparison's headline names, as in "FTX+REG added", if nothing else differs.
func SegmentChange(headline string) string {
	if m := segmentsHeadline.FindStringSubmatch(headline); m != nil {
		return m[1]
	}
	return ""
}
