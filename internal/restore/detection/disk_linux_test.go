package detection_test

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAFullDataDirectoryIsRecordedAndIsNoCopy(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	first := w.open()
	w.close(first)
	files, err := filepath.Glob(filepath.Join(w.dir, "*.json"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	if err := os.Symlink("/dev/full", files[0]+".new"); err != nil {
		t.Fatal(err)
	}
	const failing = `select count(*) from node where write_error <> '' and disk_problem_since is not null`
	for range 3 {
		m := w.open()
		w.close(m)
		if m.ID() != first.ID() || w.paused() || w.count(failing) != 1 {
			t.Fatalf("ID %s instead of %s, paused %t, %d failing gateways", m.ID(), first.ID(), w.paused(), w.count(failing))
		}
	}
	if err := os.Remove(files[0] + ".new"); err != nil {
		t.Fatal(err)
	}
	m := w.open()
	if w.close(m); m.ID() != first.ID() || w.count(failing) != 0 {
		t.Errorf("ID %s instead of %s, %d failing gateways", m.ID(), first.ID(), w.count(failing))
	}
}
