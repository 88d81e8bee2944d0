package queue

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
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
	switch segments := segmentsIn(a.Headline); {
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
		item.formerReason = item.Reason
		item.Reason += " " + item.Proposed.Decision
		item.action = api.ActionApprove
		item.words = locale.Say("queue.row.decision", locale.Word("drift.decision", item.Proposed.Decision), locale.Count(item.title, 1, item.words))
		item.title = "queue.row.proposals"
	}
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

// segmentsHeadline is how package compare words a difference that consists only of added and removed segments.
var segmentsHeadline = regexp.MustCompile(`^((?:[A-Z][\w.:+*-]* (?:added|removed)(?:, )?)+)(?: in \d+ of \d+ messages)?$`)

// descriptiveSegment matches the notes, addresses, item descriptions and registration numbers of EDIFACT, X12 and UBL. It omits
// dates, terms and references to other documents, because they decide when and for what an invoice is paid.
var descriptiveSegment = regexp.MustCompile(`^((FTX|NAD|CTA|COM|LOC|IMD|PIA)(\+\w+)?|RFF\+(VA|FC|XA|GN)|` +
	`(NTE|MSG|PID|PER|N[1-4])(\*\w+)?|REF\*(TJ|TX|VX)|Note)$`)

// paymentNotes are the notes about terms and means of payment (UNTDID 4451, X12 363).
var paymentNotes = []string{"FTX+AAB", "FTX+PAI", "FTX+PMD", "FTX+PMT", "NTE*PMT"}

// segmentsIn returns the descriptive segments that a comparison's headline names, as in "FTX+REG added", if nothing else differs.
func segmentsIn(headline string) string {
	m := segmentsHeadline.FindStringSubmatch(headline)
	if m == nil {
		return ""
	}
	for change := range strings.SplitSeq(m[1], ", ") {
		if name, _, _ := strings.Cut(change, " "); !descriptiveSegment.MatchString(name) || slices.Contains(paymentNotes, name) {
			return ""
		}
	}
	return m[1]
}

// SegmentChange identifies a difference that consists only of added and removed descriptive segments, by their names and a
// digest of their values. For any other difference, or one that is not listed in full, it returns "".
func SegmentChange(r *compare.Result) string {
	names := segmentsIn(r.Headline)
	if names == "" || r.Counts.ChangesLeftOut > 0 {
		return ""
	}
	var values []string
	for _, m := range r.Messages {
		for _, c := range m.Changes {
			if c.Facet == compare.Control || c.Facet == compare.Count {
				continue
			}
			segments := c.Content // only a group has it
			if c.Segments == 1 {
				segments = []compare.SegmentText{orZero(cmp.Or(c.AfterSegment, c.BeforeSegment))}
			}
			if c.Segments == 0 || len(segments) != c.Segments {
				return ""
			}
			value := string(c.Kind)
			for _, s := range segments {
				if s.Text == "" || strings.HasSuffix(s.Text, "…") { // it has been cut
					return ""
				}
				value += "\n" + s.Text
			}
			values = append(values, value)
		}
	}
	if values == nil {
		return ""
	}
	slices.Sort(values)
	return names + api.SegmentsDigestMark + api.ItemID(fmt.Sprintf("%q", slices.Compact(values)))
}
