package chain

import (
	"cmp"
	"math"
	"slices"
)

// span is a closed range of prices for one base unit.
type span struct{ low, high float64 }

var anyPrice = span{math.Inf(-1), math.Inf(1)}

func (s span) overlaps(other span) bool { return s.low <= other.high && other.low <= s.high }

// priceTree finds the groups whose span overlaps a given one, in the order of their positions. It is a binary tree over
// spans that are sorted by their lower end, and the children of node i are 2i and 2i+1.
type priceTree []priceNode

type priceNode struct {
	span              // covers the leaves below
	first *priceGroup // the one among them with the lowest position, or nil
}

func newPriceTree(leaves []priceNode) priceTree {
	slices.SortFunc(leaves, func(a, b priceNode) int { return cmp.Compare(a.low, b.low) })
	width := 1
	for width < len(leaves) {
		width *= 2
	}
	t := make(priceTree, 2*width)
	copy(t[width:], leaves)
	for i := width - 1; i > 0; i-- {
		t.join(i)
	}
	return t
}

func (t priceTree) leaves() []priceNode { return t[len(t)/2:] }

// join computes a node from its children.
func (t priceTree) join(i int) {
	switch a, b := t[2*i], t[2*i+1]; {
	case a.first == nil:
		t[i] = b
	case b.first == nil:
		t[i] = a
	default:
		t[i] = priceNode{span{min(a.low, b.low), max(a.high, b.high)}, a.first}
		if b.first.precedes(a.first) {
			t[i].first = b.first
		}
	}
}

// search returns the first group below node i that overlaps wanted, precedes best and is accepted, or else best. It drops
// the removed groups that it meets.
func (t priceTree) search(i int, wanted span, best *priceGroup, accept func(*priceGroup) bool) *priceGroup {
	switch g := t[i].first; {
	case g == nil || !g.precedes(best) || !t[i].overlaps(wanted):
	case 2*i < len(t):
		near, far := 2*i, 2*i+1
		if t[far].first == g {
			near, far = far, near
		}
		best = t.search(far, wanted, t.search(near, wanted, best, accept), accept)
		t.join(i)
	case g.removed:
		t[i].first = nil
	case accept(g):
		return g
	}
	return best
}
