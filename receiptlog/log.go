// Package receiptlog keeps, outside the database, what was acknowledged: a line of JSON
// for each positive answer, written after its COMMIT and before the answer. A database
// that went back knows nothing of what it has lost; these lines do.
//
// The lines are the operating system's before the answer leaves, and on the disk within
// a second: a process that is killed loses none, a power cut those of a second. A line
// that cannot be written never stops an answer. Files are begun anew at a size, and the
// oldest go when they are too old or too much in all.
package receiptlog

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
)

// Entry is one positive answer.
type Entry struct {
	At           time.Time     `json:"at"` // the database's time
	Delivery     uuid.UUID     `json:"delivery_id"`
	Database     uuid.UUID     `json:"database"`   // its identity, as package node has it
	Partner      string        `json:"partner"`    // who sent it
	MessageID    string        `json:"message_id"` // transport key, else interchange key, else sha256:
	SHA256       Digest        `json:"payload_sha256"`
	Verdict      string        `json:"verdict"`
	Outcome      string        `json:"outcome"`
	Interchanges []Interchange `json:"interchanges,omitempty"` // all that were taken
	More         int           `json:"more,omitempty"`         // not noted: earlier programs stopped at 50
}

// Interchange is a key that was acknowledged.
type Interchange struct {
	Partner   string `json:"partner"` // whose key it is
	MessageID string `json:"message_id"`
	SHA256    Digest `json:"payload_sha256"`
}

// Digest is written in hex.
type Digest [32]byte

// MarshalText implements encoding.TextMarshaler.
func (d Digest) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, d[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Digest) UnmarshalText(text []byte) error {
	if len(text) != 2*len(d) {
		return fmt.Errorf("a digest has %d hex digits", 2*len(d))
	}
	_, err := hex.Decode(d[:], text)
	return err
}

// Bounds.
const (
	fileBytes = 16 << 20    // of a file, about
	every     = time.Second // to the disk
	trimEvery = time.Hour
	again     = time.Minute // between two lines in the process's log about a disk that is full
	known     = 1 << 14     // repeats that need no further line
)

// Log is the one of a process. Several may share a folder.
type Log struct {
	Dir  string
	Days int   // that a file is kept after its last line
	Cap  int64 // bytes of all files in Dir
	Log  *slog.Logger

	lost atomic.Int64 // answers without a line

	mu    sync.Mutex
	file  *os.File
	size  int64
	dirty bool
	told  time.Time             // of the last failure
	had   map[[24]byte]struct{} // what has a line of this process
	order [][24]byte

	hole        Hole // the latest
	holeFile    string
	holeUnsaved bool
}

// Open makes the folder, and removes what is too old or too much.
func (l *Log) Open() error {
	if err := os.MkdirAll(l.Dir, 0o700); err != nil {
		return fmt.Errorf("the log of receipts: %w", err)
	}
	l.had = map[[24]byte]struct{}{}
	return l.trim()
}

// Lost counts the answers that left without a line.
func (l *Log) Lost() int64 { return l.lost.Load() }

// Repeat reports whether an answer given again has a line of this process already.
func (l *Log) Repeat(e *Entry) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, had := l.had[e.name()]
	return had
}

// name tells answers apart that need a line each.
func (e *Entry) name() (name [24]byte) {
	copy(name[:16], e.SHA256[:])
	h := fnv(e.Partner + "\t" + e.MessageID)
	for i := range 8 {
		name[16+i] = byte(h >> (8 * i))
	}
	return name
}

func fnv(s string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h
}

// Append writes a line. What fails is counted and told, and stops nobody.
func (l *Log) Append(e *Entry) {
	line, err := json.Marshal(e)
	if err == nil {
		err = l.append(append(line, '\n'), e.name())
	}
	if err == nil {
		return
	}
	l.lost.Add(1)
	l.mu.Lock()
	l.miss(e.At)
	tell := time.Since(l.told) > again
	if tell {
		l.told = time.Now()
	}
	l.mu.Unlock()
	if tell {
		l.Log.Error("what is acknowledged is not noted outside the database: after a restore it would not be known to be missing", "err", err, "answers without a line", l.Lost(),
			"do", "see to the disk of "+l.Dir)
	}
}

func (l *Log) append(line []byte, name [24]byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file != nil && l.size >= fileBytes {
		if err := l.end(); err != nil {
			return err
		}
	}
	if l.file == nil {
		if err := l.begin(); err != nil {
			return err
		}
	}
	n, err := l.file.Write(line)
	if err != nil {
		if n > 0 { // half a line would spoil the next one
			err = errors.Join(err, l.file.Truncate(l.size))
		}
		return err
	}
	l.size, l.dirty = l.size+int64(n), true
	if _, had := l.had[name]; !had {
		l.had[name] = struct{}{}
		l.order = append(l.order, name)
	}
	if len(l.order) > known {
		delete(l.had, l.order[0])
		l.order = l.order[1:]
	}
	return nil
}

// begin makes a file, named by the time so that names stand in order.
func (l *Log) begin() error {
	b := make([]byte, 4)
	if _, err := rand.Read(b); err != nil {
		return err
	}
	name := time.Now().UTC().Format(nameTime) + "-" + hex.EncodeToString(b) + suffix
	f, err := os.OpenFile(filepath.Join(l.Dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	l.file, l.size = f, 0
	return nil
}

const (
	nameTime = "20060102T150405.000000"
	suffix   = ".jsonl"
)

func (l *Log) end() error {
	if l.file == nil {
		return nil
	}
	err := errors.Join(l.file.Sync(), l.file.Close())
	l.file, l.dirty = nil, false
	return err
}

// Run brings lines to the disk each second, and trims, until ctx ends.
func (l *Log) Run(ctx context.Context) {
	t := time.NewTicker(every)
	defer t.Stop()
	for trimmed := time.Now(); ; {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
		err := l.sync()
		if time.Since(trimmed) > trimEvery || l.grown() {
			trimmed = time.Now()
			err = errors.Join(err, l.trim())
		}
		if err != nil {
			l.Log.Error("the log of receipts", "err", err)
		}
	}
}

func (l *Log) sync() error {
	l.mu.Lock()
	l.saveHole()
	f, dirty := l.file, l.dirty
	l.dirty = false
	l.mu.Unlock()
	if !dirty || f == nil {
		return nil
	}
	if err := f.Sync(); err != nil && !errors.Is(err, os.ErrClosed) { // one that was ended is on the disk
		return err
	}
	return nil
}

// grown reports whether the files may have passed the cap since they were trimmed.
func (l *Log) grown() bool {
	files, err := list(l.Dir)
	total := int64(0)
	for _, f := range files {
		total += f.size
	}
	return err == nil && total > l.Cap && len(files) > 1
}

// Close ends the file.
func (l *Log) Close() error {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.saveHole()
	return l.end()
}

// trim removes the oldest files while they are too old, or too much in all. That which
// is written stays.
func (l *Log) trim() error {
	files, err := list(l.Dir)
	if err != nil {
		return err
	}
	total := int64(0)
	for _, f := range files {
		total += f.size
	}
	l.mu.Lock()
	current := ""
	if l.file != nil {
		current = l.file.Name()
	}
	l.mu.Unlock()
	old := time.Now().AddDate(0, 0, -l.Days)
	for _, f := range files {
		if f.path == current || total <= l.Cap && f.changed.After(old) {
			continue
		}
		if err := os.Remove(f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		total -= f.size
	}
	return l.trimHoles(files)
}

type file struct {
	path    string
	size    int64
	changed time.Time
}

// list gives the files of a folder, the oldest first.
func list(dir string) (files []file, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if filepath.Ext(e.Name()) != suffix {
			continue
		}
		st, err := e.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		files = append(files, file{filepath.Join(dir, e.Name()), st.Size(), st.ModTime()})
	}
	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.path, b.path) })
	return files, err
}
