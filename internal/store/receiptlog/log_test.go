package receiptlog

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
)

var noon = time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC)

func open(t *testing.T, dir string) *Log {
	t.Helper()
	l := &Log{Dir: dir, Days: 14, Cap: 1 << 30, Log: slog.New(slog.DiscardHandler)}
	if err := l.Open(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func entry(n int) *Entry {
	return &Entry{At: noon.Add(time.Duration(n) * time.Minute), Delivery: uuid.New(), Partner: "acme", MessageID: fmt.Sprint("http:north:", n), SHA256: Digest{byte(n), 1},
		Verdict: "first", Outcome: "accepted", Interchanges: []Interchange{{Partner: "acme", MessageID: fmt.Sprint("unb:a:b:", n), SHA256: Digest{byte(n), 2}}}}
}

func all(t *testing.T, dir string, since, until time.Time) (list []*Entry, begins time.Time) {
	t.Helper()
	begins, err := Read(dir, since, until, func(e *Entry) error {
		list = append(list, e)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return list, begins
}

func TestWhatWasWrittenIsRead(t *testing.T) {
	dir := t.TempDir()
	l := open(t, dir)
	var want []*Entry
	for n := range 5 {
		want = append(want, entry(n))
		l.Append(want[n])
	}
	// No Close: a process that is killed has lost nothing.
	got, begins := all(t, dir, noon, noon.Add(time.Hour))
	if diff := cmp.Diff(want, got); diff != "" || !begins.Equal(noon) {
		t.Errorf("begins %s (-want +got)\n%s", begins, diff)
	}
	got, _ = all(t, dir, noon.Add(time.Minute), noon.Add(3*time.Minute))
	if diff := cmp.Diff(want[1:4], got); diff != "" {
		t.Errorf("of a span (-want +got)\n%s", diff)
	}
	if !l.Repeat(want[2]) || l.Repeat(entry(9)) {
		t.Error("which answers have a line is not known")
	}
	other := *want[2]
	if other.SHA256 = (Digest{}); l.Repeat(&other) {
		t.Error("other content under an id that is known needs a line")
	}
}

func TestALineThatWasCutOffIsPassedOver(t *testing.T) {
	dir := t.TempDir()
	l := open(t, dir)
	l.Append(entry(1))
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	l.Append(entry(2))
	files, err := list(dir)
	if err != nil || len(files) != 2 {
		t.Fatal(files, err)
	}
	text, err := os.ReadFile(files[0].path)
	if err != nil {
		t.Fatal(err)
	}
	for cut := range len(text) {
		if err := os.WriteFile(files[0].path, text[:cut], 0o600); err != nil {
			t.Fatal(err)
		}
		if got, _ := all(t, dir, noon, noon.Add(time.Hour)); len(got) != 1 || got[0].MessageID != "http:north:2" {
			t.Fatalf("cut off at %d: %d lines", cut, len(got))
		}
	}
	if err := os.WriteFile(files[0].path, append([]byte("{\"at\":\x00\n{}\n\n"), text...), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, _ := all(t, dir, noon, noon.Add(time.Hour)); len(got) != 2 {
		t.Errorf("behind a spoilt line: %d lines", len(got))
	}
}

func TestTheOldestFilesGo(t *testing.T) {
	dir := t.TempDir()
	l := open(t, dir)
	for n := range 4 {
		l.Append(entry(n))
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
	files, err := list(dir)
	if err != nil || len(files) != 4 {
		t.Fatal(files, err)
	}
	old := time.Now().AddDate(0, 0, -15)
	if err := os.Chtimes(files[0].path, old, old); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "notes.txt"), make([]byte, 1<<10), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := l.trim(); err != nil {
		t.Fatal(err)
	}
	if got, begins := all(t, dir, noon, noon.Add(time.Hour)); len(got) != 3 || !begins.Equal(noon.Add(time.Minute)) {
		t.Errorf("older than its days: %d lines, from %s", len(got), begins)
	}
	l.Append(entry(4))
	l.Cap = files[0].size + files[0].size/2
	if !l.grown() {
		t.Error("that it has grown is not seen")
	}
	if err := l.trim(); err != nil {
		t.Fatal(err)
	}
	if got, _ := all(t, dir, noon, noon.Add(time.Hour)); len(got) != 1 || got[0].MessageID != "http:north:4" {
		t.Errorf("more than the cap: %d lines", len(got))
	}
	if _, err := os.Stat(filepath.Join(dir, "notes.txt")); err != nil {
		t.Error(err)
	}
}

func TestAFileIsBegunAnewAtItsSize(t *testing.T) {
	dir := t.TempDir()
	l := open(t, dir)
	l.Append(entry(1))
	l.size = fileBytes
	l.Append(entry(2))
	if files, err := list(dir); err != nil || len(files) != 2 {
		t.Error(files, err)
	}
}

func TestADiskThatIsFullStopsNobody(t *testing.T) {
	dir := t.TempDir()
	var told strings.Builder
	l := open(t, dir)
	l.Log = slog.New(slog.NewTextHandler(&told, nil))
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if errors.Is(err, os.ErrNotExist) {
		t.Fatal("this needs Linux's /dev/full")
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := full.Write([]byte("x")); !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	l.file = full
	for n := range 3 {
		l.Append(entry(n))
	}
	if l.Lost() != 3 || strings.Count(told.String(), "failed to write the receipt log") != 1 {
		t.Errorf("%d lost, told:\n%s", l.Lost(), &told)
	}
	if holes, err := Holes(dir, nil, noon, noon); err != nil || !cmp.Equal(holes, []Hole{{noon, entry(2).At, 3}}) {
		t.Errorf("a process that is killed now leaves the holes %v, %v", holes, err)
	}
	if l.Repeat(entry(1)) {
		t.Error("what was not written has a line")
	}
	if err := full.Close(); err != nil {
		t.Fatal(err)
	}
	l.file = nil
	l.Append(entry(4))
	if got, _ := all(t, dir, noon, noon.Add(time.Hour)); len(got) != 1 || l.Lost() != 3 {
		t.Errorf("%d lines when there is room again", len(got))
	}
}

func TestTheLastLinesAreReadWithoutTheRest(t *testing.T) {
	dir := t.TempDir()
	l := open(t, dir)
	for n := range 4 {
		l.Append(entry(n))
	}
	var got []string
	last := func(since time.Time) []string {
		got = nil
		if err := Last(dir, since, func(e *Entry) { got = append(got, e.MessageID) }); err != nil {
			t.Fatal(err)
		}
		return got
	}
	if diff := cmp.Diff([]string{"http:north:2", "http:north:3"}, last(noon.Add(2*time.Minute))); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	files, err := list(dir)
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	old := noon.Add(-time.Hour)
	if err := os.Chtimes(files[0].path, old, old); err != nil {
		t.Fatal(err)
	}
	if got := last(noon); len(got) != 4 {
		t.Errorf("with a gateway clock that is an hour slow: %v", got)
	}
	if err := os.Truncate(files[0].path, files[0].size-3); err != nil {
		t.Fatal(err)
	}
	if got := last(noon); len(got) != 3 {
		t.Errorf("before one that was cut off: %v", got)
	}
}

func TestManyWriteAtOnce(t *testing.T) {
	dir := t.TempDir()
	l, other := open(t, dir), open(t, dir) // two gateways in one folder
	var wg sync.WaitGroup
	for n := range 8 {
		wg.Go(func() {
			for i := range 50 {
				[]*Log{l, other}[n%2].Append(entry(n*50 + i))
				if err := l.Sync(); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if got, _ := all(t, dir, noon, noon.Add(1000*time.Hour)); len(got) != 400 {
		t.Errorf("%d lines of 400", len(got))
	}
}

func TestTheLastLineIsReadHoweverLong(t *testing.T) {
	l, long := open(t, t.TempDir()), entry(2)
	long.Interchanges[0].MessageID = strings.Repeat("x", lastBytes)
	l.Append(entry(1))
	l.Append(long)
	lines := 0
	if err := Last(l.Dir, long.At, func(*Entry) { lines++ }); err != nil || lines != 1 {
		t.Errorf("%d lines, %v", lines, err)
	}
}

func TestFilesAreRotatedDaily(t *testing.T) {
	dir := t.TempDir()
	l := open(t, dir)
	age := func(d time.Duration, want int) {
		t.Helper()
		files, err := list(dir)
		for _, f := range files {
			err = errors.Join(err, os.Chtimes(f.path, time.Time{}, time.Now().Add(-d)))
		}
		if err := errors.Join(err, l.trim()); err != nil {
			t.Fatal(err)
		}
		if files, err = list(dir); err != nil || len(files) != want {
			t.Fatalf("after %s: %d files, %v; want %d", d, len(files), err, want)
		}
	}
	const day = 24 * time.Hour
	l.Append(entry(1))
	l.expires = l.expires.Add(-day)
	l.Append(entry(2))
	age(14*day+30*time.Minute, 2) // they may have the last heartbeat before the period

	l.expires = l.expires.Add(-day) // and no line follows
	age(15*day, 0)

	l.Append(entry(3))
	holes, err := Holes(dir, l, noon, noon.Add(day))
	if got, _ := all(t, dir, noon, noon.Add(day)); len(got) != 1 || len(holes) > 0 || err != nil {
		t.Errorf("%d entries, holes %v, %v", len(got), holes, err)
	}
}
