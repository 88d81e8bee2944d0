package httpbody

import (
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
)

// Errors returned by Unzip.Read, for use with errors.Is.
var (
	ErrNotGzip = errors.New("invalid or truncated gzip data")
	ErrRatio   = errors.New("compression ratio exceeds the limit")
)

// freeRatio is the output, in bytes, that is exempt from the ratio limit.
const freeRatio = 16 << 20

// Unzip decompresses a gzip stream (RFC 1952) and stops if the compression ratio is too high. Errors from the
// underlying reader, From, are returned unchanged.
type Unzip struct {
	From  io.Reader
	Ratio int64 // largest ratio of output to input after the first 16 MiB of output

	zip    *gzip.Reader
	read   int64 // compressed
	made   int64
	failed error // of From
}

// Size returns the number of compressed bytes read so far.
func (u *Unzip) Size() int64 { return u.read }

// Read implements io.Reader.
func (u *Unzip) Read(b []byte) (int, error) {
	if u.zip == nil {
		zip, err := gzip.NewReader((*compressed)(u))
		if err != nil {
			return 0, u.broken(err)
		}
		u.zip = zip
	}
	n, err := u.zip.Read(b)
	u.made += int64(n)
	if u.made > freeRatio && u.made/u.Ratio > u.read {
		return n, ErrRatio
	}
	if err != nil && err != io.EOF {
		return n, u.broken(err)
	}
	return n, err
}

func (u *Unzip) broken(err error) error {
	if u.failed != nil {
		return u.failed
	}
	return fmt.Errorf("%w: %w", ErrNotGzip, err)
}

// compressed counts the input of an Unzip and records its errors.
type compressed Unzip

// Read implements io.Reader.
func (c *compressed) Read(b []byte) (int, error) {
	n, err := c.From.Read(b)
	c.read += int64(n)
	if err != nil && err != io.EOF {
		c.failed = err
	}
	return n, err
}
