package partners_test

import (
	"slices"
	"testing"
)

func TestPredecessorsFollowAMovedIdentifier(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	with := func(id, identifiers string) string {
		return "---\nkind: Partner\nid: " + id + "\norganisation: north\nidentifiers: [" + identifiers + "]\n"
	}
	apply(t, s, north+with("old", "{qualifier: ZZ, id: X}, {qualifier: ZZ, id: Y}")+with("other", "{qualifier: '14', id: X}"))
	apply(t, s, with("old", "{qualifier: ZZ, id: Z}")+with("new", "{qualifier: ZZ, id: X}, {qualifier: ZZ, id: Y}"))
	d := load(t, s)
	for id, want := range map[string][]string{"new": {"old"}, "old": nil, "other": nil} {
		if p := d.Partner(id); !slices.Equal(p.Predecessors, want) {
			t.Errorf("predecessors of %s: %v, want %v", id, p.Predecessors, want)
		}
	}
}
