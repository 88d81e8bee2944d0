//go:build integration

package docs_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// gitOutput runs git in the repository, whose history must include every release.
func gitOutput(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "git", args...)
	cmd.Dir = root
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s\nin a shallow clone, run `git fetch --unshallow`", cmd, err, out)
	}
	return string(out)
}

func TestChangelogGivesTheSchemaOfEachRelease(t *testing.T) {
	t.Parallel()
	migration := regexp.MustCompile(`(?m)^migrations/0*(\d+)_\w+\.sql$`)
	for _, r := range releases(t) {
		files := migration.FindAllStringSubmatch(gitOutput(t, "ls-tree", "--name-only", r.commit, "migrations/"), -1)
		if len(files) == 0 {
			t.Fatalf("release %s has no migrations", r.number)
		}
		if last := files[len(files)-1]; last[1] != r.schema {
			t.Errorf("release %s has schema %s, but its last migration is %s", r.number, r.schema, last[0])
		}
	}
}

// Installed copies of released rules link to a file that is named after the alert. No other alert needs such a file.
func TestRunbookStubsAreThoseThatReleasedRulesLinkTo(t *testing.T) {
	t.Parallel()
	stubLink := regexp.MustCompile(`runbook_url: \S+/docs/runbook/(Edigw\w+\.md)`)
	var linked []string
	for _, r := range releases(t) {
		rules := gitOutput(t, "show", r.commit+":deploy/prometheus/edigw.rules.yaml")
		for _, m := range stubLink.FindAllStringSubmatch(rules, -1) {
			linked = append(linked, m[1])
		}
	}
	slices.Sort(linked)

	paths, err := filepath.Glob(filepath.Join(root, "docs/runbook/Edigw*.md"))
	if err != nil {
		t.Fatal(err)
	}
	var stubs []string
	for _, path := range paths {
		stubs = append(stubs, filepath.Base(path))
	}
	if diff := cmp.Diff(slices.Compact(linked), stubs); diff != "" {
		t.Errorf("links of released rules (-) and files in docs/runbook (+):\n%s", diff)
	}
}
