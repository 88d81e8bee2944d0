// Package testkit locates test inputs and builds the edigw binaries that tests run.
//
// Root, Case and Certificate work anywhere. The other functions need git history, third-party samples, external tools or
// a link step, so only tests with the build tag "integration" call them.
package testkit

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
)

// workDir is read before a test can change it.
var workDir, errWorkDir = os.Getwd()

var moduleRoot = sync.OnceValues(func() (string, error) {
	if errWorkDir != nil {
		return "", errWorkDir
	}
	for dir := workDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
	}
	return "", errors.New("testkit: no go.mod in or above " + workDir)
})

// ModuleRoot returns the absolute path of the repository, for callers that are not tests.
func ModuleRoot() (string, error) { return moduleRoot() }

// Root returns the absolute path of a slash-separated path in the repository. Root(t, ".") is the repository itself.
func Root(t testing.TB, path string) string {
	t.Helper()
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(root, filepath.FromSlash(path))
}

// Case returns the contents of a file in test/cases/testdata, such as "01-una-odd.edi".
func Case(t testing.TB, name string) []byte {
	t.Helper()
	return readFile(t, Root(t, "test/cases/testdata/"+name))
}

// SamplePath returns the absolute path of a third-party sample, such as "edi/en16931/EDIFACT_EXAMPLE1.TXT", in the
// directory that EDIGW_SAMPLES names. A relative directory is resolved against the repository. The samples are not
// redistributable, so the test is skipped if the variable is not set.
func SamplePath(t testing.TB, path string) string {
	t.Helper()
	dir := os.Getenv("EDIGW_SAMPLES")
	if dir == "" {
		t.Skip("EDIGW_SAMPLES is not set")
	}
	if !filepath.IsAbs(dir) {
		dir = Root(t, dir)
	}
	if _, err := os.Stat(dir); err != nil {
		t.Fatalf("EDIGW_SAMPLES: %v", err)
	}
	return filepath.Join(dir, filepath.FromSlash(path))
}

// Sample returns the contents of the file at SamplePath.
func Sample(t testing.TB, path string) []byte {
	t.Helper()
	return readFile(t, SamplePath(t, path))
}

// Tool returns the absolute path of a file under bin/ that `test/install name` provides. The test fails if the file
// is missing.
func Tool(t testing.TB, name, path string) string {
	t.Helper()
	path = Root(t, "bin/"+path)
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("%v: run `test/install %s`", err, name)
	}
	return path
}

func readFile(t testing.TB, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
