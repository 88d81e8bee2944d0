package sftp

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"

	pkgsftp "github.com/pkg/sftp"

	"github.com/edigw/edigw/internal/transport/dropfolder"
)

var (
	errChanged    = errors.New("the file changed while it was being read")
	errUnfinished = errors.New("the upload of the file is unfinished")
)

// download reads a remote file. Instead of io.EOF it returns an error if the file changed or was cut short, so that
// such content never reaches the gateway. The file is opened by the first Read.
type download struct {
	conn   *conn
	path   string
	upload dropfolder.Upload

	file   *pkgsftp.File
	size   int64
	digest hash.Hash
	closed bool
	gone   bool  // the server removed the file when it was read
	err    error // the result of all further reads
}

func newDownload(c *conn, path string, u dropfolder.Upload) *download {
	return &download{conn: c, path: path, upload: u, digest: sha256.New()}
}

// sum returns the SHA-256 of the content, or nil unless all of it was read.
func (d *download) sum() []byte {
	if d.err != io.EOF {
		return nil
	}
	return d.digest.Sum(nil)
}

// Read implements io.Reader.
func (d *download) Read(p []byte) (n int, err error) {
	if d.err != nil {
		return 0, d.err
	}
	var atEnd bool
	d.err = d.conn.on("read", d.path, func() (err error) {
		if d.file == nil {
			if d.file, err = d.conn.client.Open(d.path); err != nil {
				return err
			}
		}
		n, err = d.file.Read(p[:min(len(p), 1<<20)]) // well below maxResponse
		if atEnd = err == io.EOF && !d.conn.broken(); atEnd {
			return nil
		}
		return err
	})
	d.size += int64(n)
	d.digest.Write(p[:n])
	switch {
	case d.file == nil && errors.Is(d.err, fs.ErrNotExist): // removed since the listing
		d.err = errChanged
	case atEnd:
		d.err = d.verify()
	}
	return n, d.err
}

// verify returns io.EOF if the whole of an unchanged file was read.
func (d *download) verify() error {
	switch st, err := d.conn.Lstat(d.path); {
	case errors.Is(err, fs.ErrNotExist) && d.size == d.upload.Size:
		d.gone = true // QUIRK: some mailboxes remove a file once it has been read, so this may be the only copy
	case errors.Is(err, fs.ErrNotExist), err == nil && !d.upload.Matches(st):
		return errChanged
	case err != nil:
		return err
	case d.size < d.upload.Size:
		return fmt.Errorf("the server sent only %d of %d bytes", d.size, d.upload.Size)
	}
	return io.EOF
}

// close may be called more than once.
func (d *download) close() {
	if d.file != nil && !d.closed {
		d.closed = true
		_ = d.conn.do(d.file.Close) // nothing was written, and the next operation reports a lost connection
	}
}

// consumed reports whether the file was opened and no longer exists. Call it after close.
func (d *download) consumed() bool {
	if d.file == nil {
		return false
	}
	_, err := d.conn.Lstat(d.path)
	return errors.Is(err, fs.ErrNotExist)
}
