package posting

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/google/uuid"
)

// releaseRules decide a held message that an operator posts with process_as_new or replace.
var releaseRules = []Rule{
	{
		Name: "release-overtaken", Action: Refuse,
		When: "A document that the alert does not show has overtaken it: a newer correction or, for " +
			"`process_as_new`, the first posted version of its number.",
		applies: func(s *situation) bool { return s.overtakenBy() != "" && !s.repeatsLiveMatch() },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("%s arrived after document %s was held, so posting the held version could pay it twice "+
				"or undo a correction: use keep_original, and ask the partner to send it again if it is still due",
				s.overtakenBy(), s.Facts.Number)
		},
	},
	{
		Name: "release-repeats-unseen-advice", Action: Refuse,
		When: "It is a despatch advice, and another that the review does not show has announced its packages since " +
			"it was held.",
		applies: func(s *situation) bool { return s.unseenShipment() != nil && !s.repeatsLiveMatch() },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("despatch advice %s has announced the same packages since %s was held: use "+
				"keep_original, and ask the partner to send it again if it is still due",
				s.unseenShipment().Facts.Number, s.Facts.Number)
		},
	},
	{
		Name: "release-two-copies-of-advice", Action: Refuse,
		When:    "It is a despatch advice, and the same decision posts another copy of its shipment.",
		applies: func(s *situation) bool { return s.releasedCopy() != nil && !s.repeatsLiveMatch() },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("despatch advices %s and %s announce the same goods, and this decision would post "+
				"both: use keep_original, and ask the partner to send each advice that is still due in an interchange "+
				"of its own", s.releasedCopy().Facts.Number, s.Facts.Number)
		},
	},
	{
		Name: "release-replacing-unseen-advice", Action: Refuse,
		When: "The choice is `replace`, and it would end a despatch advice with another number that the review does " +
			"not show.",
		applies: (*situation).replacesUnseenShipment,
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("despatch advice %s would replace %s, which this review does not show: use "+
				"keep_original, and ask the partner to send it again if it is still due", s.Facts.Number, s.with.Facts.Number)
		},
	},
	{
		Name: "release-replacing-twin", Action: Refuse,
		When:    "The choice is `replace`, and it only resembles a document with another number.",
		applies: func(s *situation) bool { return s.unmatched() && s.Operator.Replace && s.Twin != nil },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("document %s has a number of its own, so it replaces nothing: "+
				"use process_as_new or keep_original", s.Facts.Number)
		},
	},
	{
		Name: "release-unmatched", Action: Post,
		When:    "Every earlier document is different.",
		applies: (*situation).unmatched,
	},
	{
		Name: "release-replacing-other-partner", Action: Refuse,
		When:    "The choice is `replace`, and the earlier document belongs to an unrelated partner.",
		applies: func(s *situation) bool { return s.Operator.Replace && s.with != nil && s.lineage == nil },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("document %s cannot replace or cancel a document of another partner (%s): "+
				"use keep_original, and ask the supplier to send the correction through that partner or to issue a "+
				"credit note; process_as_new would leave both documents live", s.Facts.Number, s.with.Partner)
		},
	},
	{
		Name: "release-leaving-second-advice", Action: Refuse,
		When:    "The choice is `replace`, and a second despatch advice with some of its goods would stay live.",
		applies: func(s *situation) bool { return s.unreplacedShipment() != nil && !s.repeatsLiveMatch() },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("despatch advice %s would replace %s, but also has goods of %s, which would stay "+
				"live: ask the sender to cancel %[3]s and then decide again, or use keep_original",
				s.Facts.Number, s.with.Facts.Number, s.unreplacedShipment().Facts.Number)
		},
	},
	{
		Name: "release-as-separate", Action: Post,
		When: "The choice is `process_as_new`, and it resembles a document under another key.",
		applies: func(s *situation) bool {
			return !s.Operator.Replace && s.lineage != s.own && (s.kind != matchLineage || s.sameContent() < 0)
		},
	},
	{
		Name: "release-replacing-former-partner", Action: Supersede,
		When:    "It replaces a live document of a partner that had the sender's address before.",
		applies: func(s *situation) bool { return s.foreign() && s.lineage != nil && s.hasTarget() },
		detail: func(s *situation, d *Decision) {
			s.endTarget(d)
			d.Overrides = true
			d.Under = s.own
		},
	},
	{
		Name: "release-with-nothing-to-replace", Action: Post,
		When:    "It resembles an imported number, or a former partner's document that is no longer live.",
		applies: (*situation).foreign,
	},
	{
		Name: "release-already-posted", Action: Absorb,
		When: "Its content is now in force, or its key was imported.",
		applies: func(s *situation) bool {
			return s.lineage.Imported || len(s.lineage.Documents) == 0 || s.contentInForce()
		},
		detail: (*situation).absorbContent,
	},
	{
		Name: "release-beside-original", Action: Post,
		When:    "The choice is `process_as_new`. The earlier document under its key is unchanged.",
		applies: func(s *situation) bool { return !s.Operator.Replace },
		detail: func(s *situation, d *Decision) {
			d.Under = s.lineage
		},
	},
	{
		Name: "release-replacing-live", Action: Supersede,
		When:    "The choice is `replace`, and a revision is live.",
		applies: (*situation).hasTarget,
		detail: func(s *situation, d *Decision) {
			s.endTarget(d)
			d.Overrides = true
		},
	},
	{
		Name: "release-after-void", Action: Reissue,
		When:    "The choice is `replace`, and no revision is live.",
		applies: func(s *situation) bool { return !s.hasTarget() },
	},
}

// follows reports whether the message was held after c was posted.
func (h *Held) follows(c Candidate) bool { return bytes.Compare(c.ID[:], h.Alert[:]) <= 0 }

// shows reports whether the operator has compared a held message with c or with another revision of c.
func (o *Operator) shows(c Candidate) bool {
	return o != nil && o.Held != nil && c.Lineage != nil && slices.Contains(c.Lineage.Documents, o.Held.Shown)
}

// overtakenBy describes the document that has overtaken a held message, or returns "".
func (s *situation) overtakenBy() (description string) {
	held := s.Operator.Held
	allArrivedSince := !slices.ContainsFunc(s.related, held.follows)
	for _, c := range s.related {
		switch {
		case c.Uncommitted || c.ID == held.Shown:
		case c.Facts.Corrects() && c.Lineage != nil && c.Lineage.Latest() == c.ID:
			sameClock := c.Facts.Format == s.Facts.Format
			if sameClock && c.Stamp > s.Stamp || !sameClock && !held.follows(c) {
				return "a replacement or cancellation"
			}
		case allArrivedSince && c.Live() && !s.Operator.Replace:
			description = "another version"
		}
	}
	return description
}

func (s *situation) repeatsLiveMatch() bool {
	return s.sameContent() >= 0 && s.with != nil && s.with.Live() && s.with.Facts.Content == s.Facts.Content
}

// driftRules decide each message of a drifted interchange that an operator posts. The operator has reviewed the
// interchange and not its documents, so a doubt refuses the decision. If the original is gone, no other choice could
// resolve that doubt, and the message is held instead.
var driftRules = []Rule{
	{
		Name: "drift-unmatched", Action: Post,
		When:    "Every earlier document is different.",
		applies: (*situation).unmatched,
	},
	{
		Name: "drift-original-gone", Action: Hold,
		When: "It resembles a document that was imported or purged, or any document if the drift has no original " +
			"that `replace` could replace.",
		applies: (*situation).lacksOriginal,
		detail: func(s *situation, d *Decision) {
			if s.with == nil {
				s.holdUncompared(d)
			} else {
				s.holdSuspect(d)
			}
		},
	},
	{
		Name: "drift-known-elsewhere", Action: Refuse,
		When:    "It resembles another partner's document.",
		applies: (*situation).foreign,
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("document %s may already have been posted under another partner: "+
				"ask the sender to resend it under a new control reference, and review it when it arrives", s.Facts.Number)
		},
	},
	{
		Name: "drift-repeats-live", Action: Absorb,
		When:    "A document with the same content is in force, and is not from the replaced payload.",
		applies: func(s *situation) bool { return s.revisions().sameInForce >= 0 },
		detail: func(s *situation, d *Decision) {
			s.absorbInto(d, s.revisions().sameInForce)
		},
	},
	{
		Name: "drift-repeats-imported", Action: Absorb,
		When:    "Its key was imported.",
		applies: func(s *situation) bool { return s.lineage.Imported },
		detail:  (*situation).absorbImported,
	},
	{
		Name: "drift-repeats-shipment", Action: Refuse,
		When: "It is a despatch advice that repeats goods of another advice that stays live.",
		applies: func(s *situation) bool {
			return s.secondShipment() != nil || s.kind == matchSuspect && s.with != nil && s.with.Result.ByShipment
		},
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("despatch advice %s repeats a package or delivery note of another live advice: ask the "+
				"sender to resend it under a new control reference, and review it when it arrives", s.Facts.Number)
		},
	},
	{
		Name: "drift-replaces-payload", Action: Supersede,
		When:    "All live revisions are from the replaced payload.",
		applies: func(s *situation) bool { return len(s.revisions().staying) == 0 && len(s.revisions().replaced) > 0 },
		detail: func(s *situation, d *Decision) {
			s.end(d, s.revisions().replaced...)
			d.Overrides = true
		},
	},
	{
		Name: "drift-live-elsewhere", Action: Refuse,
		When:    "The next rule would make it live again, but it resembles a live document under another key or partner.",
		applies: func(s *situation) bool { return s.mayReissue() && !s.cancels() && s.liveElsewhere() },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("document %s may be live under another number or partner: ask the sender to "+
				"resend it under a new control reference, and review it when it arrives", s.Facts.Number)
		},
	},
	{
		Name: "drift-after-void", Action: Reissue,
		When:    "No revision is live, and either it is newer or the partner has not replaced or cancelled any.",
		applies: (*situation).mayReissue,
	},
	{
		Name: "drift-repeats-void", Action: Absorb,
		When:    "It has the content of a replaced or cancelled document, and is a copy or is not newer.",
		applies: func(s *situation) bool { return s.revisions().sameVoid >= 0 && (!s.newerThanPosted() || s.isCopy()) },
		detail: func(s *situation, d *Decision) {
			s.absorbInto(d, s.revisions().sameVoid)
		},
	},
	{
		Name: "drift-cancelled-since", Action: Refuse,
		When:    "It is not a correction, and the partner cancelled the document after sending it.",
		applies: func(s *situation) bool { return !s.revises() && len(s.revisions().staying) == 0 },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("message %d: the partner cancelled document %s after sending this payload",
				s.Index+1, s.Facts.Number)
		},
	},
	{
		Name: "drift-would-post-twice", Action: Refuse,
		When:    "It is not a correction, and another version stays live.",
		applies: func(s *situation) bool { return !s.revises() },
		detail:  (*situation).refuseSecondVersion,
	},
	{
		Name: "drift-corrects-too-late", Action: PostOutdated,
		When:    "It is a correction that is not newer.",
		applies: func(s *situation) bool { return !s.newerThanPosted() },
	},
	{
		Name: "drift-corrects-live", Action: Supersede,
		When:    "It is a newer correction of a live document.",
		applies: func(s *situation) bool { return len(s.revisions().staying) > 0 },
		detail: func(s *situation, d *Decision) {
			r := s.revisions()
			target, _ := s.target()
			if !slices.Contains(r.staying, target) {
				target = r.staying[len(r.staying)-1]
			}
			s.end(d, append(r.replaced, target)...)
		},
	},
}

// revisions classifies the documents of the matched lineage for a decision on a drift.
type revisions struct {
	replaced        []uuid.UUID // live documents of the replaced payload; the other fields ignore that payload
	staying         []uuid.UUID // live documents
	sameInForce     int         // index of the first document in force with the message's content, or -1
	sameVoid        int         // index of the last void document with that content, or -1
	voidedByPartner bool
}

func (s *situation) revisions() revisions {
	l := s.lineage
	r := revisions{sameInForce: -1, sameVoid: -1}
	for i, id := range l.Documents {
		if live, superseded := s.Operator.Superseded[id]; superseded {
			if live {
				r.replaced = append(r.replaced, id)
			}
			continue
		}
		switch same := l.Contents[i] == s.Facts.Content; {
		case same && l.InForce(i) && r.sameInForce < 0:
			r.sameInForce = i
		case l.Stands(i):
			r.staying = append(r.staying, id)
		case same:
			r.sameVoid = i
		}
		if end := l.Ends[id]; end.Superseded || end.Cancellation || end.Cancelled && !end.Decided {
			r.voidedByPartner = true
		}
	}
	return r
}

// unchangedOriginal returns the index in the matched lineage of the replaced payload's document that has the message's
// content, or -1.
func (s *situation) unchangedOriginal() int {
	if s.Operator == nil || s.lineage == nil {
		return -1
	}
	for i, id := range slices.Backward(s.lineage.Documents) {
		inReplacedPayload := s.Operator.supersedes(id) && (s.lineage.InForce(i) || s.Operator.Current[id])
		if inReplacedPayload && s.lineage.Contents[i] == s.Facts.Content {
			return i
		}
	}
	return -1
}

// lacksOriginal reports whether the message is a suspect that no decision on its interchange can settle.
func (s *situation) lacksOriginal() bool {
	replacesEarlier := s.lineage != nil && len(s.revisions().replaced) > 0
	return s.kind == matchSuspect && !replacesEarlier && (s.with == nil || s.Operator.WithoutOriginal)
}

func (s *situation) mayReissue() bool {
	r := s.revisions()
	return len(r.staying) == 0 && (s.newerThanPosted() || !r.voidedByPartner)
}

// liveElsewhere reports whether a related document outside the matched lineage stays live.
func (s *situation) liveElsewhere() bool {
	return slices.ContainsFunc(s.related, func(c Candidate) bool {
		return c.Live() && c.Lineage != s.lineage && !s.Operator.supersedes(c.ID)
	})
}

// newerThanPosted reports whether the message was sent after every document in the matched lineage.
func (s *situation) newerThanPosted() bool { return s.Stamp > s.lineage.Stamp }

func (s *situation) refuseSecondVersion(d *Decision) {
	source := "interchange " + s.lineage.MessageID
	remedy := "ask the partner to send it as a replacement, or under a new number"
	if !s.Operator.Replace && s.lineage.MessageID == s.Interchange {
		source = "the original"
		remedy = "if the new version is correct, replace the original"
	}
	d.Refusal = fmt.Sprintf("a different version of document %s was already posted from %s, "+
		"so this decision would post the document twice; %s", s.Facts.Number, source, remedy)
}
