package sftp

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/crypto/ssh"
)

func logIn(t *testing.T, a *Account) error {
	c, err := a.connect(t.Context())
	if err == nil {
		c.close()
	}
	return err
}

func TestHostKeyCanBePinnedInAnyForm(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	key := strings.TrimSpace(string(ssh.MarshalAuthorizedKey(s.hostKey.PublicKey())))
	fingerprint := ssh.FingerprintSHA256(s.hostKey.PublicKey())
	_, retired := newKey(t)
	for _, pin := range []string{fingerprint, fingerprint + "=", key, key + " root@server\n", "[sftp.example]:2222 " + key} {
		a := s.account(t)
		a.HostKeys = []string{ssh.FingerprintSHA256(retired.PublicKey()), pin}
		if err := logIn(t, a); err != nil {
			t.Errorf("%q: %v", pin, err)
		}
	}
	for _, pin := range []string{"", "SHA256:short", "MD5:16:27:ac:a5", "ssh-ed25519", key + "\n" + key, "@revoked host " + key} {
		if CheckHostKey(pin) == nil {
			t.Errorf("%q was accepted", pin)
		}
	}
}

func TestUnknownHostKeyGetsNoCredentials(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	_, other := newKey(t)
	a := s.account(t)
	a.HostKeys, a.Password = []string{ssh.FingerprintSHA256(other.PublicKey())}, "password"
	err := logIn(t, a)
	if _, ok := errors.AsType[*HostKeyError](err); !ok || !strings.Contains(err.Error(), ssh.FingerprintSHA256(s.hostKey.PublicKey())) {
		t.Errorf("got %v, want a HostKeyError with the presented fingerprint", err)
	}
	if n := s.attempts.Load(); n != 0 {
		t.Errorf("the server saw %d authentication attempts", n)
	}
}

func TestPasswordAnswersAPrompt(t *testing.T) {
	t.Parallel()
	a := newServer(t).account(t)
	a.PrivateKey, a.Password = "", "password"
	check(t, logIn(t, a))
	a.Password = "wrong"
	if logIn(t, a) == nil {
		t.Error("a wrong password was accepted")
	}
}

func TestSilentServerTimesOut(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	a := s.account(t)
	c, err := a.connect(t.Context())
	check(t, err)
	defer c.close()
	s.stalled.Store(true)
	c.timeout.Store(int64(10 * time.Millisecond))
	if _, err := c.ReadDir("."); !errors.Is(err, errStalled) {
		t.Errorf("listing: got %v, want %v", err, errStalled)
	}

	a.Timeout = 10 * time.Millisecond
	silent, socket := net.Pipe()
	defer silent.Close()
	a.Dial = func(context.Context, string, string) (net.Conn, error) { return socket, nil }
	if err := logIn(t, a); !errors.Is(err, errStalled) {
		t.Errorf("handshake: got %v, want %v", err, errStalled)
	}
}

func TestOversizedResponseEndsTheConnection(t *testing.T) {
	t.Parallel()
	c, err := newServer(t).account(t).connect(t.Context())
	check(t, err)
	defer c.close()
	err = c.do(func() error {
		c.received.Store(maxResponse)
		_, err := c.client.ReadDir(".")
		return err
	})
	if !errors.Is(err, errLongResponse) {
		t.Errorf("got %v, want %v", err, errLongResponse)
	}
}

func TestUploadsPauseAfterAFailedLogin(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	a := s.account(t)
	a.PrivateKey, a.Password = "", "wrong"
	u := NewUploader(a, ".")
	defer u.Close()
	for range 3 {
		if upload(t, u, "a.edi", nil) == nil || u.nextLogin.IsZero() {
			t.Fatal("the failed login was not recorded")
		}
		u.nextLogin = u.nextLogin.Add(time.Hour) // however slowly the test runs
	}
	if n := s.attempts.Load(); n != 1 {
		t.Errorf("%d logins, want 1", n)
	}
	a.Password, u.nextLogin = "password", time.Time{}
	check(t, upload(t, u, "a.edi", nil))
}

func TestUploadsAreIdempotentAndReconnect(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	u := NewUploader(s.account(t), "replies")
	defer u.Close()
	if err := upload(t, u, "a.edi", []byte("a")); !errors.Is(err, os.ErrNotExist) {
		t.Fatalf("without the directory: got %v, want %v", err, os.ErrNotExist)
	}
	check(t, os.Mkdir(filepath.Join(s.home, "replies"), 0o755))
	var uploads sync.WaitGroup
	for _, name := range []string{"a", "b", "a", "b"} {
		uploads.Go(func() {
			if err := upload(t, u, name+".edi", []byte(name)); err != nil {
				t.Error(err)
			}
		})
	}
	uploads.Wait()
	u.conn.close() // as if the server had hung up
	check(t, upload(t, u, "c.edi", []byte("c")))
	want := map[string]string{"replies/a.edi": "a", "replies/b.edi": "b", "replies/c.edi": "c"}
	if diff := cmp.Diff(want, tree(t, s.home)); diff != "" {
		t.Error(diff)
	}
}
