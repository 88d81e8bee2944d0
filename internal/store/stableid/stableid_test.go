package stableid

import (
	"bytes"
	"testing"

	"github.com/google/uuid"
)

func TestFactsDoNotRunTogether(t *testing.T) {
	if a, b := New("ab", "c"), New("a", "bc"); a == b || !Is(a) || a.Variant() != uuid.RFC4122 {
		t.Errorf("got %s and %s, want two UUIDs of version 8", a, b)
	}
}

func TestASetIsIdentifiedByAllItsMembers(t *testing.T) {
	a, b, c := New("a"), New("b"), New("c")
	of := func(members ...uuid.UUID) uuid.UUID { return OfSet(members) }
	if of(a) != a || of(a, b, c) != of(c, a, b) {
		t.Error("a set of one must have its member's ID, and the order must not count")
	}
	seen := map[uuid.UUID]bool{}
	for _, set := range [][]uuid.UUID{{a}, {b}, {c}, {a, b}, {a, c}, {b, c}, {a, b, c}} {
		id := OfSet(set)
		first, last := Range(id)
		inRange := 0
		for _, m := range set {
			if bytes.Compare(first[:], m[:]) <= 0 && bytes.Compare(m[:], last[:]) <= 0 {
				inRange++
			}
		}
		if seen[id] || inRange != 1 {
			t.Errorf("%v: the ID %s is taken, or leads to %d members", set, id, inRange)
		}
		seen[id] = true
	}
}
