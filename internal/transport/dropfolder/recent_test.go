package dropfolder

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

// trackedDir returns a folder with an error directory, and a function that returns the files that match a pattern in it.
func trackedDir(t *testing.T) (f *folder, glob func(pattern string) []string) {
	t.Helper()
	f, err := openFolder(t.TempDir(), "acme")
	if err == nil {
		err = f.root.Mkdir(rejectedDir, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.root.Close() }) // nothing is buffered
	f.tracker.Log = slog.New(slog.DiscardHandler)
	return f, func(pattern string) []string {
		names, err := filepath.Glob(filepath.Join(f.path, pattern))
		if err != nil {
			t.Fatal(err)
		}
		return names
	}
}

func TestInvalidRecordsMoveNothingAndExpire(t *testing.T) {
	t.Parallel()
	f, glob := trackedDir(t)
	now := time.Now()
	for to, name := range map[string]string{".hidden": "a", "error/../.hidden": "a", "error/a": "error/b"} {
		testkit.WriteFile(t, filepath.Join(f.path, to), []byte("grown"))
		if err := f.dir.writeRecord(record{Since: now.Unix(), Size: 1, Name: []byte(name), Path: []byte(to)}); err != nil {
			t.Fatal(err)
		}
	}
	testkit.WriteFile(t, filepath.Join(f.path, record{}.recordPath()), []byte(`{"since":`))
	failures := f.tracker.Check(f.dir, f.dir, now) + f.tracker.Check(f.dir, f.dir, now.Add(2*QuietPeriod))
	if failures != 0 || len(glob(".hidden")) != 1 || len(glob("error/a")) != 1 || len(glob(recentDir+"/*")) != 0 {
		t.Errorf("%d failures; files: %q, %q, %q", failures, glob("*"), glob("error/*"), glob(recentDir+"/*"))
	}
}

func TestTrackersShareADirectory(t *testing.T) {
	t.Parallel()
	f, glob := trackedDir(t)
	other, now, file := &Tracker{Log: f.tracker.Log}, time.Now(), filepath.Join(f.path, "error/a")
	f.tracker.Track(f.dir, "error/a", Content{Name: "a", Size: 3}, now)
	other.Check(f.dir, f.dir, now) // before the file is moved
	testkit.WriteFile(t, file, []byte("one"))

	// The operator removes the file, and a longer one is rejected under the same name.
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	f.tracker.Track(f.dir, "error/a", Content{Name: "a", Size: 7}, now)
	testkit.WriteFile(t, file, []byte("another"))
	if other.Check(f.dir, f.dir, now.Add(time.Minute)); len(glob("error/a")) != 1 {
		t.Fatal("an unchanged file was moved back")
	}

	testkit.WriteFile(t, file, []byte("another one"))
	failures := other.Check(f.dir, f.dir, now.Add(time.Hour)) + f.tracker.Check(f.dir, f.dir, now.Add(time.Hour))
	if failures != 0 || len(glob("a.edigw-*")) != 1 || len(glob(recentDir+"/*")) != 0 {
		t.Errorf("%d failures; files: %q, %q", failures, glob("*"), glob(recentDir+"/*"))
	}
}
