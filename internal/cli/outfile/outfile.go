// Package outfile writes to a path that a user named: it replaces a regular file atomically, keeping its owner and
// mode, and writes to a pipe or device directly.
package outfile

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/usage"
)

// Path is an examined output path.
type Path struct {
	Name     string      // with symbolic links resolved, for a regular file
	existing fs.FileInfo // nil if the path does not exist
}

// IsRegular reports whether the path may be replaced by a regular file.
func (p Path) IsRegular() bool { return p.existing == nil || p.existing.Mode().IsRegular() }

// formatNames are the values that -o takes in most commands.
var formatNames = []string{"table", "json", "yaml", "markdown", "jsonl", "csv", "ubl"}

// Resolve examines a path before anything is written, because a rename would replace a device, pipe or symbolic link
// just as it replaces a file.
func Resolve(path string) (p Path, err error) {
	if slices.Contains(formatNames, path) {
		return p, usage.Errorf("%s is an output format, but this option takes a file name; write ./%s for a file of that name", path, path)
	}
	p.Name = path
	p.existing, err = os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if _, err := os.Lstat(path); err == nil {
			return p, usage.Errorf("%s is a broken symbolic link", path)
		}
		return Path{Name: path}, nil
	case err != nil:
		return p, err
	case p.existing.IsDir():
		return p, usage.Errorf("%s is a directory; specify a file", path)
	case p.IsRegular():
		p.Name, err = filepath.EvalSymlinks(path)
	}
	return p, err
}

// IsFile reports whether w is already the file at path. The shell may have opened it for appending.
func IsFile(w io.Writer, path string) bool {
	f, ok := w.(interface{ Stat() (os.FileInfo, error) })
	if !ok {
		return false
	}
	ours, err := f.Stat()
	if err != nil {
		return false
	}
	there, err := os.Stat(path)
	return err == nil && os.SameFile(ours, there)
}

// OpenStream opens a pipe or device for writing. It waits for a pipe's reader until ctx is cancelled.
func (p Path) OpenStream(ctx context.Context) (*os.File, error) {
	type opened struct {
		f   *os.File
		err error
	}
	done := make(chan opened, 1)
	go func() {
		f, err := os.OpenFile(p.Name, os.O_WRONLY, 0)
		done <- opened{f, err}
	}()
	select {
	case o := <-done:
		return o.f, o.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Replacement is a temporary file that atomically replaces its target when it is complete.
type Replacement struct {
	*os.File
	target Path
}

// Replace creates the temporary file. It fails if the user may not write the existing file.
func (p Path) Replace() (*Replacement, error) {
	mode := fs.FileMode(0o666) // reduced by the umask
	if p.existing != nil {
		mode = 0o600 // until it gets the old file's owner and mode
		old, err := os.OpenFile(p.Name, os.O_WRONLY, 0)
		if err != nil {
			return nil, err
		}
		if err := old.Close(); err != nil {
			return nil, err
		}
	}
	name := filepath.Join(filepath.Dir(p.Name), "."+filepath.Base(p.Name)+"-"+rand.Text())
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return nil, err
	}
	return &Replacement{f, p}, nil
}

// Commit renames the file to its target, and waits until both are on disk.
func (r *Replacement) Commit() error {
	var err error
	if r.target.existing != nil {
		err = r.Chmod(keepOwner(r.File, r.target.existing))
	}
	if err != nil {
		return errors.Join(err, r.Close())
	}
	return durable.Replace(r.target.Name, r.File, nil)
}

// Discard removes the temporary file, unless it has been renamed.
func (r *Replacement) Discard() error {
	err := r.Close()
	if errors.Is(err, fs.ErrClosed) {
		err = nil
	}
	if gone := os.Remove(r.Name()); gone != nil && !errors.Is(gone, fs.ErrNotExist) {
		err = errors.Join(err, gone)
	}
	return err
}
