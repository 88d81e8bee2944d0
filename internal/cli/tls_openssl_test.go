//go:build integration

package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/client"
)

// openssl runs it with standard input at its end, and gives what it says.
func openssl(t *testing.T, args ...string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, "openssl", args...).CombinedOutput()
	return string(out), err
}

// ownCertificate has openssl make a key and a certificate of its own issue, as a
// partner does, and gives their files.
func ownCertificate(t *testing.T, dir, name string, more ...string) (cert, key string) {
	t.Helper()
	cert, key = filepath.Join(dir, name+".pem"), filepath.Join(dir, name+".key")
	args := append([]string{"req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "30", "-subj", "/CN=" + name, "-keyout", key, "-out", cert}, more...)
	if out, err := openssl(t, args...); err != nil {
		t.Fatalf("openssl: %v\n%s", err, out)
	}
	return cert, key
}

// sender sends interchanges with curl, as a partner does.
type sender struct {
	t   *testing.T
	g   *gatewayUnderTest
	n   int
	dir string
}

// send gives the status that curl saw; 000 is none.
func (s *sender) send(partner string, args ...string) string {
	s.t.Helper()
	s.n++
	file := filepath.Join(s.dir, "invoice.edi")
	text, err := os.ReadFile("testdata/invoice.edi")
	if err != nil {
		s.t.Fatal(err)
	}
	testkit.WriteFile(s.t, file, bytes.ReplaceAll(text, []byte("REF000709"), []byte(fmt.Sprintf("REF%06d", s.n))))
	args = append([]string{"-s", "-k", "-o", filepath.Join(s.dir, "answer"), "-w", "%{http_code}", "--data-binary", "@" + file}, args...)
	out, err := exec.CommandContext(s.t.Context(), "curl", append(args, s.g.at.Ingress+"/in/"+partner)...).CombinedOutput()
	if err != nil {
		s.t.Errorf("curl: %v\n%s", err, out)
	}
	return string(out)
}

func TestPartnersByCertificate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	certFile, keyFile := testkit.SelfSigned(t, dir, "gw")
	g := serveGateway(t, "--tls-cert", certFile, "--tls-key", keyFile)
	older, olderKey := ownCertificate(t, t.TempDir(), "older")
	newer, newerKey := ownCertificate(t, dir, "newer", "-addext", "extendedKeyUsage=clientAuth")
	stranger, strangerKey := ownCertificate(t, dir, "older") // another one of the same name
	renewed := filepath.Join(dir, "renewed.pem")
	s := &sender{t: t, g: g, dir: dir}

	withCertificates(t, g, dir, "label: older, file: "+older+", purposes: [tls_client]")
	t.Run("the certificate that is pinned is taken, with no token", func(t *testing.T) {
		if got := s.send("acme", "--cert", older, "--key", olderKey); got != "201" {
			t.Error(got)
		}
	})
	t.Run("another of the same name is not, nor is none", func(t *testing.T) {
		if got := s.send("acme", "--cert", stranger, "--key", strangerKey) + s.send("acme"); got != "401401" {
			t.Error(got)
		}
	})
	t.Run("TLS 1.2 and 1.3 alike", func(t *testing.T) {
		for _, version := range []string{"1.2", "1.3"} {
			if got := s.send("acme", "--cert", older, "--key", olderKey, "--tlsv"+version, "--tls-max", version); got != "201" {
				t.Errorf("%s: %s", version, got)
			}
		}
	})
	t.Run("while one follows another, both are taken", func(t *testing.T) {
		if got := s.send("acme", "--cert", newer, "--key", newerKey); got != "401" {
			t.Errorf("before: %s", got)
		}
		withCertificates(t, g, dir, "label: older, file: "+older+", purposes: [tls_client]", "label: newer, file: "+newer+", purposes: [tls_client]")
		if got := s.send("acme", "--cert", older, "--key", olderKey) + s.send("acme", "--cert", newer, "--key", newerKey); got != "201201" {
			t.Error(got)
		}
	})
	t.Run("one whose use has ended is refused and journalled, one whose use is to come as well", func(t *testing.T) {
		tomorrow := time.Now().UTC().AddDate(0, 0, 1)
		withCertificates(t, g, dir, "label: older, file: "+older+", purposes: [tls_client], until: "+time.Now().UTC().Add(time.Second).Truncate(time.Second).Format(time.RFC3339),
			"label: newer, file: "+newer+", purposes: [tls_client], from: "+tomorrow.Format(time.RFC3339))
		wait.Until(t, "the older certificate is rejected", func() bool { return s.send("acme", "--cert", older, "--key", olderKey) == "401" })
		if got := s.send("acme", "--cert", newer, "--key", newerKey); got != "401" {
			t.Error(got)
		}
		if diff := cmp.Diff([]string{"certificate-not-yet-valid 401 127.0.0.1", "expired-certificate 401 127.0.0.1"}, refusals(t, g, "acme", 2)); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("a renewal under the same key is taken where the key is pinned", func(t *testing.T) {
		if out, err := openssl(t, "req", "-x509", "-new", "-key", newerKey, "-days", "60", "-subj", "/CN=renewed", "-out", renewed); err != nil {
			t.Fatalf("%v %s", err, out)
		}
		withCertificates(t, g, dir, "label: newer, file: "+newer+", purposes: [tls_client]")
		if got := s.send("acme", "--cert", renewed, "--key", newerKey); got != "401" {
			t.Errorf("the certificate is pinned: %s", got)
		}
		withCertificates(t, g, dir, "label: newer, file: "+newer+", purposes: [tls_client], pin: key")
		if got := s.send("acme", "--cert", renewed, "--key", newerKey); got != "201" {
			t.Errorf("the key is pinned: %s", got)
		}
	})
	t.Run("a server's certificate cannot be configured for a client", func(t *testing.T) {
		server, _ := ownCertificate(t, dir, "server", "-addext", "extendedKeyUsage=serverAuth")
		text, err := os.ReadFile("testdata/partners.yaml")
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(dir, "wrong.yaml")
		testkit.WriteFile(t, file, append(text, "certificates: [{label: a, file: "+server+", purposes: [tls_client]}]\n"...))
		r := g.do("partners", "apply", "-f", file)
		if r.code != exitFailed || !strings.Contains(r.stderr, "needs the extended key usage clientAuth") {
			t.Errorf("%d %s", r.code, r.stderr)
		}
	})
}

func TestBehindAProxy(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cert, _ := ownCertificate(t, dir, "acme")
	text, err := os.ReadFile(cert)
	if err != nil {
		t.Fatal(err)
	}
	header := "X-SSL-Client-Cert: " + url.PathEscape(string(text))
	g := serveGateway(t, "--trusted-proxies", "127.0.0.2,10.0.0.0/8", "--client-cert-header", "X-SSL-Client-Cert")
	withCertificates(t, g, dir, "label: a, file: "+cert+", purposes: [tls_client]")
	s := &sender{t: t, g: g, dir: dir}
	t.Run("what the proxy says of its client is believed", func(t *testing.T) {
		if got := s.send("acme", "--interface", "127.0.0.2", "-H", header, "-H", "X-Forwarded-For: 203.0.113.5"); got != "201" {
			t.Error(got)
		}
	})
	t.Run("a client that the proxy says had none is nobody", func(t *testing.T) {
		if got := s.send("acme", "--interface", "127.0.0.2", "-H", "X-SSL-Client-Cert;"); got != "401" {
			t.Error(got)
		}
	})
	t.Run("from anybody else the header is refused and journalled, whatever token is beside it", func(t *testing.T) {
		token := strings.TrimSpace(g.must(nil, "partners", "token", "acme", "--label", "a").out)
		if got := s.send("acme", "-H", header) + s.send("acme", "-H", header, "-H", "Authorization: Bearer "+token, "-H", "X-Forwarded-For: 203.0.113.5"); got != "401401" {
			t.Error(got)
		}
		if diff := cmp.Diff([]string{"forged-certificate-header 401 127.0.0.1", "forged-certificate-header 401 127.0.0.1"}, refusals(t, g, "acme", 2)); diff != "" {
			t.Error(diff)
		}
		if got := s.send("acme", "-H", "Authorization: Bearer "+token); got != "201" {
			t.Errorf("the token alone: %s", got)
		}
	})
	t.Run("the journal has the address that the proxy tells", func(t *testing.T) {
		var list struct {
			Items []struct {
				Remote string `json:"remote"`
			} `json:"items"`
		}
		g.must(&list, "messages", "list", "--partner", "acme", "--verdict", "first", "-o", "json")
		if len(list.Items) != 2 || list.Items[1].Remote != "203.0.113.5" || list.Items[0].Remote != "127.0.0.1" {
			t.Errorf("%+v", list)
		}
	})
}

func TestHangup(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	certFile, keyFile := testkit.SelfSigned(t, dir, "first")
	ctx, cancel := context.WithCancel(context.Background())
	hangup, log, code := make(chan os.Signal), &testkit.LogBuffer{}, make(chan int, 1)
	a := &app{ctx: ctx, hangup: func() <-chan os.Signal { return hangup }, stdout: io.Discard, stderr: log, env: lookup(nil)}
	go func() {
		code <- a.execute([]string{"serve", "--data-dir", dir, "--database-url", pgtest.URL(t), "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0", "--tls-cert", certFile, "--tls-key", keyFile})
	}()
	defer func() {
		cancel()
		if c := <-code; c != 0 {
			t.Errorf("serve ended with %d:\n%s", c, log)
		}
	}()
	hangup <- syscall.SIGHUP // it is taken when the gateway is ready
	testkit.SelfSigned(t, dir, "second")
	later := time.Now().Add(time.Minute)
	for _, f := range []string{certFile, keyFile} {
		if err := os.Chtimes(f, later, later); err != nil {
			t.Fatal(err)
		}
	}
	hangup <- syscall.SIGHUP
	hangup <- syscall.SIGHUP // the one before has been done
	if !strings.Contains(log.String(), "TLS certificate reloaded") {
		t.Errorf("the log says %s", log)
	}
	at, err := client.ReadLocalAccess(dir)
	if err != nil {
		t.Fatal(err)
	}
	u, err := url.Parse(at.Ingress)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := openssl(t, "s_client", "-connect", u.Host); err != nil || !strings.Contains(out, "CN = second") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestDoctorLooksAtCertificates(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	certFile, keyFile := testkit.SelfSigned(t, dir, "gw") // for an hour
	g := serveGateway(t)
	month, _ := ownCertificate(t, dir, "month", "-days", "29")
	withCertificates(t, g, dir, "label: a, file: "+month+", purposes: [tls_client]")
	r := g.do("doctor", "--database-url", g.url, "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0", "--tls-cert", certFile, "--tls-key", keyFile,
		"--ops-tls-cert", certFile, "--ops-tls-key", certFile, "--trusted-proxies", "10.0.0.1", "--client-cert-header", "Client-Cert")
	for _, want := range []string{"FAIL  ingress TLS", "FAIL  operations TLS", "ok    proxies            trusting 10.0.0.1; client certificates are read from the header Client-Cert",
		"FAIL  certificates       partner acme has no tls_client certificate valid after "} {
		if !strings.Contains(r.out, want) {
			t.Errorf("it does not say %q:\n%s", want, r.out)
		}
	}
	if r.code != exitFindings {
		t.Errorf("exit %d", r.code)
	}
}

// refusals are what the journal holds of partner's refused deliveries, the latest
// first: the outcome and who sent it.
//
// They are journalled after the answer, so that it waits until there are so many.
func refusals(t *testing.T, g *gatewayUnderTest, partner string, many int) (told []string) {
	t.Helper()
	wait.Until(t, "the refusals are journalled", func() bool {
		told = refusedSoFar(t, g, partner)
		return len(told) >= many
	})
	return told
}

func refusedSoFar(t *testing.T, g *gatewayUnderTest, partner string) []string {
	t.Helper()
	var list struct {
		Items []struct {
			Verdict string `json:"verdict"`
			Outcome string `json:"outcome"`
			Status  int    `json:"status"`
			Remote  string `json:"remote"`
		} `json:"items"`
	}
	g.must(&list, "messages", "list", "--partner", partner, "-o", "json")
	var told []string
	for _, d := range list.Items {
		if d.Verdict == "refused" {
			told = append(told, fmt.Sprintf("%s %d %s", d.Outcome, d.Status, d.Remote))
		}
	}
	return told
}
