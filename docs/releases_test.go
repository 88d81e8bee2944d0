//go:build integration

package docs_test

import (
	"os/exec"
	"regexp"
	"slices"
	"testing"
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

// Installed alert rules link to the current runbooks, which therefore keep the headings of the last two releases.
func TestRunbookLinksOfReleasedRulesResolve(t *testing.T) {
	t.Parallel()
	runbookLink := regexp.MustCompile(`runbook_url: \S+/(docs/runbook/\w+\.md)#(\S+)`)
	all := releases(t)
	for _, r := range all[len(all)-2:] {
		rules := gitOutput(t, "show", r.commit+":deploy/prometheus/edigw.rules.yaml")
		links := runbookLink.FindAllStringSubmatch(rules, -1)
		if len(links) == 0 {
			t.Errorf("the rules of release %s link to no runbook", r.number)
		}
		for _, m := range links {
			if !slices.Contains(readPage(t, m[1]).anchors(), m[2]) {
				t.Errorf("release %s: no heading #%s in %s", r.number, m[2], m[1])
			}
		}
	}
}
