package docs_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestReadmeQuotesTheMeasuredThroughput(t *testing.T) {
	t.Parallel()
	measurements := readFile(t, "docs/performance.md")
	_, section, _ := strings.Cut(readFile(t, "README.md"), "\n## Performance\n")
	section, _, _ = strings.Cut(section, "\n## ")
	quoted := strings.Fields(section)
	for name, row := range map[string]string{
		"HTTP rate":      `\| New invoices, 32 clients \| ([0-9,]+) \|`,
		"AS2 rate":       `\| AS2, 6 KB \| ([0-9,]+) \|`,
		"ratio for 6 KB": `\| AS2, 6 KB \|.*\n\| \| \| OpenAS2 \| ([0-9.]+) \|`,
		"ratio for 1 MB": `\| AS2, 1 MB \|.*\n\| \| \| OpenAS2 \| ([0-9.]+) \|`,
	} {
		measured := regexp.MustCompile(row).FindStringSubmatch(measurements)
		if measured == nil {
			t.Errorf("docs/performance.md has no %s", name)
		} else if !slices.Contains(quoted, measured[1]) {
			t.Errorf("README.md does not quote the %s, which is %s in docs/performance.md", name, measured[1])
		}
	}
}

func TestReadmeIsShort(t *testing.T) {
	t.Parallel()
	if words := len(strings.Fields(readFile(t, "README.md"))); words >= 1000 {
		t.Errorf("README.md has %d words, want fewer than 1,000", words)
	}
}
