//go:build integration

package source_test

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
)

// What a relay can do instead of passing on a line.
const (
	stall  = "\x00stall"
	hangUp = "\x00hang up"
)

// relay puts a proxy in front of the server, which passes each line of a response through edit.
func (m *mailbox) relay(edit func(line string) string) {
	certFile, keyFile := testkit.SelfSigned(m.t, m.t.TempDir(), "relay")
	pair, err := tls.LoadX509KeyPair(certFile, keyFile)
	m.check(err)
	ca, err := os.ReadFile(certFile)
	m.check(err)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}})
	m.check(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(m.server.CA))
	var running sync.WaitGroup
	serve := func(client net.Conn) {
		defer client.Close()
		server, err := tls.Dial("tcp", m.server.Address, &tls.Config{RootCAs: roots})
		if err != nil {
			return
		}
		running.Go(func() {
			io.Copy(server, client)
			server.Close()
		})
		for responses := bufio.NewReader(server); ; {
			line, err := responses.ReadString('\n')
			if line = edit(line); line == stall {
				io.Copy(io.Discard, responses)
			}
			if err != nil || line == stall || line == hangUp {
				return
			}
			io.WriteString(client, line)
		}
	}
	running.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			running.Go(func() { serve(client) })
		}
	})
	m.t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
	m.spec.IMAP.Host, m.spec.IMAP.CA = listener.Addr().String(), string(ca)
}

// when returns an edit that replaces each line that contains marker.
func when(marker, replacement string) func(string) string {
	return func(line string) string {
		if strings.Contains(line, marker) {
			return replacement
		}
		return line
	}
}

// long returns a signed email whose marker lies beyond the start that is kept of it. The marker needs a hyphen, or it
// could also occur in the base64 of the signature or the attachment.
func (m *mailbox) long(marker, number string) []byte {
	return m.signed(number, hybridFile(number), mailtest.Text(strings.Repeat("Terms of business.\r\n", 5000)+marker))
}

func TestSlowMailIsRetriedAfterTheOthers(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	var stalled atomic.Bool
	m.relay(func(line string) string {
		if strings.Contains(line, "SLOW-DOWN") && !stalled.Swap(true) {
			return stall
		}
		return line
	})
	m.server.Deliver(m.long("SLOW-DOWN", "A1"), m.signed("2", hybridFile("A2")))
	m.check(m.spec.Complete())
	m.change(store.Put(m.spec))
	connector, err := m.NewEnv(&m.spec).Open()
	m.check(err)
	source.SetFirstDownloadTimeout(connector, 3*time.Second)
	if err := source.PollMailbox(t.Context(), connector); err == nil || !strings.Contains(err.Error(), "UID 1") {
		t.Errorf("the slow email is not reported: %v", err)
	}
	equal(t, "posted by the first poll", []string{"A2"}, m.posted())
	m.server.Deliver(m.signed("3", hybridFile("A3")))
	m.check(source.PollMailbox(t.Context(), connector))
	equal(t, "order", []string{"A2", "A3", "A1"}, m.column(`select number from document order by document_id`))
}

func TestMailThatCannotBeDownloadedIsListed(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	m.relay(when("CUT-OFF", hangUp))
	// More emails end the connection than one poll tolerates. Not even the start of the first can be downloaded.
	m.server.Deliver(m.signed("CUT-OFF", hybridFile("A0")), m.long("CUT-OFF", "A1"), m.long("CUT-OFF", "A2"), m.long("CUT-OFF", "A3"), m.signed("4", hybridFile("A4")))
	poll := m.open()
	wait.Until(m.t, "three emails are listed", func() bool {
		if poll() == nil {
			t.Fatal("the source is healthy, although an email is stuck")
		}
		return len(m.unresolved()) == 3
	})
	equal(t, "posted", []string{"A4"}, m.posted())
	equal(t, "reasons", []string{source.ReasonDownloadFailed}, m.column(`select distinct reason from source_record`))
	if left := m.server.Messages(""); len(left) != 1 {
		t.Errorf("%d emails are left in the inbox, want 1", len(left))
	}
}

func TestMailThatOverfillsTheSpoolBlocksNoMail(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	// The email fits in the spool, but the file in its archive does not.
	m.Gateway.Spool.Cap = 1 << 20
	archive := mailtest.ZIP(mailtest.Member{Name: "a.bin", Content: bytes.Repeat([]byte{1}, 2<<20)})
	m.server.Deliver(m.signed("1", mailtest.File("a.zip", archive), hybridFile("A1")), m.signed("2", hybridFile("A2")))
	poll := m.open()
	for range 8 {
		if err := poll(); !errors.Is(err, gateway.ErrSpoolFull) {
			t.Fatalf("poll: %v", err)
		}
	}
	equal(t, "posted", []string{"A2"}, m.posted())
	m.Gateway.Spool.Cap = 0
	m.check(poll())
	equal(t, "posted with a larger spool", []string{"A2", "A1"}, m.column(`select number from document order by document_id`))
}

func TestMalformedResponseBlocksNoMail(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		old, new string
		posted   []string
		left     int
	}{
		"COPYUID of Exchange 2013": {"* OK [COPYUID", "[COPYUID", []string{"A1", "A2", "A3", "A4", "A5"}, 0},
		"FETCH of one email":       {"(UID 1 RFC822.SIZE ", "(UID 1 RFC822.SIZE -", []string{"A2", "A3", "A4", "A5"}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMailbox(t)
			var edits atomic.Int32
			m.relay(func(line string) string {
				edits.Add(int32(strings.Count(line, c.old)))
				return strings.Replace(line, c.old, c.new, 1)
			})
			for _, number := range []string{"A1", "A2", "A3", "A4", "A5"} {
				m.server.Deliver(m.signed(number, hybridFile(number)))
			}
			if err := m.open()(); (err != nil) != (c.left > 0) || edits.Load() == 0 {
				t.Errorf("%d responses changed; poll: %v", edits.Load(), err)
			}
			equal(t, "posted", c.posted, m.posted())
			if left, moved := len(m.server.Messages("")), len(m.server.Messages("Processed")); left != c.left || moved != len(c.posted) {
				t.Errorf("%d emails left and %d moved", left, moved)
			}
		})
	}
}

func TestSignatureThatExpiredInTheMailboxAuthenticates(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	expiry := time.Now().Add(-24 * time.Hour)
	for _, number := range []string{"A1", "A2"} {
		m.server.Deliver(mailtest.SignUntil(t, "acme.example", mailtest.Mail(billing, number, hybridFile(number)), expiry))
	}
	// A Maildir keeps the time of arrival as the time of the file.
	for _, name := range m.server.Messages("") {
		path := filepath.Join(m.server.Inbox, "new", name)
		content, err := os.ReadFile(path)
		m.check(err)
		if bytes.Contains(content, []byte("Subject: A1")) {
			m.check(os.Chtimes(path, time.Time{}, expiry.Add(-time.Hour)))
		}
	}
	m.check(m.open()())
	equal(t, "posted", []string{"A1"}, m.posted())
	equal(t, "records", []string{"A2 unauthenticated"}, m.column(`select mail->>'subject' || ' ' || reason from source_record`))
}
