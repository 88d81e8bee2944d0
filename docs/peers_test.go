//go:build integration

package docs_test

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/testkit/sshd"
)

// startPeer starts the server that a page's "peer" comment names.
func (s *sandbox) startPeer(name string) {
	s.t.Helper()
	switch name {
	case "kafka":
		s.startKafka()
	case "rabbitmq":
		s.startRabbitMQ()
	case "sftp":
		s.startSFTP()
	case "imap":
		s.startIMAP()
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

// startKafka provides Kafka on 127.0.0.1:9092, with the topics of the how-to.
func (s *sandbox) startKafka() {
	if _, err := exec.LookPath("kcat"); err != nil {
		s.t.Fatalf("%v; install it with: test/install kafka", err)
	}
	b := broker.NewKafka(s.t)
	for _, topic := range []string{"edi.in", "edi.dead", "edi.replies"} {
		if err := b.CreateTopic(s.t.Context(), topic, 4); err != nil {
			s.t.Fatal(err)
		}
	}
	s.mapPort("9092", b.Address)
}

// startRabbitMQ provides RabbitMQ on 127.0.0.1:5672 and its HTTP API on 127.0.0.1:15672, and sets $PASSWORD.
func (s *sandbox) startRabbitMQ() {
	b, err := broker.StartRabbitMQ(s.t.Context(), broker.Options{Management: true})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		if err := b.Close(); err != nil {
			s.t.Error(err)
		}
	})
	s.mapPort("5672", b.Address)
	s.mapPort("15672", b.APIAddress)
	s.shell.send("PASSWORD=" + broker.Password)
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

// startIMAP provides Dovecot on 127.0.0.1:9993, its password in secrets/invoices-imap and its certificate in imap-ca.pem.
func (s *sandbox) startIMAP() {
	server := dovecot.Start(s.t)
	s.mapPort("9993", server.Address)
	secrets := filepath.Join(s.dir, "secrets")
	err := errors.Join(os.MkdirAll(secrets, 0o700), os.WriteFile(filepath.Join(secrets, "invoices-imap"), []byte(server.Password), 0o600),
		os.WriteFile(filepath.Join(s.dir, "imap-ca.pem"), []byte(server.CA), 0o600))
	if err != nil {
		s.t.Fatal(err)
	}
}
