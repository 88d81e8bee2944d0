package receiptlog

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCommitReturnsOnlyAfterASync(t *testing.T) {
	for name, repeated := range map[string]bool{"first response": false, "retry before the first response": true} {
		l := open(t, t.TempDir())
		reader, writer, err := os.Pipe() // its fsync fails, which shows that there was one
		if err != nil {
			t.Fatal(err)
		}
		l.file = writer
		if repeated {
			l.Append(entry(1))
		}
		l.Commit(entry(1), repeated)
		if err := reader.Close(); err != nil || l.Lost() != 1 {
			t.Errorf("%s: %d lines were synced, want 1 (%v)", name, l.Lost(), err)
		}
		l.Commit(entry(2), false)
		if list, _ := all(t, l.Dir, noon, entry(2).At); len(list) != 1 || l.unsynced.Answers != 0 {
			t.Errorf("%s: the next file has %d entries, of which %d are not on disk", name, len(list), l.unsynced.Answers)
		}
	}
}

func TestAFailedSyncLeavesAHoleAndBeginsANewFile(t *testing.T) {
	l := open(t, t.TempDir())
	reader, writer, err := os.Pipe() // it accepts writes, but no fsync
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	l.file = writer
	l.Append(entry(1))
	l.Append(entry(2))
	if err := l.Sync(); err == nil || l.Lost() != 2 {
		t.Errorf("sync: %v, with %d lines lost", err, l.Lost())
	}
	l.Append(entry(3))
	if err := l.Sync(); err != nil {
		t.Error(err)
	}
	holes, err := Holes(l.Dir, nil, noon, entry(3).At)
	if diff := cmp.Diff([]Hole{{entry(1).At, entry(2).At, 2}}, holes); diff != "" || err != nil {
		t.Error(diff, err)
	}
	if list, _ := all(t, l.Dir, noon, entry(3).At); len(list) != 1 {
		t.Errorf("the new file has %d entries", len(list))
	}
}
