package dropfolder

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"time"
)

// followFor is how long a file is checked for growth after it was archived or rejected.
const followFor = time.Hour

// movedFile is a file in the archive or error directory whose upload may still be open.
type movedFile struct {
	path, name  string
	size        int64
	moved, next time.Time
}

// Follow makes later scans move a file back if it grows at its new path. No inspection can detect an upload that
// stalls between two interchanges, and an upload continues in the moved file. The intervals between checks double,
// so a file costs about a dozen of them.
func (s *Scanner) Follow(path, name string, size int64, now time.Time) {
	s.moved = append(s.moved, movedFile{path, name, size, now, now.Add(s.Settle)})
}

// restoreGrown moves the followed files that have grown back into d.
func (s *Scanner) restoreGrown(d Dir, now time.Time) {
	for i := range s.moved {
		m := &s.moved[i]
		if now.Before(m.next) {
			continue
		}
		m.next = now.Add(max(time.Second, now.Sub(m.moved)))
		st, err := d.FS.Lstat(m.path)
		if err == nil && st.Mode().IsRegular() && st.Size() > m.size {
			if err := d.restore(m.path, m.name); err != nil {
				s.Log.Error("a file grew after it was processed, and cannot be moved back", "file", m.path, "err", err)
				continue
			}
			s.Log.Warn("a file grew after it was processed, and will be received again", "file", m.path)
			m.path = ""
		} else if errors.Is(err, fs.ErrNotExist) || now.Sub(m.moved) >= followFor {
			m.path = ""
		}
	}
	s.moved = slices.DeleteFunc(s.moved, func(m movedFile) bool { return m.path == "" })
}

// restore moves the file at from into d, as name or, if that is taken, with a number added.
func (d Dir) restore(from, name string) error {
	for n := 1; ; n++ {
		to := path.Join(d.Path, destinationName(name, n, ""))
		if _, err := d.FS.Lstat(to); errors.Is(err, fs.ErrNotExist) {
			return d.FS.Rename(from, to)
		} else if err != nil {
			return err
		}
	}
}
