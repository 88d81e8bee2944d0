// Package backupstate records the scheduled backups of a data directory, so that the gateway notices when they stop.
//
// The record is a file because a backup that cannot reach the database must still report that, and because a restore
// must not turn the record back.
package backupstate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/edigw/edigw/internal/platform/durable"
)

// State describes the latest scheduled backup. It is zero if there has never been one.
type State struct {
	Every     time.Duration `json:"every_ns"`
	Since     time.Time     `json:"since"` // the end of the last successful backup or, without one, the first attempt
	Attempted time.Time     `json:"attempted_at"`
	Failure   string        `json:"failure,omitempty"` // of the last attempt
}

// Deadline returns the time after which backups count as stopped. Half an interval allows for a late or slow backup.
func (s State) Deadline() time.Time { return s.Since.Add(s.Every + s.Every/2) }

// Overdue reports whether backups are expected and have stopped.
func (s State) Overdue(now time.Time) bool { return s.Every > 0 && now.After(s.Deadline()) }

// Begin notes that a backup starts. The first one makes backups expected.
func (s *State) Begin(now time.Time, every time.Duration) {
	if s.Since.IsZero() {
		s.Since = now
	}
	s.Every = every
	s.Attempted = now
}

// End notes the result of a backup.
func (s *State) End(now time.Time, failure error) {
	if failure != nil {
		s.Failure = failure.Error()
		return
	}
	s.Failure = ""
	s.Since = now
}

func file(dataDir string) string { return filepath.Join(dataDir, "backups.json") }

// Read returns the state of a data directory.
func Read(dataDir string) (s State, err error) {
	text, err := os.ReadFile(file(dataDir))
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return s, err
	}
	if err := json.Unmarshal(text, &s); err != nil {
		return State{}, fmt.Errorf("%s: %w", file(dataDir), err)
	}
	return s, nil
}

// Write stores the state in a data directory.
func (s State) Write(dataDir string) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return durable.WriteFile(file(dataDir), append(text, '\n'))
}
