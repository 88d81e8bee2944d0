//go:build integration

package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// clone is the directory of a temporary clone of the repository.
type clone string

// newClone returns a clone without tags. Its only files are the current deploy/tags and the changelog.
func newClone(t *testing.T) clone {
	t.Helper()
	dir := t.TempDir()
	gitOutput(t, "clone", "--quiet", "--shared", "--no-checkout", "--no-tags", ".", dir)
	c := clone(dir)
	c.write(t, "deploy/tags", readFile(t, "deploy/tags"))
	c.write(t, "docs/changelog.md", readFile(t, "docs/changelog.md"))
	return c
}

func (c clone) write(t *testing.T, name, text string) {
	t.Helper()
	file := filepath.Join(string(c), name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// try runs a shell command in the clone. It passes on neither the user's git settings nor the GIT_DIR of a hook.
func (c clone) try(t *testing.T, command string) (string, error) {
	cmd := exec.CommandContext(t.Context(), "bash", "-c", command)
	cmd.Dir = string(c)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1",
		"GIT_COMMITTER_NAME=Test", "GIT_COMMITTER_EMAIL=test@edigw.example"}
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (c clone) run(t *testing.T, command string) string {
	t.Helper()
	out, err := c.try(t, command)
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return out
}

const (
	createTags = "bash deploy/tags"
	listTags   = "git show-ref --tags || true"
)

func TestEveryReleaseGetsItsTagOnce(t *testing.T) {
	t.Parallel()
	c := newClone(t)
	c.run(t, createTags)
	for _, r := range releases(t) {
		// Without --tags, git describe finds only annotated tags.
		if got, want := c.run(t, "git describe --exact-match "+r.commit), "v"+r.number+".0"; got != want {
			t.Errorf("commit %s has the tag %s, want %s", r.commit, got, want)
		}
	}
	before := c.run(t, listTags)
	if out := c.run(t, createTags); out != "" || c.run(t, listTags) != before {
		t.Errorf("a second run changed the tags:\n%s", out)
	}
}

func TestNoTagIsCreatedIfOneWouldBeWrong(t *testing.T) {
	t.Parallel()
	first := releases(t)[0] // the last row, so that the script has passed all others
	for name, spoil := range map[string]string{
		"a tag is at another commit": "git tag v" + first.number + ".0 HEAD",
		"a commit is missing":        "sed -i s/" + first.commit + "/000000000000/ docs/changelog.md",
		"the table is missing":       "echo >docs/changelog.md",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClone(t)
			c.run(t, spoil)
			before := c.run(t, listTags)
			if out, err := c.try(t, createTags); err == nil {
				t.Errorf("the script succeeded:\n%s", out)
			}
			if after := c.run(t, listTags); after != before {
				t.Errorf("the tags changed from %q to %q", before, after)
			}
		})
	}
}
