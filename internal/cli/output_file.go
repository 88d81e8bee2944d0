package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/edigw/edigw/internal/usage"
)

// outputPath is an output path.
type outputPath struct {
	path     string      // with symbolic links resolved, for a regular file
	existing fs.FileInfo // nil if the path does not exist
}

// isRegular reports whether the path may be replaced by a regular file.
func (p outputPath) isRegular() bool { return p.existing == nil || p.existing.Mode().IsRegular() }

// formatNames are the values that -o takes in most commands.
var formatNames = []string{"table", "json", "yaml", "markdown", "jsonl", "csv", "ubl"}

// resolveOutput examines a path before anything is written, because a rename would replace a device, pipe or symbolic link
// just as it replaces a file.
func resolveOutput(path string) (p outputPath, err error) {
	if slices.Contains(formatNames, path) {
		return p, usage.Errorf("%s is an output format, but this option takes a file name; write ./%s for a file of that name", path, path)
	}
	p.path = path
	p.existing, err = os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if _, err := os.Lstat(path); err == nil {
			return p, usage.Errorf("%s is a broken symbolic link", path)
		}
		return outputPath{path: path}, nil
	case err != nil:
		return p, err
	case p.existing.IsDir():
		return p, usage.Errorf("%s is a directory; specify a file", path)
	case p.isRegular():
		p.path, err = filepath.EvalSymlinks(path)
	}
	return p, err
}

// isFile reports whether w is already the file at path. The shell may have opened it for appending.
func isFile(w io.Writer, path string) bool {
	f, ok := w.(*os.File)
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

// openStream opens a pipe or device for writing. It waits for a pipe's reader until ctx is cancelled.
func (p outputPath) openStream(ctx context.Context) (*os.File, error) {
	type opened struct {
		f   *os.File
		err error
	}
	done := make(chan opened, 1)
	go func() {
		f, err := os.OpenFile(p.path, os.O_WRONLY, 0)
		done <- opened{f, err}
	}()
	select {
	case o := <-done:
		return o.f, o.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// replacement is a temporary file that atomically replaces its target when it is complete.
type replacement struct {
	*os.File
	target outputPath
}

// replace creates the temporary file. It fails if the user may not write the existing file.
func (p outputPath) replace() (*replacement, error) {
	mode := fs.FileMode(0o666) // reduced by the umask
	if p.existing != nil {
		mode = 0o600 // until it gets the old file's owner and mode
		old, err := os.OpenFile(p.path, os.O_WRONLY, 0)
		if err != nil {
			return nil, err
		}
		if err := old.Close(); err != nil {
			return nil, err
		}
	}
	name := filepath.Join(filepath.Dir(p.path), "."+filepath.Base(p.path)+"-"+rand.Text())
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return nil, err
	}
	return &replacement{f, p}, nil
}

// commit syncs the file and renames it to its target.
func (r *replacement) commit() error {
	var err error
	if r.target.existing != nil {
		err = r.Chmod(keepOwner(r.File, r.target.existing))
	}
	if err == nil {
		err = r.Sync()
	}
	if err = errors.Join(err, r.Close()); err != nil {
		return err
	}
	return os.Rename(r.Name(), r.target.path)
}

// discard removes the temporary file, unless it has been renamed.
func (r *replacement) discard() error {
	err := r.Close()
	if errors.Is(err, fs.ErrClosed) {
		err = nil
	}
	if gone := os.Remove(r.Name()); gone != nil && !errors.Is(gone, fs.ErrNotExist) {
		err = errors.Join(err, gone)
	}
	return err
}
