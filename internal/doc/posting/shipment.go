package posting

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/shipment"
)

// This file has the conditions of the rules for despatch advices, which are also linked by their shipment.

// staysLive reports whether a candidate is live, and is not from a payload that the operator replaces.
func (s *situation) staysLive(c Candidate) bool { return c.Live() && !s.Operator.supersedes(c.ID) }

// relates reports whether a candidate can be the message's match. The packages of a void advice may be announced again.
func (s *situation) relates(c Candidate) bool {
	switch {
	case s.namedAsOriginal(c):
		return true
	case c.Result.ByShipment:
		return s.staysLive(c) && !s.allowsRepeatOf(c)
	case c.Result.ByLikeness:
		return s.mayBeUnnamedVersion(c)
	}
	return c.Result.Verdict != identity.Different && !s.cancelsForOther(c)
}

// allowsRepeatOf reports whether the partner's known_document setting lets the message repeat the goods of c under
// another number. An operator can still replace the advice for which the message was held.
func (s *situation) allowsRepeatOf(c Candidate) bool {
	if o := s.Operator; o != nil && o.Held != nil && o.Held.Shown == c.ID {
		return false
	}
	return s.PostKnown && c.Partner == s.Partner && c.Result.ByShipment && c.Result.Verdict == identity.Suspect && c.Live()
}

// noteAllowedRepeat names the repeated advice. A repeated SSCC has a finding of its own.
func (s *situation) noteAllowedRepeat(d *Decision) {
	c := first(s.Candidates, s.allowsRepeatOf)
	d.Original = c.ref()
	if !shipment.Has(shipment.Shared(c.Facts.Shipment, s.Facts.Shipment), shipment.SSCC) {
		d.Note = NoteShipmentRepeated
	}
}

// secondShipment returns a live advice, other than the best match, whose goods the message must not repeat.
func (s *situation) secondShipment() *Candidate { return first(s.related, s.isSecondShipment) }

func (s *situation) isSecondShipment(c Candidate) bool {
	if s.with == nil || s.cancels() {
		return false
	}
	return c.ID != s.with.ID && c.Result.SharesGoods && s.staysLive(c) && !(s.PostKnown && c.Partner == s.Partner)
}

// describeSecondShipment warns the operator that replacing the best match leaves some goods announced twice.
func (s *situation) describeSecondShipment(d *Decision) {
	c := s.secondShipment()
	if c == nil {
		return
	}
	d.Review.addReason("second-shipment", fmt.Sprintf("Despatch advice %s also announces some of these goods, and stays "+
		"live whatever the decision.", compare.Clean(c.Facts.Number)))
	if c.Partner != s.Partner {
		d.Note = NoteInReview
		d.Review.Confidential = true
	}
}

// unseenShipment returns a live advice that was posted while the message was held, and has some of its packages. Other
// goods on a pallet that was known at the time do not count: the operator may accept several advices for a mixed pallet.
func (s *situation) unseenShipment() *Candidate {
	if s.cancels() {
		return nil
	}
	held := s.Operator.Held
	unknown := func(key shipment.Key) bool {
		return !slices.ContainsFunc(s.related, func(c Candidate) bool {
			_, found := slices.BinarySearch(c.Facts.Shipment, key)
			return found && held.follows(c)
		})
	}
	return first(s.related, func(c Candidate) bool {
		if !c.Result.SharesGoods || !c.Live() || c.Uncommitted || held.follows(c) || c.ID == held.Shown ||
			s.Operator.Replace && s.Operator.shows(c) {
			return false
		}
		return slices.ContainsFunc(shipment.Shared(c.Facts.Shipment, s.Facts.Shipment), func(key shipment.Key) bool {
			return key.IsPackage() && (!c.Result.OtherGoods || unknown(key))
		})
	})
}

// releasedCopy returns an advice for the same goods that the same decision has just posted. The review compares neither
// with the other.
func (s *situation) releasedCopy() *Candidate {
	return first(s.related, func(c Candidate) bool {
		replaced := s.Operator.Replace && s.with != nil && s.with.ID == c.ID
		return c.Uncommitted && c.Live() && !replaced && !s.cancels() && (c.Result.SameLoad || s.repeatsPackageOf(c))
	})
}

// unreplacedShipment returns an advice that has goods of the message, and would stay live after replace. A delivery note
// or load does not count if the replaced advice has it too, because the two were then accepted as a split delivery. Nor does
// it count for an advice that may be from another supplier, which the sender could not cancel.
func (s *situation) unreplacedShipment() *Candidate {
	if !s.Operator.Replace {
		return nil
	}
	added := func(key shipment.Key) bool {
		_, found := slices.BinarySearch(s.with.Facts.Shipment, key)
		return !key.IsPackage() && !found
	}
	repeatsNote := func(c Candidate) bool {
		return c.oneSupplier() && slices.ContainsFunc(shipment.Shared(c.Facts.Shipment, s.Facts.Shipment), added)
	}
	return first(s.related, func(c Candidate) bool {
		return s.isSecondShipment(c) && (s.repeatsPackageOf(c) || repeatsNote(c))
	})
}

// repeatsPackageOf reports whether the message repeats a package of c. Other goods do not count on a mixed pallet, which
// is one that the advice in the review has too.
func (s *situation) repeatsPackageOf(c Candidate) bool {
	if !c.Result.SharesGoods {
		return false
	}
	var mixed []shipment.Key
	if shown := s.candidate(s.Operator.Held.Shown); shown != nil && c.Result.OtherGoods {
		mixed = shown.Facts.Shipment
	}
	return slices.ContainsFunc(shipment.Shared(c.Facts.Shipment, s.Facts.Shipment), func(key shipment.Key) bool {
		_, found := slices.BinarySearch(mixed, key)
		return key.IsPackage() && !found
	})
}

// furtherPage reports whether the message continues every related advice. Earlier rules hold a suspect that has none.
func (s *situation) furtherPage() bool {
	return s.kind == matchSuspect && !slices.ContainsFunc(s.related, func(c Candidate) bool { return !c.Result.Continues })
}
