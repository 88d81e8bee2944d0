//go:build integration

package scenarios_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// StAEDI must parse every interchange that the example guides produce, and pydifact those in EDIFACT. Each also gets a
// damaged file, to show that it reports errors.
func TestOtherParsersAcceptTheExampleGuidesOutput(t *testing.T) {
	r := newRig(t, "")
	dir, numbers := t.TempDir(), map[string]string{} // the document number, by file; empty for a damaged file
	add := func(name, content, number string) {
		path := filepath.Join(dir, name+".x12")
		if !strings.HasPrefix(content, "ISA") {
			path = filepath.Join(dir, name+".edi")
		}
		r.check(os.WriteFile(path, []byte(content), 0o644))
		numbers[path] = number
	}
	var written string
	for _, c := range retailerExamples {
		r.useExample(c.retailer, c.messageType)
		input := guideExample(t, c.retailer, c.document+".json")
		var d struct{ Number string }
		r.check(json.Unmarshal([]byte(input), &d))
		written, _ = r.preview(input) // a refusal leaves an empty file, which fails below
		add(c.retailer+"-"+c.document, written, d.Number)
	}
	add("damaged", strings.Replace(written, "UNT+", "UNX+", 1), "")

	bin, programs := filepath.Join("..", "..", "..", "..", "bin"), filepath.Join("..", "..", "..", "format", "docwrite", "testdata")
	jars := filepath.Join(bin, "phive", "jars", "*") + string(os.PathListSeparator) + filepath.Join(bin, "staedi", "jars", "*")
	for pattern, command := range map[string][]string{
		"*":     {"java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", jars, filepath.Join(programs, "Check.java")},
		"*.edi": {filepath.Join(bin, "pydifact", "bin", "python"), filepath.Join(programs, "check.py")},
	} {
		files, err := filepath.Glob(filepath.Join(dir, pattern))
		r.check(err)
		out, err := exec.CommandContext(t.Context(), command[0], slices.Concat(command[1:], files)...).Output()
		verdicts := strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
		if err != nil || len(verdicts) != len(files) {
			t.Fatalf("%s: %d verdicts on %d files: %v; run `test/install parsers phive`", command[0], len(verdicts), len(files), err)
		}
		for i, verdict := range verdicts {
			fields, number := strings.Split(verdict, "\t"), numbers[files[i]]
			if ok := len(fields) > 2 && fields[1] == "ok" && slices.Contains(fields[2:], number); ok != (number != "") {
				t.Errorf("%s: %s", command[0], verdict)
			}
		}
		t.Logf("%s: %d files", filepath.Base(command[0]), len(files))
	}
}
