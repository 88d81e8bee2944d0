package posting

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
)

// SettledRule is recorded for a settled message that no rule absorbs.
const SettledRule = "settled-by-partner"

// Settled reports whether a message that waits for an operator no longer needs a decision: its content is in force, or a
// newer version of the same supplier's document is. The evidence must have an Operator.
func Settled(e *Evidence) bool {
	s := assess(e)
	if s.returns() {
		return false
	}
	return s.knownToPartner() && s.contentInForce() || slices.ContainsFunc(s.related, s.settles)
}

// settles reports whether c repeats or outdates the waiting message.
func (s *situation) settles(c Candidate) bool {
	if c.Scope != identity.OwnPartner || !c.inForce() || s.Operator.supersedes(c.ID) {
		return false
	}
	if c.Result.Verdict == identity.Same && !s.revises() {
		return true
	}
	if s.followsByCitation(&c) {
		return false
	}
	if s.Operator.Held != nil && s.Operator.Held.Shown == c.ID || !c.Result.OneDocument {
		return false
	}
	if !c.Facts.Corrects() && (len(c.Lineage.Documents) == 1 || s.Facts.Revision == model.RevisionReplace) {
		return false // it may be the original that the message corrects, in an envelope that is only late
	}
	// A supplier may use one number for several documents. One that is live beside another outdates nothing.
	liveBeside := func(other Candidate) bool { return other.ID != c.ID && other.oneSupplier() && s.staysLive(other) }
	if slices.ContainsFunc(s.related, liveBeside) {
		return false
	}
	o := s.orderWith(&c)
	switch {
	case c.Facts.Revision == model.RevisionCancel && !s.cancels() && c.Result.OtherGoods:
		return false // it may cancel an earlier version, of which the message is the reissue
	case s.cancels() && c.Facts.Revision != model.RevisionCancel && !c.Result.OtherGoods:
		return false // it may cancel that very version, whose envelope is only late
	case c.Facts.Revision == model.RevisionReplace && !s.cancels() && len(c.Result.Changes) == 0 && c.Result.Verdict == identity.Suspect:
		return o.seemsOlder() // the partner has sent the message again as a replacement
	}
	return o.older()
}
