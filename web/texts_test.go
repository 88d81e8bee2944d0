package web

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/locale"
)

func TestAllWordsStandInTheTexts(t *testing.T) {
	all, err := locale.All()
	if err != nil {
		t.Fatal(err)
	}
	var (
		used    = regexp.MustCompile(`(?:[{(]t |\b[sS]ay\(|\bobjection\([\w.]+, |\bunproved\(err, )"([^"]+[^._"])"`)
		counted = regexp.MustCompile(`(?:[{(]tn |\bsayCount\()"([^"]+[^._"])"`)
		actions = regexp.MustCompile(`(?s)\{\{-? ?/\*.*?\*/ ?-?\}\}|\{\{.*?\}\}|&\w+;`)
		words   = regexp.MustCompile(`(?:>[^<]*|\b(?:title|alt|placeholder|label)="[^"]*)\pL{2}`)
	)
	for _, pattern := range []string{"templates/*.html", "*.go", "../internal/api/apiserver/*.go", "../internal/api/status/*.go", "../internal/api/ruling/describe.go",
		"../internal/api/*queue/*.go"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatal(pattern, err)
		}
		for _, file := range files {
			b, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range used.FindAllStringSubmatch(string(b), -1) {
				if all[m[1]] == "" {
					t.Errorf("%s: there is no text %s", file, m[1])
				}
			}
			for _, m := range counted.FindAllStringSubmatch(string(b), -1) {
				if all[m[1]+".one"] == "" || all[m[1]+".other"] == "" {
					t.Errorf("%s: %s lacks .one or .other", file, m[1])
				}
			}
			name, isTemplate := strings.CutSuffix(filepath.Base(file), ".html")
			if !isTemplate {
				continue
			}
			if _, err := templateOf(name); err != nil {
				t.Error(err)
			}
			for _, found := range words.FindAllString(">"+actions.ReplaceAllString(string(b), " "), -1) {
				t.Errorf("%s has words of its own: %s", file, found)
			}
		}
	}
}
