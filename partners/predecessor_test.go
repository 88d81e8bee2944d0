package partners_test

import (
	"slices"
	"strings"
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
	check := func() {
		t.Helper()
		d := load(t, s)
		for id, want := range map[string][]string{"new": {"old"}, "old": nil, "other": nil, "sister": nil} {
			if p := d.Partner(id); !slices.Equal(p.Predecessors, want) {
				t.Errorf("predecessors of %s: %v, want %v", id, p.Predecessors, want)
			}
		}
	}
	in := func(organisation, partner string) string {
		return strings.Replace(partner, "north", organisation, 1) + "---\n{kind: Organisation, id: " + organisation + "}\n"
	}
	apply(t, s, in("west", with("sister", "{qualifier: ZZ, id: X}")))
	check()
	apply(t, s, in("south", with("new", "{qualifier: ZZ, id: X}, {qualifier: ZZ, id: Y}"))) // its history moves with it
	check()
}
