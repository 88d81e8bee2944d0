package segments

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/documents/roles"
	"github.com/edigw/edigw/internal/format/mapping"
)

// TestFieldsDoc checks that docs/reference/fields.md matches the tested mappings and the qualifier tables.
func TestFieldsDoc(t *testing.T) {
	const page = "../../../docs/reference/fields.md"
	got := fieldsPage()
	if *update {
		if err := os.WriteFile(page, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("%s is out of date; run `make generate` (-page +generated):\n%s",
			page, diff)
	}
}

func fieldsPage() []byte {
	var b bytes.Buffer
	b.WriteString(`# Document fields

This page gives the source of each [document](documents.md) field. Fields are listed by JSON name and EN 16931 business
term. A row with a profile name in parentheses applies only under that profile. If a field is inside a list, its mapping
applies to each element. References, dates, notes and amounts without a field of their own are identified by their [role](#roles).
`)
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
	b.WriteString(`
## Dates

Dates are stored in ISO 8601 format, in the sender's local time, together with the time zone if one was sent. Other
formats are [stored as sent](documents.md#findings). BDEW's UTC times become German time, and a period that ends at
midnight, or at 06:00 for gas, ends on the day before.

| Kind | Formats (2379; X12 1250) |
|---|---|
| Day | 2-4, 101-103, 105; D6, D8 |
| Day and time | 5, 10, 201-208, 301-304, 307; DT |
| Time | 401, 402, 404; TM, TS |
| Year, semester, quarter, month, week | 601-604, 608-610, 615, 616; CM, CY |
| Period | 501, 502, 701, 702, 707-710, 713, 715-719; RD6, RD8, RDT |
| Duration | 801-807 |

## Profiles

A profile adapts the roles to an implementation guide. edigw selects the profile from the message header, unless the
[partner's settings](partners.md) name one.

| Profile | Guide | Selected by | Differences from the base table |
|---|---|---|---|
`)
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
	b.WriteString("\n## Roles\n\nEach heading is a key of `documents.roles`. Qualifiers are listed in order of precedence. `none` removes a role.\n")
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
	return b.Bytes()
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

func writeRow(b *bytes.Buffer, cells ...string) {
	for _, c := range cells {
		b.WriteString("|")
		if c != "" {
			b.WriteString(" " + c)
		}
		b.WriteString(" ")
	}
	b.WriteString("|\n")
}
