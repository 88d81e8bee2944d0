package dropfolder

import (
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"
)

// ReadySuffix marks the companion file that declares a file complete.
const ReadySuffix = ".ready"

// UnfinishedGrace is how long an Unfinished file must stay unchanged before it is received as it is. An upload can stall
// for much longer than the settle time.
const UnfinishedGrace = 10 * time.Minute

// partialSuffixes mark files that are still being written.
var partialSuffixes = []string{".tmp", ".part", ".partial", ".filepart", ReadySuffix}

// isCandidate reports whether name could be a complete upload.
func isCandidate(name string) bool {
	return !strings.HasPrefix(name, ".") && !slices.ContainsFunc(partialSuffixes, func(end string) bool {
		return strings.HasSuffix(strings.ToLower(name), end)
	})
}

// Scanner finds the complete uploads in a directory by comparing successive listings. It ignores dot files, temporary
// names and anything but regular files. It is not safe for concurrent use.
type Scanner struct {
	Settle time.Duration // how long a file's size and modification time must stay unchanged
	Ready  bool          // a file is complete only when NAME.ready exists

	seen    map[string]observed
	retryAt map[string]time.Time // postponed files
}

// observed is a file's size and modification time, and since when they are unchanged.
type observed struct {
	size  int64
	mtime time.Time
	since time.Time

	unfinished bool // see Await
}

// Upload is a file that has settled or has a marker.
type Upload struct {
	Name    string
	Size    int64
	ModTime time.Time
	Since   time.Time // when it was first seen with this size and modification time
	Marked  bool      // NAME.ready exists
}

// Overdue reports whether the file has been unchanged for so long that it is received even if it is Unfinished.
func (u Upload) Overdue(now time.Time) bool { return now.Sub(u.Since) >= UnfinishedGrace }

// Matches reports whether st describes the file as it was scanned.
func (u Upload) Matches(st fs.FileInfo) bool {
	return st.Size() == u.Size && st.ModTime().Equal(u.ModTime)
}

// Scan returns the files that have a NAME.ready marker or have been unchanged for the settle time, sorted by name.
// That time is measured locally, because a file server's clock may differ.
func (s *Scanner) Scan(d Dir, now time.Time) (complete []Upload, err error) {
	entries, err := d.FS.ReadDir(d.Path)
	if err != nil {
		return nil, err
	}
	if s.seen == nil {
		s.seen, s.retryAt = map[string]observed{}, map[string]time.Time{}
	}
	present := map[string]bool{}
	for _, e := range entries {
		present[e.Name()] = true
	}
	maps.DeleteFunc(s.seen, func(name string, _ observed) bool { return !present[name] })
	maps.DeleteFunc(s.retryAt, func(name string, until time.Time) bool { return !present[name] || !now.Before(until) })
	for _, e := range entries {
		name := e.Name()
		if _, postponed := s.retryAt[name]; postponed || !e.Type().IsRegular() || !isCandidate(name) {
			continue
		}
		st, err := e.Info()
		if errors.Is(err, fs.ErrNotExist) { // claimed by another watcher
			continue
		}
		if err != nil {
			return nil, err
		}
		was, known := s.seen[name]
		if !known || was.size != st.Size() || !was.mtime.Equal(st.ModTime()) {
			was = observed{size: st.Size(), mtime: st.ModTime(), since: now}
			s.seen[name] = was
		}
		u := Upload{name, was.size, was.mtime, was.since, present[name+ReadySuffix]}
		settled := known && now.Sub(was.since) >= s.Settle && (!was.unfinished || u.Overdue(now))
		if u.Marked || !s.needsMarker(name) && settled {
			complete = append(complete, u)
		}
	}
	return complete, nil
}

func (s *Scanner) needsMarker(name string) bool { return s.Ready && !IsStaged(name) }

// Forget drops a file that has been taken, so that a later file of the same name has to settle again.
func (s *Scanner) Forget(name string) { delete(s.seen, name) }

// Await leaves an Unfinished file out of scans until it changes, gets a marker or is overdue.
func (s *Scanner) Await(u Upload) {
	s.seen[u.Name] = observed{size: u.Size, mtime: u.ModTime, since: u.Since, unfinished: true}
}

// Rename records that the file called from is now u, so that it does not have to settle again.
func (s *Scanner) Rename(from string, u Upload) {
	delete(s.seen, from)
	s.seen[u.Name] = observed{size: u.Size, mtime: u.ModTime, since: u.Since}
}

// Postpone keeps a file in the backlog, but leaves it out of scans before until.
func (s *Scanner) Postpone(u Upload, until time.Time) {
	s.seen[u.Name] = observed{size: u.Size, mtime: u.ModTime, since: u.Since}
	s.retryAt[u.Name] = until
}

// Backlog returns the number of files that have been seen and not taken, and the earliest Since among them.
func (s *Scanner) Backlog() (files int, oldest time.Time) {
	for _, o := range s.seen {
		if oldest.IsZero() || o.since.Before(oldest) {
			oldest = o.since
		}
	}
	return len(s.seen), oldest
}

// NextSettled returns the earliest time after now at which a file will have settled, or zero if none is settling.
func (s *Scanner) NextSettled(now time.Time) (next time.Time) {
	for name, o := range s.seen {
		if at := o.since.Add(s.Settle); !s.needsMarker(name) && at.After(now) && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	return next
}
