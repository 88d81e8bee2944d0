package server

import (
	"crypto/tls"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// certificateCheckInterval is how often the files of a certificate are looked at, at
// most: when somebody connects.
const certificateCheckInterval = time.Second

// reloadingCertificate is that of a server, read again when its files change. While they
// cannot be read, or do not belong together, the last good one stays.
type reloadingCertificate struct {
	certFile, keyFile string
	log               *slog.Logger
	now               func() time.Time
	stat              func(name string) (fs.FileInfo, error)

	current   atomic.Pointer[tls.Certificate]
	checkedAt atomic.Int64 // when the files were looked at, Unix nanoseconds

	mu     sync.Mutex // of who looks at the files
	stamp  string     // of the files that current is from
	failed string     // stamp of those that could not be taken, told once
}

// loadCertificate reads a certificate and its key for the first time.
func loadCertificate(certFile, keyFile string, log *slog.Logger) (*reloadingCertificate, error) {
	c := &reloadingCertificate{certFile: certFile, keyFile: keyFile, log: log, now: time.Now, stat: os.Stat}
	c.checkedAt.Store(c.now().UnixNano())
	if err := c.load(); err != nil {
		return nil, err
	}
	return c, nil
}

// get is tls.Config.GetCertificate. One handshake looks at the files; the others go
// on with what there is, however long a file system takes.
func (c *reloadingCertificate) get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if c.due() && c.mu.TryLock() {
		defer c.mu.Unlock()
		if c.due() { // the one before may have looked
			c.checkedAt.Store(c.now().UnixNano())
			c.reloadIfChanged()
		}
	}
	return c.current.Load(), nil
}

func (c *reloadingCertificate) due() bool {
	return c.now().UnixNano()-c.checkedAt.Load() >= int64(certificateCheckInterval)
}

// reload looks whether the files have changed.
func (c *reloadingCertificate) reload() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.checkedAt.Store(c.now().UnixNano())
	c.reloadIfChanged()
}

// stale looks, and tells whether the files have changed and cannot be used.
func (c *reloadingCertificate) stale() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.due() {
		c.checkedAt.Store(c.now().UnixNano())
		c.reloadIfChanged()
	}
	return c.failed != ""
}

func (c *reloadingCertificate) reloadIfChanged() {
	stamp := c.fileStamp()
	if stamp == c.stamp {
		c.failed = "" // the one before was put back
		return
	}
	// Tools write the two files one after the other: what does not fit now may in
	// a second, under the same stamp or the next.
	if err := c.load(); err != nil {
		if stamp != c.failed {
			c.failed = stamp
			c.log.Error("the changed certificate cannot be used; the one before stays", "error", err)
		}
		return
	}
	c.log.Info("certificate read again", "file", c.certFile, "valid_until", c.current.Load().Leaf.NotAfter)
}

// load reads both files. The stamp is taken first, so that a change meanwhile is
// seen as one.
func (c *reloadingCertificate) load() error {
	stamp := c.fileStamp()
	pair, err := tls.LoadX509KeyPair(c.certFile, c.keyFile)
	if err != nil {
		return fmt.Errorf("read certificate %s with key %s: %w", c.certFile, c.keyFile, err)
	}
	c.current.Store(&pair)
	c.stamp, c.failed = stamp, ""
	return nil
}

// fileStamp tells one state of the files from another. A file that is not there
// is a state, too.
func (c *reloadingCertificate) fileStamp() string {
	stamp := ""
	for _, name := range []string{c.certFile, c.keyFile} {
		if st, err := c.stat(name); err == nil {
			stamp += fmt.Sprintf("%d %d ", st.ModTime().UnixNano(), st.Size())
		} else {
			stamp += "none "
		}
	}
	return stamp
}
