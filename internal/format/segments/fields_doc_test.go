package segments

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/testkit/manual"
)

// TestFieldsDoc checks that docs/reference/fields.md matches the tested mappings and the qualifier tables.
func TestFieldsDoc(t *testing.T) {
	manual.Generate(t, "../../../docs/reference/fields.md", *update,
		map[string]string{"fields": fieldsDoc(), "profiles": profilesDoc(), "roles": rolesDoc()})
}

func fieldsDoc() string {
	var b strings.Builder
	for _, part := range []struct {
		heading string
		facts   []fact
	}{{"Invoices", invoiceFacts}, {"Despatch advices", despatchFacts}} {
		fmt.Fprintf(&b, "\n## %s\n\n| Field and term | EDIFACT | X12 |\n|---|---|---|\n", part.heading)
		for _, f := range part.facts {
			if !strings.HasSuffix(f.field, ".role") { // the section on roles lists these
				writeRow(&b, strings.TrimSpace("`"+f.field+"` "+f.term), f.edifact, f.x12)
			}
		}
	}
	return b.String()
}

func profilesDoc() string {
	var b strings.Builder
	b.WriteString("| Profile | Guide | Selected by | Differences from the base table |\n|---|---|---|---|\n")
	for _, p := range roles.Profiles {
		var differences []string
		for _, list := range roles.Lists {
			var entries []string
			for _, e := range slices.Concat(p.EDIFACT[list.Kind], p.X12[list.Kind]) {
				entries = append(entries, e.Qualifier+" `"+e.Role+"`")
			}
			if entries != nil {
				differences = append(differences, list.Name+": "+strings.Join(entries, ", "))
			}
		}
		writeRow(&b, "`"+p.Name+"`", p.For, p.By, strings.Join(differences, "; "))
	}
	return b.String()
}

func rolesDoc() string {
	var b strings.Builder
	for _, list := range roles.Lists {
		fmt.Fprintf(&b, "\n### %s\n\n| Role | %s | %s |\n|---|---|---|\n", list.Name, list.EDIFACT, list.X12)
		for _, w := range list.Words {
			role := "`" + w.Role + "`"
			if !strings.HasPrefix(strings.ReplaceAll(w.Means, "-", " "), mapping.WordsOf(w.Role)) || strings.Contains(w.Means, "B") {
				role += ": " + w.Means
			}
			writeRow(&b, role, qualifiersOf(roles.BaseEDIFACT[list.Kind], w.Role), qualifiersOf(roles.BaseX12[list.Kind], w.Role))
		}
	}
	return b.String()
}

func qualifiersOf(entries []roles.Entry, role string) string {
	var list []roles.Entry
	for _, e := range entries {
		if e.Role == role {
			list = append(list, e)
		}
	}
	slices.SortStableFunc(list, func(a, b roles.Entry) int { return int(b.Rank) - int(a.Rank) })
	var names []string
	for _, e := range list {
		names = append(names, e.Qualifier)
	}
	return strings.Join(names, ", ")
}

func writeRow(b *strings.Builder, cells ...string) {
	for _, c := range cells {
		b.WriteString("|")
		if c != "" {
			b.WriteString(" " + c)
		}
		b.WriteString(" ")
	}
	b.WriteString("|\n")
}
