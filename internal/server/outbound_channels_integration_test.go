//go:build integration

package server

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/testkit/sshd"
)

// collector forwards an SFTP server's responses. As soon as a file has its final name, it takes the file and fails, so
// that the response to the rename is lost.
type collector struct {
	io.Writer
	dir       string
	collected *atomic.Int32
}

func (c collector) Write(p []byte) (int, error) {
	files, err := filepath.Glob(filepath.Join(c.dir, "*.edi"))
	if err != nil || len(files) == 0 {
		return c.Writer.Write(p)
	}
	c.collected.Add(1)
	return 0, errors.Join(io.ErrClosedPipe, os.Remove(files[0]))
}

func TestSFTPUploadWhoseResultCannotBeKnownEndsAsUnknown(t *testing.T) {
	t.Parallel()
	server := sshd.Start(t)
	dir := server.Mkdir("inbox")
	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	var collected atomic.Int32
	go func() {
		for client, err := proxy.Accept(); err == nil; client, err = proxy.Accept() {
			go func() {
				defer client.Close()
				upstream, err := net.Dial("tcp", server.Address)
				if err != nil {
					return // the gateway reports the closed connection
				}
				defer upstream.Close()
				go func() { _, _ = io.Copy(upstream, client) }() // ends with the connection
				_, _ = io.Copy(collector{client, dir, &collected}, upstream)
			}()
		}
	}()

	r := newChannelRig(t, fmt.Sprintf("{by: sftp, sftp: {host: %q, host_keys: [%q], user: %s, password_secret: login, directory: inbox}}",
		proxy.Addr(), ssh.FingerprintSHA256(server.HostKeys[0]), sshd.User), server.Password)
	m := r.await(r.submit(), sendingEnded)
	left, err := os.ReadDir(dir)
	if m.Status != outbound.Unknown || !m.NeedsAttention || collected.Load() != 1 || len(left) > 0 || err != nil {
		t.Errorf("got %+v; the partner collected %d files and has %v, %v", m.Progress, collected.Load(), left, err)
	}
}
