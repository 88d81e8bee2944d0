package docs_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/platform/version"
	"github.com/edigw/edigw/internal/testkit"
)

// release is a row of the changelog's table.
type release struct{ number, commit, schema string }

var releaseRow = regexp.MustCompile("(?m)^\\| \\[([0-9.]+)\\]\\(#\\d+\\) \\| `([0-9a-f]{7,})` \\| (\\d+) \\|$")

// releases returns the rows of the changelog's table, oldest first.
func releases(t *testing.T) (list []release) {
	t.Helper()
	for _, m := range slices.Backward(releaseRow.FindAllStringSubmatch(readFile(t, "docs/changelog.md"), -1)) {
		list = append(list, release{number: m[1], commit: m[2], schema: m[3]})
	}
	if len(list) != len(testkit.Releases) {
		t.Fatalf("docs/changelog.md lists %d releases, and testkit.Releases %d", len(list), len(testkit.Releases))
	}
	return list
}

func TestChangelogListsTheTestedReleases(t *testing.T) {
	t.Parallel()
	for i, r := range releases(t) {
		if want := testkit.Releases[i]; !strings.HasPrefix(want, r.commit) {
			t.Errorf("release %s has commit %s, but testkit.Releases has %s", r.number, r.commit, want)
		}
	}
}

func TestChangelogBeginsWithTheProgramsVersion(t *testing.T) {
	t.Parallel()
	want := version.Number
	if next, unreleased := strings.CutSuffix(version.Number, "-dev"); unreleased {
		want = next + " (unreleased)"
	}
	_, sections, _ := strings.Cut(readFile(t, "docs/changelog.md"), "\n## ")
	if got, _, _ := strings.Cut(sections, "\n"); got != want {
		t.Errorf("the first section of docs/changelog.md is %q, want %q", got, want)
	}
}

func TestHelmChartHasTheProgramsVersion(t *testing.T) {
	t.Parallel()
	// Helm requires three parts in the chart's own version.
	semVer := regexp.MustCompile(`^\d+\.\d+`).ReplaceAllString(version.Number, "${0}.0")
	want := "\nversion: " + semVer + "\nappVersion: \"" + version.Number + "\"\n"
	if !strings.Contains(readFile(t, "deploy/helm/edigw/Chart.yaml"), want) {
		t.Errorf("deploy/helm/edigw/Chart.yaml lacks%s", want)
	}
}
