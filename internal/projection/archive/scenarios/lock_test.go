//go:build integration

package scenarios_test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/archive"
)

// lockingStore is a folder with object lock.
type lockingStore struct {
	objects.Folder
	now   func() time.Time
	locks map[string]objects.Protection
}

func (lockingStore) LockMode(context.Context) (string, error) { return "compliance", nil }

func (s lockingStore) Put(ctx context.Context, name string, content *io.SectionReader, p objects.Protection) error {
	s.locks[name] = p
	return s.Folder.Put(ctx, name, content, p)
}

func (s lockingStore) Protect(ctx context.Context, name string, p objects.Protection) error {
	if err := s.Get(ctx, name, io.Discard); err != nil {
		return err
	}
	lock := s.locks[name]
	if lock.Hold = p.Hold || lock.Hold && !p.Release; p.Until.After(lock.Until) {
		lock.Until = p.Until
	}
	s.locks[name] = lock
	return nil
}

func (s lockingStore) Delete(ctx context.Context, name string) error {
	if until := s.locks[name].Until; until.After(s.now()) {
		return &objects.Locked{Until: until}
	}
	return s.Folder.Delete(ctx, name)
}

// newLockedPack archives one invoice for 500 days, and returns the name of its pack.
func newLockedPack(t *testing.T) (r *rig, s lockingStore, invoice original, pack string) {
	t.Helper()
	dir := t.TempDir()
	r = newRig(t, dir, "originals: 500d")
	s = lockingStore{objects.Folder(dir), r.Now, map[string]objects.Protection{}}
	r.open = func(string) (objects.Store, error) { return s, nil }
	invoice = r.invoice()
	r.work()
	return r, s, invoice, strings.TrimSuffix(strings.TrimPrefix(files(t, dir, ".zip")[0], dir+"/"), ".zip")
}

func TestADamagedPackIsHeldAndARestoredOneIsLockedAgain(t *testing.T) {
	t.Parallel()
	r, s, invoice, pack := newLockedPack(t)
	zip, until := filepath.Join(string(s.Folder), pack+".zip"), s.locks[pack+".zip"].Until
	r.must(os.Rename(zip, zip+".away"))
	delete(s.locks, pack+".zip")
	r.verify()
	r.hold(invoice)
	if r.work(); !s.locks[pack+".jsonl"].Hold {
		t.Error("the rest of the damaged pack is not held")
	}
	r.must(os.Rename(zip+".away", zip))
	r.verify()
	if r.work(); !s.locks[pack+".zip"].Hold || !s.locks[pack+".zip"].Until.Equal(until) {
		t.Errorf("restored: %+v, want a hold and a lock until %v", s.locks[pack+".zip"], until)
	}
	r.change(dedup.Release(invoice.Ref))
	if r.work(); s.locks[pack+".zip"].Hold {
		t.Error("the hold was not released")
	}
}

func TestALongerPeriodKeepsAHoldThatWasSetInTheStore(t *testing.T) {
	t.Parallel()
	r, s, _, pack := newLockedPack(t)
	until := s.locks[pack+".zip"].Until
	r.must(s.Protect(t.Context(), pack+".zip", objects.Protection{Hold: true}))
	r.configure("originals: 600d")
	if r.work(); !s.locks[pack+".zip"].Hold || !s.locks[pack+".zip"].Until.After(until) {
		t.Errorf("%+v, want a hold and a lock after %v", s.locks[pack+".zip"], until)
	}
}

func TestThePurgeWaitsForALockThatWasExtendedInTheStore(t *testing.T) {
	t.Parallel()
	r, s, _, pack := newLockedPack(t)
	r.must(s.Protect(t.Context(), pack+".zip", objects.Protection{Until: r.Now().AddDate(0, 0, 600)}))
	for _, step := range []struct{ days, files int }{{550, 3}, {60, 0}} {
		r.days(step.days)
		if r.purge(); len(files(t, string(s.Folder), "")) != step.files {
			t.Errorf("%s: %v, want %d files", r.Clock, files(t, string(s.Folder), ""), step.files)
		}
	}
}

// undecryptableStore counts the versions of its objects, and can deny reading them, as S3 does without kms:Decrypt.
type undecryptableStore struct {
	lockingStore
	denied   bool
	altered  bool
	versions int
}

func (s *undecryptableStore) Put(ctx context.Context, name string, content *io.SectionReader, p objects.Protection) error {
	s.versions++
	return s.lockingStore.Put(ctx, name, content, p)
}

func (s *undecryptableStore) Get(ctx context.Context, name string, w io.Writer) error {
	if _, exists := s.locks[name]; exists && s.denied {
		return os.ErrPermission
	}
	err := s.lockingStore.Get(ctx, name, w)
	if err == nil && s.altered {
		_, err = io.WriteString(w, "\n")
	}
	return err
}

func TestOnlyTheReadIsRetriedIfALockedObjectReadsBackAltered(t *testing.T) {
	t.Parallel()
	r, locking, _, _ := newLockedPack(t)
	s := &undecryptableStore{lockingStore: locking, altered: true}
	r.open = func(string) (objects.Store, error) { return s, nil }
	r.restart(r.archive.Location)
	for range 3 {
		r.invoice()
		r.days(0)
		if err := drain(t.Context(), r.worker("one")); !archive.IsFailure(err) || s.versions != 1 {
			t.Fatalf("%d versions after %v", s.versions, err)
		}
	}
	s.altered = false
	r.work()
	if got := r.verify(); got.Originals != 4 {
		t.Errorf("verify: %+v", got)
	}
}

func TestOnlyTheReadIsRetriedIfAnObjectCannotBeReadBack(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := newRig(t, dir, "")
	s := &undecryptableStore{lockingStore: lockingStore{objects.Folder(dir), r.Now, map[string]objects.Protection{}}, denied: true}
	r.open = func(string) (objects.Store, error) { return s, nil }
	var all []original
	for range 5 {
		all = append(all, r.invoice())
		r.days(0)
		if err := drain(t.Context(), r.worker("one")); !errors.Is(err, os.ErrPermission) || s.versions != 1 {
			t.Fatalf("%d versions after %v", s.versions, err)
		}
	}
	if err := drain(t.Context(), r.worker("two")); !errors.Is(err, projection.ErrWaiting) {
		t.Errorf("another gateway did not wait for the delay: %v", err)
	}
	if status, err := r.archive.Status(t.Context()); err != nil || status.Failure == "" || status.FailingSince == nil {
		t.Errorf("status: %+v, %v", status, err)
	}
	if _, err := r.archive.Verify(t.Context(), "", ""); !errors.Is(err, archive.ErrUnavailable) {
		t.Errorf("verify: %v", err)
	}
	s.denied = false
	r.work()
	if got := r.verify(); got.Originals != len(all) || s.versions != len(s.locks) || r.count("service_health") > 0 {
		t.Errorf("%+v, with %d versions of %d objects", got, s.versions, len(s.locks))
	}
}
