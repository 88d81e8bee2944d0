// Package receiptlog records acknowledgements outside the database, so that messages lost in a restore can be
// identified. It appends one line of JSON for each positive acknowledgement, after the commit and before the response.
// Outbound messages get a line when they are submitted and before each attempt to send them; see [Submission].
// Decisions and payment statuses are written with [Log.AppendRecord].
//
// An acknowledgement's line is on disk before the response is sent; see [Log.Commit]. Other lines are passed to the
// operating system at once and synced within a second, so only a power failure can lose them. A write error never
// prevents a response. Files are rotated daily and by size, and the oldest files are deleted when they exceed the age limit or the
// total size limit.
package receiptlog

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/periodic"
)

// Entry is one positive acknowledgement.
type Entry struct {
	At           time.Time     `json:"at"` // database time
	Delivery     uuid.UUID     `json:"delivery_id"`
	Database     uuid.UUID     `json:"database"`   // database identity; see package detection
	Partner      string        `json:"partner"`    // the sender
	MessageID    string        `json:"message_id"` // transport key, interchange key or digest (prefixed with "sha256:"), in that order of preference
	SHA256       Digest        `json:"payload_sha256"`
	Verdict      string        `json:"verdict"`
	Outcome      string        `json:"outcome"`
	Interchanges []Interchange `json:"interchanges,omitempty"` // all accepted interchanges
	More         int           `json:"more,omitempty"`         // number of interchanges omitted by older versions, which logged at most 50

	// Arrived is when the partner delivered the message, if that was before At because an operator has replayed it.
	Arrived time.Time `json:"arrived_at,omitzero"`
	// StableIDs is false if a release up to 0.6 acknowledged the message, so that its events return under new IDs.
	StableIDs bool `json:"stable_ids,omitempty"`
}

// Interchange is an acknowledged interchange key.
type Interchange struct {
	Partner   string `json:"partner"` // owner of the key
	MessageID string `json:"message_id"`
	SHA256    Digest `json:"payload_sha256"`
	Content   Digest `json:"content,omitzero"` // recognises its documents in another envelope; absent if that is unknown
}

// Digest is a SHA-256 digest, encoded as hex.
type Digest [32]byte

// MarshalText implements encoding.TextMarshaler.
func (d Digest) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, d[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Digest) UnmarshalText(text []byte) error {
	if len(text) != 2*len(d) {
		return fmt.Errorf("a digest must have %d hex digits", 2*len(d))
	}
	_, err := hex.Decode(d[:], text)
	return err
}

// Bounds.
const (
	fileBytes = 16 << 20    // of a file, about
	every     = time.Second // to the disk
	trimEvery = time.Hour
	// ageMargin keeps a file beyond the age limit. A gateway writes an hourly record to show that it was logging, and the
	// one before the oldest line that must be kept can be in the previous file.
	ageMargin = time.Hour
	again     = time.Minute // between two lines in the process's log about a disk that is full
	known     = 1 << 14     // repeats that need no further line
)

// Log is the receipt log of one process. Several processes can share a directory.
type Log struct {
	Dir  string
	Days int   // days to keep a file after its last line was written
	Cap  int64 // maximum total bytes in Dir
	Log  *slog.Logger

	lost atomic.Int64 // answers without a line

	written atomic.Int64 // lines so far

	syncing sync.Mutex // taken before mu
	synced  int64      // lines that are on disk or counted as lost; guarded by syncing

	mu       sync.Mutex
	file     *os.File
	size     int64
	expires  time.Time             // the end of the day (UTC) on which the file was begun
	unsynced Hole                  // the lines that a failed sync would lose
	told     time.Time             // of the last failure
	had      map[[24]byte]struct{} // what has a line of this process
	order    [][24]byte

	hole        Hole // the latest
	holeFile    string
	holeUnsaved bool
}

// Open creates the directory and deletes files beyond the age and size limits.
func (l *Log) Open() error {
	if err := durable.MkdirAll(l.Dir, 0o700); err != nil {
		return fmt.Errorf("open the receipt log: %w", err)
	}
	l.had = map[[24]byte]struct{}{}
	return l.trim()
}

// Lost returns the number of acknowledgements that could not be logged.
func (l *Log) Lost() int64 { return l.lost.Load() }

// Repeat reports whether this process has already logged the same acknowledgement.
func (l *Log) Repeat(e *Entry) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, had := l.had[e.name()]
	return had
}

// nameSeed differs between processes, so names must never be stored.
var nameSeed = maphash.MakeSeed()

// name identifies the entry in the in-memory set of recently logged responses.
func (e *Entry) name() (name [24]byte) {
	copy(name[:16], e.SHA256[:])
	binary.LittleEndian.PutUint64(name[16:], maphash.Comparable(nameSeed, [2]string{e.Partner, e.MessageID}))
	return name
}

// Append writes an entry. A failure is counted and logged, not returned.
func (l *Log) Append(e *Entry) { l.write(e, e.At, new(e.name())) }

// Commit writes the entry of a response that is about to be sent, and returns when it is on disk. Otherwise a power
// failure could erase every trace of a partner's messages. A repeated response needs no second line. Concurrent calls share
// one fsync. A failure is recorded as a hole and logged, not returned.
func (l *Log) Commit(e *Entry, repeated bool) {
	if !repeated || !l.Repeat(e) {
		l.Append(e)
	}
	runtime.Gosched() // lets the other deliveries of the same database commit append their lines first
	if err := l.Sync(); err != nil {
		l.logFailure(err)
	}
}

// write appends v as one line. name, if not nil, is remembered for Repeat.
func (l *Log) write(v any, at time.Time, name *[24]byte) {
	line, err := json.Marshal(v)
	if err == nil {
		err = l.append(append(line, '\n'), at, name)
	}
	if err == nil {
		return
	}
	l.lost.Add(1)
	l.mu.Lock()
	l.miss(at)
	l.mu.Unlock()
	l.logFailure(err)
}

// logFailure logs at most one failure a minute.
func (l *Log) logFailure(err error) {
	l.mu.Lock()
	tell := time.Since(l.told) > again
	if tell {
		l.told = time.Now()
	}
	l.mu.Unlock()
	if tell {
		l.Log.Error("failed to write the receipt log; if these messages are lost in a database restore, the loss may go undetected", "err", err, "unlogged", l.Lost(),
			"do", "check the disk that holds "+l.Dir)
	}
}

func (l *Log) append(line []byte, at time.Time, name *[24]byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.rotate(); err != nil {
		return err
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
	l.size += int64(n)
	l.written.Add(1)
	l.unsynced.Widen(at)
	if name == nil {
		return nil
	}
	if _, had := l.had[*name]; !had {
		l.had[*name] = struct{}{}
		l.order = append(l.order, *name)
	}
	if len(l.order) > known {
		delete(l.had, l.order[0])
		l.order = l.order[1:]
	}
	return nil
}

// rotate closes the current file if it is full or was begun on another day (UTC). The caller holds mu.
func (l *Log) rotate() error {
	if l.size < fileBytes && (l.expires.IsZero() || time.Now().Before(l.expires)) {
		return nil
	}
	return l.end()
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
	// Syncing a file does not make its name durable.
	if err := durable.Sync(l.Dir); err != nil {
		l.Log.Warn("failed to sync the directory of the receipt log; a power failure may lose its newest file", "err", err)
	}
	const day = 24 * time.Hour
	l.file, l.size, l.expires = f, 0, time.Now().Truncate(day).Add(day)
	return nil
}

const (
	nameTime = "20060102T150405.000000"
	suffix   = ".jsonl"
)

// Run syncs the log every second and deletes old files, until ctx ends.
func (l *Log) Run(ctx context.Context) {
	trimmed := time.Now()
	periodic.RunDelayed(ctx, every, func() {
		err := l.Sync()
		if time.Since(trimmed) > trimEvery || l.grown() {
			trimmed = time.Now()
			err = errors.Join(err, l.trim())
		}
		if err != nil {
			l.Log.Error("receipt log maintenance failed", "err", err)
		}
	})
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

// Close closes the current file.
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
	closeErr := l.rotate() // on an idle gateway, no line does that
	current := ""
	if l.file != nil {
		current = l.file.Name()
	}
	l.mu.Unlock()
	old := time.Now().AddDate(0, 0, -l.Days).Add(-ageMargin)
	for _, f := range files {
		if f.path == current || total <= l.Cap && f.changed.After(old) {
			continue
		}
		if err := os.Remove(f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		total -= f.size
	}
	return errors.Join(closeErr, l.trimHoles(files))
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
