package apiserver

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
)

const referenceFile = "../../../docs/reference/api.md"

func TestReferenceListsEveryProblemType(t *testing.T) {
	b, err := os.ReadFile(referenceFile)
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	for name := range api.Titles {
		if !strings.Contains(text, "| `"+name+"` | ") {
			t.Errorf("problem %s is not explained", name)
		}
	}
	if !strings.Contains(text, "`"+api.ProblemBase+"`") {
		t.Errorf("%s is not said", api.ProblemBase)
	}
}

func TestReferenceListsEveryResource(t *testing.T) {
	b, err := os.ReadFile(referenceFile)
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(b), "| Routes under |")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, rt := range Routes {
		if !strings.Contains(table, "`/"+resourceOf(rt)+"`") {
			t.Errorf("the table of routes does not cover %s %s", rt.Method, rt.Path)
		}
	}
}

// generatedMarker ends the written part of the reference.
const generatedMarker = "<!-- The rest of this page is generated: make generate -->\n"

func TestGeneratedReferenceIsFresh(t *testing.T) {
	b, err := os.ReadFile(referenceFile)
	if err != nil {
		t.Fatal(err)
	}
	written, _, found := strings.Cut(string(b), generatedMarker)
	if !found {
		t.Fatalf("%s lacks the line %s", referenceFile, generatedMarker)
	}
	checkGenerated(t, referenceFile, []byte(written+generatedMarker+operationTables()))
}

// operationTables returns a Markdown table of operations for each resource, in alphabetical order.
func operationTables() string {
	rows := map[string]string{}
	for _, rt := range Routes {
		rows[resourceOf(rt)] += fmt.Sprintf("| %s | `%s` | %s | %s | %s |\n",
			rt.Method, rt.Path, roleCell(rt), strings.ReplaceAll(rt.summary, "|", `\|`), parametersCell(rt))
	}
	var b strings.Builder
	for _, resource := range slices.Sorted(maps.Keys(rows)) {
		fmt.Fprintf(&b, "\n### /%s\n\n| Method | Path | Role | Summary | Parameters |\n|---|---|---|---|---|\n%s", resource, rows[resource])
	}
	return b.String()
}

// resourceOf returns the first segment of a route's path.
func resourceOf(rt Route) string {
	resource, _, _ := strings.Cut(rt.Path[1:], "/")
	return resource
}

func roleCell(rt Route) string {
	if rt.exposes == wholePayloads {
		return "payload access"
	}
	return cmp.Or(string(rt.Role), "none")
}

// parametersCell lists a route's query parameters and headers, and the media type of its body.
func parametersCell(rt Route) string {
	var list []string
	for _, p := range rt.Query {
		list = append(list, "`"+p.Name+"`")
	}
	if rt.idempotent {
		list = append(list, "header `Idempotency-Key`")
	}
	if rt.ifMatch.etagFrom != "" {
		list = append(list, "header `If-Match`")
	}
	if rt.request.body != nil {
		list = append(list, "body `"+rt.request.mediaType+"`")
	}
	return strings.Join(list, ", ")
}
