package edifact

import (
	"github.com/edigw/edigw/edi"
)

// actionAcceptance maps action codes (0083) to results. Codes 1, 2, 3, 5 and 6 predate version 3 but are still in use.
var actionAcceptance = map[string]edi.Acceptance{
	"1": edi.Accepted,
	"2": edi.AcceptedWithErrors,
	"3": edi.PartlyAccepted,
	"4": edi.Rejected,
	"5": edi.AcceptanceReceived, // accepts only UNB and UNZ
	"6": edi.Rejected,           // rejects UNB and UNZ, and therefore the whole interchange
	"7": edi.Accepted,
	"8": edi.AcceptanceReceived,
}

// contrl reads a CONTRL (ISO 9735-4): UCI, then UCM with UCS and UCD, nested under UCF if there are groups. A message
// without a UCM inherits the result of its group or interchange; see edi.Answer.On.
func (r *answering) contrl(ic *edi.Interchange, b *edi.Body) {
	for _, s := range b.Segments[1:] {
		switch s.Tag() {
		case "UCI":
			r.uci(ic, s)
		case "UCF":
			r.group = &edi.AnsweredGroup{Reference: trim(s.Get(1, 1)), Sender: party(s, 2), Recipient: party(s, 3), Included: -1, Received: -1, Accepted: -1}
			r.judge(s, edi.Judgement{Level: edi.LevelGroup}, 1, 4)
		case "UCM":
			r.ucm(s)
		case "UCO": // a package, in the second edition of ISO 9735-4
			r.judge(s, edi.Judgement{Level: edi.LevelMessage, Reference: referencePrefix + trim(s.Get(1, 1)),
				Type: r.intern(edi.MessageType{Type: edi.Package, Version: s.Get(2, 1), Release: s.Get(2, 2)})}, 1, 3)
		case "UCS":
			r.ucs(s)
		case "UCD":
			r.ucd(s)
		}
	}
	if len(r.Answer.Judgements) == 0 {
		r.Find(edi.SeverityError, edi.AnswerSubjectMissing, r.Answer.Location, "CONTRL has no UCI, so it does not identify the interchange that it refers to")
		return
	}
	r.contradictions()
}

// uci reads the interchange response, which repeats the sender and recipient of the original UNB in the same order.
func (r *answering) uci(ic *edi.Interchange, s edi.Segment) {
	if len(r.Answer.Judgements) > 0 {
		r.Find(edi.SeverityError, edi.AnswerOutOfOrder, s.Location(0, 0), "UCI must be the first segment of a CONTRL and occur only once")
	}
	sender, recipient := party(s, 2), party(s, 3)
	r.subject = &edi.AnsweredInterchange{ControlReference: trim(s.Get(1, 1)), Sender: sender, Recipient: recipient}
	r.group = nil
	switch {
	case sender.ID == ic.Recipient.ID && recipient.ID == ic.Sender.ID:
	case sender.ID == ic.Sender.ID && recipient.ID == ic.Recipient.ID:
		// QUIRK: some senders swap the parties in UCI as well as in UNB.
		r.subject.Sender, r.subject.Recipient = recipient, sender
		r.Find(edi.SeverityWarning, edi.AnswerPartiesDiffer, s.Location(2, 1), "UCI lists the sender and recipient of the CONTRL instead of those of the original interchange; they are read in reverse order")
	default:
		r.Find(edi.SeverityNote, edi.AnswerPartiesDiffer, s.Location(2, 1), "the parties in UCI differ from those in the CONTRL's UNB")
	}
	r.judge(s, edi.Judgement{Level: edi.LevelInterchange}, 1, 4)
}

// ucm reads the response to a message (0062 and S009) or, in version 4, to a package (0800 and S020).
func (r *answering) ucm(s edi.Segment) {
	j := edi.Judgement{Level: edi.LevelMessage, Reference: trim(s.Get(1, 1))}
	j.Type = r.intern(edi.MessageType{Type: trim(s.Get(2, 1)), Version: trim(s.Get(2, 2)), Release: trim(s.Get(2, 3)),
		Agency: trim(s.Get(2, 4)), AssociationCode: trim(s.Get(2, 5))})
	if object := trim(s.Get(7, 1)); object != "" && j.Reference == "" {
		j.Reference, j.Type = referencePrefix+object, r.intern(edi.MessageType{Type: edi.Package, Version: s.Get(8, 1), Release: s.Get(8, 2)})
	}
	r.judge(s, j, 1, 3)
}

// judge completes j from a response segment and records it. name and act are the positions of the reference and the
// action code. The action code is followed by the error code (0085), the service segment tag and S011.
func (r *answering) judge(s edi.Segment, j edi.Judgement, name, act int) {
	if j.Level != edi.LevelInterchange && len(r.Answer.Judgements) == 0 {
		r.Find(edi.SeverityError, edi.AnswerOutOfOrder, s.Location(0, 0), "%s precedes UCI, so the interchange that it refers to is unknown", s.Tag())
	}
	j.Interchange, j.Group = r.subject, r.group
	j.Action = trim(s.Get(act, 1))
	known := false
	switch j.Acceptance, known = actionAcceptance[j.Action]; {
	case j.Action == "":
		r.Find(edi.SeverityError, edi.AnswerVerdictMissing, s.Location(act, 1), "%s has no action code (0083)", s.Tag())
	case !known:
		r.Find(edi.SeverityError, edi.AnswerVerdictUnknown, s.Location(act, 1), "unknown action code %q (0083) in %s", brief(j.Action), s.Tag())
	}
	if s.RawValue(name, 1, 1) == nil && j.Reference == "" {
		r.Find(edi.SeverityError, edi.AnswerSubjectMissing, s.Location(name, 1), "%s has no reference, so the item that it acknowledges is unknown", s.Tag())
	}
	r.Judge(j, s.Location(0, 0))
	r.place, r.coded, r.inside = edi.Location{}, false, false
	if code := trim(s.Get(act+1, 1)); code != "" {
		o := edi.Objection{Code: code, Reported: s.Location(act+1, 1)}
		o.Place.Tag = trim(s.Get(act+2, 1))
		if o.Place.Tag == "UNH" || o.Place.Tag == "UNO" {
			o.Place.Segment = 1
		}
		r.element(s, act+3, &o)
		r.object(o)
	}
}

// ucs reads a UCS, which locates a segment of the original message. Its error code may be absent if UCD segments
// follow.
func (r *answering) ucs(s edi.Segment) {
	if j := r.Last(); j == nil || j.Level != edi.LevelMessage {
		r.Find(edi.SeverityWarning, edi.AnswerOutOfOrder, s.Location(0, 0), "UCS does not follow a UCM, so the message that it refers to is unknown")
	}
	n := whole(s.Get(1, 1))
	if n < 1 {
		r.Find(edi.SeverityWarning, edi.AnswerPositionInvalid, s.Location(1, 1), "invalid segment position %q (0096)", brief(s.Get(1, 1)))
		n = 0
	}
	r.place, r.inside = edi.Location{Segment: n}, true
	code := trim(s.Get(2, 1))
	if r.coded = code != ""; r.coded {
		r.object(edi.Objection{Code: code, Place: r.place, Reported: s.Location(2, 1)})
	}
}

func (r *answering) ucd(s edi.Segment) {
	if !r.inside {
		r.Find(edi.SeverityWarning, edi.AnswerOutOfOrder, s.Location(0, 0), "UCD does not follow a UCS, so the segment that it refers to is unknown")
	}
	o := edi.Objection{Code: trim(s.Get(1, 1)), Place: r.place, Reported: s.Location(1, 1)}
	r.element(s, 2, &o)
	r.object(o)
}

// element reads S011: the tag has position 1, so 2 is the first element.
func (r *answering) element(s edi.Segment, e int, o *edi.Objection) {
	at := func(c int) int {
		v := trim(s.Get(e, c))
		n := whole(v)
		if n < 0 && v != "" {
			r.Find(edi.SeverityWarning, edi.AnswerPositionInvalid, s.Location(e, c), "invalid element position %q (S011) in %s", brief(v), s.Tag())
		}
		return max(n, 0)
	}
	o.Place.Element, o.Place.Component, o.Place.Repetition = max(at(1)-1, 0), at(2), at(3)
}

// contradictions reports results that conflict with a higher level or with their own errors.
func (r *answering) contradictions() {
	var interchange, group edi.Acceptance
	for i := range r.Answer.Judgements {
		j := &r.Answer.Judgements[i]
		outer := interchange
		if j.Level == edi.LevelMessage && j.Group != nil {
			outer = group
		}
		switch {
		case j.Level == edi.LevelInterchange:
			interchange = j.Acceptance
		case outer == edi.Rejected && (j.Acceptance == edi.Accepted || j.Acceptance == edi.AcceptedWithErrors):
			r.Find(edi.SeverityError, edi.AnswerContradicts, r.Answer.Location, "%s %s is acknowledged (0083 = %s), but a higher level is rejected", j.Level, brief(name(j)), j.Action)
		case outer == edi.AcceptanceReceived && j.Acceptance != edi.AcceptanceReceived:
			r.Find(edi.SeverityNote, edi.AnswerContradicts, r.Answer.Location, "the CONTRL confirms only receipt of the interchange (0083 = 8), but also reports a result for %s %s", j.Level, brief(name(j)))
		}
		if j.Level == edi.LevelGroup {
			group = j.Acceptance
		}
		if j.Acceptance == edi.Accepted && len(j.Objections) > 0 {
			o := &j.Objections[0]
			r.Find(edi.SeverityWarning, edi.AnswerContradicts, o.Reported, "%s %s is acknowledged (0083 = %s), but has an error (0085 = %s)", j.Level, brief(name(j)), j.Action, brief(o.Code))
		}
	}
}

// name returns the control reference of the interchange, group or message that j refers to.
func name(j *edi.Judgement) string {
	switch {
	case j.Level == edi.LevelGroup:
		return j.Group.Reference
	case j.Level == edi.LevelInterchange:
		return j.Interchange.ControlReference
	}
	return j.Reference
}
