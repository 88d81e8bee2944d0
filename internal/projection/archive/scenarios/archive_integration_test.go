//go:build integration

package scenarios_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/projection/archive"
)

func TestExplicitPeriodsDoWhatTheySayAndAreReported(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		retention string
		folder    bool
		kept      [2]bool // after 130 and 460 days
		warning   []archive.Deletion
	}{
		{"payloads: 30d", false, [2]bool{true, true}, []archive.Deletion{}},
		{"payloads: 30d", true, [2]bool{true, true}, []archive.Deletion{}},
		{"originals: 90d", false, [2]bool{false, false}, []archive.Deletion{{Partner: "acme", Setting: "originals", Days: 90}}},
		{"payloads: 30d, originals: 400d", false, [2]bool{true, false}, []archive.Deletion{{Partner: "acme", Setting: "originals", Days: 400}}},
		{"originals: 400d", true, [2]bool{true, false}, []archive.Deletion{{Partner: "acme", Setting: "originals", Days: 400}}},
		{"payloads: 90d, class: exported", false, [2]bool{true, true}, []archive.Deletion{}},
		{"class: short", false, [2]bool{true, true}, []archive.Deletion{}},
		{"payloads: 200d", false, [2]bool{true, true}, []archive.Deletion{}},
		{"dedup_window: 40d, deliveries: 10d", false, [2]bool{true, true}, []archive.Deletion{}},
	} {
		t.Run(fmt.Sprint(c.retention, ", folder ", c.folder), func(t *testing.T) {
			t.Parallel()
			location := ""
			if c.folder {
				location = t.TempDir()
			}
			r := newRig(t, location, c.retention)
			invoice := r.invoice()
			r.days(45)
			r.purge()
			for i, days := range []int{85, 330} {
				r.days(days)
				r.purge()
				r.expect(c.kept[i], invoice)
			}
			all, err := r.store.Retentions(t.Context())
			r.must(err)
			if diff := cmp.Diff(c.warning, archive.Deletions(all)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestShortenedPeriodsWaitForTheGracePeriodAndTheArchive(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "volume")
	r := newRig(t, dir, "payloads: 400d")
	r.must(os.Mkdir(dir, 0o700))
	invoice := r.invoice()
	r.days(100)
	r.purge()
	r.must(os.Remove(files(t, dir, ".zip")[0]))
	r.configure("payloads: 10d") // the rows are then deleted one by one
	r.days(8)
	if r.purge(); r.count("payload") > 0 {
		t.Fatal("the payload is left")
	}
	r.expect(true, invoice)
	r.configure("payloads: 10d, originals: 20d")
	r.days(6)
	r.purge()
	r.expect(true, invoice)
	r.days(2)
	r.purge()
	if r.expect(false, invoice); len(files(t, dir, "")) > 0 {
		t.Errorf("left: %v", files(t, dir, ""))
	}
}

// faultyStore fails, loses or corrupts some of what is written, while broken is set.
type faultyStore struct {
	objects.Store
	random *rand.Rand
	broken *bool
}

func (s faultyStore) Put(ctx context.Context, name string, content *io.SectionReader, p objects.Protection) error {
	if *s.broken {
		switch s.random.IntN(12) {
		case 0:
			return errors.New("connection reset")
		case 1:
			return nil
		case 2:
			content = io.NewSectionReader(content, 0, content.Size()-1)
		}
	}
	return s.Store.Put(ctx, name, content, p)
}

func TestNoPayloadIsPurgedWithoutAnIntactCopy(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			dir, random, broken := t.TempDir(), rand.New(rand.NewPCG(seed, 55)), true
			r := newRig(t, dir, "payloads: 20d")
			r.open = func(string) (objects.Store, error) { return faultyStore{objects.Folder(dir), random, &broken}, nil }
			var all []original
			for range 12 {
				before := len(files(t, dir, ".zip"))
				all = append(all, r.invoice())
				if r.days(0); random.IntN(3) > 0 && drain(t.Context(), r.worker("one")) == nil {
					// Damage the newest pack, whose payloads are still in the database.
					if packs := files(t, dir, ".zip"); len(packs) > before && random.IntN(2) == 0 {
						flip(t, packs[len(packs)-1])
					}
				}
				r.days(random.IntN(19))
				r.tryPurge()
				r.expect(true, all...)
			}
			broken = false
			r.days(60)
			r.purge()
			if r.expect(true, all...); r.count("payload") > 0 || len(r.verify().Problems) > 0 {
				t.Errorf("%d payloads are left; problems: %v", r.count("payload"), r.verify().Problems)
			}
		})
	}
}

func TestLegalHoldsKeepOnlyTheirOriginals(t *testing.T) {
	t.Parallel()
	const periods = "originals: 500d, documents: {invoice: 100d}"
	dir := t.TempDir()
	r := newRig(t, dir, periods)
	held, other := r.invoice(), r.invoice()
	r.work()
	r.days(450)
	r.purge()
	r.hold(held) // only the archive still knows it
	r.configure(periods + ", legal_hold: true")
	r.days(100)
	r.purge()
	r.expect(true, held, other)
	r.configure(periods + ", legal_hold: false")
	r.days(8)
	r.purge()
	r.expect(true, held)
	if r.expect(false, other); len(files(t, dir, ".zip")) != 1 {
		t.Errorf("packs: %v", files(t, dir, ".zip"))
	}
	r.change(dedup.Release(held.Ref))
	r.purge()
	if r.expect(false, held); len(files(t, dir, "")) > 0 {
		t.Errorf("left: %v", files(t, dir, ""))
	}
}

func TestRestoredRowOfASeparatedPackExpires(t *testing.T) {
	t.Parallel()
	r := newRig(t, t.TempDir(), "originals: 500d")
	held, _ := r.invoice(), r.invoice()
	r.work()
	r.hold(held)
	r.exec(`create table backup as select * from archive_pack`)
	r.days(550)
	r.purge()
	r.exec(`insert into archive_pack select * from backup`)
	r.purge()
	r.expect(true, held)
	if problems := r.verify().Problems; len(problems) > 0 {
		t.Errorf("problems: %v", problems)
	}
}

func TestLargeOriginalIsReadInRanges(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "")
	large := r.deliver("acme", invoiceBody, strings.Repeat("\r\n", 5<<19))
	r.days(130)
	r.purge()
	r.expect(true, large)
	tail, err := r.archive.Payload(t.Context(), "acme", r.payloadID(large), time.Time{}, int64(len(large.text)-20), 20)
	if err != nil || !strings.HasSuffix(large.text, string(tail)) {
		t.Errorf("the last bytes: %q, %v", tail, err)
	}
}
