package dropfolder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// archiveDir returns the archive directory for a day.
func archiveDir(now time.Time) string {
	return filepath.Join("archive", now.UTC().Format("2006/01/02"))
}

// rejectedDir holds rejected files.
const rejectedDir = "error"

// checkNoSymlinks fails if a directory that files are moved to is a symbolic link. root already blocks links that
// escape, but a link back to the upload directory would cause files to be sent again.
func (f *folder) checkNoSymlinks(now time.Time) error {
	for _, path := range []string{processingDir, archiveDir(now), rejectedDir} {
		if err := f.checkDir(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// checkDir fails unless every element of path is a real directory.
func (f *folder) checkDir(path string) error {
	at := ""
	for part := range strings.SplitSeq(path, "/") {
		at = filepath.Join(at, part)
		st, err := f.root.Lstat(at)
		switch {
		case err != nil:
			return err
		case st.Mode()&fs.ModeSymlink != 0:
			return fmt.Errorf("%s is a symbolic link, which would redirect the files of %s; remove it so that a directory can be created",
				filepath.Join(f.path, at), f.partner)
		case !st.IsDir():
			return fmt.Errorf("%s is not a directory; move it away so that one can be created", filepath.Join(f.path, at))
		}
	}
	return nil
}

// mkdirs creates path and any missing parents.
func (f *folder) mkdirs(path string, perm os.FileMode) error {
	err := f.checkDir(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := f.root.MkdirAll(path, perm); err != nil {
		return err
	}
	return f.checkDir(path)
}

// list returns a directory's entries, sorted by name.
func (f *folder) list(path string) (entries []fs.DirEntry, err error) {
	dir, err := f.root.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	entries, err = dir.ReadDir(-1)
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, err
}

// openFile opens a claimed file. It rejects symbolic links, which could expose another file.
func (f *folder) openFile(path string) (*os.File, fs.FileInfo, error) {
	there, err := f.root.Lstat(path)
	if err != nil {
		return nil, nil, err
	}
	if !there.Mode().IsRegular() {
		return nil, nil, fmt.Errorf("%s is not a regular file", filepath.Join(f.path, path))
	}
	file, err := f.root.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, nil, err
	}
	st, err := file.Stat()
	if err == nil && !os.SameFile(there, st) {
		err = fmt.Errorf("%s was replaced while it was being opened", filepath.Join(f.path, path))
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return file, st, nil
}

// writeNew creates and syncs a file. It returns false if the path exists and is not a regular file with the same
// content.
func (f *folder) writeNew(path string, text []byte) (made bool, err error) {
	file, err := f.root.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		if st, err := f.root.Lstat(path); err != nil || !st.Mode().IsRegular() || st.Size() > int64(len(text)) {
			return false, err
		}
		have, err := f.root.ReadFile(path)
		if err == nil && len(have) < len(text) && strings.HasPrefix(string(text), string(have)) { // truncated by a crash
			return true, f.root.WriteFile(path, text, 0o644)
		}
		return err == nil && string(have) == string(text), err
	}
	if err != nil {
		return false, err
	}
	_, err = file.Write(text)
	return true, errors.Join(err, file.Sync(), file.Close())
}
