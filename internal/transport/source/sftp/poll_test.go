package sftp

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/edigw/edigw/internal/transport/dropfolder"
)

// fixture is a poller with a manual clock and a gateway that decides by a file's content.
type fixture struct {
	*Poller
	t        *testing.T
	server   *server
	home     string
	now      time.Time
	received []string // NAME=CONTENT
	backlog  int
	writes   int
}

var errTransient = errors.New("transient")

func newFixture(t *testing.T) *fixture {
	t.Helper()
	s := newServer(t)
	f := &fixture{t: t, server: s, home: s.home, now: time.Now()}
	f.Poller = &Poller{
		Account: s.account(t), Directory: ".", MoveTo: ".", Settle: time.Minute, Log: slog.New(slog.DiscardHandler),
		Now: func() time.Time { return f.now }, Backlog: func(n int) { f.backlog = n },
		Receive: func(_ context.Context, file File) (Result, error) {
			content, err := io.ReadAll(file.Content)
			if err != nil {
				return Result{}, err
			}
			state := dropfolder.Complete
			if strings.HasSuffix(string(content), "...") {
				state = dropfolder.Unfinished
			}
			if err := file.Inspected(state); err != nil {
				return Result{}, err
			}
			f.received = append(f.received, file.Name+"="+string(content))
			switch string(content) {
			case "failing":
				return Result{}, errTransient
			case "invalid", "refused":
				return Result{Stored: string(content) == "invalid", Rejection: &dropfolder.Rejection{Reason: "no"}}, nil
			}
			return Result{Stored: true, Receipt: content}, nil
		},
	}
	return f
}

// put writes a file with a later modification time than all previous ones.
func (f *fixture) put(name, content string) {
	f.t.Helper()
	f.writes++
	path := filepath.Join(f.home, name)
	check(f.t, os.WriteFile(path, []byte(content), 0o644))
	check(f.t, os.Chtimes(path, time.Time{}, time.Unix(1e9+int64(f.writes), 0)))
}

// poll advances the clock, polls, and checks what the gateway received.
func (f *fixture) poll(after time.Duration, want ...string) error {
	f.t.Helper()
	f.now, f.received = f.now.Add(after), nil
	err := f.Poll(f.t.Context())
	if diff := cmp.Diff(want, f.received); diff != "" {
		f.t.Fatalf("received files (error: %v):\n%s", err, diff)
	}
	return err
}

// settle polls twice, the settle time apart.
func (f *fixture) settle(want ...string) error {
	f.t.Helper()
	_ = f.poll(0) // the second poll repeats any error
	return f.poll(f.Settle, want...)
}

// once runs do the first time that the poller reaches a point.
func (f *fixture) once(point string, do func()) {
	f.Hook = func(at string) {
		if at == point {
			f.Hook = nil
			do()
		}
	}
}

// restart discards the state that the poller has in memory.
func (f *fixture) restart() {
	f.scanner, f.tracker, f.pending = dropfolder.Scanner{}, dropfolder.Tracker{}, nil
}

// expect checks the files on the server, apart from receipts, reasons and records.
func (f *fixture) expect(want map[string]string) {
	f.t.Helper()
	sidecars := cmpopts.IgnoreMapEntries(func(name, _ string) bool {
		return strings.HasSuffix(name, ".json") || strings.HasSuffix(name, ".reason.txt")
	})
	if diff := cmp.Diff(want, tree(f.t, f.home), sidecars, cmpopts.EquateEmpty()); diff != "" {
		f.t.Errorf("files on the server:\n%s", diff)
	}
}

// variable matches the date of the archive, and the state in the name of a file that awaits deletion.
var variable = regexp.MustCompile(`\d{4}/\d\d/\d\d/|\.edigw(-\d+){3}-[0-9a-f]+-`)

// tree returns the regular files below dir by path, without its variable parts.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	check(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		files[variable.ReplaceAllString(strings.TrimPrefix(path, dir+"/"), "")] = string(content)
		return err
	}))
	return files
}

func TestOnlyCompleteFilesAreReceivedOldestFirst(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, name := range []string{"z", "a", "growing", ".hidden", "b.part", "c.FILEPART"} {
		f.put(name, "one")
	}
	check(t, os.Symlink(".hidden", filepath.Join(f.home, "link")))
	check(t, f.poll(0))
	f.put("growing", "one two")
	check(t, f.poll(time.Minute, "z=one", "a=one"))
	if f.backlog != 1 {
		t.Errorf("backlog %d, want 1", f.backlog)
	}
	check(t, f.poll(time.Minute, "growing=one two"))
	f.expect(map[string]string{
		"archive/z": "one", "archive/a": "one", "archive/growing": "one two", ".hidden": "one", "b.part": "one", "c.FILEPART": "one",
	})
}

func TestReadyMarkerIsRequiredAndRemoved(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Ready = true
	f.put("a", "one")
	check(t, f.settle())
	f.put("a.ready", "")
	check(t, f.poll(0, "a=one"))
	f.expect(map[string]string{"archive/a": "one"})
}

func TestUnfinishedFileWaitsUntilItGrowsOrIsOverdue(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.put("slow", "one...")
	f.put("truncated", "two...")
	f.put("marked", "three...")
	check(t, f.settle())
	f.put("slow", "one two")
	f.put("marked.ready", "")
	check(t, f.poll(0, "marked=three..."))
	check(t, f.poll(f.Settle, "slow=one two"))
	check(t, f.poll(dropfolder.UnfinishedGrace, "truncated=two..."))
}

func TestUnfinishedFileIsDeletedOnlyWhenItIsAbandoned(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Delete = true
	f.put("abandoned", "one...")
	f.put("slow", "two...")
	check(t, f.settle())
	check(t, f.poll(dropfolder.UnfinishedGrace, "abandoned=one...", "slow=two..."))
	check(t, f.poll(time.Hour))
	f.expect(map[string]string{"abandoned": "one...", "slow": "two..."})
	if f.backlog != 0 {
		t.Errorf("backlog %d, want 0", f.backlog)
	}
	f.put("slow", "two three")
	check(t, f.settle("slow=two three"))
	f.expect(map[string]string{"abandoned": "one...", ".edigw/recent/slow": "two three"})
	check(t, f.poll(dropfolder.QuietPeriod))
	f.expect(nil)
}

func TestRenameThatChangesTheModificationTimeCausesNoSecondDelivery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.put("a", "one")
	f.once("sftp staged", func() {
		for name, content := range tree(t, f.home) {
			f.put(name, content)
		}
	})
	check(t, f.settle("a=one"))
	f.expect(map[string]string{"archive/a": "one"})
}

func TestFileThatChangesDuringTheDownloadIsNotReceived(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.put("a", "one")
	receive := f.Receive
	f.Receive = func(ctx context.Context, file File) (Result, error) {
		f.Receive = receive
		f.put("a", "two")
		return receive(ctx, file)
	}
	check(t, f.settle())
	check(t, f.settle("a=two"))
}

func TestFileThatReplacesACommittedOneIsNotLost(t *testing.T) {
	t.Parallel()
	for _, point := range []string{"sftp committed", "sftp checked", "sftp staged"} {
		t.Run(point, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.Delete = true
			f.put("a", "one")
			f.once(point, func() { f.put("a", "two") })
			check(t, f.settle("a=one"))
			check(t, f.settle("a=two"))
			check(t, f.poll(dropfolder.QuietPeriod))
			f.expect(nil)
		})
	}
}

func TestStagedFileOfACrashedGatewayIsArchivedUnderItsName(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Ready = true
	f.put("a.edi.edigw-0123abcd", "one")
	check(t, f.settle("a.edi=one"))
	f.expect(map[string]string{"archive/a.edi": "one"})
}

func TestBadFilesDoNotBlockLaterOnes(t *testing.T) {
	t.Parallel()
	for _, deleting := range []bool{false, true} {
		f := newFixture(t)
		f.Delete = deleting
		for _, name := range []string{"failing", "invalid", "refused", "valid"} {
			f.put(name, name)
		}
		if err := f.settle("failing=failing", "invalid=invalid", "refused=refused", "valid=valid"); !errors.Is(err, errTransient) {
			t.Errorf("got %v, want %v", err, errTransient)
		}
		if err := f.poll(0); !errors.Is(err, errTransient) {
			t.Errorf("during the backoff: got %v, want %v", err, errTransient)
		}
		if deleting { // only stored files may go
			f.expect(map[string]string{
				"failing": "failing", "refused": "refused", ".edigw/recent/invalid": "invalid", ".edigw/recent/valid": "valid",
			})
		} else {
			f.expect(map[string]string{
				"failing": "failing", "error/invalid": "invalid", "error/refused": "refused", "archive/valid": "valid",
			})
		}
	}
}

func TestRefusedFileIsDeliveredAgainOnlyWhenItChanges(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Delete = true
	f.put("a", "refused")
	if f.settle("a=refused") == nil || f.poll(2*maxRetryDelay) == nil {
		t.Error("the refused file is not reported")
	}
	f.put("a", "valid")
	check(t, f.settle("a=valid"))
	check(t, f.poll(dropfolder.QuietPeriod))
	f.expect(nil)
}

func TestPollingStopsWhenTheServerRemovesAnUnstoredFile(t *testing.T) {
	t.Parallel()
	for _, content := range []string{"failing", "refused"} {
		f := newFixture(t)
		receive := f.Receive
		f.Receive = func(ctx context.Context, file File) (Result, error) {
			defer func() { check(t, os.Remove(filepath.Join(f.home, file.Name))) }()
			return receive(ctx, file)
		}
		f.put("a", "valid")
		f.put("b", content)
		f.put("c", "valid")
		for _, err := range []error{f.settle("a=valid", "b="+content), f.poll(time.Hour)} {
			if !errors.Is(err, errLost) {
				t.Errorf("%s: got %v, want %v", content, err, errLost)
			}
		}
		f.expect(map[string]string{"c": "valid"})
	}
}

func TestFailedMoveIsRetriedWithoutAnotherDelivery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, os.Symlink(".", filepath.Join(f.home, "error")))
	f.put("a", "invalid")
	if f.settle("a=invalid") == nil {
		t.Error("a file was moved through a symbolic link")
	}
	check(t, os.Remove(filepath.Join(f.home, "error")))
	check(t, f.poll(time.Minute))
	f.expect(map[string]string{"error/a": "invalid"})
}

func TestUnusualNamesAreArchived(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var want []string
	for _, name := range []string{"-rf *", "line\nbreak\x1b[2J", "M\xfcller.edi", `a\b`, strings.Repeat("n", 255)} {
		f.put(name, "one")
		want = append(want, name+"=one")
	}
	f.put(`..\outside`, "one")
	check(t, f.settle(want...))
	for name := range tree(t, f.home) {
		if filepath.Dir(name) != "archive" && filepath.Dir(name) != ".edigw/recent" && name != `..\outside` {
			t.Errorf("%q was not archived", name)
		}
	}
}
