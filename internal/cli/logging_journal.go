package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"syscall"
)

// toJournal reports whether standard error is connected to systemd's journal. See $JOURNAL_STREAM in systemd.exec(5).
func (a *app) toJournal() bool {
	f, isFile := a.stderr.(device)
	if !isFile {
		return false
	}
	stream, _ := a.env("JOURNAL_STREAM")
	info, err := f.Stat()
	if err != nil {
		return false
	}
	st, ok := info.Sys().(*syscall.Stat_t)
	return ok && stream == fmt.Sprintf("%d:%d", st.Dev, st.Ino)
}

// journalWriter begins each line with the priority of a level, as sd-daemon(3) describes.
type journalWriter struct {
	to    io.Writer
	mu    sync.Mutex // held by the user of level
	level slog.Level
}

// Write implements io.Writer. b must consist of whole lines.
func (w *journalWriter) Write(b []byte) (int, error) {
	priority := "<7>"
	switch {
	case w.level >= slog.LevelError:
		priority = "<3>"
	case w.level >= slog.LevelWarn:
		priority = "<4>"
	case w.level >= slog.LevelInfo:
		priority = "<6>"
	}
	var text []byte
	for line := range bytes.Lines(b) {
		text = append(append(text, priority...), line...)
	}
	if _, err := w.to.Write(text); err != nil {
		return 0, err
	}
	return len(b), nil
}

// journalHandler passes each record's level to the writer of its Handler.
type journalHandler struct {
	slog.Handler
	out *journalWriter
}

// Handle implements slog.Handler.
func (h journalHandler) Handle(ctx context.Context, r slog.Record) error {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	h.out.level = r.Level
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h journalHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return journalHandler{h.Handler.WithAttrs(attrs), h.out}
}

// WithGroup implements slog.Handler.
func (h journalHandler) WithGroup(name string) slog.Handler {
	return journalHandler{h.Handler.WithGroup(name), h.out}
}
