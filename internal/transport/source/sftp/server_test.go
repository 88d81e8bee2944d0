package sftp

import (
	"context"
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	pkgsftp "github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"
)

// server is an in-process SFTP server. The integration tests of package source use OpenSSH instead.
type server struct {
	home      string
	address   string
	hostKey   ssh.Signer
	clientKey ed25519.PrivateKey

	mailbox *mailbox // replaces the file system unless it is nil

	stalled    atomic.Bool  // SFTP responses are discarded
	denyRename atomic.Bool  // requests to rename a file fail
	attempts   atomic.Int64 // authentication attempts
}

const password = "correct horse"

func newKey(t *testing.T) (ed25519.PrivateKey, ssh.Signer) {
	t.Helper()
	_, key, err := ed25519.GenerateKey(nil)
	check(t, err)
	signer, err := ssh.NewSignerFromKey(key)
	check(t, err)
	return key, signer
}

// newServer starts a server that accepts its client key, and the password at a keyboard-interactive prompt.
func newServer(t *testing.T, options ...func(*server)) *server {
	t.Helper()
	s := &server{home: t.TempDir()}
	for _, set := range options {
		set(s)
	}
	_, s.hostKey = newKey(t)
	var client ssh.Signer
	s.clientKey, client = newKey(t)
	allow := func(ok bool) (*ssh.Permissions, error) {
		if s.attempts.Add(1); !ok {
			return nil, errors.New("denied")
		}
		return nil, nil
	}
	config := &ssh.ServerConfig{
		PublicKeyCallback: func(_ ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
			return allow(ssh.FingerprintSHA256(key) == ssh.FingerprintSHA256(client.PublicKey()))
		},
		KeyboardInteractiveCallback: func(_ ssh.ConnMetadata, ask ssh.KeyboardInteractiveChallenge) (*ssh.Permissions, error) {
			answers, err := ask("", "", []string{"Password: "}, []bool{false})
			return allow(err == nil && answers[0] == password)
		},
	}
	config.AddHostKey(s.hostKey)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	s.address = l.Addr().String()
	var running sync.WaitGroup
	sessions, endSessions := context.WithCancel(context.Background())
	t.Cleanup(func() {
		check(t, l.Close())
		endSessions()
		running.Wait()
	})
	running.Go(func() {
		for {
			socket, err := l.Accept()
			if err != nil {
				return
			}
			context.AfterFunc(sessions, func() { _ = socket.Close() }) // often closed already
			running.Go(func() { s.serve(socket, config) })
		}
	})
	return s
}

// serve runs one session. It ignores errors, which the client reports.
func (s *server) serve(socket net.Conn, config *ssh.ServerConfig) {
	defer socket.Close()
	_, channels, requests, err := ssh.NewServerConn(socket, config)
	if err != nil {
		return
	}
	go ssh.DiscardRequests(requests)
	for offer := range channels {
		channel, requests, err := offer.Accept()
		if err != nil {
			return
		}
		go func() {
			for r := range requests {
				_ = r.Reply(r.Type == "subsystem", nil)
			}
		}()
		if m := s.mailbox; m != nil {
			_ = pkgsftp.NewRequestServer(channel, pkgsftp.Handlers{FilePut: m, FileCmd: m, FileList: m}).Serve()
		} else if subsystem, err := pkgsftp.NewServer(faulty{channel, s}, pkgsftp.WithServerWorkingDirectory(s.home)); err == nil {
			_ = subsystem.Serve()
		}
	}
}

type faulty struct {
	io.ReadWriteCloser
	server *server
}

// Read spoils the source path of a rename request. The server reads the length of a packet, and then all the rest.
func (c faulty) Read(p []byte) (int, error) {
	const rename, pathOffset = 18, 9 // SSH_FXP_RENAME; after the type, the request ID and the length of the path
	n, err := io.ReadFull(c.ReadWriteCloser, p)
	if c.server.denyRename.Load() && n > pathOffset && p[0] == rename {
		p[pathOffset] = 0
	}
	return n, err
}

func (c faulty) Write(p []byte) (int, error) {
	if c.server.stalled.Load() {
		return len(p), nil
	}
	return c.ReadWriteCloser.Write(p)
}

// account returns an account that logs in with the client key.
func (s *server) account(t *testing.T) *Account {
	t.Helper()
	key, err := ssh.MarshalPrivateKey(s.clientKey, "")
	check(t, err)
	secrets := map[string]string{"key": string(pem.EncodeToMemory(key)), "password": password, "wrong": "wrong"}
	return &Account{
		Address: s.address, User: "edi", HostKeys: []string{ssh.FingerprintSHA256(s.hostKey.PublicKey())}, PrivateKey: "key",
		Secret: func(name string) (string, error) { return secrets[name], nil },
		Dial:   new(net.Dialer).DialContext,
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
