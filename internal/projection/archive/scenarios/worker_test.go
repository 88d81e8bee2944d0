package scenarios_test

import (
	"testing"
	"time"
)

func TestAShortDelayDoesNotSkipASlowDelivery(t *testing.T) {
	t.Parallel()
	r := newRig(t, t.TempDir(), "")
	archivedAfter := func(d time.Duration) int {
		r.Advance(d)
		r.must(drain(t.Context(), r.worker("one")))
		return r.count(`archive_pack, unnest(items)`)
	}
	r.invoice()
	r.exec(`create table uncommitted as select * from payload; delete from payload`)
	r.Advance(time.Second)
	r.invoice()
	if n := archivedAfter(time.Second); n != 1 {
		t.Fatalf("%d originals are archived at once, want the committed one", n)
	}
	r.exec(`insert into payload select * from uncommitted; drop table uncommitted`)
	if n := archivedAfter(time.Minute); n != 2 {
		t.Errorf("%d originals are archived after a minute, want each of the two once", n)
	}
}

func TestAnIdleWorkerArchivesTheNextDelivery(t *testing.T) {
	t.Parallel()
	r := newRig(t, t.TempDir(), "")
	w := r.worker("one")
	for want := 1; want <= 2; want++ {
		r.must(drain(t.Context(), w))
		r.invoice()
		r.days(0)
		r.must(drain(t.Context(), w))
		if n := r.count(`archive_pack, unnest(items)`); n != want {
			t.Errorf("%d originals are archived, want %d", n, want)
		}
	}
}

func TestThePurgeArchivesADeliveryThatCommitsBehindTheCursor(t *testing.T) {
	t.Parallel()
	r := newRig(t, t.TempDir(), "")
	r.invoice()
	r.exec(`create table uncommitted as select * from payload; delete from payload`)
	r.Advance(time.Second)
	r.invoice()
	r.days(0)
	r.must(drain(t.Context(), r.worker("one")))
	r.exec(`insert into payload select * from uncommitted; drop table uncommitted`)
	r.days(1)
	r.purge()
	if n := r.count(`archive_pack, unnest(items)`); n != 2 {
		t.Errorf("%d originals are archived, want each of the two once", n)
	}
}
