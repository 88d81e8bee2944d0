package scan

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ErrOutputIsInput means that Options.Output is among the scanned files, and is not an earlier report.
var ErrOutputIsInput = errors.New("the report would replace a scanned file")

// listFiles sets s.files. A file that several paths or symbolic links lead to is listed once.
func (s *scan) listFiles(paths []string) error {
	for _, path := range paths {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return err // names the path
		}
	}
	seen := map[string]bool{}
	for _, path := range slices.Sorted(slices.Values(paths)) {
		s.list(path, "", fs.ModeSymlink, seen)
	}
	err := s.excludeOutput()
	s.result.Files = len(s.files)
	return err
}

// excludeOutput removes the output from s.files, whichever name it is listed under.
func (s *scan) excludeOutput() error {
	output, err := os.Stat(s.options.Output)
	if err != nil { // there is nothing to replace
		return nil
	}
	same := make([]bool, len(s.files))
	s.each(len(s.files), func(i int) {
		info, err := os.Stat(s.files[i])
		same[i] = err == nil && os.SameFile(info, output)
	})
	i := slices.Index(same, true)
	if i < 0 {
		return nil
	}
	content, err := open(s.files[i])
	if err != nil {
		return err
	}
	defer content.Close()
	if head, err := headOf(content); err != nil || !isReport(head) {
		return ErrOutputIsInput
	}
	s.files = slices.Delete(s.files, i, i+1)
	return nil
}

// list adds a file or folder. canonical is its absolute path without links, unless mode says that it may be a link.
func (s *scan) list(path, canonical string, mode fs.FileMode, seen map[string]bool) {
	if mode&fs.ModeSymlink != 0 {
		var err error
		if canonical, mode, err = resolve(path); err != nil {
			s.unreadable(Source{Path: path}, CannotOpen, describe(err))
			return
		}
	}
	if seen[canonical] || s.ctx.Err() != nil {
		return
	}
	seen[canonical] = true
	switch {
	case mode.IsRegular():
		s.files = append(s.files, path)
	case mode.IsDir():
		entries, err := os.ReadDir(path)
		if err != nil {
			s.unreadable(Source{Path: path}, CannotOpen, describe(err))
		}
		prefix := strings.TrimSuffix(canonical, string(filepath.Separator)) + string(filepath.Separator)
		for _, e := range entries {
			s.list(filepath.Join(path, e.Name()), prefix+e.Name(), e.Type(), seen)
		}
	default:
		s.unreadable(Source{Path: path}, CannotOpen, "it is a pipe, socket or device; save its content in a file")
	}
}

func resolve(path string) (canonical string, mode fs.FileMode, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", 0, err
	}
	if canonical, err = filepath.Abs(path); err == nil && (info.IsDir() || info.Mode().IsRegular()) {
		canonical, err = filepath.EvalSymlinks(canonical)
	}
	return canonical, info.Mode(), err
}

// describe returns the text of an error without the path, which the source states.
func describe(err error) string {
	if fault, ok := err.(*fs.PathError); ok {
		return fault.Err.Error()
	}
	return err.Error()
}
