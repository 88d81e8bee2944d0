package docs_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestReadmeQuotesTheMeasuredThroughput(t *testing.T) {
	t.Parallel()
	row := regexp.MustCompile(`(?m)^\| New invoices, 32 clients \| ([0-9,]+) \|.*\| ([0-9.]+) \|$`)
	measured := row.FindStringSubmatch(readFile(t, "docs/performance.md"))
	if measured == nil {
		t.Fatal("docs/performance.md has no rate for 32 clients")
	}
	pipeline := regexp.MustCompile(`(?m)^\| Instant ERP, 20 partners \| ([0-9,]+) \|`).FindStringSubmatch(readFile(t, "docs/erp/performance.md"))
	if pipeline == nil {
		t.Fatal("docs/erp/performance.md has no rate into the ERP")
	}
	readme := strings.Fields(readFile(t, "README.md"))
	for _, figure := range append(measured[1:], pipeline[1]) {
		if !slices.Contains(readme, figure) {
			t.Errorf("README.md does not quote %s from docs/performance.md", figure)
		}
	}
}

func TestReadmeIsShort(t *testing.T) {
	t.Parallel()
	if words := len(strings.Fields(readFile(t, "README.md"))); words >= 1000 {
		t.Errorf("README.md has %d words, want fewer than 1,000", words)
	}
}
