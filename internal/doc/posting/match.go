package posting

import (
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/doc/model"
)

// matchKind says how a message relates to the documents that are already posted.
type matchKind uint8

const (
	matchSuspect   matchKind = iota // an operator must decide
	matchLineage                    // the lineage lists its content, or it corrects a document in the lineage
	matchDuplicate                  // it repeats a document in other words, or has an imported number
	matchNone                       // a new document
)

// match is the best match for a message among the posted documents.
type match struct {
	kind    matchKind
	lineage *lineage.Lineage // of the earlier document; nil for an imported number; see also Document.Lineage
	with    *Candidate       // the earlier document; nil if only its lineage is known
}

// situation is the input of the rules: the evidence and its best match. Rules do not change it.
type situation struct {
	*Evidence
	match
	own     *lineage.Lineage // receives the message if it is a separate document
	related []Candidate      // those that are not different: the best first and, among equals, the newest

	replacesShown bool // an operator replaces the document that the review shows
}

func assess(e *Evidence) *situation {
	s := &situation{Evidence: e, own: e.Own}
	if e.ExactRepeat() {
		s.match = match{kind: matchLineage, lineage: e.Known}
		return s
	}
	if len(e.Own.Documents) > 0 && !slices.ContainsFunc(e.Own.Documents, s.mayBeRelated) {
		s.own = e.Separate
	}
	for _, c := range slices.Backward(e.Candidates) {
		if s.relates(c) {
			s.related = append(s.related, c)
		}
	}
	s.narrowOriginals()
	s.adoptSiblings()
	s.replacesShown = e.Operator != nil && e.Operator.Held != nil && e.Operator.Replace && !s.repeatsLiveDocument()
	slices.SortStableFunc(s.related, func(a, b Candidate) int { return slices.Compare(s.rank(b), s.rank(a)) })
	s.match = s.bestMatch()
	return s
}

// mayBeRelated reports whether nothing shows that a document under the message's own key is different. A revision under
// another number is no candidate, so the candidates in its lineage speak for it.
func (s *situation) mayBeRelated(id uuid.UUID) bool {
	if c := s.candidate(id); c != nil {
		return c.Result.Verdict != identity.Different && !s.cancelsForOther(*c)
	}
	return !slices.ContainsFunc(s.Candidates, func(c Candidate) bool { return c.Lineage == s.Own })
}

// cancelsForOther reports whether c has cancelled a document, and is not known to be from the message's supplier. A
// cancellation states little, so the cancelled document is compared instead.
func (s *situation) cancelsForOther(c Candidate) bool {
	return c.Facts.Revision == model.RevisionCancel && c.Lineage != nil && len(c.Lineage.Documents) > 1 &&
		!c.oneSupplier() && !s.Operator.shows(c)
}

func (s *situation) candidate(id uuid.UUID) *Candidate {
	return first(s.Candidates, func(c Candidate) bool { return c.ID == id })
}

func first(list []Candidate, wanted func(Candidate) bool) *Candidate {
	if i := slices.IndexFunc(list, wanted); i >= 0 {
		return &list[i]
	}
	return nil
}

// replacesInLineageOf reports whether an operator replaces c or another revision of c.
func (s *situation) replacesInLineageOf(c Candidate) bool {
	return s.replacesShown && s.Operator.shows(c)
}

// rank orders the related candidates. A greater rank is a better match.
func (s *situation) rank(c Candidate) []int {
	prefer := func(better bool) int {
		if better {
			return 1
		}
		return 0
	}
	return []int{
		// An operator's replace acts on the lineage in the review: on the document shown if it is live, or else on a live revision.
		prefer(s.replacesInLineageOf(c)),
		prefer(s.replacesInLineageOf(c) && s.Operator.Held.Shown == c.ID && c.Live()),
		prefer(s.replacesInLineageOf(c) && c.Live()),

		// The same document precedes a suspect, and the payload that a drift replaces precedes others.
		int(c.Result.Verdict),
		prefer(s.Operator.supersedes(c.ID)),

		// The supplier's live document is the one that the message could double, whichever partner sent it.
		prefer(c.Live() && c.likelyOneSupplier()),

		// Otherwise the partner's own documents come first, then a former partner's.
		-int(c.Scope),

		// A link by supplier and number, or by goods that are still announced, counts for more than being live.
		prefer(c.Result.SameSupplier && !c.Result.ByShipment || c.Result.SharesGoods && c.Live()),
		prefer(c.Live()),

		// Among advices for the same goods, a release stays with the one that the operator has seen.
		prefer(c.Result.SharesGoods && s.Operator.shows(c)),

		// The closest resemblance breaks a tie.
		prefer(c.Result.SameSupplier),
		prefer(c.Result.SameOrder),
		prefer(c.Facts.Number == s.Facts.Number),
		prefer(!c.Result.OtherGoods),
		-s.Facts.DaysFrom(c.Facts), // must be last; see severalOriginals
	}
}

// bestMatch prefers known content, then the candidate that is the same document, then an imported number, then the
// strongest suspect.
func (s *situation) bestMatch() match {
	related := len(s.related) > 0
	switch {
	case related && s.replacesInLineageOf(s.related[0]):
		return s.related[0].as(matchSuspect)
	case s.knownToPartner() && s.Operator != nil && (s.Operator.Held != nil || s.AbsorbedBy(s.Known) || s.replacesIn(s.Known)):
		return match{matchLineage, s.Known, first(s.related, func(c Candidate) bool { return c.Lineage == s.Known })}
	case s.knownToPartner() && !related:
		if _, live := s.Known.Standing(); live { // its live revision is no candidate
			return match{kind: matchSuspect, lineage: s.Known}
		}
		return match{kind: matchLineage, lineage: s.Known}
	case related && s.related[0].Result.Verdict == identity.Same:
		return s.matchSame(s.related[0])
	case s.Imported == CertainlyImported && (!related || s.related[0].Scope != identity.OwnPartner):
		return match{kind: matchDuplicate}
	case related:
		return s.related[0].as(matchSuspect)
	case len(s.own.Documents) > 0: // they have been purged, so nothing can show that the message is another document
		return match{kind: matchSuspect, lineage: s.own}
	case s.Cited != nil:
		return match{kind: matchSuspect, lineage: s.Cited}
	case s.Operator == nil && slices.ContainsFunc(s.HeldCopies, func(c HeldCopy) bool { return c.OriginalPurged }):
		return match{kind: matchSuspect, lineage: s.own}
	case s.Imported != NotImported:
		return match{kind: matchSuspect}
	}
	return match{kind: matchNone}
}

func (c Candidate) as(kind matchKind) match {
	return match{kind, c.Lineage, &c}
}

// matchSame matches the message with a candidate that is the same document. The message is still a suspect if the other
// candidates make its effect unclear.
func (s *situation) matchSame(best Candidate) match {
	_, lineageIsLive := best.Lineage.Standing()
	switch {
	case s.Operator.supersedes(best.ID):
		return best.as(matchLineage)
	case best.Scope == identity.FormerPartner:
		if best.Lineage.InForce(slices.Index(best.Lineage.Documents, best.ID)) {
			return best.as(matchDuplicate)
		}
	case !s.revises() && best.Facts.Content != s.Facts.Content:
		// If it is void, the message is either late or a return to that version. The clocks of two channels cannot tell which.
		live := first(s.related, func(c Candidate) bool { return c.Lineage == best.Lineage && c.Live() })
		if best.Live() || lineageIsLive && s.isCopy() {
			return best.as(matchDuplicate)
		}
		if live != nil {
			return live.as(matchSuspect)
		}
	case best.Live() && s.revises():
		if !s.severalOriginals() {
			return best.as(matchLineage)
		}
		best.Result.Reasons = append(slices.Clip(best.Result.Reasons),
			identity.Reason{Code: "several-originals", Text: "Several live documents could be the original. " +
				"A decision ends only one of them, so ask the partner to correct any other separately."})
	default: // it would bring a void document back, which is safe only if nothing has taken its place
		tookPlace := func(c Candidate) bool {
			return c.Live() && (c.Lineage == best.Lineage || c.likelyOneSupplier() || c.Result.SharesGoods ||
				replacedElsewhere(best.Lineage) && c.Scope != identity.OwnPartner)
		}
		if live := first(s.related, tookPlace); live != nil {
			return live.as(matchSuspect)
		}
		if !lineageIsLive && !replacedElsewhere(best.Lineage) {
			return best.as(matchLineage)
		}
	}
	return best.as(matchSuspect)
}

// replacedElsewhere reports whether the last revision in a lineage was replaced by a document outside it.
func replacedElsewhere(l *lineage.Lineage) bool { return l.Ends[l.Latest()].Superseded }

// severalOriginals reports whether a correction fits another candidate as well as the best one.
func (s *situation) severalOriginals() bool {
	best := s.related[0]
	rank := s.rank(best)
	n := len(rank) - 1 // the dates do not decide between two originals
	if len(s.related) > 1 && slices.Equal(rank[:n], s.rank(s.related[1])[:n]) {
		return true
	}
	return best.Result.OtherGoods && slices.ContainsFunc(s.related, func(c Candidate) bool {
		return c.Live() && c.Scope == identity.OwnPartner && c.oneSupplier() && !c.Result.OtherGoods
	})
}

// repeatsLiveDocument reports whether the message repeats a document that is in force, in any form.
func (s *situation) repeatsLiveDocument() bool {
	if s.knownToPartner() {
		if i, posted := s.Known.Find(s.Facts.Content); posted && s.Known.InForce(i) {
			return true
		}
	}
	return !s.revises() && slices.ContainsFunc(s.related, func(c Candidate) bool { return c.Result.Verdict == identity.Same && c.Live() })
}

// target returns the live document that a correction would end: the best match, or else the last in its lineage.
func (s *situation) target() (uuid.UUID, bool) {
	if s.with != nil && s.with.Live() {
		return s.with.ID, true
	}
	return s.lineage.Standing()
}

func (s *situation) hasTarget() bool {
	_, live := s.target()
	return live
}

// sameContent returns the index of the document with the message's content in the matched lineage, or -1.
func (s *situation) sameContent() int {
	if s.lineage == nil {
		return -1
	}
	i, _ := s.lineage.Find(s.Facts.Content)
	return i
}

// contentInForce reports whether the matched lineage has the message's content as a live document or as its last
// cancellation.
func (s *situation) contentInForce() bool {
	i := s.sameContent()
	return i >= 0 && s.lineage.InForce(i)
}

// foreign reports whether the match is outside the lineages of the message's partner.
func (s *situation) foreign() bool { return s.lineage == nil || s.lineage.Partner != s.Partner }

// revision identifies a document of the matched lineage. Its number is empty if the evidence does not give it.
func (s *situation) revision(id uuid.UUID) Ref {
	if c := s.candidate(id); c != nil {
		return c.ref()
	}
	ref := Ref{Partner: s.lineage.Partner, ID: id}
	if i := s.sameContent(); i >= 0 && s.lineage.Documents[i] == id {
		ref.Number = s.Facts.Number
	}
	return ref
}
