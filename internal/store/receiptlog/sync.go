package receiptlog

import (
	"errors"
	"os"

	"github.com/edigw/edigw/internal/platform/durable"
)

// Sync returns when the lines so far are on disk, even if another call has begun to sync them. If it fails, they count as
// lost: a later fsync can succeed without having written them.
func (l *Log) Sync() error {
	wanted := l.written.Load()
	l.syncing.Lock()
	defer l.syncing.Unlock()
	l.mu.Lock()
	l.saveHole()
	f, lines := l.file, l.unsynced
	written := l.written.Load()
	l.mu.Unlock()
	if f == nil || lines.Answers == 0 || l.synced >= wanted {
		return nil
	}
	l.synced = written
	err := f.Sync()
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case errors.Is(err, os.ErrClosed): // end has synced the lines, or counted them
		return nil
	case l.file != f:
		if err != nil {
			l.lose(lines)
		}
	case err != nil: // the next line begins a new file
		l.lose(l.unsynced)
		l.unsynced = Hole{}
		return errors.Join(err, l.end())
	default: // keep the lines that were appended meanwhile
		l.unsynced.Answers -= lines.Answers
	}
	return err
}

// end syncs and closes the current file. The caller holds mu.
func (l *Log) end() error {
	if l.file == nil {
		return nil
	}
	err := durable.Close(l.file)
	if err != nil {
		l.lose(l.unsynced)
	}
	l.file = nil
	l.unsynced = Hole{}
	return err
}

// lose records a hole for lines that may not be on disk. The caller holds mu.
func (l *Log) lose(lines Hole) {
	if lines.Answers == 0 {
		return
	}
	l.lost.Add(int64(lines.Answers))
	l.miss(lines.From)
	l.hole.Answers += lines.Answers - 1
	if lines.Until.After(l.hole.Until) {
		l.hole.Until = lines.Until
	}
	l.holeUnsaved = true
	l.saveHole()
}
