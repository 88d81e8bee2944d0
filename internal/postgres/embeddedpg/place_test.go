//go:build unix

package embeddedpg

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTwoRenamesTakeAPlaceOrLeaveIt(t *testing.T) {
	parent := t.TempDir()
	dir, beside, aside := filepath.Join(parent, "postgres"), filepath.Join(parent, "postgres"+restoring), filepath.Join(parent, "postgres"+before+"x")
	folder := func(path, holds string) {
		t.Helper()
		if err := os.Mkdir(path, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(path, "holds"), []byte(holds), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	holds := func(path, want string) {
		t.Helper()
		if b, err := os.ReadFile(filepath.Join(path, "holds")); err != nil || string(b) != want {
			t.Errorf("%s holds %q, want %q: %v", path, b, want, err)
		}
	}
	folder(dir, "former")
	if err := renameBoth(dir, beside, aside); err == nil {
		t.Error("there was nothing to put in its place")
	}
	holds(dir, "former")
	folder(beside, "restored")
	if err := renameBoth(dir, beside, aside); err != nil {
		t.Fatal(err)
	}
	holds(dir, "restored")
	holds(aside, "former")
}
