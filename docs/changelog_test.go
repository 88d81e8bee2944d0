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

// sourceVersion returns the manual's name for the version of this source, such as "0.10 (unreleased)".
func sourceVersion() string {
	if next, unreleased := strings.CutSuffix(version.Number, "-dev"); unreleased {
		return next + " (unreleased)"
	}
	return version.Number
}

func TestChangelogBeginsWithTheProgramsVersion(t *testing.T) {
	t.Parallel()
	want := sourceVersion()
	_, sections, _ := strings.Cut(readFile(t, "docs/changelog.md"), "\n## ")
	if got, _, _ := strings.Cut(sections, "\n"); got != want {
		t.Errorf("the first section of docs/changelog.md is %q, want %q", got, want)
	}
}

func TestEveryReleaseBeginsWithItsSteps(t *testing.T) {
	t.Parallel()
	timeOfSteps := regexp.MustCompile(`^#### ((Before|During|After) the upgrade|Before a rollback)`)
	whomItConcerns := regexp.MustCompile(`^- \*\*(If |Everyone:)`)
	sections := strings.Split(readFile(t, "docs/changelog.md"), "\n## ")
	for _, section := range sections[1 : len(sections)-1] { // the first release has no steps
		number, text, _ := strings.Cut(section, "\n\n")
		if !strings.HasPrefix(text, "### Upgrade from ") {
			t.Errorf("release %s does not begin with its upgrade", number)
		}
		steps, _, _ := strings.Cut(text, "\n### ")
		for line := range strings.Lines(steps) {
			if strings.HasPrefix(line, "#### ") && !timeOfSteps.MatchString(line) {
				t.Errorf("release %s: this heading does not say when to take its steps: %s", number, line)
			}
			if strings.HasPrefix(line, "- ") && !whomItConcerns.MatchString(line) {
				t.Errorf("release %s: this step does not begin with whom it concerns: %s", number, line)
			}
		}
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
