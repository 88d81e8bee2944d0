package queue

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents/roles"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/platform/approval"
)

// groupByDifference gives a reason to an alert whose whole difference is known, so that equal alerts are one row. Any other
// keeps its own row.
func (s *Search) groupByDifference(item *Item, a *dedup.Alert) {
	d := difference.In(a.Detail)
	compared := d.Fields != nil && item.PaymentWarning != api.WarnNotCompared
	if !d.Known() || a.DigestsSeen() != 1 || item.PaymentChange && !compared && (d.Partner == "" || item.Proposed != nil) {
		return
	}
	item.Reason = d.Key()
	if d.Fields != nil {
		item.Reason += fmt.Sprint(item.Test, item.PaymentChange, doubtsOf(a))
	}
	// The headline of a held document names only the facts that identify it, but it words amounts better.
	changesAmounts := slices.ContainsFunc(a.Review().Changes, mayChangeSum)
	if a.Kind == dedup.KindDocument && d.Partner == "" && d.Number == "" && !changesAmounts && doubtsOf(a) == nil {
		item.Summary = DescribeDifference(d)
	}
	item.documents = d.Documents
	item.summarise = func(documents int) string { return s.describeRow(d, documents) }
	if p := item.Proposed; p != nil {
		item.formerReason = item.Reason
		item.Reason += fmt.Sprintf("%q", []string{p.Decision, p.By, p.Reason, p.Note}) // the approver sees these once
		if c := approval.ConfirmationIn(p.Facts); c.Text != "" {
			item.Reason += fmt.Sprintf("%q", c)
		}
		item.action = api.ActionApprove
		item.summarise = func(documents int) string {
			return locale.Say("queue.row.proposal", locale.Word("drift.decision", p.Decision), s.describeRow(d, documents))
		}
	} else if d.Number != "" {
		item.suggested = gateway.ProcessAsNew
	}
}

// doubtsOf returns the reasons for a hold that go beyond the changed content, and can call for another decision.
func doubtsOf(a *dedup.Alert) (doubts []string) {
	for _, s := range a.Review().Suspicions {
		if s.Code != string(identity.Changed) {
			doubts = append(doubts, s.Code)
		}
		for _, r := range s.Reasons {
			if r.Code == "sent-earlier" || r.Code == "earlier-version" {
				doubts = append(doubts, r.Code)
			}
		}
	}
	slices.Sort(doubts)
	return slices.Compact(doubts)
}

// describeRow words a difference that n documents have.
func (s *Search) describeRow(d difference.Difference, n int) string {
	class := d.Class
	if locale.Optional("queue.row.class."+class+".one") == "" {
		class = "generic"
	}
	documents := locale.Count("queue.row.class."+class, n)
	only := func(kind compare.Kind) bool {
		return d.Fields != nil && !d.More && !slices.ContainsFunc(d.Fields, func(f difference.Field) bool { return f.Kind != kind })
	}
	switch {
	case d.Number != "":
		return locale.Say("queue.row.shared_number", documents, d.Number)
	case d.Partner != "":
		return locale.Say("queue.row.duplicates", documents, cmp.Or(orZero(s.Gateway.Partner(d.Partner)).Name, d.Partner))
	case only(compare.Added) && !d.Fields[0].Zeros:
		return locale.Say("queue.row.added", DescribeDifference(d), documents)
	case only(compare.Removed) && !d.Fields[0].Zeros:
		return locale.Say("queue.row.removed", DescribeDifference(d), documents)
	}
	return locale.Say("queue.row.segments", DescribeDifference(d), documents)
}

// maxDescribed limits the changes in a summary.
const maxDescribed = 4

// DescribeDifference words the changes of a difference, as in "Estimated delivery 10 → 12 January".
func DescribeDifference(d difference.Difference) string {
	var parts []string
	for _, f := range d.Fields {
		if text := describeField(f); !slices.Contains(parts, text) {
			parts = append(parts, text)
		}
	}
	if parts == nil { // an earlier release has stored it, or it is a suspected duplicate
		return d.Words
	}
	text := strings.Join(parts[:min(len(parts), maxDescribed)], ", ")
	if d.More || len(parts) > maxDescribed {
		text = locale.Say("queue.field.more", text)
	}
	_, size := utf8.DecodeRuneInString(text)
	return strings.ToUpper(text[:size]) + text[size:]
}

func describeField(f difference.Field) string {
	if f.Zeros {
		return locale.Say("queue.field.zeros." + string(f.Kind))
	}
	label := labelOf(f)
	if rest := label[min(1, len(label)):]; rest == strings.ToLower(rest) && label != f.Segment { // tags and abbreviations keep their case
		label = strings.ToLower(label)
	}
	if f.Line != "" && f.Facet != compare.Line {
		label = locale.Say("queue.field.in_line", f.Line, label)
	}
	if f.Before == "" {
		return locale.Say("queue.field."+string(f.Kind), label)
	}
	before, after := f.Before, f.After
	if f.Facet == compare.Date {
		before, after = describeDates(before, after)
	}
	return locale.Say("queue.field.values", label, before, after)
}

// labelOf names a field as the comparison of two documents does. A segment without such a name keeps its tag.
func labelOf(f difference.Field) string {
	tag, _, _ := cutSegment(f.Segment)
	groupTag, _, _ := cutSegment(f.Group)
	switch {
	case f.Number:
		return locale.Say("documents.number")
	case f.Facet == compare.Account:
		return locale.Say("documents.account")
	case f.Facet == compare.Line:
		return locale.Say("drift.line", f.Line)
	case f.Facet == compare.Package, f.Facet == compare.Allowance:
		return locale.Word("queue.change", f.Facet)
	case roleOf(f.Segment, f) != "":
		return roleOf(f.Segment, f)
	case f.Kind != compare.Changed && !f.Facet.Sensitive():
		return f.Segment
	case len(f.Segment) > 3 && tag == f.Segment: // an XML element
		return strings.TrimPrefix(path.Join(path.Base(path.Dir(tag)), path.Base(tag)), "/")
	}
	label := cmp.Or(roleOf(f.Group, f), locale.Optional("queue.field.tag."+groupTag), locale.Optional("queue.field.tag."+tag))
	if facet := locale.Optional("queue.change." + string(f.Facet)); label == "" && f.Facet != compare.Other {
		label = facet
	}
	return cmp.Or(label, f.Segment)
}

// cutSegment splits a name such as DTM+17 or DTM*017.
func cutSegment(name string) (tag, qualifier, syntax string) {
	if tag, qualifier, found := strings.Cut(name, "*"); found {
		return tag, qualifier, "x12"
	}
	tag, qualifier, _ = strings.Cut(name, "+")
	return tag, qualifier, "edifact"
}

// qualifiedTags lists the segments whose qualifier has a role, and the group of texts that names the roles.
var qualifiedTags = map[string]struct {
	kind  roles.Kind
	texts string
}{
	"DTM": {roles.Dates, "date"}, "NAD": {roles.Parties, "party"}, "N1": {roles.Parties, "party"},
	"RFF": {roles.References, "reference"}, "REF": {roles.References, "reference"}, "MOA": {roles.Totals, "step"},
}

// roleOf names a segment of field f by the usual role of its qualifier, or returns "".
func roleOf(segment string, f difference.Field) string {
	tag, qualifier, syntax := cutSegment(segment)
	list, found := qualifiedTags[tag]
	if !found || list.kind == roles.Totals && (f.Line != "" || f.Group != "") {
		return ""
	}
	guide := (*roles.Set)(nil).For(syntax, nil)
	role, _ := guide.Role(list.kind, qualifier)
	if role == "" {
		return ""
	}
	return cmp.Or(locale.Optional("queue.field."+list.texts+"."+role), locale.Word("documents."+list.texts, role))
}

// describeDates omits the year, and the first month, if both dates have the same. It returns other values unchanged.
func describeDates(before, after string) (string, string) {
	a, errBefore := time.Parse("20060102", strings.ReplaceAll(before, "-", ""))
	b, errAfter := time.Parse("20060102", strings.ReplaceAll(after, "-", ""))
	switch {
	case errBefore != nil || errAfter != nil:
		return before, after
	case a.Year() != b.Year():
		return a.Format("2 January 2006"), b.Format("2 January 2006")
	case a.Month() != b.Month():
		return a.Format("2 January"), b.Format("2 January")
	}
	return a.Format("2"), b.Format("2 January")
}
