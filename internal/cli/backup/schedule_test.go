package backup

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/restore/backupstate"
)

func writeBackup(dir string) error { return writeBackupOf("the gateway's", dir) }

func writeBackupOf(password, dir string) error {
	return errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, metadataFile), nil, 0o600),
		os.WriteFile(filepath.Join(dir, "password"), []byte(password), 0o600))
}

// contents returns the names in dir, and the target of the link latest.
func contents(dir string) (list, link string) {
	entries, _ := os.ReadDir(dir)
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	link, _ = os.Readlink(filepath.Join(dir, latest))
	return strings.Join(names, " "), link
}

func TestSeriesKeepsTheNewestBackups(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := errors.Join(writeBackup(dir+"/by-hand"), writeBackup(dir+"/"+unfinished), os.Mkdir(dir+"/2020-01-01T000000Z", 0o700)); err != nil {
		t.Fatal(err)
	}
	failing := func(draft string) error { return errors.Join(writeBackup(draft), errors.New("disk full")) }
	for _, step := range []struct {
		name         string
		day          int
		create       func(string) error
		want, latest string
	}{
		{"first", 5, writeBackup, "2027-01-05T020000Z", "2027-01-05T020000Z"},
		{"second", 6, writeBackup, "2027-01-05T020000Z 2027-01-06T020000Z", "2027-01-06T020000Z"},
		{"a failure deletes nothing", 7, failing, "2027-01-05T020000Z 2027-01-06T020000Z", "2027-01-06T020000Z"},
		{"third", 8, writeBackup, "2027-01-06T020000Z 2027-01-08T020000Z", "2027-01-08T020000Z"},
		{"the same second", 8, writeBackup, "2027-01-08T020000Z 2027-01-08T020001Z", "2027-01-08T020001Z"},
		{"a clock that went back", 1, writeBackup, "2027-01-01T020000Z 2027-01-08T020001Z", "2027-01-01T020000Z"},
		{"the night after", 2, writeBackup, "2027-01-01T020000Z 2027-01-02T020000Z", "2027-01-02T020000Z"},
	} {
		_, err := addToSeries(dir, 2, time.Date(2027, 1, step.day, 2, 0, 0, 0, time.UTC), step.create)
		if (err != nil) != (step.day == 7) {
			t.Fatalf("%s: %v", step.name, err)
		}
		if got, link := contents(dir); got != "2020-01-01T000000Z "+step.want+" by-hand latest" || link != step.latest {
			t.Errorf("%s: got %s, with latest at %s", step.name, got, link)
		}
	}
}

func TestSeriesKeepsTheBackupsOfAnotherDatabase(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := writeBackupOf("the lost database's", dir+"/2027-01-04T020000Z"); err != nil {
		t.Fatal(err)
	}
	for _, day := range []int{4, 5, 6} {
		if _, err := addToSeries(dir, 1, time.Date(2027, 1, day, 2, 0, 0, 0, time.UTC), writeBackup); err != nil {
			t.Fatal(err)
		}
	}
	if got, _ := contents(dir); got != "2027-01-04T020000Z 2027-01-06T020000Z latest" {
		t.Errorf("got %s", got)
	}
}

func TestSeriesContinuesAfterItsLinkWasCopiedAsADirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := errors.Join(writeBackup(dir+"/2027-01-04T020000Z"), writeBackup(dir+"/"+latest)); err != nil {
		t.Fatal(err)
	}
	_, err := addToSeries(dir, 1, time.Date(2027, 1, 5, 2, 0, 0, 0, time.UTC), writeBackup)
	got, link := contents(dir)
	if err != nil || got != "2027-01-05T020000Z latest latest.before-2027-01-05T020000Z" || link != "2027-01-05T020000Z" {
		t.Errorf("got %s, with latest at %q: %v", got, link, err)
	}
}

func TestSeriesTakesOneBackupAtATime(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, err := addToSeries(dir, 1, time.Now(), func(draft string) error {
		if _, err := addToSeries(dir, 1, time.Now(), writeBackup); err == nil {
			t.Error("a second backup ran during the first")
		}
		return writeBackup(draft)
	})
	if err != nil {
		t.Error(err)
	}
}

func TestScheduleThatNeverSucceedsBecomesOverdue(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	var states [2]backupstate.State
	for i := range states {
		_, _, failure := CreateScheduled(t.Context(), data, t.TempDir(), "test", Schedule{Keep: 1, Every: 24 * time.Hour}, slog.Default())
		var err error
		if states[i], err = backupstate.Read(data); err != nil || failure == nil || states[i].Failure != failure.Error() {
			t.Fatalf("got %+v, %v after the failure %v", states[i], err, failure)
		}
	}
	first, s := states[0].Attempted, states[1]
	if s.Overdue(first.Add(36*time.Hour)) || !s.Overdue(first.Add(36*time.Hour+1)) {
		t.Errorf("the deadline is %s after a first attempt at %s", s.Deadline(), first)
	}
	if s.End(first.Add(48*time.Hour), nil); s.Overdue(first.Add(49*time.Hour)) || s.Failure != "" {
		t.Errorf("after a success: %+v", s)
	}
}
