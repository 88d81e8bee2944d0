package dropfolder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// folder is one partner's directory. A file is claimed by moving it into this run's directory below .edigw. A rename
// is atomic, also over NFS, so only one watcher gets each file. The run holds a lock on its directory, so a missing
// lock identifies the files of a crashed watcher.
//
//	NAME                                uploaded
//	.edigw/processing/RUN/.lock
//	.edigw/processing/RUN/7/NAME        claimed
//	.edigw/recent/                      see Tracker
//	archive/2026/11/30/NAME             accepted, with NAME.receipt.json
//	error/NAME                          rejected, with NAME.reason.txt
//
// The partner can write here and so could create symbolic links. All access goes through root, which no link can
// escape, and paths are relative to it.
type folder struct {
	path, partner, id string
	root              *os.Root
	dir               Dir     // root as a Dir
	scanner           Scanner // tracks the unclaimed files
	tracker           Tracker // checks the archived and rejected files for changes

	adopted   time.Time // last search for files of crashed watchers
	notBefore time.Time // set after a failed scan

	claimed map[*claimedFile]time.Time // unfinished files, and when they were first seen
	waiting []*claimedFile             // claimed files awaiting their next attempt
	sending int                        // uploads in progress; each reports to done
	done    chan sendResult

	lock *os.File // on the claim directory; nil until it exists
	next int

	mu          sync.Mutex
	ingress     poster
	connectedAt time.Time // when the token was obtained
}

// processingDir contains the claim directory of each run.
const processingDir = ".edigw/processing"

func (f *folder) claimDir() string { return filepath.Join(processingDir, f.id) }

// openClaimDir creates this run's claim directory. It gets its final name only after it is locked, so that it never
// looks abandoned. Another watcher may remove the temporary directory during cleanup, in which case it is created
// again.
func (f *folder) openClaimDir() (err error) {
	for range 5 {
		if err = f.createClaimDir(); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return err
}

func (f *folder) createClaimDir() error {
	if f.lock != nil {
		return nil
	}
	if err := f.dir.mkdirs(processingDir, 0o700); err != nil {
		return err
	}
	hidden := filepath.Join(processingDir, "."+f.id)
	if err := f.dir.mkdirs(hidden, 0o700); err != nil {
		return err
	}
	lock, err := f.root.OpenFile(filepath.Join(hidden, ".lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	if err := flock(lock); err != nil {
		return errors.Join(fmt.Errorf("lock %s: %w; the directory must be on a file system that supports locks", lock.Name(),
			err), lock.Close())
	}
	if err := f.root.Rename(hidden, f.claimDir()); err != nil {
		return errors.Join(err, lock.Close())
	}
	f.lock = lock
	return nil
}

// creationGrace exceeds both the time to create a claim directory and the clock skew of a file server.
const creationGrace = time.Hour

// beingCreated reports whether another watcher may still be creating this claim directory.
func beingCreated(e fs.DirEntry) bool {
	if !strings.HasPrefix(e.Name(), ".") {
		return false
	}
	info, err := e.Info()
	return err == nil && time.Since(info.ModTime()) < creationGrace
}

// flock locks a claim directory without blocking.
func flock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }

// nextSlot returns an unused directory name for one claimed file. Each file needs its own, because names can repeat.
func (f *folder) nextSlot() (string, error) {
	f.next++
	return filepath.Join(f.claimDir(), strconv.Itoa(f.next)), f.openClaimDir()
}

// claim moves a file into the claim directory, or returns nil if another watcher was faster. The ready marker moves
// first, because a leftover marker would apply to the next file of that name. After a crash between the two moves,
// recoverSlot puts it back.
func (f *folder) claim(u Upload) (*claimedFile, error) {
	name := u.Name
	dir, err := f.nextSlot()
	if err == nil {
		err = f.root.Mkdir(dir, 0o700)
	}
	if err != nil {
		return nil, err
	}
	d := &claimedFile{folder: f, name: UploadedName(name), path: filepath.Join(dir, name), mtime: u.ModTime}
	// A file that is moved or copied into the folder may keep an earlier modification time, but its status changes.
	var status unix.Stat_t
	if unix.Lstat(filepath.Join(f.path, name), &status) == nil { // otherwise the move fails too
		d.queued = time.Unix(status.Ctim.Unix())
	}
	mark := name + ReadySuffix
	marked, err := f.move(mark, filepath.Join(dir, mark))
	if errors.Is(err, syscall.ENAMETOOLONG) { // a name this long cannot have a marker
		marked, err = false, nil
	}
	if err == nil && f.scanner.needsMarker(name) && !marked {
		return nil, f.root.Remove(dir)
	}
	taken := false
	if err == nil {
		taken, err = f.move(name, d.path)
	}
	if err == nil && marked {
		err = f.root.Remove(filepath.Join(dir, mark))
	}
	f.scanner.Forget(name)
	switch {
	case taken && err != nil:
		return nil, fmt.Errorf("%w; %s has already been picked up and will be sent by the next watcher", err, name)
	case taken:
		return d, nil
	}
	return nil, errors.Join(err, f.root.Remove(dir))
}

// enqueue schedules a claimed file that was first seen at since.
func (f *folder) enqueue(d *claimedFile, since time.Time) {
	f.claimed[d] = since
	f.waiting = append(f.waiting, d)
}

// move renames a file and reports whether it existed. Over NFS the reply to a rename can be lost, and the
// retransmission then fails although the file has moved.
func (f *folder) move(from, to string) (bool, error) {
	err := f.root.Rename(from, to)
	if errors.Is(err, fs.ErrNotExist) {
		_, moved := f.root.Lstat(to)
		return moved == nil, nil
	}
	return err == nil, err
}

// hasForeignClaims reports whether other runs have claim directories.
func (f *folder) hasForeignClaims() bool {
	entries, err := f.dir.FS.ReadDir(processingDir)
	return err == nil && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != f.id && !beingCreated(e) })
}

// adopt takes over the files of crashed watchers.
func (f *folder) adopt() (found []*claimedFile, err error) {
	entries, err := f.dir.FS.ReadDir(processingDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var troubles []error // one run's errors do not block the others
	for _, e := range entries {
		if e.Name() == f.id || !e.IsDir() || beingCreated(e) {
			continue
		}
		of, err := f.adoptFrom(filepath.Join(processingDir, e.Name()))
		found = append(found, of...)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // another watcher is adopting it
			troubles = append(troubles, fmt.Errorf("take over %s: %w", e.Name(), err))
		}
	}
	return found, errors.Join(troubles...)
}

// adoptFrom takes over one run's files if its lock is free, and holds the lock until the directory is removed.
func (f *folder) adoptFrom(dir string) (found []*claimedFile, err error) {
	lock, err := f.root.OpenFile(filepath.Join(dir, ".lock"), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		_ = f.root.Remove(dir) // succeeds only if an interrupted cleanup left it empty
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if flock(lock) != nil {
		return nil, nil // that watcher is still running
	}
	slots, err := f.dir.FS.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, p := range slots {
		if !p.IsDir() {
			continue
		}
		files, err := f.dir.FS.ReadDir(filepath.Join(dir, p.Name()))
		if err != nil {
			return found, err
		}
		if len(files) == 0 { // it crashed before moving the file in, or after moving it out
			if err := f.root.Remove(filepath.Join(dir, p.Name())); err != nil {
				return found, err
			}
			continue
		}
		to, err := f.nextSlot()
		if err != nil {
			return found, err
		}
		if err := f.root.Rename(filepath.Join(dir, p.Name()), to); err != nil {
			return found, err
		}
		d, err := f.recoverSlot(to, files)
		if err != nil {
			return found, err
		}
		if d != nil {
			found = append(found, d)
		}
	}
	return found, errors.Join(f.root.Remove(filepath.Join(dir, ".lock")), f.root.Remove(dir))
}

// recoverSlot returns the file in a crashed watcher's slot. If only the ready marker was moved, it is put back.
func (f *folder) recoverSlot(dir string, files []os.DirEntry) (d *claimedFile, err error) {
	var mark string
	for _, file := range files {
		if strings.HasSuffix(file.Name(), ReadySuffix) {
			mark = file.Name()
		} else {
			d = &claimedFile{folder: f, name: UploadedName(file.Name()), path: filepath.Join(dir, file.Name())}
		}
	}
	switch {
	case mark == "":
		return d, nil
	case d != nil:
		return d, f.root.Remove(filepath.Join(dir, mark))
	}
	return nil, errors.Join(f.root.Rename(filepath.Join(dir, mark), mark), f.root.Remove(dir))
}

// close revokes the temporary token and removes the claim directory if it is empty.
func (f *folder) close() (err error) {
	if f.ingress != nil {
		err = f.ingress.Close()
	}
	if f.lock == nil {
		return errors.Join(err, f.root.Close())
	}
	if left, e := f.dir.FS.ReadDir(f.claimDir()); e == nil && len(left) == 1 { // only the lock file
		err = errors.Join(err, f.root.Remove(filepath.Join(f.claimDir(), ".lock")), f.root.Remove(f.claimDir()))
	}
	return errors.Join(err, f.lock.Close(), f.root.Close())
}
