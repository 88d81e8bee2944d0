package edi

import (
	"fmt"
	"io"
)

// Window is a sliding view of a payload range. For a spooled payload it is a buffer that grows to the size of the
// largest message.
type Window struct {
	Raw []byte
	At  int64 // payload offset of Raw[0]

	p     *Payload
	mem   []byte // the whole payload, if it is in memory
	end   int64
	most  int64 // of Raw that anybody needs at once; 0: all there is
	chunk int
}

// What is shown at a time: of a spool as much as is read at once, of memory little
// enough for the lexer's 29 bits of offset.
const (
	readWindow   = 256 << 10
	memoryWindow = 256 << 20
)

// NewWindow returns a window on the range [at, end) of p. The chunk argument is the number of bytes to read from a
// spool file at a time; 0 means 256 KiB.
func NewWindow(p *Payload, at, end int64, chunk int) *Window {
	if chunk == 0 {
		chunk = readWindow
	}
	w := &Window{p: p, At: at, end: min(end, p.Size()), chunk: chunk}
	if b, ok := p.InMemory(); ok {
		w.mem = b
	}
	return w
}

// InMemory reports whether Raw is a view of memory.
func (w *Window) InMemory() bool { return w.mem != nil }

// More reports whether the range continues after Raw.
func (w *Window) More() bool { return w.At+int64(len(w.Raw)) < w.end }

// Skip discards the first n bytes of Raw. The payload must be in memory.
func (w *Window) Skip(n int) { w.At, w.Raw = w.At+int64(n), w.Raw[n:] }

// Slide discards the first n bytes of Raw and extends it with the bytes that follow. An error means that the payload
// cannot be read.
func (w *Window) Slide(n int) error {
	w.At += int64(n)
	if w.mem != nil {
		w.Raw = w.mem[w.At:min(w.end, w.At+memoryWindow)]
		return nil
	}
	kept := copy(w.Raw, w.Raw[n:])
	size := int(min(int64(kept+w.chunk), w.end-w.At))
	if cap(w.Raw) < size {
		most := w.end - w.At // no more is ever shown
		if w.most > 0 {
			most = min(most, w.most)
		}
		grown := make([]byte, kept, max(size, int(min(2*int64(cap(w.Raw)), most))))
		copy(grown, w.Raw[:kept])
		w.Raw = grown
	}
	size = int(min(int64(cap(w.Raw)), w.end-w.At))
	w.Raw = w.Raw[:size]
	if _, err := w.p.ReadAt(w.Raw[kept:], w.At+int64(kept)); err != nil && err != io.EOF {
		return fmt.Errorf("read spool: %w", err)
	}
	return nil
}
