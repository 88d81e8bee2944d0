//go:build integration

package deploy_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/edigw/edigw/internal/testkit"
)

const (
	rulesFile = "deploy/prometheus/edigw.rules.yaml"
	testsFile = "deploy/prometheus/edigw.test.yaml"
	pages     = "docs/runbook"
)

// rule is one alert or recording rule, as Prometheus reads it.
type rule struct {
	Alert       string            `yaml:"alert,omitempty"`
	Record      string            `yaml:"record,omitempty"`
	Expr        string            `yaml:"expr"`
	For         string            `yaml:"for,omitempty"`
	Labels      map[string]string `yaml:"labels,omitempty"`
	Annotations map[string]string `yaml:"annotations,omitempty"`
}

type ruleGroup struct {
	Name  string `yaml:"name"`
	Rules []rule `yaml:"rules"`
}

func ruleGroups(t *testing.T) []ruleGroup {
	t.Helper()
	var file struct {
		Groups []ruleGroup `yaml:"groups"`
	}
	if err := yaml.UnmarshalWithOptions([]byte(readFile(t, rulesFile)), &file, yaml.Strict()); err != nil {
		t.Fatal(err)
	}
	return file.Groups
}

func rules(t *testing.T) (list []rule) {
	t.Helper()
	for _, g := range ruleGroups(t) {
		list = append(list, g.Rules...)
	}
	if len(list) == 0 {
		t.Fatal("there are no rules")
	}
	return list
}

func alerts(t *testing.T) []rule {
	t.Helper()
	return slices.DeleteFunc(rules(t), func(r rule) bool { return r.Alert == "" })
}

// writeJSON writes an input file for promtool, and returns its path.
func writeJSON(t *testing.T, name string, content any) string {
	t.Helper()
	text, err := yaml.MarshalWithOptions(content, yaml.JSON())
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), name)
	testkit.WriteFile(t, path, text)
	return path
}

func TestRules(t *testing.T) {
	promtool := testkit.Tool(t, "prometheus", "prometheus/promtool")
	for _, args := range [][]string{{"check", "rules", "edigw.rules.yaml"}, append([]string{"test", "rules"}, testsByGroup(t)...)} {
		t.Run("promtool "+strings.Join(args[:2], " "), func(t *testing.T) {
			t.Parallel()
			c := exec.CommandContext(t.Context(), promtool, args...)
			c.Dir = "prometheus"
			if out, err := c.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

// testsByGroup splits the rule tests into one file per rule group and returns the paths. At each step of a test,
// promtool evaluates every rule that the test's file loads, so the unsplit file takes three times as long.
func testsByGroup(t *testing.T) (paths []string) {
	t.Helper()
	var file map[string]any
	if err := yaml.Unmarshal([]byte(readFile(t, testsFile)), &file); err != nil {
		t.Fatal(err)
	}
	remaining := file["tests"].([]any)
	for _, group := range ruleGroups(t) {
		var tests, others []any
		for _, test := range remaining {
			outside := slices.ContainsFunc(test.(map[string]any)["alert_rule_test"].([]any), func(check any) bool {
				return !slices.ContainsFunc(group.Rules, func(r rule) bool { return r.Alert == check.(map[string]any)["alertname"] })
			})
			if outside {
				others = append(others, test)
			} else {
				tests = append(tests, test)
			}
		}
		file["rule_files"] = []string{writeJSON(t, group.Name+".rules.yaml", map[string]any{"groups": []ruleGroup{group}})}
		file["tests"], remaining = tests, others
		paths = append(paths, writeJSON(t, group.Name+".test.yaml", file))
	}
	if len(remaining) > 0 {
		t.Fatalf("each test must check existing alerts of one rule group; these do not: %v", remaining)
	}
	return paths
}

// TestEveryAlertIsTested requires, for each alert, a rule test in which it fires and one in which it does not.
func TestEveryAlertIsTested(t *testing.T) {
	var file struct {
		Tests []struct {
			Series []any `yaml:"input_series"`
			Alerts []struct {
				Name string `yaml:"alertname"`
				Exp  []any  `yaml:"exp_alerts"`
			} `yaml:"alert_rule_test"`
		} `yaml:"tests"`
	}
	if err := yaml.Unmarshal([]byte(readFile(t, testsFile)), &file); err != nil {
		t.Fatal(err)
	}
	fires, quiet := map[string]bool{}, map[string]bool{}
	for _, group := range file.Tests {
		for _, a := range group.Alerts {
			switch {
			case len(a.Exp) > 0:
				fires[a.Name] = true
			case len(group.Series) > 0:
				quiet[a.Name] = true
			}
		}
	}
	for _, r := range alerts(t) {
		if !fires[r.Alert] {
			t.Errorf("%s has no series that fires it in %s", r.Alert, testsFile)
		}
		if !quiet[r.Alert] {
			t.Errorf("%s has no series that does not fire it in %s", r.Alert, testsFile)
		}
	}
}

var (
	metricName = regexp.MustCompile(`\b(?:edigw|process|go)_[a-z_]+`)
	severities = []string{"critical", "warning", "info"}
)

// known reports whether a metric is in the reference or is a standard Go metric.
func known(reference, name string) bool {
	for _, suffix := range []string{"", "_bucket", "_count", "_sum"} {
		if short, ok := strings.CutSuffix(name, suffix); ok && strings.Contains(reference, "`"+short+"`") {
			return true
		}
	}
	return slices.Contains([]string{"process_start_time_seconds", "process_open_fds", "process_max_fds", "process_resident_memory_bytes", "go_memstats_heap_inuse_bytes"}, name)
}

func TestAlertsHaveLabelsAnnotationsAndKnownMetrics(t *testing.T) {
	reference := readFile(t, "docs/reference/metrics.md") + readFile(t, "docs/erp/reference/metrics.md")
	seen := map[string]bool{}
	for _, r := range alerts(t) {
		if seen[r.Alert] {
			t.Errorf("%s is defined twice", r.Alert)
		}
		seen[r.Alert] = true
		if !slices.Contains(severities, r.Labels["severity"]) {
			t.Errorf("%s: severity %q is none of %v", r.Alert, r.Labels["severity"], severities)
		}
		for _, name := range []string{"summary", "description"} {
			if r.Annotations[name] == "" {
				t.Errorf("%s has no %s", r.Alert, name)
			}
		}
	}
	for _, r := range rules(t) {
		for _, name := range metricName.FindAllString(r.Expr, -1) {
			if !known(reference, name) {
				t.Errorf("%s asks for %s, which docs/reference/metrics.md does not name", r.Alert+r.Record, name)
			}
		}
	}
}

var (
	runbookSection = regexp.MustCompile("(?m)^## (.+)\n\nAlerts: (.+)$")
	notInAnchor    = regexp.MustCompile(`[^a-z0-9-]`)
)

func TestEveryAlertLinksToItsRunbook(t *testing.T) {
	files, err := os.ReadDir(filepath.Join(root, pages))
	if err != nil {
		t.Fatal(err)
	}
	sections := map[string]string{}
	for _, f := range files {
		text := readFile(t, pages+"/"+f.Name())
		for _, m := range runbookSection.FindAllStringSubmatch(text, -1) {
			anchor := notInAnchor.ReplaceAllString(strings.ReplaceAll(strings.ToLower(m[1]), " ", "-"), "")
			for alert := range strings.SplitSeq(m[2], ", ") {
				sections[strings.Trim(alert, "`")] = f.Name() + "#" + anchor
			}
		}
	}
	for _, r := range alerts(t) {
		section := sections[r.Alert]
		if want := "https://github.com/edigw/edigw/blob/main/" + pages + "/" + section; section == "" || r.Annotations["runbook_url"] != want {
			t.Errorf("%s: runbook_url is %q, but the section that lists the alert is %q", r.Alert, r.Annotations["runbook_url"], section)
		}
		delete(sections, r.Alert)
	}
	for alert, section := range sections {
		t.Errorf("%s lists %s, which is not an alert", section, alert)
	}
}
