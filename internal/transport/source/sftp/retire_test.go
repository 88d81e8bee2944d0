package sftp

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/transport/dropfolder"
)

// open uploads the first part of a file, and returns a function that writes the rest at an offset.
func (f *fixture) open(name, content string) (finish func(offset int, rest string)) {
	f.t.Helper()
	f.put(name, content)
	upload, err := os.OpenFile(filepath.Join(f.home, name), os.O_WRONLY, 0)
	check(f.t, err)
	return func(offset int, rest string) {
		f.t.Helper()
		_, err := upload.WriteAt([]byte(rest), int64(offset))
		check(f.t, errors.Join(err, upload.Close()))
	}
}

func TestUploadThatContinuesAfterProcessingIsReceivedAgain(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		deleting      bool
		first, stored string
		offset        int // of the rest
	}{
		"archived":                 {false, "one", "archive/a", 3},
		"rejected":                 {false, "invalid", "error/a", 7},
		"to be deleted":            {true, "one", ".edigw/recent/a", 3},
		"archived, same size":      {false, "one\x00\x00\x00\x00", "archive/a", 3},
		"to be deleted, same size": {true, "one\x00\x00\x00\x00", ".edigw/recent/a", 3},
	} {
		for when, restart := range map[string]bool{"running": false, "restarted": true} {
			t.Run(name+"/"+when, func(t *testing.T) {
				t.Parallel()
				f := newFixture(t)
				f.Delete = c.deleting
				finish, whole := f.open("a", c.first), c.first[:c.offset]+" two"
				check(t, f.settle("a="+c.first))
				check(t, f.poll(dropfolder.QuietPeriod-time.Minute))
				f.expect(map[string]string{c.stored: c.first})
				if restart {
					f.restart()
				}
				finish(c.offset, " two")
				check(t, f.poll(time.Hour))
				f.put("a", "another") // must not replace the file that was moved back
				check(t, f.poll(f.Settle, "a="+whole))
				check(t, f.poll(f.Settle, "a=another"))

				f.restart()
				check(t, f.poll(dropfolder.QuietPeriod))
				for name := range tree(t, f.home) {
					if c.deleting || strings.Contains(name, ".edigw") {
						t.Errorf("%s is left after the quiet period", name)
					}
				}
			})
		}
	}
}

func TestMarkedFileIsDeletedAtOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Delete = true
	f.put("a", "one")
	f.put("a.ready", "")
	check(t, f.poll(0, "a=one"))
	f.expect(nil)
}

func TestNewModificationTimeOfAProcessedFileCausesNoSecondDelivery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.put("a", "invalid")
	check(t, f.settle("a=invalid"))
	f.put("error/a", "invalid")
	f.restart()
	check(t, f.settle())
	f.expect(map[string]string{"error/a": "invalid"})
}

func TestFileWithAnUnusualNameIsReceivedAgainAndDeleted(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"line\nbreak", "M\xfcller.edi", "1-2-3-ab-c", strings.Repeat("n", 255)} {
		f := newFixture(t)
		f.Delete = true
		finish := f.open(name, "one")
		check(t, f.settle(name+"=one"))
		f.restart()
		finish(3, " two")
		check(t, f.poll(0))
		f.now = f.now.Add(f.Settle)
		check(t, f.Poll(t.Context()))
		if len(f.received) != 1 || !strings.HasSuffix(f.received[0], "=one two") {
			t.Errorf("%q: received %q", name, f.received)
		}
		check(t, f.poll(dropfolder.QuietPeriod))
		f.expect(nil)
	}
}

func TestFileIsHiddenInPlaceWithoutTheStateDirectory(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Delete = true
	f.put(".edigw", "") // in the way of the directory
	finish := f.open("a", "one")
	check(t, f.settle("a=one"))
	f.restart()
	check(t, f.settle())
	finish(3, " two")
	check(t, f.poll(time.Hour))
	check(t, f.poll(f.Settle, "a=one two"))
	f.restart()
	check(t, f.poll(dropfolder.QuietPeriod))
	f.expect(map[string]string{".edigw": ""})
}

func TestArchivedFileIsTrackedInMemoryWithoutTheStateDirectory(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.put(".edigw", "")
	finish := f.open("a", "one")
	check(t, f.settle("a=one"))
	finish(3, " two")
	check(t, f.settle("a=one two"))
}

func TestFileThatCannotBeRenamedIsDeletedAfterAnHour(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Delete = true
	f.server.denyRename.Store(true)
	finish := f.open("a", "one")
	check(t, f.settle("a=one"))
	check(t, f.poll(inPlacePeriod-2*f.Settle))
	finish(3, " two")
	check(t, f.settle("a=one two"))
	check(t, f.poll(inPlacePeriod-2*f.Settle))
	f.expect(map[string]string{"a": "one two"})
	if f.backlog != 0 {
		t.Errorf("backlog %d, want 0", f.backlog)
	}
	check(t, f.poll(f.Settle))
	f.expect(nil)
}

func TestChangedFileThatCannotBeMovedBackIsReportedAndKept(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Delete = true
	finish := f.open("a", "one")
	check(t, f.settle("a=one"))
	finish(3, " two")
	f.server.denyRename.Store(true)
	if f.poll(2*dropfolder.QuietPeriod) == nil || f.poll(time.Second) == nil {
		t.Error("the file is not reported")
	}
	f.server.denyRename.Store(false)
	check(t, f.poll(time.Minute))
	check(t, f.poll(f.Settle, "a=one two"))
}
