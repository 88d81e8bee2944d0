package sftp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"

	pkgsftp "github.com/pkg/sftp"

	"github.com/edigw/edigw/internal/dropfolder"
)

var (
	errChanged    = errors.New("the file changed while it was being read")
	errUnfinished = errors.New("the file ends before its interchange trailer")
)

// sampleSize is the number of bytes at each end of a file that looksUnfinished examines.
const sampleSize = 4096

// download reads a remote file. Instead of io.EOF it returns an error if the content may be incomplete, so that such
// content never reaches the gateway. The file is opened by the first Read.
type download struct {
	conn         *conn
	path         string
	upload       dropfolder.Upload
	needsTrailer bool // fail with errUnfinished if the file looks truncated

	file       *pkgsftp.File
	size       int64
	head, tail []byte
	err        error // the result of all further reads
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
	d.head = append(d.head, p[:min(n, sampleSize-len(d.head))]...)
	d.tail = append(d.tail, p[max(0, n-sampleSize):n]...)
	d.tail = d.tail[max(0, len(d.tail)-sampleSize):]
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
		return io.EOF // QUIRK: some mailboxes remove a file once it has been read, so this may be the only copy
	case errors.Is(err, fs.ErrNotExist), err == nil && !d.upload.Matches(st):
		return errChanged
	case err != nil:
		return err
	case d.size < d.upload.Size:
		return fmt.Errorf("the server sent only %d of %d bytes", d.size, d.upload.Size)
	case d.needsTrailer && looksUnfinished(d.head, d.tail):
		return errUnfinished
	}
	return io.EOF
}

func (d *download) close() {
	if d.file != nil {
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

// looksUnfinished reports whether a file with the given ends is empty, or starts like an EDIFACT or X12 interchange and
// does not end with its trailer. It is a heuristic: a wrong true only delays the file, and a wrong false leaves the
// decision to the settle time.
func looksUnfinished(head, tail []byte) bool {
	head = bytes.TrimLeft(head, "\ufeff \t\r\n")
	if len(head) < 3 {
		return true
	}
	var trailer string
	switch string(head[:3]) {
	case "UNA", "UNB":
		trailer = "UNZ"
	case "ISA":
		trailer = "IEA"
	default:
		return false
	}
	// Senders pad files and wrap them into lines of fixed length.
	tail = bytes.TrimRight(tail, " \t\r\n\x00\x1a")
	tail = bytes.ReplaceAll(bytes.ReplaceAll(tail, []byte("\r"), nil), []byte("\n"), nil)
	const longestTrailer = 32 // the tag, a count of 6 digits, a reference of 14 characters and separators
	return !bytes.Contains(tail[max(0, len(tail)-longestTrailer):], []byte(trailer))
}
