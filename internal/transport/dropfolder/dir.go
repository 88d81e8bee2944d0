package dropfolder

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// FS is a file system that holds drop folders, either local or on an SFTP server. Paths are separated by slashes.
// Errors match fs.ErrNotExist and fs.ErrExist where those apply.
type FS interface {
	// ReadDir returns the entries of a directory, sorted by name.
	ReadDir(name string) ([]fs.DirEntry, error)
	// Lstat describes a file without following a symbolic link.
	Lstat(name string) (fs.FileInfo, error)
	// MkdirAll creates a directory and any missing parents.
	MkdirAll(name string, perm fs.FileMode) error
	// Rename moves a file. Whether it replaces an existing one is unspecified.
	Rename(from, to string) error
	// ReadFile returns the content of a small file.
	ReadFile(name string) ([]byte, error)
	// CreateFile writes a new file durably, and fails if the name exists.
	CreateFile(name string, data []byte) error
	// WriteFile creates or replaces a file.
	WriteFile(name string, data []byte) error
	// Remove deletes a file.
	Remove(name string) error
	// SHA256 returns the digest of a file of any size.
	SHA256(name string) ([]byte, error)
}

// IsFileName reports whether name is a single path element, also on a Windows server.
func IsFileName(name string) bool {
	return name != "" && !strings.ContainsAny(name, "/\x00") && name != "." &&
		!slices.Contains(strings.Split(name, `\`), "..")
}

// Dir is a directory that a partner can write to.
type Dir struct {
	FS    FS
	Path  string // in FS
	Label string // identifies the directory in errors

	// BeforeMove is called by Archive and Reject with the file's new path below Path. It may be nil.
	BeforeMove func(to string)
}

// checkDir fails unless every element of the relative path dir is a real directory. A symbolic link back to the upload
// directory would cause files to be received again.
func (d Dir) checkDir(dir string) error {
	at := ""
	for part := range strings.SplitSeq(dir, "/") {
		at = path.Join(at, part)
		st, err := d.FS.Lstat(path.Join(d.Path, at))
		switch {
		case err != nil:
			return err
		case st.Mode()&fs.ModeSymlink != 0:
			return fmt.Errorf("%s is a symbolic link, which would redirect the partner's files; remove it so that a "+
				"directory can be created", path.Join(d.Label, at))
		case !st.IsDir():
			return fmt.Errorf("%s is not a directory; move or rename it so that the directory can be created", path.Join(d.Label, at))
		}
	}
	return nil
}

// mkdirs creates the relative path dir and any missing parents.
func (d Dir) mkdirs(dir string, perm fs.FileMode) error {
	err := d.checkDir(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := d.FS.MkdirAll(path.Join(d.Path, dir), perm); err != nil {
		return err
	}
	return d.checkDir(dir)
}
