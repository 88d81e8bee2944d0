package cli

import (
	"io"
	"io/fs"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/platform/display"
)

// device is the part of *os.File that tells a terminal from a file or pipe.
type device interface {
	io.Writer
	Stat() (fs.FileInfo, error)
}

func terminal(w io.Writer) bool {
	f, ok := w.(device)
	if !ok {
		return false
	}
	st, err := f.Stat()
	return err == nil && st.Mode()&fs.ModeCharDevice != 0
}

// textOnly is a terminal that gets no control characters other than line feeds and tabs, whichever command writes a
// partner's text to it.
type textOnly struct {
	device

	mu      sync.Mutex
	partial []byte // the start of a character that the next write completes
}

// filtered returns a textOnly for a terminal. A file or pipe gets the exact bytes.
func filtered(w io.Writer) io.Writer {
	if !terminal(w) {
		return w
	}
	return &textOnly{device: unfiltered(w).(device)}
}

// unfiltered returns the writer for the program's own colours and progress lines. Their text must be printable.
func unfiltered(w io.Writer) io.Writer {
	if t, ok := w.(*textOnly); ok {
		return t.device
	}
	return w
}

// Write implements io.Writer.
func (t *textOnly) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var text strings.Builder
	rest := append(t.partial, b...)
	for utf8.FullRune(rest) {
		r, n := utf8.DecodeRune(rest)
		rest = rest[n:]
		switch r {
		case '\r': // it could hide the start of its line
		case '\n', '\t':
			text.WriteRune(r)
		default:
			text.WriteString(display.Printable(string(r)))
		}
	}
	t.partial = rest
	if _, err := io.WriteString(t.device, text.String()); err != nil {
		return 0, err
	}
	return len(b), nil
}
