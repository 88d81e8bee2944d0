package inventory

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

// schemaTables returns the tables in schema.sql, without their partitions.
func schemaTables(t *testing.T) []string {
	t.Helper()
	schema, err := os.ReadFile("../../../migrations/schema.sql")
	if err != nil {
		t.Fatal(err)
	}
	names := func(pattern string) (list []string) {
		for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(schema, -1) {
			list = append(list, string(m[1]))
		}
		return list
	}
	partitions := names(`ATTACH PARTITION public\.(\w+)`)
	return slices.DeleteFunc(names(`CREATE (?:UNLOGGED )?TABLE public\.(\w+)`), func(name string) bool {
		return slices.Contains(partitions, name)
	})
}

func TestEveryTableHasARetentionRule(t *testing.T) {
	tables := schemaTables(t)
	for _, table := range tables {
		if !slices.ContainsFunc(Catalogue, func(r Rule) bool { return r.Table == table }) {
			t.Errorf("table %s has no retention rule: add one to internal/retention/inventory/catalogue.go", table)
		}
	}
	for _, r := range Catalogue {
		if !slices.Contains(tables, r.Table) {
			t.Errorf("a rule names the table %s, which does not exist", r.Table)
		}
	}
}

func TestRulesAreComplete(t *testing.T) {
	for _, r := range Catalogue {
		forms := slices.DeleteFunc([]bool{r.Kind != "", r.With != nil, r.Exempt != ""}, func(set bool) bool { return !set })
		if len(forms) != 1 {
			t.Errorf("%s: set exactly one of Kind, With and Exempt", r.Table)
		}
		if r.Kind != "" && (!slices.Contains(Kinds, r.Kind) || r.Dated == "" && r.Key == "") {
			t.Errorf("%s: the rule needs one of Kinds, and Dated or Key", r.Table)
		}
		for _, parent := range r.With {
			if !slices.ContainsFunc(Catalogue, func(p Rule) bool { return p.Table == parent && p.Kind != "" }) {
				t.Errorf("%s is deleted with %s, which is not reported", r.Table, parent)
			}
		}
	}
}
