package sftp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	pkgsftp "github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"github.com/edigw/edigw/internal/transport/dropfolder"
)

// maxResponse limits the bytes that a server may send for one operation. It allows a listing of about 200,000 files.
const maxResponse = 32 << 20

var (
	errStalled      = errors.New("the server stopped responding")
	errLongResponse = fmt.Errorf("the server's response exceeds %d MiB: move old files out of the directory", maxResponse>>20)
)

// conn is an SFTP session, and a dropfolder.FS. It runs one operation at a time, and closes itself if the server
// stalls during one.
type conn struct {
	client  *pkgsftp.Client
	ctx     context.Context // ends when the connection is closed or lost
	cancel  context.CancelCauseFunc
	timeout atomic.Int64 // a time.Duration

	watchdog *time.Timer  // runs during an operation
	received atomic.Int64 // bytes since the operation began
}

func newConn(ctx context.Context, socket net.Conn, timeout time.Duration) *conn {
	c := &conn{}
	c.timeout.Store(int64(timeout))
	c.ctx, c.cancel = context.WithCancelCause(ctx)
	c.watchdog = time.AfterFunc(timeout, func() { c.cancel(fmt.Errorf("%w for %s", errStalled, timeout)) })
	// Closing the socket interrupts any operation. Nothing is buffered, so the error does not matter.
	context.AfterFunc(c.ctx, func() { _ = socket.Close() })
	return c
}

// start starts the SFTP subsystem.
func (c *conn) start(client *ssh.Client) error {
	session, err := client.NewSession()
	if err != nil {
		return err
	}
	in, err := session.StdinPipe()
	if err != nil {
		return err
	}
	out, err := session.StdoutPipe()
	if err != nil {
		return err
	}
	if err := session.RequestSubsystem("sftp"); err != nil {
		return err
	}
	// QUIRK: mailbox servers often support only sequential reads.
	c.client, err = pkgsftp.NewClientPipe(responses{c, out}, in, pkgsftp.UseConcurrentReads(false))
	return err
}

// responses reads the output of the SFTP subsystem. Only this counts as progress, not SSH keepalives.
type responses struct {
	c *conn
	r io.Reader
}

// Read implements io.Reader.
func (r responses) Read(p []byte) (int, error) {
	n, err := r.r.Read(p)
	switch {
	case err != nil:
		r.c.cancel(errors.New("the server closed the connection"))
	case r.c.received.Add(int64(n)) > maxResponse:
		r.c.cancel(errLongResponse)
		return 0, errLongResponse
	default:
		r.c.resetWatchdog()
	}
	return n, err
}

func (c *conn) resetWatchdog() { c.watchdog.Reset(time.Duration(c.timeout.Load())) }

func (c *conn) close() {
	c.watchdog.Stop()
	c.cancel(net.ErrClosed)
}

// broken reports whether the connection is closed or lost.
func (c *conn) broken() bool { return c.ctx.Err() != nil }

// do runs an operation under the stall timeout.
func (c *conn) do(op func() error) error {
	if c.broken() {
		return context.Cause(c.ctx)
	}
	c.received.Store(0)
	c.resetWatchdog()
	defer c.watchdog.Stop()
	err := op()
	if err != nil && c.broken() { // the library can report a lost connection as io.EOF
		return context.Cause(c.ctx)
	}
	return err
}

// on is like do, and adds the operation and path to an error.
func (c *conn) on(verb, name string, op func() error) error {
	err := c.do(op)
	if err == nil {
		return nil
	}
	if e, ok := err.(*fs.PathError); ok {
		err = e.Err
	}
	return fmt.Errorf("%s %q: %w", verb, name, err)
}

// ReadDir implements dropfolder.FS. It omits names that could refer to another directory.
func (c *conn) ReadDir(name string) (entries []fs.DirEntry, err error) {
	var files []fs.FileInfo
	if err := c.on("list", name, func() (err error) { files, err = c.client.ReadDir(name); return err }); err != nil {
		return nil, err
	}
	for _, st := range files {
		if dropfolder.IsFileName(st.Name()) {
			entries = append(entries, fs.FileInfoToDirEntry(st))
		}
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return slices.CompactFunc(entries, func(a, b fs.DirEntry) bool { return a.Name() == b.Name() }), nil
}

// Lstat implements dropfolder.FS.
func (c *conn) Lstat(name string) (st fs.FileInfo, err error) {
	err = c.on("stat", name, func() (err error) { st, err = c.client.Lstat(name); return err })
	return st, err
}

// MkdirAll implements dropfolder.FS. The server chooses the permissions.
func (c *conn) MkdirAll(name string, _ fs.FileMode) error {
	return c.on("create directory", name, func() error { return c.client.MkdirAll(name) })
}

// Rename implements dropfolder.FS.
func (c *conn) Rename(from, to string) error {
	return c.on("rename", from, func() error { return c.client.Rename(from, to) })
}

// Remove implements dropfolder.FS. The file need not exist.
func (c *conn) Remove(name string) error {
	err := c.withdraw(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// withdraw is like Remove, but fails if the file is gone.
func (c *conn) withdraw(name string) error {
	return c.on("delete", name, func() error { return c.client.Remove(name) })
}

// ReadFile implements dropfolder.FS.
func (c *conn) ReadFile(name string) (data []byte, err error) {
	err = c.on("read", name, func() error {
		f, err := c.client.Open(name)
		if err != nil {
			return err
		}
		data, err = io.ReadAll(f) // bounded by maxResponse
		return errors.Join(err, f.Close())
	})
	return data, err
}

// SHA256 implements dropfolder.FS. It returns errChanged if the file changes meanwhile.
func (c *conn) SHA256(name string) ([]byte, error) {
	st, err := c.Lstat(name)
	if err != nil {
		return nil, err
	}
	content := newDownload(c, name, dropfolder.Upload{Size: st.Size(), ModTime: st.ModTime()})
	defer content.close()
	_, err = io.Copy(io.Discard, content)
	return content.sum(), err
}

// CreateFile implements dropfolder.FS.
func (c *conn) CreateFile(name string, data []byte) error {
	// SFTP version 3 has no status for an existing file, and some servers ignore the exclusive flag.
	if _, err := c.Lstat(name); err == nil {
		return fmt.Errorf("write %q: %w", name, fs.ErrExist)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return c.write(name, os.O_EXCL, data)
}

// WriteFile implements dropfolder.FS.
func (c *conn) WriteFile(name string, data []byte) error { return c.write(name, os.O_TRUNC, data) }

// errAfterOpen marks a failed write that has created or truncated the file.
var errAfterOpen = errors.New("after the file was opened")

func (c *conn) write(name string, flag int, data []byte) error {
	return c.stream(name, flag, func(w io.Writer) error { _, err := w.Write(data); return err })
}

// stream creates a file and writes the content to it sequentially.
func (c *conn) stream(name string, flag int, content func(io.Writer) error) error {
	var f *pkgsftp.File
	err := c.on("write", name, func() (err error) {
		if f, err = c.client.OpenFile(name, os.O_WRONLY|os.O_CREATE|flag); err != nil {
			return err
		}
		err = content(struct{ io.Writer }{f})
		if _, ok := c.client.HasExtension("fsync@openssh.com"); ok && err == nil {
			err = f.Sync()
		}
		return errors.Join(err, f.Close())
	})
	if err != nil && f != nil {
		return fmt.Errorf("%w, %w", err, errAfterOpen)
	}
	return err
}
