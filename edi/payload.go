package edi

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"hash"
	"io"
)

// Payload is the content of one delivery after decryption, decompression and transfer decoding. It is backed by memory
// or by a spool file.
type Payload struct {
	mem  []byte
	file Storage
	size int64
	sum  *[32]byte // SHA-256 of all of it, where it is known

	trimmedSum  [32]byte // SHA-256 without the final line breaks, if trimmedSize is positive
	trimmedSize int64
}

// Bytes returns a payload backed by b, which must not be modified afterwards.
func Bytes(b []byte) *Payload { return &Payload{mem: b, size: int64(len(b))} }

// Storage holds the bytes of a payload that is not in memory. It is usually a spool file.
type Storage interface {
	io.ReaderAt
	io.Closer
}

// File returns a payload that consists of the first size bytes of f. Closing the payload closes f.
func File(f Storage, size int64) *Payload { return &Payload{file: f, size: size} }

// Hashed records the SHA-256 of the whole payload and returns p. An interchange that spans the whole payload is then
// not hashed again.
func (p *Payload) Hashed(sum [32]byte) *Payload {
	p.sum = &sum
	return p
}

// HashBytes is like Bytes, and also returns the SHA-256 of b. It records the digests as a [PayloadHash] does.
func HashBytes(b []byte) (*Payload, [32]byte) {
	p, h := Bytes(b), NewPayloadHash()
	h.add(b)
	return p, h.Record(p)
}

// Hash returns the SHA-256 of the whole payload. Unless it is known, it records the digests as a [PayloadHash] does.
func (p *Payload) Hash() (sum [32]byte, err error) {
	if p.sum != nil {
		return *p.sum, nil
	}
	h := NewPayloadHash()
	if p.file == nil {
		h.add(p.mem)
	} else if _, err := io.Copy(h, p.Reader(0, p.size)); err != nil {
		return sum, fmt.Errorf("read spool: %w", err)
	}
	return h.Record(p), nil
}

// PayloadHash computes the SHA-256 of a payload that is written to it. In the same pass it computes the digest without
// the final line breaks, which is usually that of the payload's only interchange.
type PayloadHash struct {
	hash        hash.Hash
	size        int64
	trimmedSum  [32]byte
	trimmedSize int64
}

// NewPayloadHash returns the hash of an empty payload.
func NewPayloadHash() *PayloadHash { return &PayloadHash{hash: sha256.New()} }

// Write implements io.Writer. It never fails.
func (h *PayloadHash) Write(b []byte) (int, error) {
	h.add(b)
	return len(b), nil
}

func (h *PayloadHash) add(b []byte) {
	text := bytes.TrimRight(b, "\r\n")
	if len(text) > 0 {
		h.hash.Write(text)
		h.hash.Sum(h.trimmedSum[:0])
		h.trimmedSize = h.size + int64(len(text))
	}
	h.hash.Write(b[len(text):])
	h.size += int64(len(b))
}

// Record stores both digests in p, which must consist of the bytes written, and returns that of the whole payload.
func (h *PayloadHash) Record(p *Payload) (sum [32]byte) {
	p.trimmedSum, p.trimmedSize = h.trimmedSum, h.trimmedSize
	h.hash.Sum(sum[:0])
	p.Hashed(sum)
	return sum
}

// Digest returns the SHA-256 of n bytes starting at offset off.
func (p *Payload) Digest(off, n int64) (sum [32]byte, err error) {
	switch {
	case p.sum != nil && off == 0 && n == p.size:
		return *p.sum, nil
	case p.file == nil:
		return sha256.Sum256(p.mem[off : off+n]), nil
	}
	h := sha256.New()
	if _, err := io.Copy(h, p.Reader(off, n)); err != nil {
		return sum, fmt.Errorf("read spool: %w", err)
	}
	return [32]byte(h.Sum(nil)), nil
}

// Until returns a view of the payload up to the given end offset. The view need not be closed.
func (p *Payload) Until(end int64) *Payload {
	view := &Payload{file: p.file, size: end}
	if end == p.size {
		view.sum = p.sum
	}
	if p.file == nil {
		view.mem = p.mem[:end:end]
	}
	return view
}

// Size returns the length in bytes.
func (p *Payload) Size() int64 { return p.size }

// InMemory returns the whole payload without copying, if it is in memory.
func (p *Payload) InMemory() ([]byte, bool) { return p.mem, p.file == nil }

// ReadAt implements io.ReaderAt.
func (p *Payload) ReadAt(b []byte, off int64) (int, error) {
	if p.file != nil {
		return p.file.ReadAt(b, off)
	}
	return bytes.NewReader(p.mem).ReadAt(b, off)
}

// Slice returns n bytes starting at offset off. The result is a view if the payload is in memory, and a copy otherwise.
// An error indicates a local failure, never a problem with the sender's data.
func (p *Payload) Slice(off, n int64) ([]byte, error) {
	if off < 0 || n < 0 || off+n > p.size {
		return nil, fmt.Errorf("payload slice at offset %d with length %d is out of range for a payload of %d bytes", off, n, p.size)
	}
	if p.file == nil {
		return p.mem[off : off+n : off+n], nil
	}
	b := make([]byte, n)
	if _, err := p.file.ReadAt(b, off); err != nil && err != io.EOF {
		return nil, fmt.Errorf("read spool: %w", err)
	}
	return b, nil
}

// Reader returns a reader for the n bytes that start at offset off.
func (p *Payload) Reader(off, n int64) io.Reader { return io.NewSectionReader(p, off, n) }

// Close releases the spool file, if there is one.
func (p *Payload) Close() error {
	if p.file != nil {
		return p.file.Close()
	}
	return nil
}
