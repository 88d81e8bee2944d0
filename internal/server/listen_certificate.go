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

// certificateCheckInterval is the minimum interval between checks of the certificate files. Handshakes trigger the
// checks.
const certificateCheckInterval = time.Second

// reloadingCertificate is a TLS certificate that is reloaded when its files change. While they are unreadable or do
// not match, the last valid certificate stays in use.
type reloadingCertificate struct {
	certFile, keyFile string
	log               *slog.Logger
	now               func() time.Time
	stat              func(name string) (fs.FileInfo, error)

	current   atomic.Pointer[tls.Certificate]
	checkedAt atomic.Int64 // Unix nanoseconds

	mu     sync.Mutex // held while checking the files
	stamp  string     // identifies the files that current was loaded from
	failed string     // stamp of files that failed to load, so that the error is logged once
}

// loadCertificate loads a certificate and its key.
func loadCertificate(certFile, keyFile string, log *slog.Logger) (*reloadingCertificate, error) {
	c := &reloadingCertificate{certFile: certFile, keyFile: keyFile, log: log, now: time.Now, stat: os.Stat}
	c.checkedAt.Store(c.now().UnixNano())
	if err := c.load(); err != nil {
		return nil, err
	}
	return c, nil
}

// get implements tls.Config.GetCertificate. Only one handshake checks the files, so a slow file system does not block
// the others.
func (c *reloadingCertificate) get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if c.due() && c.mu.TryLock() {
		defer c.mu.Unlock()
		if c.due() { // another handshake may just have checked
			c.checkedAt.Store(c.now().UnixNano())
			c.reloadIfChanged()
		}
	}
	return c.current.Load(), nil
}

func (c *reloadingCertificate) due() bool {
	return c.now().UnixNano()-c.checkedAt.Load() >= int64(certificateCheckInterval)
}

// reload checks the files immediately.
func (c *reloadingCertificate) reload() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.checkedAt.Store(c.now().UnixNano())
	c.reloadIfChanged()
}

// stale reports whether the files have changed and cannot be loaded.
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
		c.failed = "" // the previous files were restored
		return
	}
	// The two files are written one after the other, so a mismatch is retried even if the stamp stays the same.
	if err := c.load(); err != nil {
		if stamp != c.failed {
			c.failed = stamp
			c.log.Error("failed to reload the TLS certificate; keeping the previous one", "error", err)
		}
		return
	}
	c.log.Info("TLS certificate reloaded", "file", c.certFile, "valid_until", c.current.Load().Leaf.NotAfter)
}

// load reads both files. It takes the stamp first, so that a concurrent change is detected later.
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

// fileStamp returns a value that changes when either file is modified, created or deleted.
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
