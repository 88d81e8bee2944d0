package edi

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"hash"
	"io"
)

// Bounds finds the end of an interchange and hashes its bytes in the same pass. It examines only the start of each
// segment, so a trailer tag that appears inside a value is not mistaken for the trailer.
type Bounds struct {
	Payload    *Payload
	Delimiters Delimiters
	Blank      *[256]bool // bytes allowed between segments
	Look       *[256]bool // first bytes of the segments that are passed to Segment
	Undigested bool       // do not compute PayloadSHA256

	// Segment examines b, which holds the start of a segment. It may set Last, Skip, or both End and Found. The other
	// two arguments are the payload offsets at which the previous segment ends and this segment starts.
	Segment func(b []byte, before, at int64) error

	Last  bool  // the current segment is the trailer, so its terminator ends the interchange
	Skip  int64 // terminators before this offset are binary data
	End   int64
	Found bool

	Broken bool // FindWrapped found a line break inside a segment

	watching   bool // stop at the first line break inside a segment
	midSegment bool // the previous chunk ended inside a segment

	hash     hash.Hash
	hashed   int64     // the payload is hashed up to here
	known    *[32]byte // the digest if the interchange ends at knownEnd; hashing is put off until its end is found
	knownEnd int64
	buf      []byte
	chunk    int64 // size of the last read
	odd      bool  // an odd run of release characters stands right before the chunk
}

const (
	firstChunk  = 4 << 10
	boundsChunk = 64 << 10
	lookAhead   = 24 // bytes of a segment, enough to tell what it is
)

// Find sets the length and digest of ic. The caller must have set ic.Offset. The body argument is the payload offset at
// which the header ends. If the trailer or its terminator is missing, the interchange extends to the last non-blank
// byte of the payload.
func (f *Bounds) Find(ic *Interchange, body int64) error {
	f.begin(ic)
	if err := f.digest(body); err != nil {
		return err
	}
	// The segment behind the header has no terminator before it that is still to
	// come, so it is looked at first.
	if err := f.look(body); err != nil {
		return err
	}
	for at := body; !f.Found && at < f.Payload.Size(); {
		n, err := f.search(at)
		if err != nil {
			return err
		}
		if at += n; f.Broken {
			return nil
		}
	}
	return f.settle(ic)
}

// Settle sets the length and digest of ic without searching. If f.Found is set, the interchange ends at f.End.
func (f *Bounds) Settle(ic *Interchange) error {
	f.begin(ic)
	return f.settle(ic)
}

func (f *Bounds) begin(ic *Interchange) {
	f.known = nil
	if f.hashed = ic.Offset; f.Undigested {
		return
	}
	f.hash = sha256.New()
	switch p := f.Payload; {
	case ic.Offset != 0:
	case f.terminatedAt(p.size):
		f.known, f.knownEnd = p.sum, p.size
	case p.trimmedSize > 0 && f.terminatedAt(p.trimmedSize):
		f.known, f.knownEnd = &p.trimmedSum, p.trimmedSize
	}
}

// terminatedAt reports whether the byte before end is a segment terminator, so that an interchange could end there. A
// payload that cannot be read fails later.
func (f *Bounds) terminatedAt(end int64) bool {
	b, err := f.Payload.Slice(end-1, 1)
	return err == nil && b[0] == f.Delimiters.Terminator
}

func (f *Bounds) settle(ic *Interchange) error {
	if !f.Found {
		if err := f.toEnd(ic.Offset); err != nil {
			return err
		}
	}
	ic.Length = f.End - ic.Offset
	if f.Undigested {
		return nil
	}
	if f.known != nil && f.End == f.knownEnd {
		ic.PayloadSHA256 = *f.known
		return nil
	}
	f.known = nil
	if f.End < f.hashed { // blanks behind an interchange without an end of its own
		f.hash.Reset()
		f.hashed = ic.Offset
	}
	if err := f.digest(f.End); err != nil {
		return err
	}
	f.hash.Sum(ic.PayloadSHA256[:0])
	return nil
}

// search looks through the chunk at offset at and gives its length.
func (f *Bounds) search(at int64) (int64, error) {
	// Chunks grow, so that a small interchange in a large spooled payload costs a small read.
	f.chunk = min(max(2*f.chunk, firstChunk), boundsChunk)
	b, err := f.read(at, min(f.chunk, f.Payload.Size()-at))
	if err != nil {
		return 0, err
	}
	release := f.Delimiters.Release
	for i := 0; ; {
		j := bytes.IndexByte(b[i:], f.Delimiters.Terminator)
		if j < 0 {
			break
		}
		i += j + 1
		if release != 0 && (i == 1 || b[i-2] == release) && f.released(b[:i-1]) || at+int64(i) <= f.Skip {
			continue
		}
		if f.Last {
			f.End, f.Found = at+int64(i), true
			break
		}
		// The usual case needs no more than this: nothing follows that has to be read.
		if k := i + f.blanks(b[i:]); k < len(b) && !f.Look[b[k]] {
			continue
		}
		if err := f.lookIn(b, at, i); err != nil {
			return 0, err
		}
		if f.Found {
			break
		}
	}
	if f.watching && f.Skip == 0 { // an intact binary object proves that nothing was inserted
		end := int64(len(b))
		if f.Found {
			end = min(end, max(0, f.End-at))
		}
		f.watch(b[:end])
	}
	if !f.Found {
		f.odd = f.released(b)
		if f.known == nil {
			if !f.Undigested {
				f.hash.Write(b[f.hashed-at:])
			}
			f.hashed = at + int64(len(b))
		}
	}
	return int64(len(b)), nil
}

// read gives n bytes from at, valid until the next call.
func (f *Bounds) read(at, n int64) ([]byte, error) {
	if _, ok := f.Payload.InMemory(); ok {
		return f.Payload.Slice(at, n)
	}
	if int64(len(f.buf)) < n {
		f.buf = make([]byte, n)
	}
	b := f.buf[:n]
	if _, err := f.Payload.ReadAt(b, at); err != nil && err != io.EOF {
		return nil, fmt.Errorf("read spool: %w", err)
	}
	return b, nil
}

// digest hashes the payload up to offset to.
func (f *Bounds) digest(to int64) error {
	for f.hashed < to && !f.Undigested && f.known == nil {
		b, err := f.read(f.hashed, min(boundsChunk, to-f.hashed))
		if err != nil {
			return err
		}
		f.hash.Write(b)
		f.hashed += int64(len(b))
	}
	return nil
}

// released reports whether an odd number of release characters ends b, those
// before the chunk counted where b holds nothing else.
func (f *Bounds) released(b []byte) bool {
	n := 0
	for n < len(b) && b[len(b)-1-n] == f.Delimiters.Release {
		n++
	}
	if n == len(b) && f.odd {
		n++
	}
	return n%2 == 1 && f.Delimiters.Release != 0
}

// blanks is the length of what stands between segments at the start of b.
func (f *Bounds) blanks(b []byte) (n int) {
	for n < len(b) && f.Blank[b[n]] {
		n++
	}
	return n
}

// lookIn looks at the segment that starts behind b[:i], from b if it is there.
func (f *Bounds) lookIn(b []byte, at int64, i int) error {
	n := i + f.blanks(b[i:])
	if len(b)-n < lookAhead && at+int64(len(b)) < f.Payload.Size() {
		return f.look(at + int64(i))
	}
	return f.Segment(b[n:], at+int64(i), at+int64(n))
}

// look reads what stands at offset at.
func (f *Bounds) look(at int64) error {
	before := at
	for at < f.Payload.Size() {
		b, err := f.Payload.Slice(at, min(512, f.Payload.Size()-at))
		if err != nil {
			return err
		}
		n := f.blanks(b)
		if n == len(b) || n > 0 && len(b)-n < lookAhead && at+int64(len(b)) < f.Payload.Size() {
			at += int64(n)
			continue
		}
		return f.Segment(b[n:], before, at+int64(n))
	}
	return nil
}

// toEnd ends the interchange with the last byte of the payload that is no blank, or
// is a terminator.
func (f *Bounds) toEnd(from int64) error {
	f.End = f.Payload.Size()
	for f.End > from {
		n := min(512, f.End-from)
		b, err := f.Payload.Slice(f.End-n, n)
		if err != nil {
			return err
		}
		k := len(b)
		for k > 0 && Blank(b[k-1]) && b[k-1] != f.Delimiters.Terminator {
			k--
		}
		f.End -= int64(len(b) - k)
		if k > 0 {
			break
		}
	}
	return nil
}
