//go:build integration

package cli

import (
	"strings"
	"testing"
)

func TestEveryCommandHasHelp(t *testing.T) {
	t.Parallel()
	for _, leaf := range commandTree(t).Leaves(false) {
		r := edigw(t, "", nil, append(strings.Fields(leaf.FullPath())[1:], "--help")...)
		if r.code != exitOK || !strings.Contains(r.out, "Usage: edigw") || leaf.Help == "" || r.stderr != "" {
			t.Errorf("%s --help: exit %d, help %q\n%s%s", leaf.FullPath(), r.code, leaf.Help, r.out, r.stderr)
		}
		for _, group := range leaf.AllFlags(false) {
			for _, f := range group {
				if f.Help == "" {
					t.Errorf("%s: --%s says nothing", leaf.FullPath(), f.Name)
				}
			}
		}
	}
}
