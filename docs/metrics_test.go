package docs_test

import (
	"regexp"
	"strings"
	"testing"
)

var metric = regexp.MustCompile(`\bedigw_[a-z_]+`)

func TestMentionedMetricsExist(t *testing.T) {
	t.Parallel()
	reference := readFile(t, "docs/reference/metrics.md") + readFile(t, "docs/erp/reference/metrics.md")
	for _, p := range pages(t) {
		if !strings.HasPrefix(p.path, "docs/operations/") && !strings.HasPrefix(p.path, "docs/runbook/") {
			continue
		}
		for _, name := range metric.FindAllString(p.text, -1) {
			row := "\n| `" + name
			if !strings.HasSuffix(name, "_") { // otherwise it names a family, as in edigw_effects_*
				row += "`"
			}
			if !strings.Contains(reference, row) {
				t.Errorf("%s: unknown metric %s", p.path, name)
			}
		}
	}
}
