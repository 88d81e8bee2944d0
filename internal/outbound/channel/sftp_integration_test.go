//go:build integration

package channel_test

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"golang.org/x/crypto/ssh"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/sshd"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/source/sftp"
	"github.com/edigw/edigw/partners"
)

// deafConn discards what it receives while deaf is set.
type deafConn struct {
	net.Conn
	deaf atomic.Bool
}

func (c *deafConn) Read(p []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(p); err != nil || !c.deaf.Load() {
			return n, err
		}
	}
}

// sftpDrop returns a message for a new directory on the server, and the latest connection.
func sftpDrop(t *testing.T, server *sshd.Server) (*drop, *atomic.Pointer[deafConn]) {
	d, name, latest := newDrop(t), uuid.NewString(), &atomic.Pointer[deafConn]{}
	d.dir = server.Mkdir(name)
	d.partner.Send.SFTP = &partners.SFTPSend{
		Host: server.Address, HostKeys: []string{ssh.FingerprintSHA256(server.HostKeys[0])},
		User: sshd.User, PrivateKeySecret: "key", Directory: name, Upload: "rename",
	}
	d.via = &sftp.Channel{
		Secret: func(string) (string, error) { return string(server.PrivateKey), nil },
		Hook:   func(point string) { d.hook(point) },
		Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
			socket, err := new(net.Dialer).DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			t.Cleanup(func() { _ = socket.Close() }) // it may be closed already
			c := &deafConn{Conn: socket}
			latest.Store(c)
			return c, nil
		},
	}
	return d, latest
}

func TestSFTPDeliversAtMostOnce(t *testing.T) {
	t.Parallel()
	server := sshd.Start(t)
	for name, scenario := range fileScenarios {
		t.Run(name, func(t *testing.T) {
			d, _ := sftpDrop(t, server)
			scenario(t, d)
		})
	}
	t.Run("the response to the rename is lost and the partner collects the file", func(t *testing.T) {
		d, conn := sftpDrop(t, server)
		collected := make(chan error, 1)
		d.hook = func(point string) {
			if point != "before link" {
				return
			}
			conn.Load().deaf.Store(true)
			go func() {
				defer func() { collected <- errors.Join(os.Remove(d.final()), conn.Load().Close()) }()
				wait.Until(t, "the file is renamed", func() bool { return slices.Equal(d.files(), []string{d.final()}) })
			}()
		}
		if err := d.send(); err == nil || errors.Is(err, outbox.ErrNotDone) {
			t.Fatalf("got %v, want an error that leaves the result open", err)
		}
		check(t, <-collected)
		d.expect(outbox.CannotKnow)
		if files := d.files(); len(files) > 0 {
			t.Errorf("the file was repeated: %q", files)
		}
	})
	t.Run("an unknown host key stops the upload", func(t *testing.T) {
		d, _ := sftpDrop(t, server)
		d.partner.Send.SFTP.HostKeys = []string{"SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU"}
		err := d.send()
		if _, ok := errors.AsType[*sftp.HostKeyError](err); !ok || !errors.Is(err, outbox.ErrNotDone) {
			t.Errorf("got %v", err)
		}
		d.expect(outbox.NotDone)
	})
}

func TestSFTPServerThatForbidsRenamingNeedsDirectUploads(t *testing.T) {
	t.Parallel()
	d, _ := sftpDrop(t, sshd.Start(t, "-P", "rename,posix-rename"))
	if err := d.send(); !errors.Is(err, outbox.ErrNotDone) || len(d.files()) > 0 {
		t.Fatalf("got %v and %q", err, d.files())
	}
	direct := *d.partner.Send.SFTP
	direct.Upload, d.partner.Send.SFTP = "direct", &direct
	check(t, d.send())
	d.expectOneFile()
	d.expect(outbox.WasDone)

	check(t, os.Truncate(d.final(), 10)) // as after an interrupted upload
	d.expect(outbox.CannotKnow)
	if err := d.send(); !errors.Is(err, outbox.ErrNotDone) {
		t.Errorf("a partial file must not be overwritten: %v", err)
	}
}
