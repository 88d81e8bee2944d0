package keyimport

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap/filekind"
)

// Store calls visit for each file of a folder or archive, in an order that is the same while nothing changes. It keeps
// nothing about earlier files in memory, and returns the first error of visit.
type Store func(visit func(File) error) error

// File is a file in a Store.
type File struct {
	Name string // relative to the store
	// Open returns the content and its size. It may be called only during the visit, and its error concerns only this file.
	Open func() (io.ReadCloser, int64, error)
}

func unopenable(name string, err error) File {
	return File{name, func() (io.ReadCloser, int64, error) { return nil, 0, err }}
}

// entriesPerRead is the number of directory entries that are in memory at each level.
const entriesPerRead = 256

// Folder returns the files below a directory, in the order of the file system. It follows symbolic links, except one
// that leads to a directory above it.
func Folder(root string) Store {
	return func(visit func(File) error) error {
		dir, err := os.Open(root)
		if err != nil {
			return err
		}
		return walkDirectory(dir, "", nil, visit)
	}
}

// walkDirectory visits the files below dir, whose name in the store is prefix, and closes dir.
func walkDirectory(dir *os.File, prefix string, ancestors []fs.FileInfo, visit func(File) error) error {
	defer func() { _ = dir.Close() }() // it was only read
	info, err := dir.Stat()
	if err != nil || slices.ContainsFunc(ancestors, func(a fs.FileInfo) bool { return os.SameFile(a, info) }) {
		return err
	}
	ancestors = append(ancestors, info)
	for {
		entries, err := dir.ReadDir(entriesPerRead)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		for _, e := range entries {
			// Join would remove a ".." from the root, which changes its meaning behind a link.
			path := dir.Name() + string(filepath.Separator) + e.Name()
			if err := walkEntry(path, filepath.Join(prefix, e.Name()), e.Type(), ancestors, visit); err != nil {
				return err
			}
		}
	}
}

func walkEntry(path, name string, mode fs.FileMode, ancestors []fs.FileInfo, visit func(File) error) error {
	if mode&fs.ModeSymlink != 0 {
		target, err := os.Stat(path)
		if err != nil {
			return visit(unopenable(name, errors.New("it is a broken symbolic link: "+cause(err))))
		}
		mode = target.Mode()
	}
	switch {
	case mode.IsRegular():
		return visit(File{name, func() (io.ReadCloser, int64, error) { return openFile(path) }})
	case !mode.IsDir():
		return visit(unopenable(name, errors.New("it is a pipe, socket or device")))
	}
	dir, err := os.Open(path)
	if err != nil {
		return visit(unopenable(name, errors.New("the directory cannot be read: "+cause(err))))
	}
	return walkDirectory(dir, name, ancestors, visit)
}

func openFile(path string) (io.ReadCloser, int64, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, info.Size(), nil
}

// cause returns the text of an error without its path.
func cause(err error) string {
	if fault, ok := errors.AsType[*fs.PathError](err); ok {
		return fault.Err.Error()
	}
	return err.Error()
}

// Single returns a store with one file.
func Single(name string, file *edi.Payload) Store {
	return func(visit func(File) error) error {
		return visit(File{Name: filepath.Base(name), Open: func() (io.ReadCloser, int64, error) {
			return io.NopCloser(file.Reader(0, file.Size())), file.Size(), nil
		}})
	}
}

// IsPayload reports whether a file is an interchange, an XML or PDF document, or gzip or tar data, and so not a table of keys.
func IsPayload(file *edi.Payload) bool {
	head, _ := file.Slice(0, min(file.Size(), filekind.HeadSize)) // reading it as CSV reports an error
	const tarMagicAt = 257
	isPacked := bytes.HasPrefix(head, []byte("\x1F\x8B")) || bytes.HasPrefix(head[min(len(head), tarMagicAt):], []byte("ustar"))
	return isPacked || slices.Contains([]filekind.Kind{filekind.EDI, filekind.XML, filekind.PDF}, filekind.Of(head))
}
