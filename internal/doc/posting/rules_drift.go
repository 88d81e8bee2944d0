package posting

import (
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/lineage"
)

// driftRules decide the messages of a drifted interchange that an operator posts. The operator has compared it only with
// the original payload, so the arrival rules decide any message that concerns another document.
var driftRules = []Rule{
	{
		Name: "drift-unmatched", Action: Post,
		When:    "Every earlier document is different, and it is no correction whose original may have been missed.",
		applies: func(s *situation) bool { return s.unmatched() && !s.OriginalMayBeMissed && !s.citesAnonymously() },
	},
	{
		Name: "drift-repeats-imported", Action: Absorb,
		When:    "Its key was imported.",
		applies: func(s *situation) bool { return !s.foreign() && s.lineage.Imported },
		detail:  (*situation).absorbImported,
	},
	{
		Name: "drift-repeats-shipment", Action: Refuse,
		When: "It replaces a despatch advice of the original payload, and repeats goods of another despatch advice " +
			"that stays live.",
		applies: func(s *situation) bool { return s.replacesPayload() && s.secondShipment() != nil },
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("despatch advice %s repeats a package or delivery note of another live despatch "+
				"advice: use complete, and then review despatch advice %[1]s on its own", s.Facts.Number)
		},
	},
	{
		Name: "drift-overtaken", Action: Refuse,
		When: "It would replace a newer version, which an earlier decision on the same drift has posted.",
		applies: func(s *situation) bool {
			if !s.replacesPayload() || s.with == nil {
				return false
			}
			o := s.orderWith(s.with)
			return o.arrival < 0 && o.older()
		},
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("a newer version of document %s has been posted since this payload was held: use "+
				"keep_original, or use complete to review the document on its own", s.Facts.Number)
		},
	},
	{
		Name: "drift-replaces-payload", Action: Supersede,
		When:    "The choice is `replace`, a live revision is from the original payload, and no earlier correction cites the message.",
		applies: func(s *situation) bool { return s.replacesPayload() && !s.leavesSuccessorBeside() },
		detail:  func(s *situation, d *Decision) { s.end(d, s.replacedRevisions()...) },
	},
	{
		Name: "drift-after-void", Action: Reissue,
		When:    "Only an earlier decision to replace this interchange has cancelled the document, and no version is live.",
		applies: (*situation).omittedByDecision,
	},
	{
		Name: "drift-would-post-twice", Action: Refuse,
		When: "The choice is `process_as_new`, and it changes the live document of the original payload without being a " +
			"correction.",
		applies: func(s *situation) bool {
			changesOriginal := s.kind == matchSuspect && s.with != nil && s.with.Live() && s.with.oneSupplier() &&
				!s.foreign() && !s.with.Uncommitted && s.with.Interchange == s.Interchange
			return s.Operator.AsNew && changesOriginal && !s.revises()
		},
		detail: func(s *situation, d *Decision) {
			d.Refusal = fmt.Sprintf("a different version of document %s was already posted from the original, so this "+
				"decision would post the document twice; if the new version is correct, replace the original", s.Facts.Number)
		},
	},
}

// replacesIn reports whether a lineage lists a document of the payload that the operator replaces.
func (s *situation) replacesIn(l *lineage.Lineage) bool {
	return slices.ContainsFunc(l.Documents, s.Operator.supersedes)
}

// replacedRevisions returns the live documents of the matched lineage that are from the replaced payload.
func (s *situation) replacedRevisions() []uuid.UUID {
	return slices.DeleteFunc(slices.Clone(s.lineage.Documents), func(id uuid.UUID) bool {
		_, ended := s.lineage.Ends[id]
		return ended || !s.Operator.Superseded[id]
	})
}

func (s *situation) replacesPayload() bool {
	return !s.foreign() && !s.contentInForce() && len(s.replacedRevisions()) > 0
}

// omittedByDecision reports whether the message restores a document that the partner itself has never cancelled.
func (s *situation) omittedByDecision() bool {
	if s.foreign() || s.with == nil || !s.with.oneSupplier() || s.with.Interchange != s.Interchange {
		return false
	}
	if !s.lineage.Ends[s.lineage.Latest()].Decided || s.hasTarget() {
		return false
	}
	return !slices.ContainsFunc(s.related, func(c Candidate) bool {
		return s.staysLive(c) && (c.oneSupplier() || c.Result.SharesGoods || c.Scope != identity.OwnPartner)
	})
}

// unchangedOriginal returns the index in the matched lineage of the replaced payload's document that has the message's
// content, or -1.
func (s *situation) unchangedOriginal() int {
	if s.Operator == nil || s.lineage == nil {
		return -1
	}
	changedByPayload := func(c Candidate) bool { return c.Lineage == s.lineage && c.Uncommitted && !c.Facts.Corrects() }
	if slices.ContainsFunc(s.Candidates, changedByPayload) { // the message may return to the original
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
