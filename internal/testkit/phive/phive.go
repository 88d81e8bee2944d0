// Package phive gives tests access to phive, the reference validator for e-invoices, which test/install puts into
// bin/phive.
package phive

import (
	"archive/zip"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

var update = flag.Bool("update-tables", false, "rewrite the tables that are derived from phive's artefacts")

// Jars returns the directory of phive's libraries.
func Jars(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		jars := filepath.Join(dir, "bin", "phive", "jars")
		if _, err := os.Stat(jars); err == nil {
			return jars
		}
	}
	t.Fatal("phive not found: run `test/install phive`")
	return ""
}

// Resources returns the files that match pattern in the library with the given name.
func Resources(t testing.TB, library, pattern string) (files [][]byte) {
	t.Helper()
	jars, err := filepath.Glob(filepath.Join(Jars(t), library+"-[0-9]*.jar"))
	if err != nil || len(jars) != 1 {
		t.Fatalf("found %d versions of %s: run `test/install phive`", len(jars), library)
	}
	jar, err := zip.OpenReader(jars[0])
	if err != nil {
		t.Fatal(err)
	}
	defer jar.Close()
	names, err := fs.Glob(jar, pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("%s has no %s: %v", library, pattern, err)
	}
	for _, name := range names {
		text, err := fs.ReadFile(jar, name)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, text)
	}
	return files
}

// CheckTable fails the test unless the file has the content that was derived from phive's artefacts. With the flag
// -update-tables, it writes the file instead.
func CheckTable(t testing.TB, file, want string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != want {
		t.Errorf("%s differs from the artefacts (%v): run `make generate`", file, err)
	}
}

// Wrap joins words into lines of at most 120 columns. Each line but the first begins with indent.
func Wrap(words []string, indent string) (text string) {
	line := words[0]
	for _, word := range words[1:] {
		if len(line)+1+len(word) > 120 {
			text, line = text+line+"\n", indent+word
		} else {
			line += " " + word
		}
	}
	return text + line + "\n"
}
