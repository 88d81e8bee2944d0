//go:build integration

package docs_test

import (
	"errors"
	"net"
	"os"
	"path/filepath"

	"github.com/edigw/edigw/internal/testkit/sshd"
)

// startPeer starts the server that a page's "peer" comment names.
func (s *sandbox) startPeer(name string) {
	s.t.Helper()
	switch name {
	case "sftp":
		s.startSFTP()
	default:
		s.t.Fatalf("unknown peer %q", name)
	}
}

// mapPort makes a documented port stand for that of address.
func (s *sandbox) mapPort(shown, address string) {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		s.t.Fatal(err)
	}
	s.ports[shown] = port
}

// startSFTP provides OpenSSH on 127.0.0.1:2222, and an authorised key in secrets/muster-sftp.
func (s *sandbox) startSFTP() {
	server := sshd.Start(s.t)
	server.Mkdir("outbox")
	server.Mkdir("inbox")
	s.mapPort("2222", server.Address)
	secrets := filepath.Join(s.dir, "secrets")
	err := errors.Join(os.MkdirAll(secrets, 0o700), os.WriteFile(filepath.Join(secrets, "muster-sftp"), server.PrivateKey, 0o600))
	if err != nil {
		s.t.Fatal(err)
	}
}
