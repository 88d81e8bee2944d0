package pdf

import (
	"encoding/gob"
	"io"
)

// blockSize is the unit in which a worker requests and keeps the parts of a large PDF that are not large streams.
const blockSize = 16 << 10

// remoteFile reads a large PDF from the parent process on demand. pdfcpu copies every stream, so a worker that also held
// the file would need twice its size.
type remoteFile struct {
	in       io.Reader
	requests *gob.Encoder
	size     int64
	blocks   map[int64][]byte // by offset
	err      error            // of the connection; the result of parsing is then meaningless
}

// ReadAt implements io.ReaderAt for ranges within the file. Small reads are cached, because pdfcpu makes one for each object.
func (f *remoteFile) ReadAt(b []byte, offset int64) (int, error) {
	if len(b) >= blockSize {
		if err := f.fetch(b, offset); err != nil {
			return 0, err
		}
		return len(b), nil
	}
	for n := 0; n < len(b); {
		at := offset + int64(n)
		start := at - at%blockSize
		block := f.blocks[start]
		if block == nil {
			block = make([]byte, min(blockSize, f.size-start))
			if err := f.fetch(block, start); err != nil {
				return n, err
			}
			f.blocks[start] = block
		}
		n += copy(b[n:], block[at-start:])
	}
	return len(b), nil
}

// fetch fills b with the bytes at offset.
func (f *remoteFile) fetch(b []byte, offset int64) error {
	if f.err == nil {
		f.err = f.requests.Encode(response{Want: span{Offset: offset, Length: int64(len(b))}})
	}
	if f.err == nil {
		_, f.err = io.ReadFull(f.in, b)
	}
	return f.err
}
