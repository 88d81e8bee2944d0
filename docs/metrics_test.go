//go:build integration

package docs_test

import (
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/pgtest"
)

var (
	metricRow = regexp.MustCompile("(?m)^\\| `(edigw_[a-z_]+)` \\| ([a-z]+) \\|([^|]*)\\|")
	typeLine  = regexp.MustCompile(`(?m)^# TYPE (edigw_[a-z_]+) ([a-z]+)$`)
	labelName = regexp.MustCompile(`([a-z_]+)="`)
	metric    = regexp.MustCompile(`\bedigw_[a-z_]+`)
)

// TestMetricsAreDocumented compares the reference with a gateway that has accepted and rejected deliveries.
func TestMetricsAreDocumented(t *testing.T) {
	t.Parallel()
	documented := map[string]string{}
	for _, m := range metricRow.FindAllStringSubmatch(readPage(t, "docs/reference/metrics.md").text, -1) {
		labels := strings.FieldsFunc(m[3], func(r rune) bool { return strings.ContainsRune("` ,", r) })
		slices.Sort(labels)
		documented[m[1]] = m[2] + " " + strings.Join(labels, " ")
	}

	s := newSandbox(t, pgtest.URL(t), true)
	tutorial := readPage(t, "docs/getting-started.md")
	tutorial.blocks = slices.DeleteFunc(tutorial.blocks, func(b *block) bool { return b.has("standalone") })
	s.run(tutorial)
	response, err := http.Get("http://127.0.0.1:" + s.port("8081") + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	if err := response.Body.Close(); err != nil {
		t.Fatal(err)
	}
	s.stopJobs()

	exported := map[string]string{}
	for _, m := range typeLine.FindAllStringSubmatch(string(b), -1) {
		labels := map[string]bool{}
		for _, series := range regexp.MustCompile(`(?m)^`+m[1]+`(?:_bucket)?\{(.*)\}`).FindAllStringSubmatch(string(b), -1) {
			for _, l := range labelName.FindAllStringSubmatch(series[1], -1) {
				labels[l[1]] = true
			}
		}
		delete(labels, "le")
		exported[m[1]] = m[2] + " " + strings.Join(slices.Sorted(maps.Keys(labels)), " ")
	}
	// The tutorial creates no certificate, key or traffic baseline, so these series are absent.
	exported["edigw_certificate_expiry_timestamp_seconds"] = "gauge partner purpose"
	exported["edigw_partner_expected_by_timestamp_seconds"] = "gauge partner"
	exported["edigw_key_expiry_timestamp_seconds"] = "gauge organisation purpose"
	// None of its data is set aside or overdue.
	exported["edigw_projection_set_aside"] = "gauge partner projection"
	exported["edigw_retention_overdue_items"] = "gauge kind reason"
	exported["edigw_retention_overdue_oldest_timestamp_seconds"] = "gauge kind reason"
	// It has no ERP destination or source either.
	exported["edigw_erp_destination_paused"] = "gauge destination"
	exported["edigw_erp_books_failing"] = "gauge destination"
	exported["edigw_erp_register_failing"] = "gauge destination"
	for _, name := range []string{"lag", "failing", "paused", "last_gap_timestamp_seconds", "unresolved_mail"} {
		exported["edigw_source_"+name] = "gauge source"
	}
	exported["edigw_source_records_total"] = "counter result source"
	exported["edigw_source_dead_letters_total"] = "counter reason source"
	exported["edigw_source_errors_total"] = "counter source"
	if diff := cmp.Diff(exported, documented); diff != "" {
		t.Errorf("metrics (-) and docs/reference/metrics.md (+):\n%s", diff)
	}

	for _, p := range pages(t) {
		if !strings.HasPrefix(p.path, "docs/operations/") && !strings.HasPrefix(p.path, "docs/runbook/") {
			continue
		}
		for _, name := range metric.FindAllString(p.text, -1) {
			// A name that ends in an underscore stands for a family, as in edigw_effects_*.
			family := func(m string) bool { return strings.HasSuffix(name, "_") && strings.HasPrefix(m, name) }
			if _, ok := exported[name]; !ok && !slices.ContainsFunc(slices.Collect(maps.Keys(exported)), family) {
				t.Errorf("%s: unknown metric %s", p.path, name)
			}
		}
	}
}
