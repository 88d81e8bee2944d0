// Package manual maintains the generated blocks in the pages of the manual. A block has this form:
//
//	<!-- generated: NAME -->
//	…
//	<!-- end generated -->
package manual

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Block matches a generated block. Its groups are the name and the content.
var Block = regexp.MustCompile(`(?s)<!-- generated: ([a-z0-9-]+) -->\n(.*?)<!-- end generated -->`)

// Generate fails the test unless the page has exactly these blocks, which are keyed by name. With update, it rewrites
// their content instead of comparing it.
func Generate(t testing.TB, path string, update bool, blocks map[string]string) {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	count := map[string]int{}
	want := Block.ReplaceAllStringFunc(string(page), func(block string) string {
		name := Block.FindStringSubmatch(block)[1]
		if blocks[name] == "" {
			t.Fatalf("%s: nothing generates the block %q", path, name)
		}
		count[name]++
		return "<!-- generated: " + name + " -->\n\n" + strings.TrimSpace(blocks[name]) + "\n\n<!-- end generated -->"
	})
	for name := range blocks {
		if count[name] != 1 {
			t.Fatalf("%s has %d generated blocks named %q, want 1", path, count[name], name)
		}
	}
	if update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if diff := cmp.Diff(string(page), want); diff != "" {
		t.Errorf("%s is out of date; run `make generate` (-page +generated):\n%s", path, diff)
	}
}
