package httpin

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
)

func TestReference(t *testing.T) {
	http := page(t, "http.md")
	_, table, _ := strings.Cut(http, "\n## Problems\n")
	listed := map[string]string{} // statuses by problem name
	for _, row := range regexp.MustCompile("(?m)^\\|`([a-z-]+)`\\|([0-9, ]+)\\|").FindAllStringSubmatch(table, -1) {
		listed[row[1]] = row[2]
	}
	documented := func(name string, status int) {
		if !strings.Contains(listed[name], fmt.Sprint(status)) {
			t.Errorf("http.md does not list the problem %s with status %d", name, status)
		}
	}
	seen := map[string]bool{}
	for _, p := range Problems {
		documented(p.Name, p.Status)
		seen[p.Name] = true
	}
	statuses := map[int]bool{200: true}
	for _, told := range gateway.Answers {
		statuses[told.HTTP] = true
		if told.Problem != "" {
			documented(told.Problem, told.HTTP)
			seen[told.Problem] = true
		} else if !strings.Contains(http, "`"+told.Word+"`") {
			t.Errorf("http.md does not name the outcome %s", told.Word)
		}
	}
	for name := range listed {
		if !seen[name] {
			t.Errorf("http.md lists the problem %s, which is never returned", name)
		}
	}
	for _, p := range Problems {
		statuses[p.Status] = true
	}
	for status := range statuses {
		if !strings.Contains(http, fmt.Sprint(status)) {
			t.Errorf("http.md does not name status %d", status)
		}
	}
}

// Every field that the code reads or writes has its line.
func TestFieldsAreDocumented(t *testing.T) {
	text := page(t, "http.md")
	files, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, f := range files {
		if !strings.HasSuffix(f.Name(), ".go") || strings.HasSuffix(f.Name(), "_test.go") {
			continue
		}
		code, err := os.ReadFile(f.Name())
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`(?:[Hh]eader(?:\(\))?|Trailer)\.(?:Get|Set|Add|Values)\("([^"]+)"`).FindAllStringSubmatch(string(code), -1) {
			n++
			if m[1] != "Connection" && !strings.Contains(text, "`"+m[1]) {
				t.Errorf("%s uses %s, which http.md does not name", f.Name(), m[1])
			}
		}
	}
	if n < 10 {
		t.Errorf("only %d uses of fields were found", n)
	}
}

func page(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile("../../../docs/reference/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
