package mapping_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/checks"
)

// TestCodes holds the list of what may be found against what the code reports.
func TestCodes(t *testing.T) {
	var files []string
	for _, dir := range []string{"../../doc/model", "../mapping", "../xmlmap", "../guide"} {
		names, _ := filepath.Glob(dir + "/*.go") // the pattern is valid
		files = append(files, names...)
	}
	others, _ := filepath.Glob("../*/*.go")
	for _, file := range others {
		if text, _ := os.ReadFile(file); strings.Contains(string(text), "\nvar Readers = ") { // a format package
			names, _ := filepath.Glob(filepath.Dir(file) + "/*.go")
			files = append(files, names...)
		}
	}
	var source strings.Builder
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source.Write(text)
	}
	reported := regexp.MustCompile(`(?:m\.Warn\(|m\.Note\(|m\.Report\([a-zA-Z.]+, |Code: )"([a-z-]+)"`).FindAllStringSubmatch(source.String(), -1)
	if len(reported) < 30 {
		t.Fatalf("found only %d reports", len(reported))
	}
	for _, m := range reported {
		if _, listed := checks.Find(m[1]); !listed {
			t.Errorf("%s is reported and not listed", m[1])
		}
	}
	for _, c := range checks.All {
		byGateway := checks.Inherited(c.Code, checks.Refuse) != checks.Refuse
		if !byGateway && !strings.Contains(source.String(), `"`+c.Code+`"`) {
			t.Errorf("%s is listed, and nothing reports it", c.Code)
		}
	}
}
