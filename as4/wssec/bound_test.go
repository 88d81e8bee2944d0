package wssec_test

import (
	"io"

	"github.com/edigw/edigw/as4/wssec"
)

// stream is a part of n bytes that are made as they are read.
func stream(id, mimeType, line string, n int) wssec.Part {
	return wssec.Part{ContentID: id, MimeType: mimeType, Open: func() (io.ReadCloser, error) {
		return io.NopCloser(io.LimitReader(&again{line: line}, int64(n))), nil
	}}
}

// again reads a line again and again.
type again struct {
	line string
	at   int
}

func (a *again) Read(p []byte) (int, error) {
	n := copy(p, a.line[a.at:])
	a.at = (a.at + n) % len(a.line)
	return n, nil
}
