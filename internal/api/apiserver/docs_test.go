package apiserver

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/manual"
)

const (
	referenceFile         = "../../../docs/reference/api.md"
	payablesReferenceFile = "../../../docs/erp/reference/api.md"
)

// payablesPath matches the routes that the accounts-payable manual describes.
var payablesPath = regexp.MustCompile(`^/(erp|invoices|payments|standing-releases|document-keys|` +
	`organisations/[^/]+/(suppliers|mappings)|documents/[^/]+/(report|payment|response|handover))(/|$)`)

// routesByPage returns the routes of each reference page.
func routesByPage() map[string][]Route {
	pages := map[string][]Route{}
	for _, rt := range Routes {
		page := referenceFile
		if payablesPath.MatchString(rt.Path) {
			page = payablesReferenceFile
		}
		pages[page] = append(pages[page], rt)
	}
	return pages
}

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

func TestPayablesReferenceListsEveryResource(t *testing.T) {
	b, err := os.ReadFile(payablesReferenceFile)
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(b), "| Routes under |")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, rt := range routesByPage()[payablesReferenceFile] {
		if !strings.Contains(table, "`/"+resourceOf(rt)+"`") {
			t.Errorf("the table of routes does not cover %s %s", rt.Method, rt.Path)
		}
	}
}

func TestGeneratedReferenceIsFresh(t *testing.T) {
	for page, routes := range routesByPage() {
		manual.Generate(t, page, *update, map[string]string{"operations": operationTables(routes)})
	}
}

// operationTables returns a Markdown table of operations for each resource, in alphabetical order.
func operationTables(routes []Route) string {
	rows := map[string]string{}
	for _, rt := range routes {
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
	if rt.request.mediaTypes != nil {
		list = append(list, "body `"+rt.request.mediaTypes[0]+"`")
	}
	return strings.Join(list, ", ")
}
