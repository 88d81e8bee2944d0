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

	"github.com/edigw/edigw/internal/client"
)

// folder is a partner's folder. What is taken is moved into a folder of this
// run's own below .edigw, which is locked as long as the run lives: a move is
// atomic, also over NFS, so that of two watchers one takes a file; and what a
// watcher that died has left is known by its lock, which died with it.
//
//	NAME                                dropped
//	.edigw/processing/RUN/.lock
//	.edigw/processing/RUN/7/NAME        taken
//	archive/2026/11/30/NAME             sent, NAME.receipt.json beside it
//	error/NAME                          refused, NAME.reason.txt beside it
//
// The partner may write there, and so put a link where one of these is looked for.
// Everything goes through root, out of which no link leads; paths are below it.
type folder struct {
	path, partner, id string
	root              *os.Root
	ready             bool
	settle            time.Duration

	seen      map[string]observed  // dropped files, as they were when first seen so
	retryAt   map[string]time.Time // files that could not be taken, until when they are left
	adopted   time.Time            // when files of others were last looked for
	notBefore time.Time            // it could not be looked into, or the partner not send

	claimed map[*claimedFile]time.Time // taken and not done with, since when they were seen
	waiting []*claimedFile             // taken, and to be sent at their time
	sending int                        // files on their way, each of which comes out of done
	done    chan sendResult

	lock *os.File // of our folder of taken files; nil: there is none yet
	next int

	mu          sync.Mutex
	ingress     *client.Ingress
	connectedAt time.Time // of the token
}

// observed is a file as it was seen.
type observed struct {
	size  int64
	mtime time.Time
	since time.Time
}

// partialSuffixes are the ends of names under which programs write what is not whole.
var partialSuffixes = []string{".tmp", ".part", ".partial", ".filepart", readySuffix}

// readySuffix is the end of the name of a mark that says that a file is whole.
const readySuffix = ".ready"

// isCandidate reports whether a name may be that of a whole file.
func isCandidate(name string) bool {
	return !strings.HasPrefix(name, ".") && !slices.ContainsFunc(partialSuffixes, func(end string) bool {
		return strings.HasSuffix(strings.ToLower(name), end)
	})
}

// settledFiles gives the names of files that may be taken: beside which NAME.ready stands,
// or that were as they are for the time of settling. That is counted here, and not
// from the file's own time: the clock of a file server is another.
func (f *folder) settledFiles(now time.Time) (names []string, err error) {
	entries, err := f.list(".")
	if err != nil {
		return nil, err
	}
	there := map[string]bool{}
	for _, e := range entries {
		there[e.Name()] = true
	}
	for name := range f.seen {
		if !there[name] {
			delete(f.seen, name)
		}
	}
	for name, until := range f.retryAt {
		if !there[name] || !now.Before(until) {
			delete(f.retryAt, name)
		}
	}
	for _, e := range entries {
		if _, later := f.retryAt[e.Name()]; later || !e.Type().IsRegular() || !isCandidate(e.Name()) {
			continue
		}
		if there[e.Name()+readySuffix] {
			names = append(names, e.Name())
			continue
		}
		st, err := f.root.Lstat(e.Name())
		if errors.Is(err, fs.ErrNotExist) { // taken by another
			continue
		}
		if err != nil {
			return nil, err
		}
		was, known := f.seen[e.Name()]
		if !known || was.size != st.Size() || !was.mtime.Equal(st.ModTime()) {
			was = observed{st.Size(), st.ModTime(), now}
			f.seen[e.Name()] = was
		}
		if !f.ready && known && now.Sub(was.since) >= f.settle {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

// processingDir is where the folders of taken files are.
const processingDir = ".edigw/processing"

func (f *folder) claimDir() string { return filepath.Join(processingDir, f.id) }

// openClaimDir makes our folder of taken files. It gets its name when it is locked, so
// that nobody takes it for one that was left. Who clears up behind watchers that died
// while they made theirs may take it for one of those: then it is made again.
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
	if err := f.mkdirs(processingDir, 0o700); err != nil {
		return err
	}
	hidden := filepath.Join(processingDir, "."+f.id)
	if err := f.mkdirs(hidden, 0o700); err != nil {
		return err
	}
	lock, err := f.root.OpenFile(filepath.Join(hidden, ".lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	if err := flock(lock); err != nil {
		return errors.Join(fmt.Errorf("lock %s: %w; the folder has to be on a file system with locks", lock.Name(), err), lock.Close())
	}
	if err := f.root.Rename(hidden, f.claimDir()); err != nil {
		return errors.Join(err, lock.Close())
	}
	f.lock = lock
	return nil
}

// creationGrace is longer than it takes to make a folder of taken files, and than file
// servers' clocks differ.
const creationGrace = time.Hour

// beingCreated reports whether a folder may be one that its watcher is making: nothing is
// in it yet.
func beingCreated(e fs.DirEntry) bool {
	if !strings.HasPrefix(e.Name(), ".") {
		return false
	}
	info, err := e.Info()
	return err == nil && time.Since(info.ModTime()) < creationGrace
}

// flock takes the lock of a watcher's folder, if nobody has it.
func flock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }

// nextSlot names a folder that is not there yet, for one taken file: names may come
// twice.
func (f *folder) nextSlot() (string, error) {
	f.next++
	return filepath.Join(f.claimDir(), strconv.Itoa(f.next)), f.openClaimDir()
}

// claim moves a file to where it is this run's alone; nil if another has it. A mark
// that says it is ready goes first, and goes back if we die before the file has
// followed: one that stayed would say so of the next file of the name.
func (f *folder) claim(name string) (*claimedFile, error) {
	dir, err := f.nextSlot()
	if err == nil {
		err = f.root.Mkdir(dir, 0o700)
	}
	if err != nil {
		return nil, err
	}
	d := &claimedFile{folder: f, name: name, path: filepath.Join(dir, name), mtime: f.seen[name].mtime}
	mark := name + readySuffix
	marked, err := f.move(mark, filepath.Join(dir, mark))
	if errors.Is(err, syscall.ENAMETOOLONG) { // no mark can stand beside a name so long
		marked, err = false, nil
	}
	if err == nil && f.ready && !marked {
		return nil, f.root.Remove(dir)
	}
	taken := false
	if err == nil {
		taken, err = f.move(name, d.path)
	}
	if err == nil && marked {
		err = f.root.Remove(filepath.Join(dir, mark))
	}
	delete(f.seen, name)
	switch {
	case taken && err != nil:
		return nil, fmt.Errorf("%w; %s is taken, and sent by the next watcher", err, name)
	case taken:
		return d, nil
	}
	return nil, errors.Join(err, f.root.Remove(dir))
}

// enqueue has a file be sent that was taken, and was first seen at a time.
func (f *folder) enqueue(d *claimedFile, since time.Time) {
	f.claimed[d] = since
	f.waiting = append(f.waiting, d)
}

// move renames a file; false if it is not there.
//
// QUIRK: over NFS the answer to a rename may be lost, and the second try finds it
// done.
func (f *folder) move(from, to string) (bool, error) {
	err := f.root.Rename(from, to)
	if errors.Is(err, fs.ErrNotExist) {
		_, moved := f.root.Lstat(to)
		return moved == nil, nil
	}
	return err == nil, err
}

// hasForeignClaims reports whether there are taken files of others.
func (f *folder) hasForeignClaims() bool {
	entries, err := f.list(processingDir)
	return err == nil && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != f.id && !beingCreated(e) })
}

// adopt takes over what watchers that died have left.
func (f *folder) adopt() (found []*claimedFile, err error) {
	entries, err := f.list(processingDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var troubles []error // of one watcher's files, which do not keep the others'
	for _, e := range entries {
		if e.Name() == f.id || !e.IsDir() || beingCreated(e) {
			continue
		}
		of, err := f.adoptFrom(filepath.Join(processingDir, e.Name()))
		found = append(found, of...)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // another adopts it
			troubles = append(troubles, fmt.Errorf("take over %s: %w", e.Name(), err))
		}
	}
	return found, errors.Join(troubles...)
}

// adoptFrom takes over the files of one watcher, if it has died: nobody holds its
// lock then, which we hold until its folder is gone.
func (f *folder) adoptFrom(dir string) (found []*claimedFile, err error) {
	lock, err := f.root.OpenFile(filepath.Join(dir, ".lock"), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		_ = f.root.Remove(dir) // empty, if its end was interrupted; else somebody is making it
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if flock(lock) != nil {
		return nil, nil // it lives
	}
	places, err := f.list(dir)
	if err != nil {
		return nil, err
	}
	for _, p := range places {
		if !p.IsDir() {
			continue
		}
		files, err := f.list(filepath.Join(dir, p.Name()))
		if err != nil {
			return found, err
		}
		if len(files) == 0 { // it died before it moved the file there, or after it moved it on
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

// recoverSlot finds the file among what a watcher has left in a place: it may have died
// between moving the mark and the file.
func (f *folder) recoverSlot(dir string, files []os.DirEntry) (d *claimedFile, err error) {
	var mark string
	for _, file := range files {
		if strings.HasSuffix(file.Name(), readySuffix) {
			mark = file.Name()
		} else {
			d = &claimedFile{folder: f, name: file.Name(), path: filepath.Join(dir, file.Name())}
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

// close gives our folder back, if nothing is in it, and the token.
func (f *folder) close() (err error) {
	if f.ingress != nil {
		err = f.ingress.Close()
	}
	if f.lock == nil {
		return errors.Join(err, f.root.Close())
	}
	if left, e := f.list(f.claimDir()); e == nil && len(left) == 1 { // the lock
		err = errors.Join(err, f.root.Remove(filepath.Join(f.claimDir(), ".lock")), f.root.Remove(f.claimDir()))
	}
	return errors.Join(err, f.lock.Close(), f.root.Close())
}
