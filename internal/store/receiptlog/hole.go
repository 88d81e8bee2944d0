package receiptlog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/platform/durable"
)

// Hole is an interval in which acknowledgements were sent but could not be logged.
type Hole struct {
	From    time.Time `json:"from"`
	Until   time.Time `json:"until"`
	Answers int       `json:"answers"`
}

// holeName has from, until, answers and an id. The file is empty and its name says all,
// since a disk that is full mostly has room for a name.
const holeName = "hole_%d_%d_%d_%s"

// Widen extends the interval to include an acknowledgement that could not be logged.
func (h *Hole) Widen(at time.Time) {
	if h.Answers == 0 || at.Before(h.From) {
		h.From = at
	}
	if at.After(h.Until) {
		h.Until = at
	}
	h.Answers++
}

// miss notes an answer without a line. The caller holds mu.
func (l *Log) miss(at time.Time) {
	if !l.holeUnsaved && at.Sub(l.hole.Until) > time.Hour {
		l.hole, l.holeFile = Hole{}, ""
	}
	l.hole.Widen(at)
	l.holeUnsaved = true
	l.saveHole()
}

// saveHole is tried again each second and at the end where it fails; Append has told
// of the disk. The caller holds mu.
func (l *Log) saveHole() {
	if !l.holeUnsaved {
		return
	}
	name := filepath.Join(l.Dir, fmt.Sprintf(holeName, l.hole.From.UnixNano(), l.hole.Until.UnixNano(), l.hole.Answers, uuid.New()))
	err := os.Rename(l.holeFile, name)
	if errors.Is(err, fs.ErrNotExist) {
		err = os.WriteFile(name, nil, 0o600)
	}
	if err == nil {
		l.holeFile = name
		l.holeUnsaved = false
		_ = durable.Sync(l.Dir) // the name is the whole record; the disk has failed already, and Append has said so
	}
}

// Holes returns the holes recorded in dir that overlap the given interval, oldest first. If own is not nil, it must be
// this process's log; Holes then also includes any hole that the log could not record in dir.
func Holes(dir string, own *Log, since, until time.Time) (list []Hole, err error) {
	if own != nil {
		own.mu.Lock()
		defer own.mu.Unlock()
	}
	byFile, err := holeFiles(dir)
	if own != nil && own.holeUnsaved {
		byFile[own.holeFile] = own.hole
	}
	for _, h := range byFile {
		if !h.Until.Before(since) && !h.From.After(until) {
			list = append(list, h)
		}
	}
	slices.SortFunc(list, func(a, b Hole) int { return a.From.Compare(b.From) })
	return list, err
}

func holeFiles(dir string) (map[string]Hole, error) {
	byFile := map[string]Hole{}
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return byFile, nil
	}
	for _, e := range entries {
		var from, until int64
		var answers int
		var id string
		if _, err := fmt.Sscanf(e.Name(), holeName, &from, &until, &answers, &id); err == nil {
			byFile[filepath.Join(dir, e.Name())] = Hole{time.Unix(0, from).UTC(), time.Unix(0, until).UTC(), answers}
		}
	}
	return byFile, err
}

// trimHoles removes those that ended well before the oldest file was begun. Their age
// does not count: a file keeps its first lines for longer than Days.
func (l *Log) trimHoles(files []file) error {
	if len(files) == 0 {
		return nil
	}
	byFile, err := holeFiles(l.Dir)
	for path, h := range byFile {
		if h.Until.AddDate(0, 0, l.Days).Format(nameTime) < filepath.Base(files[0].path) {
			if failed := os.Remove(path); !errors.Is(failed, fs.ErrNotExist) {
				err = errors.Join(err, failed)
			}
		}
	}
	return err
}
