package posting

import (
	"cmp"
	"math/big"
	"strings"
)

// A control reference orders interchanges only if it comes from a counter. Others are random, come from several ranges, or are
// the time of day. The partner's earlier interchanges show which kind it uses.

// References says when a partner's settings let a lower control reference show that an interchange is older.
type References uint8

// The scopes of a counter.
const (
	CountAlways References = iota
	CountDaily
	CountNever
)

// Counting says what a partner's earlier interchanges show about its control references.
type Counting uint8

// The results of CountingOf.
const (
	CountingUnknown Counting = iota // too few interchanges
	CountsUp
	Unordered
)

// CountingOf compares the order of the references with that of the times, given the stamps of a sender's interchanges. A few
// pairs may disagree, because a clock can be wrong.
func CountingOf(stamps []string) Counting {
	const minPairs, minInversions = 15, 2
	list := make([]stamp, len(stamps))
	for i, text := range stamps {
		list[i] = parseStamp(text)
	}
	pairs, inversions := 0, 0
	for i, a := range list {
		for _, b := range list[:i] {
			references, _ := compareReferences(a.reference, b.reference)
			agreement := references * cmp.Compare(a.time, b.time)
			if agreement != 0 {
				pairs++
			}
			if agreement < 0 {
				inversions++
			}
		}
	}
	switch {
	case inversions >= minInversions && 6*inversions > pairs:
		return Unordered
	case pairs >= minPairs && 20*inversions <= pairs:
		return CountsUp
	}
	return CountingUnknown
}

// counterOrder compares two control references as far as they count. lower is set instead if the message has the lower
// number, and the history cannot tell whether that matters. Even unordered references may count within a range, so a lower
// neighbour still casts doubt on the clock.
func (m *Message) counterOrder(own, other stamp) (order int, lower bool) {
	order, neighbours := compareReferences(own.reference, other.reference)
	switch {
	case m.mayRestart(own, other) && order < 0:
		return 0, false
	case m.Counting == CountsUp, neighbours && m.Counting == CountingUnknown:
		return order, false
	case neighbours && own.closeTo(other):
		return min(order, 0), false
	}
	return 0, order < 0 && m.Counting == CountingUnknown
}

// mayRestart reports whether the partner's settings allow its counter to restart between two interchanges.
func (m *Message) mayRestart(own, other stamp) bool {
	return m.References == CountNever || m.References == CountDaily && own.day() != other.day()
}

// maxNeighbourGap is a difference that random references rarely stay within.
const maxNeighbourGap = 1000

// compareReferences compares two control references that differ only in a final number. Others, such as UUIDs, have no order.
func compareReferences(a, b string) (order int, neighbours bool) {
	const digits = "0123456789"
	prefix := strings.TrimRight(a, digits)
	if prefix != strings.TrimRight(b, digits) {
		return 0, false
	}
	x, isNumberA := new(big.Int).SetString(a[len(prefix):], 10)
	y, isNumberB := new(big.Int).SetString(b[len(prefix):], 10)
	if !isNumberA || !isNumberB {
		return 0, false
	}
	gap := x.Sub(x, y)
	return gap.Sign(), gap.CmpAbs(big.NewInt(maxNeighbourGap)) <= 0
}
