// Package pickup lists delivered files for tests.
package pickup

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// OldestFirst returns the files that match a pattern in the order in which a translator takes them.
func OldestFirst(t testing.TB, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	modified := map[string]time.Time{}
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		modified[path] = info.ModTime()
	}
	slices.SortFunc(paths, func(a, b string) int { return modified[a].Compare(modified[b]) })
	return paths
}
