//go:build integration && long

package en16931_test

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/en16931"
	"github.com/edigw/edigw/internal/testkit/phive"
)

var (
	invoicesFlag  = flag.String("invoices", "", "compare the .xml files below this `directory` instead of the project's own")
	mutationsFlag = flag.Int("mutations", 2, "the number of mutations of each file in -invoices")
	cacheFlag     = flag.String("verdicts", "", "keep phive's results in this `file` between runs")
)

// TestAgreesWithPhive compares the results with those of phive, which runs the official validation artefacts. Planted
// invoices must break exactly the same rules. Of files and their mutations, 98% must have the same verdict.
func TestAgreesWithPhive(t *testing.T) {
	t.Parallel()
	var exact, files []planted
	if *invoicesFlag == "" {
		exact, files = slices.Concat(plantedInvoices(t), plantedProfiles(t)), withMutations(t, "testdata", 50)
	} else {
		files = withMutations(t, *invoicesFlag, *mutationsFlag)
	}
	reference := runPhive(t, slices.Concat(exact, files))

	seen := map[string]bool{}
	for i, p := range exact {
		// Edits append their elements, whatever order the schema requires.
		got, want := withoutSchema(violations(t, p.text)), withoutSchema(reference[i].broken)
		if reference[i].rules != "none" && reference[i].covers(p.text) && !slices.Equal(got, want) {
			t.Errorf("%s: got %v, phive reports %v", p.name, got, want)
		}
		for _, id := range want {
			seen[id] = true
		}
	}
	if len(exact) > 0 {
		t.Logf("%d planted invoices break %d rules", len(exact), len(seen))
	}
	compareVerdicts(t, files, reference[len(exact):])
}

func withoutSchema(ids []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return id == en16931.SchemaRule })
}

func valid(ids []string) bool {
	return !slices.ContainsFunc(ids, func(id string) bool { return !strings.HasSuffix(id, "?") })
}

type agreement struct{ files, invalid, sameVerdict, sameRules int }

func compareVerdicts(t *testing.T, files []planted, reference []phiveResult) {
	counts, uncovered := map[string]agreement{}, 0
	for i, f := range files {
		r := reference[i]
		if r.rules == "none" || !r.covers(f.text) {
			uncovered++
			continue
		}
		got := violations(t, f.text)
		sameVerdict, sameRules := valid(got) == valid(r.broken), slices.Equal(got, r.broken)
		switch {
		case !sameVerdict:
			t.Logf("verdict differs: %s (%s): got %v, phive reports %v", f.name, r.rules, got, r.broken)
		case !sameRules && !slices.Contains(r.broken, "XSD") && !slices.Contains(r.broken, "XSLT"):
			t.Logf("rules differ: %s (%s): got %v, phive reports %v", f.name, r.rules, got, r.broken)
		}
		kind := "files as they are"
		if strings.Contains(f.name, mutationMark) {
			kind = "mutations"
		}
		for _, key := range []string{"total", kind, r.rules} {
			n := counts[key]
			counts[key] = agreement{n.files + 1, n.invalid + count(!valid(r.broken)), n.sameVerdict + count(sameVerdict),
				n.sameRules + count(sameRules)}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(counts)) {
		n := counts[key]
		t.Logf("%-46s %4d compared, %4d invalid, %4d same verdict (%.1f%%), %4d same rule IDs", key, n.files, n.invalid,
			n.sameVerdict, 100*float64(n.sameVerdict)/float64(n.files), n.sameRules)
	}
	t.Logf("%d not compared, because phive has no rules for the specification that they declare", uncovered)
	if n := counts["total"]; n.files == 0 || n.sameVerdict*100 < n.files*98 {
		t.Errorf("%d of %d verdicts agree, want at least 98%%", n.sameVerdict, n.files)
	}
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

// withMutations returns the .xml files below dir, each followed by n mutations.
func withMutations(t *testing.T, dir string, n int) (list []planted) {
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && strings.EqualFold(filepath.Ext(path), ".xml") {
			file := planted{name: strings.TrimPrefix(path, dir+string(filepath.Separator)), text: readFile(t, path)}
			list = append(append(list, file), mutations(file, n)...)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// phiveResult is a line of the output of Rules.java.
type phiveResult struct {
	rules  string
	broken []string
}

// covers reports whether phive has all the rules that apply to the invoice. It lacks those of Peppol for CII.
func (r phiveResult) covers(text []byte) bool {
	return !strings.HasPrefix(r.rules, "eu.cen.en16931:cii") || !strings.Contains(string(text), ":poacc:billing:3.0")
}

// notReported matches the syntax warnings of EN 16931, which every result lists as not applied, and the rules that the XRechnung
// extension replaces, which phive reports for information.
var notReported = regexp.MustCompile(`^((UBL|CII)-.*|BR-CL-(10|11|24|25|26)|BR-CO-16)\?$`)

// runPhive returns phive's result for each invoice. It starts at most one JVM, for the invoices that are not cached.
func runPhive(t *testing.T, invoices []planted) (results []phiveResult) {
	jars, source := phive.Jars(t), filepath.Join("testdata", "Rules.java")
	validator := slices.Concat(readFile(t, filepath.Join(jars, "..", "version")), readFile(t, source))
	key := func(p planted) string { return fmt.Sprintf("%x", sha256.Sum256(slices.Concat(validator, p.text))) }
	cache := map[string]string{}
	if text, err := os.ReadFile(*cacheFlag); !errors.Is(err, fs.ErrNotExist) {
		if err := errors.Join(err, json.Unmarshal(text, &cache)); err != nil {
			t.Fatal(err)
		}
	}
	var keys, paths []string
	dir := t.TempDir()
	for _, p := range invoices {
		if k := key(p); cache[k] == "" {
			path := filepath.Join(dir, k+".xml")
			if err := os.WriteFile(path, p.text, 0o644); err != nil {
				t.Fatal(err)
			}
			cache[k], keys, paths = "pending", append(keys, k), append(paths, path)
		}
	}
	for i, line := range runJava(t, jars, source, paths) {
		cache[keys[i]] = line
	}
	if *cacheFlag != "" {
		text, err := json.Marshal(cache)
		if err := errors.Join(err, os.WriteFile(*cacheFlag, text, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range invoices {
		fields := strings.Fields(cache[key(p)])
		results = append(results, phiveResult{fields[0], slices.DeleteFunc(fields[1:], func(id string) bool {
			return notReported.MatchString(id) || id == "BR-CL-21?" && strings.Contains(fields[0], "extension")
		})})
	}
	return results
}

func runJava(t *testing.T, jars, source string, paths []string) []string {
	if len(paths) == 0 {
		return nil
	}
	classes := t.TempDir()
	classPath := filepath.Join(jars, "*") + string(filepath.ListSeparator) + classes
	javac := exec.CommandContext(t.Context(), "javac", "-Xlint:all,-classfile,-path", "-Werror", "-proc:none",
		"-cp", classPath, "-d", classes, source)
	if out, err := javac.CombinedOutput(); err != nil {
		t.Fatalf("javac: %v; run `test/install phive` if a package is missing\n%s", err, out)
	}
	var stderr strings.Builder
	java := exec.CommandContext(t.Context(), "java", "-Xmx768m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=off", "-cp", classPath, "Rules")
	java.Stdin, java.Stderr = strings.NewReader(strings.Join(paths, "\n")), &stderr
	out, err := java.Output()
	lines := slices.Collect(strings.Lines(string(out)))
	if err != nil || len(lines) != len(paths) {
		t.Fatalf("phive gave %d results for %d invoices: %v\n%s", len(lines), len(paths), err, stderr.String())
	}
	return lines
}
