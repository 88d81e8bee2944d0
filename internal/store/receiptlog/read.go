package receiptlog

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"regexp"
	"time"
)

// Read calls the given function for every entry in dir that falls within the given interval. Within a file, entries
// are read in the order in which they were written. Read returns the time of the oldest entry in dir, or zero if there
// is none; nothing is known about acknowledgements before that time. Truncated lines are skipped.
func Read(dir string, since, until time.Time, each func(*Entry) error) (begins time.Time, err error) {
	files, err := list(dir)
	if err != nil {
		return begins, err
	}
	for _, f := range files {
		first, err := read(f, since, until, each)
		if err != nil {
			return begins, err
		}
		if !first.IsZero() && (begins.IsZero() || first.Before(begins)) {
			begins = first
		}
	}
	return begins, nil
}

// slack allows for lines that are not in the order of their times.
const slack = 24 * time.Hour

var timeMember = regexp.MustCompile(`"at":"([^"]+)"`)

// endsBefore reports whether the file is certain to end before a database time. Its modification time is by the gateway's
// clock, which may be wrong, so its last lines must agree.
func (f file) endsBefore(t time.Time) bool {
	if !f.changed.Before(t) {
		return false
	}
	in, err := os.Open(f.path)
	if err != nil {
		return false // the caller's own read reports the error
	}
	tail := make([]byte, min(f.size, 64<<10))
	_, err = in.ReadAt(tail, f.size-int64(len(tail)))
	if errors.Join(err, in.Close()) != nil {
		return false
	}
	times := timeMember.FindAllSubmatch(tail, -1)
	for _, m := range times {
		if at, err := time.Parse(time.RFC3339, string(m[1])); err != nil || !at.Before(t) {
			return false
		}
	}
	return len(times) > 0
}

func read(f file, since, until time.Time, each func(*Entry) error) (first time.Time, err error) {
	in, err := os.Open(f.path)
	if errors.Is(err, fs.ErrNotExist) { // trimmed meanwhile
		return first, nil
	}
	if err != nil {
		return first, err
	}
	defer func() { err = errors.Join(err, in.Close()) }()
	lines := bufio.NewReaderSize(in, 64<<10)
	for {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return first, nil // what has no end is being written, or was cut off
		}
		if err != nil {
			return first, err
		}
		var e struct {
			Entry
			submissionLine
		}
		if !first.IsZero() && isRecord(line) || json.Unmarshal(bytes.TrimSpace(line), &e) != nil {
			continue
		}
		if first.IsZero() && (e.Submission != nil || !e.At.IsZero()) {
			if first = e.At; e.Submission != nil {
				first = e.Submission.At
			}
			if f.endsBefore(since.Add(-slack)) {
				return first, nil
			}
		}
		if e.At.IsZero() || e.At.Before(since) || e.At.After(until) {
			continue
		}
		if err := each(&e.Entry); err != nil {
			return first, err
		}
	}
}

// lastBytes is how much of a file Last decodes, in whole lines. lastSlack replaces slack for recent times.
const (
	lastBytes = 4 << 20
	lastSlack = 10 * time.Minute
)

// Last calls the given function for every entry written since the given time, which should be recent. It decodes only
// the end of each file.
func Last(dir string, since time.Time, each func(*Entry)) error {
	files, err := list(dir)
	if err != nil {
		return err
	}
	for _, f := range files {
		if f.endsBefore(since.Add(-lastSlack)) {
			continue
		}
		if err := last(f, since, each); err != nil {
			return err
		}
	}
	return nil
}

func last(f file, since time.Time, each func(*Entry)) (err error) {
	in, err := os.Open(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, in.Close()) }()
	lines := bufio.NewReaderSize(in, 64<<10)
	for left := f.size; ; { // from its start: the line of a large delivery may begin long before the end
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if left -= int64(len(line)); left >= lastBytes || isRecord(line) {
			continue
		}
		var e Entry
		if json.Unmarshal(bytes.TrimSpace(line), &e) == nil && !e.At.Before(since) {
			each(&e)
		}
	}
}
