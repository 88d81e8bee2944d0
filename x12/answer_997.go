package x12

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
)

// functionalAcceptance maps AK501 (717) and AK901 (715) to results. M, W and X are failures of authentication,
// assurance and decryption respectively.
var functionalAcceptance = map[string]edi.Acceptance{
	"A": edi.Accepted, "E": edi.AcceptedWithErrors, "P": edi.PartlyAccepted, "R": edi.Rejected, "M": edi.Rejected, "W": edi.Rejected, "X": edi.Rejected,
}

// functional reads a 997 or 999: AK1, a loop of AK2 to AK5 for each transaction set (with IK3 to IK5 in a 999), and
// AK9. A set without an AK2 inherits the result of its group; see edi.Answer.On.
func (r *answering) functional(b *edi.Body) {
	guide := r.Answer.Kind == "999"
	for _, s := range b.Segments[1:] {
		switch s.Tag() {
		case "AK1":
			r.ak1(s)
		case "AK2":
			r.ak2(s)
		case "AK3", "IK3":
			r.ak3(s, list(guide, "720", "620"))
		case "AK4", "IK4":
			if r.place.Segment == 0 && r.place.Tag == "" {
				r.Find(edi.SeverityWarning, edi.AnswerOutOfOrder, s.Location(0, 0), "%s does not follow %s3, so the segment it refers to cannot be identified", s.Tag(), s.Tag()[:2])
			}
			r.object(edi.Objection{List: list(guide, "723", "621"), Code: trim(s.Get(3, 1)), Place: r.position(s, 1, r.place), Loop: r.loop,
				Element: trim(s.Get(2, 1)), Value: s.Get(4, 1), Reported: s.Location(3, 1)})
		case "CTX":
			if o := r.Objection(); o != nil {
				o.Context = append(o.Context, context(s))
			}
		case "AK5", "IK5":
			r.ak5(s, list(guide, "718", "618"))
		case "AK9":
			r.ak9(s)
		}
	}
	if r.groupAt < 0 {
		r.Find(edi.SeverityError, edi.AnswerSubjectMissing, r.Answer.Location, "%s has no AK1, so the acknowledged group cannot be identified", r.Answer.Kind)
		return
	}
	r.endAnswered(b.Segment(b.Len() - 1))
}

func list(guide bool, plain, implementation string) string {
	if guide {
		return implementation
	}
	return plain
}

// context returns the names, positions and references in a CTX, verbatim and separated by spaces.
func context(s edi.Segment) string {
	var b strings.Builder
	for v := range s.Values() {
		if v.Text == "" || v.Element == 0 {
			continue
		}
		if b.Len() > 0 {
			b.WriteByte(' ')
		}
		b.WriteString(v.Text)
	}
	return b.String()
}

// ak1 reads the group response header, which repeats GS01, GS06 and, from 005010 on, GS08.
func (r *answering) ak1(s edi.Segment) {
	if r.groupAt >= 0 {
		r.Find(edi.SeverityWarning, edi.AnswerOutOfOrder, s.Location(0, 0), "duplicate AK1: a %s can acknowledge only one group", r.Answer.Kind)
		r.endAnswered(s)
	}
	r.group = &edi.AnsweredGroup{FunctionalID: trim(s.Get(1, 1)), Reference: trim(s.Get(2, 1)), Version: trim(s.Get(3, 1)),
		Sender: r.around.Recipient, Recipient: r.around.Sender, Included: -1, Received: -1, Accepted: -1}
	if r.group.Reference == "" {
		r.Find(edi.SeverityError, edi.AnswerSubjectMissing, s.Location(2, 1), "AK1 has no group control number (AK102), so the acknowledged group cannot be identified")
	}
	r.groupAt, r.ended, r.open = len(r.Answer.Judgements), false, false
	r.Judge(edi.Judgement{Level: edi.LevelGroup, Interchange: r.subject, Group: r.group}, s.Location(0, 0))
}

// ak2 reads the transaction set response header, which repeats ST01, ST02 and, from 005010 on, ST03.
func (r *answering) ak2(s edi.Segment) {
	if r.groupAt < 0 {
		r.Find(edi.SeverityError, edi.AnswerOutOfOrder, s.Location(0, 0), "AK2 precedes AK1, so the acknowledged group cannot be identified")
	}
	r.open, r.place, r.loop = true, edi.Location{}, ""
	version := trim(s.Get(3, 1))
	if version == "" && r.group != nil {
		version = r.group.Version
	}
	r.Judge(edi.Judgement{Level: edi.LevelMessage, Interchange: r.subject, Group: r.group, Reference: trim(s.Get(2, 1)),
		Type: r.messageType(trim(s.Get(1, 1)), version)}, s.Location(0, 0))
	if trim(s.Get(2, 1)) == "" {
		r.Find(edi.SeverityError, edi.AnswerSubjectMissing, s.Location(2, 1), "AK2 has no control number (AK202), so the acknowledged transaction set cannot be identified")
	}
}

// ak3 reads an error in a segment of the original transaction set. It has one code, or up to five in old versions.
func (r *answering) ak3(s edi.Segment, list string) {
	if !r.open {
		r.Find(edi.SeverityWarning, edi.AnswerOutOfOrder, s.Location(0, 0), "%s does not follow AK2, so the transaction set it refers to cannot be identified", s.Tag())
	}
	n := whole(trim(s.Get(2, 1)))
	if n < 1 {
		r.Find(edi.SeverityWarning, edi.AnswerPositionInvalid, s.Location(2, 1), "invalid segment position %q", brief(s.Get(2, 1)))
	}
	r.place, r.loop = edi.Location{Tag: trim(s.Get(1, 1)), Segment: max(n, 0)}, trim(s.Get(3, 1))
	r.codes(s, 4, 8, edi.Objection{List: list, Place: r.place, Loop: r.loop})
}

// codes records a copy of o for each error code in the elements [from, to] of s.
func (r *answering) codes(s edi.Segment, from, to int, o edi.Objection) {
	for e := from; e <= to; e++ {
		if o.Code = trim(s.Get(e, 1)); o.Code != "" {
			o.Reported = s.Location(e, 1)
			r.object(o)
		}
	}
}

func (r *answering) ak5(s edi.Segment, list string) {
	if !r.open {
		r.Find(edi.SeverityWarning, edi.AnswerOutOfOrder, s.Location(0, 0), "%s does not follow AK2, so the transaction set it refers to cannot be identified", s.Tag())
		return
	}
	if r.open = false; r.Last() == nil {
		return
	}
	j := r.Last()
	j.Action = trim(s.Get(1, 1))
	j.Acceptance = r.acceptance(s, j.Action)
	r.codes(s, 2, 6, edi.Objection{List: list})
	if j.Acceptance == edi.Accepted && len(j.Objections) > 0 {
		r.Find(edi.SeverityWarning, edi.AnswerContradicts, s.Location(1, 1), "transaction set %s is accepted (%s01 = A), but errors are reported for it", brief(j.Reference), s.Tag())
	}
}

// acceptance interprets action, the acknowledgement code in the first element of s.
func (r *answering) acceptance(s edi.Segment, action string) edi.Acceptance {
	known, ok := functionalAcceptance[action]
	switch {
	case action == "":
		r.Find(edi.SeverityError, edi.AnswerVerdictMissing, s.Location(1, 1), "%s has no acknowledgement code", s.Tag())
	case !ok:
		r.Find(edi.SeverityError, edi.AnswerVerdictUnknown, s.Location(1, 1), "unknown acknowledgement code %q (%s01)", brief(action), s.Tag())
	}
	return known
}

func (r *answering) ak9(s edi.Segment) {
	if r.groupAt < 0 || r.ended {
		r.Find(edi.SeverityWarning, edi.AnswerOutOfOrder, s.Location(0, 0), "AK9 has no matching AK1")
		return
	}
	if r.groupAt >= len(r.Answer.Judgements) { // the group's result was dropped at the limit
		return
	}
	r.ended = true
	j := &r.Answer.Judgements[r.groupAt]
	j.Action = trim(s.Get(1, 1))
	j.Acceptance = r.acceptance(s, j.Action)
	for e := 5; e <= 9; e++ {
		if code := trim(s.Get(e, 1)); code != "" {
			j.Objections = append(j.Objections, edi.Objection{List: "716", Code: code, Meaning: ErrorText("716", code), Reported: s.Location(e, 1)})
		}
	}
	r.group.Included, r.group.Received, r.group.Accepted = r.counted(s, 2), r.counted(s, 3), r.counted(s, 4)
	r.agree(s)
}

func (r *answering) counted(s edi.Segment, e int) int {
	v := trim(s.Get(e, 1))
	n := whole(v)
	if n < 0 {
		r.Find(edi.SeverityWarning, edi.AnswerCountsDiffer, s.Location(e, 1), "invalid count %q (AK90%d)", brief(v), e)
	}
	return n
}

// agree checks the code and counts in AK9 against the results of the listed transaction sets.
func (r *answering) agree(s edi.Segment) {
	j := &r.Answer.Judgements[r.groupAt]
	accepted, rejected := 0, 0
	for _, m := range r.Answer.Judgements[r.groupAt+1:] {
		switch m.Acceptance {
		case edi.Accepted, edi.AcceptedWithErrors:
			accepted++
		case edi.Rejected:
			rejected++
		}
	}
	contradiction := func(text string, args ...any) {
		r.Find(edi.SeverityError, edi.AnswerContradicts, s.Location(1, 1), text, args...)
	}
	switch {
	case (j.Acceptance == edi.Accepted || j.Acceptance == edi.AcceptedWithErrors) && rejected > 0:
		contradiction("the group is accepted (AK901 = %s), but %d of its transaction sets are rejected", j.Action, rejected)
	case j.Acceptance == edi.Rejected && accepted > 0:
		contradiction("the group is rejected (AK901 = %s), but %d of its transaction sets are accepted", j.Action, accepted)
	}
	if j.Acceptance == edi.Accepted && len(j.Objections) > 0 {
		r.Find(edi.SeverityWarning, edi.AnswerContradicts, s.Location(5, 1), "the group is accepted (AK901 = A), but errors are reported for it")
	}
	g := r.group
	differ := func(e int, text string, args ...any) {
		r.Find(edi.SeverityWarning, edi.AnswerCountsDiffer, s.Location(e, 1), text, args...)
	}
	switch named := len(r.Answer.Judgements) - r.groupAt - 1; {
	case g.Included < 0 || g.Received < 0 || g.Accepted < 0:
	case named > g.Received:
		differ(3, "AK903 reports %d transaction sets received, but %d are listed", g.Received, named)
	case g.Accepted > g.Received:
		differ(4, "AK904 reports %d transaction sets accepted, but AK903 reports %d received", g.Accepted, g.Received)
	case named == g.Received && named == accepted+rejected && accepted != g.Accepted, accepted > g.Accepted, rejected > g.Received-g.Accepted:
		differ(4, "AK904 reports %d of %d transaction sets accepted, but %d are listed as accepted and %d as rejected", g.Accepted, g.Received, accepted, rejected)
	case (j.Acceptance == edi.Accepted || j.Acceptance == edi.AcceptedWithErrors) && g.Accepted < g.Received:
		differ(4, "the group is accepted (AK901 = %s), but AK904 counts %d of %d transaction sets as accepted", j.Action, g.Accepted, g.Received)
	case j.Acceptance == edi.Rejected && g.Accepted > 0:
		differ(4, "the group is rejected (AK901 = %s), but AK904 counts %d transaction sets as accepted", j.Action, g.Accepted)
	case g.Included != g.Received:
		r.Find(edi.SeverityNote, edi.AnswerCountsDiffer, s.Location(2, 1), "the acknowledged group declared %d transaction sets (AK902), but %d were received (AK903)", g.Included, g.Received)
	}
}

// endAnswered completes the response to a group, and reports a missing AK5 or AK9.
// QUIRK: some senders omit AK5 for a set without errors; the result in AK9 then applies.
func (r *answering) endAnswered(s edi.Segment) {
	if r.groupAt >= len(r.Answer.Judgements) {
		return
	}
	all := r.Answer.Judgements[r.groupAt:]
	group := &all[0]
	if !r.ended {
		r.Find(edi.SeverityError, edi.AnswerVerdictMissing, s.Location(0, 0), "AK9 is missing, so the result for group %s is unknown", brief(r.group.Reference))
	}
	silent := slices.IndexFunc(all[1:], func(j edi.Judgement) bool { return j.Action == "" && j.Acceptance == edi.AcceptanceUnknown }) + 1
	if silent == 0 {
		return
	}
	r.Find(edi.SeverityWarning, edi.AnswerVerdictMissing, s.Location(0, 0), "transaction set %s has no acknowledgement code in AK5; the group's code applies instead, unless that code is P (partly accepted)", brief(all[silent].Reference))
	for i := silent; i < len(all); i++ {
		if j := &all[i]; j.Action == "" && j.Acceptance == edi.AcceptanceUnknown && group.Acceptance != edi.PartlyAccepted {
			j.Acceptance = group.Acceptance
		}
	}
}
