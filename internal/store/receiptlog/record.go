package receiptlog

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"time"
)

// A record is a line of the form {"KIND":{"at":TIME,...}}. It has no time at its top level, so readers of
// acknowledgements skip it, in every release.

func isRecord(line []byte) bool {
	_, value, _ := bytes.Cut(line, []byte(":"))
	return bytes.HasPrefix(value, []byte("{"))
}

// AppendRecord writes v, whose JSON must have the given time as its member "at". A failure is counted and logged, not
// returned.
func (l *Log) AppendRecord(kind string, at time.Time, v any) {
	l.write(map[string]any{kind: v}, at, nil)
}

// ReadRecords calls each for the records of one kind in dir that fall within the given interval. Truncated lines are
// skipped.
func ReadRecords[T any](dir, kind string, since, until time.Time, each func(*T) error) error {
	files, err := list(dir)
	if err != nil {
		return err
	}
	margin := slack
	if time.Since(since) < lastSlack { // as in Last
		margin = lastSlack
	}
	prefix := []byte(`{"` + kind + `":`)
	decode := func(line []byte) error {
		text, ok := bytes.CutPrefix(bytes.TrimSuffix(line, []byte("}\n")), prefix)
		if !ok {
			return nil
		}
		var head struct{ At time.Time }
		var record T
		if json.Unmarshal(text, &head) != nil || head.At.Before(since) || head.At.After(until) ||
			json.Unmarshal(text, &record) != nil {
			return nil
		}
		return each(&record)
	}
	for _, f := range files {
		if f.endsBefore(since.Add(-margin)) {
			continue
		}
		if err := eachLine(f, decode); err != nil {
			return err
		}
	}
	return nil
}

func eachLine(f file, each func([]byte) error) (err error) {
	in, err := os.Open(f.path)
	if errors.Is(err, fs.ErrNotExist) { // trimmed meanwhile
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, in.Close()) }()
	for lines := bufio.NewReaderSize(in, 64<<10); ; {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := each(line); err != nil {
			return err
		}
	}
}
