package dropfolder

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"path"
	"slices"
	"sync"
	"time"
)

// QuietPeriod is how long a processed file must stay unchanged before its upload is taken to have ended.
const QuietPeriod = 24 * time.Hour

const (
	// reloadInterval is how often a Tracker looks for the files of other processes, which may have stopped.
	reloadInterval = 10 * time.Minute
	// recheckDelay is the time after which a failed check is repeated.
	recheckDelay = time.Minute
)

// Content identifies the bytes of a file that were passed to the gateway.
type Content struct {
	Name    string // as uploaded
	Size    int64
	ModTime time.Time
	SHA256  []byte // nil if the file was not read to its end
}

// Tracker returns a processed file to the upload directory if it changes within QuietPeriod. No inspection can detect
// an upload that stalls between two interchanges, but an open upload continues in a file that has been renamed.
//
// The intervals between the checks of a file double, so it costs fewer than twenty. A Tracker is safe for concurrent
// use, and several can share a directory.
type Tracker struct {
	Log *slog.Logger
	// Timeout bounds the duration of Check, which leaves the remaining files to its next call. Zero means no limit.
	Timeout time.Duration

	mu     sync.Mutex
	files  map[string]*trackedFile // by the path of the record or retained file, below the upload directory
	loaded time.Time
	warned bool // that a record could not be written
}

// trackedFile is a file whose upload may still be open.
type trackedFile struct {
	record
	retained bool      // it awaits deletion; otherwise it is archived or rejected
	unread   bool      // only Since is set, to the record's modification time
	unsaved  bool      // the record exists only in memory
	next     time.Time // of the next check
	err      error     // of the last check
}

func (t *Tracker) add(key string, f *trackedFile) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.files == nil {
		t.files = map[string]*trackedFile{}
	}
	t.files[key] = f
}

// Track records a file that is about to be moved to a path below the archive's Dir; see Dir.BeforeMove. If the record
// cannot be written, the file is tracked only until the process ends.
func (t *Tracker) Track(uploads Dir, to string, c Content, now time.Time) {
	f := &trackedFile{record: newRecord(c, now), next: now}
	f.Path = []byte(to)
	err := uploads.writeRecord(f.record)
	f.unsaved = err != nil
	t.add(f.recordPath(), f)

	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil && !t.warned {
		t.Log.Warn("cannot record moved files, so an upload that continues after a restart will not be noticed", "err", err)
	}
	t.warned = err != nil
}

// Retain hides the stored file called name, and has Check delete it after QuietPeriod. It fails if the file cannot be
// renamed.
func (t *Tracker) Retain(uploads Dir, name string, c Content, now time.Time) error {
	f := &trackedFile{record: newRecord(c, now), retained: true, next: now}
	rename := func(to string) error {
		return uploads.FS.Rename(path.Join(uploads.Path, name), path.Join(uploads.Path, to))
	}
	key := path.Join(recentDir, f.retainedName())
	if uploads.mkdirs(recentDir, 0o700) != nil || rename(key) != nil {
		key = f.retainedName()
		if err := rename(key); err != nil {
			return err
		}
	}
	t.add(key, f)
	return nil
}

// Check examines the files that are due: it returns those that have changed to uploads, and forgets or deletes those
// that have been quiet. archive holds the archive and error directories. Check logs failures and returns their number.
func (t *Tracker) Check(uploads, archive Dir, now time.Time) (failures int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Sub(t.loaded) >= reloadInterval {
		t.loaded = now
		if err := t.load(uploads); err != nil {
			t.Log.Error("failed to list recently processed files", "err", err, "again_in", reloadInterval)
			failures++
		}
	}
	var due []string
	for key, f := range t.files {
		if !now.Before(f.next) {
			due = append(due, key)
		}
	}
	slices.SortFunc(due, func(a, b string) int { return t.files[a].next.Compare(t.files[b].next) })
	began := time.Now()
	for _, key := range due {
		f := t.files[key]
		done, err := t.check(uploads, archive, key, f, now)
		switch f.err = err; {
		case errors.Is(err, errLeftover):
			f.next, f.err = now.Add(QuietPeriod), nil
		case err != nil:
			f.next = now.Add(recheckDelay)
			if failures++; failures == 1 { // the others probably have the same cause
				t.Log.Error("failed to check a processed file", "err", err, "again_in", recheckDelay)
			}
		case done:
			delete(t.files, key)
		default:
			age := now.Sub(time.Unix(f.Since, 0)).Abs() // another process may have a faster clock
			f.next = now.Add(max(time.Second, min(age, QuietPeriod-age)))
		}
		if t.Timeout > 0 && time.Since(began) >= t.Timeout {
			break
		}
	}
	return failures
}

// Err returns the error of a file whose last check failed, if there is one.
func (t *Tracker) Err() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	failed := map[string]error{}
	for key, f := range t.files {
		if f.err != nil {
			failed[key] = f.err
		}
	}
	if len(failed) == 0 {
		return nil
	}
	return failed[slices.Min(slices.Collect(maps.Keys(failed)))]
}

// load adds the files that other processes have tracked.
func (t *Tracker) load(uploads Dir) error {
	if t.files == nil {
		t.files = map[string]*trackedFile{}
	}
	dirs := []string{"."}
	if uploads.checkDir(recentDir) == nil {
		dirs = append(dirs, recentDir)
	}
	for _, dir := range dirs {
		entries, err := uploads.FS.ReadDir(path.Join(uploads.Path, dir))
		if err != nil {
			return err
		}
		for _, e := range entries {
			key := path.Join(dir, e.Name())
			if t.files[key] != nil || !e.Type().IsRegular() {
				continue
			}
			if r, ok := parseRetainedName(e.Name()); ok {
				t.files[key] = &trackedFile{record: r, retained: true}
			} else if dir == recentDir && recordName.MatchString(e.Name()) {
				if st, err := e.Info(); err == nil { // otherwise another process has removed it
					t.files[key] = &trackedFile{record: record{Since: st.ModTime().Unix()}, unread: true}
				}
			}
		}
	}
	return nil
}

// check examines one file, and reports whether it needs no further checks.
func (t *Tracker) check(uploads, archive Dir, key string, f *trackedFile, now time.Time) (done bool, err error) {
	quiet := func() bool { return now.Sub(time.Unix(f.Since, 0)) >= QuietPeriod }
	if f.retained {
		return t.checkRetained(uploads, key, f, quiet())
	}
	changed := false
	if !f.unread {
		if changed, err = f.changed(archive.FS, path.Join(archive.Path, string(f.Path))); err != nil || !changed && !quiet() {
			return false, err
		}
	}
	if !f.unsaved { // another process may have returned the file, or moved a new one to its path
		r, err := uploads.readRecord(key)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return true, nil
		case errors.Is(err, errBadRecord):
			f.unread, changed = true, false
		case err != nil:
			return false, err
		default:
			f.record, f.unread = r, false
			if changed, err = f.changed(archive.FS, path.Join(archive.Path, string(f.Path))); err != nil {
				return false, err
			}
		}
	}
	switch {
	case changed:
		if err := archive.checkDir(path.Dir(string(f.Path))); err != nil {
			return false, err
		}
		if err := t.restore(uploads, path.Join(archive.Path, string(f.Path)), f); err != nil {
			return false, err
		}
	case !quiet():
		return false, nil
	}
	if err := uploads.FS.Remove(path.Join(uploads.Path, key)); err != nil && !errors.Is(err, fs.ErrNotExist) && !f.unsaved {
		return false, errLeftover
	}
	return true, nil
}

// errLeftover reports a record that could not be deleted. That is no failure, because archiving needs no permission to
// delete, and the record causes at most a duplicate delivery.
var errLeftover = errors.New("the record cannot be deleted")

// checkRetained is check for a file that awaits deletion.
func (t *Tracker) checkRetained(uploads Dir, key string, f *trackedFile, quiet bool) (done bool, err error) {
	name := path.Join(uploads.Path, key)
	switch changed, err := f.changed(uploads.FS, name); {
	case err != nil:
		return false, err
	case changed:
		return true, t.restore(uploads, name, f)
	case !quiet:
		return false, nil
	}
	if err := uploads.FS.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("processed, but not deleted: %w; the account needs permission to delete files", err)
	}
	return true, nil
}

// changed reports whether the file called name exists and differs from the content that was received.
func (f *trackedFile) changed(fsys FS, name string) (bool, error) {
	st, err := fsys.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist): // not moved yet, or removed by its owner
		return false, nil
	case err != nil || !st.Mode().IsRegular():
		return false, err
	case st.Size() != f.Size:
		return true, nil
	case st.ModTime().Unix() == f.ModTime || f.Digest == "":
		return false, nil
	}
	// An upload may be filling space that it had reserved, but a rename can also change the modification time.
	sum, err := fsys.SHA256(name)
	if err != nil || shortDigest(sum) != f.Digest {
		return err == nil, err
	}
	f.ModTime = st.ModTime().Unix()
	return false, nil
}

// restore moves a file back to uploads. It gets a staged name, because the partner may reuse the original one.
func (t *Tracker) restore(uploads Dir, from string, f *trackedFile) error {
	err := uploads.FS.Rename(from, path.Join(uploads.Path, StagedName(string(f.Name))))
	switch {
	case errors.Is(err, fs.ErrNotExist): // another process was faster
		return nil
	case err != nil:
		return fmt.Errorf("%q changed after it was processed, and cannot be moved back: %w", from, err)
	}
	t.Log.Warn("a file changed after it was processed, and will be received again", "file", string(f.Name))
	return nil
}
