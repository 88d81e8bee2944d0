package durable

import (
	"os"
	"path/filepath"
	"testing"
)

func TestWriteFileReplacesPrivatelyAndLeavesNoDraft(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "a", "b")
	if err := MkdirAll(filepath.Join(dir, "occupied"), 0o755); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "file")
	for _, want := range []string{"the first text", "second"} {
		if err := WriteFile(file, []byte(want)); err != nil {
			t.Fatal(err)
		}
		got, _ := os.ReadFile(file)
		if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 || string(got) != want {
			t.Errorf("got %q, %v, %v", got, info, err)
		}
	}
	if WriteFile(filepath.Join(dir, "occupied"), nil) == nil {
		t.Error("a directory was replaced")
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
		t.Errorf("the directory has %v, %v", entries, err)
	}
}
