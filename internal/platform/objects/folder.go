package objects

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/platform/durable"
)

// Folder is a Store in the directory that it names. It never creates that directory, whose absence may mean that a
// volume is not mounted.
type Folder string

func (f Folder) with(do func(*os.Root) error) error {
	root, err := os.OpenRoot(string(f))
	if err != nil {
		return err
	}
	return errors.Join(do(root), root.Close())
}

// Put implements Store. The file is read-only.
func (f Folder) Put(_ context.Context, name string, content *io.SectionReader, _ Protection) error {
	return f.with(func(root *os.Root) error {
		dir := path.Dir(name)
		if err := root.MkdirAll(dir, 0o750); err != nil {
			return err
		}
		top, _, _ := strings.Cut(dir, "/") // it has few entries, unlike dir
		removeAbandoned(root, top)
		temporary := path.Join(top, temporaryPrefix+rand.Text())
		file, err := root.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o440)
		if err != nil {
			return err
		}
		_, err = io.Copy(file, content)
		if err = errors.Join(err, durable.Close(file)); err == nil {
			err = root.Rename(temporary, name)
		}
		if err != nil {
			return errors.Join(err, root.Remove(temporary))
		}
		return syncParents(root, dir)
	})
}

const (
	temporaryPrefix = ".tmp-"
	abandonedAfter  = 24 * time.Hour
)

// removeAbandoned removes the temporary files that killed processes have left in dir, which would otherwise keep their
// content beyond every retention period.
func removeAbandoned(root *os.Root, dir string) {
	entries, _ := fs.ReadDir(root.FS(), dir) // the next Put tries again
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), temporaryPrefix) {
			continue
		}
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > abandonedAfter {
			_ = root.Remove(path.Join(dir, entry.Name())) // the next Put tries again
		}
	}
}

// syncParents makes the entries of dir and of the directories above it durable.
func syncParents(root *os.Root, dir string) error {
	for ; ; dir = path.Dir(dir) {
		if err := durable.SyncIn(root.Open, dir); err != nil || dir == "." {
			return err
		}
	}
}

// Get implements Store.
func (f Folder) Get(_ context.Context, name string, w io.Writer) error {
	return f.with(func(root *os.Root) error {
		file, err := root.Open(name)
		if errors.Is(err, fs.ErrNotExist) {
			return ErrNotFound
		}
		if err != nil {
			return err
		}
		_, err = io.Copy(w, file)
		return errors.Join(err, file.Close())
	})
}

// Delete implements Store.
func (f Folder) Delete(_ context.Context, name string) error {
	return f.with(func(root *os.Root) error {
		if err := root.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		// The caller forgets the object next, so it must not return after a power failure.
		if err := syncParents(root, path.Dir(name)); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	})
}

// List implements Store. It omits hidden entries and the lost+found directory of a volume.
func (f Folder) List(_ context.Context, each func(string) error) error {
	return f.with(func(root *os.Root) error {
		return fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
			if err != nil || name == "." {
				return err
			}
			switch omit := strings.HasPrefix(entry.Name(), ".") || name == "lost+found"; {
			case omit && entry.IsDir():
				return fs.SkipDir
			case omit, entry.IsDir():
				return nil
			}
			return each(name)
		})
	})
}

// LockMode implements Store. It fails if the directory cannot be opened.
func (f Folder) LockMode(context.Context) (string, error) {
	return "", f.with(func(*os.Root) error { return nil })
}

// Protect implements Store.
func (Folder) Protect(context.Context, string, Protection) error { return nil }
