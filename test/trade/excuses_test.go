//go:build integration

package trade_test

import (
	"slices"
	"time"
)

// excuse returns the reason why no receiver could have avoided the consumer's wrong records of a document, or "". Each
// reason describes messages that a sender with another meaning would have sent too.
func (o *oracle) excuse(d *document) string {
	switch {
	case o.olderLooksNewest(o.latest(d)):
		return "an older correction looks newest"
	case o.routesShareNothing(d):
		return "two partners' copies share only their number"
	case o.linkIsUnderWay(d):
		return "the correction that links two others is under way"
	case o.looksLikeSecondFranchisee(d):
		return "a corrected party looks like another franchisee"
	}
	return ""
}

// olderLooksNewest reports whether the consumer has an older version that is marked as a correction, and that the receiver
// first saw in a later envelope than the last version, with nothing to show its age. A wrong clock is no excuse for dropping
// a version that was both sent and delivered last.
func (o *oracle) olderLooksNewest(last *version) bool {
	d, newest := last.document, o.first(last)
	return !last.cancelled && slices.ContainsFunc(d.versions[:last.n-1], func(v *version) bool {
		m := o.first(v)
		if m == nil || !o.has(v) || m.marked() == original {
			return false
		}
		arrivedLater := slices.Index(o.arrived[d], m) > slices.Index(o.arrived[d], newest)
		showsAge := m.statedDate().Before(newest.statedDate()) || o.isCitedBy(v, last)
		return m.looksLaterThan(newest) && !showsAge && (arrivedLater || m.sentAfter(newest))
	})
}

// isCitedBy reports whether the citations that have arrived lead from a later version back to v.
func (o *oracle) isCitedBy(v, later *version) bool {
	if later.cites == "" || o.first(later) == nil {
		return false
	}
	return later.cites == v.number() || later.document.supplier.citing != citesFirst && o.isCitedBy(v, later.document.versions[later.n-2])
}

// looksLaterThan reports whether the envelopes say, truthfully or not, that m was sent after other. A control reference
// says something only if the sender counts.
func (m *message) looksLaterThan(other *message) bool {
	a, b := m.sent, other.sent
	switch {
	case a == b:
		return m.index > other.index
	case a.channel != b.channel || a.format != b.format || a.format == bareUBL:
		return false
	case a.channel.references == "":
		return a.reference > b.reference && !a.stamped.Before(b.stamped)
	}
	return a.stamped.Truncate(time.Minute).After(b.stamped.Truncate(time.Minute))
}

// visiblyFollows reports whether m was sent after other, and the messages show that.
func (m *message) visiblyFollows(other *message) bool {
	if m.sent.format == bareUBL && other.sent.format == bareUBL {
		return m.sentAfter(other) && m.statedDate().After(other.statedDate())
	}
	return m.sentAfter(other) && m.looksLaterThan(other)
}

// routesShareNothing reports whether the first message from a second partner had nothing but its number in common with
// those before it, so that it looked like any other supplier's document.
func (o *oracle) routesShareNothing(d *document) bool {
	arrived := o.arrived[d]
	i := slices.IndexFunc(arrived, func(m *message) bool { return m.sent.channel != arrived[0].sent.channel })
	if i < 0 || arrived[i].marked() != original || !o.hasSurplus(d) {
		return false
	}
	return !slices.ContainsFunc(arrived[:i], arrived[i].isConnectedWith)
}

// hasSurplus reports whether the consumer has more records of a document than it should.
func (o *oracle) hasSurplus(d *document) bool {
	n := len(o.consumer.live[d])
	return n > 1 || n == 1 && o.latest(d).cancelled
}

// isConnectedWith reports whether two messages of a document share a value that other suppliers' documents do not.
func (m *message) isConnectedWith(other *message) bool {
	sameDay := m.statedDate().Truncate(day).Equal(other.statedDate().Truncate(day))
	return m.issuer().sharesValueWith(other.issuer()) || m.sharesOwnOrder(other) || m.sharesOwnItem(other) ||
		sameDay && m.total() == other.total()
}

func (m *message) sharesOwnOrder(other *message) bool {
	return m.document.hasOwnOrder() && m.order() == other.order() && !m.withoutParties && !other.withoutParties
}

func (m *message) sharesOwnItem(other *message) bool {
	item := m.statedLines()
	return len(item) > 0 && item[0].item != "" && item[0].item == other.statedLines()[0].item
}

// linkIsUnderWay reports whether a correction cites a version that has not arrived, and an earlier version has followed it
// without a common order. Until the missing version arrives, the earlier one is like any new document of the supplier.
func (o *oracle) linkIsUnderWay(d *document) bool {
	last := o.latest(d)
	if last.cites == "" || d.supplier.citing == citesFirst || !o.hasGap(d) || !o.hasSurplus(d) {
		return false
	}
	first, earlier := o.arrived[d][0], o.consumer.live[d]
	return slices.ContainsFunc(earlier, func(m *message) bool {
		return m.n < first.n && !o.isCitedBy(m.version, first.version) && !m.sharesOwnOrder(first)
	})
}

// looksLikeSecondFranchisee reports whether a hub has sent a common fee again, unmarked and redated, for a party that
// shares no value with the first and that it has named in other documents too.
func (o *oracle) looksLikeSecondFranchisee(d *document) bool {
	live := o.consumer.live[d]
	if len(live) != 2 || !d.supplier.channel.hub || d.supplier.goods != fixedFee {
		return false
	}
	a, b := live[0], live[1]
	unmarked := a.marked() == original && b.marked() == original
	return unmarked && o.knownParty[a] && o.knownParty[b] && !a.isConnectedWith(b)
}
