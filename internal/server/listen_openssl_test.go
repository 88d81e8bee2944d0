//go:build integration

package server

import (
	"log/slog"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

func TestOpenSSLHandshakes(t *testing.T) {
	t.Parallel()
	ec := func(t *testing.T) (string, string) { return testkit.SelfSigned(t, t.TempDir(), "gw") }
	rsa := func(t *testing.T) (string, string) {
		return testkit.Certificate(t, t.TempDir(), "gw")
	}
	for _, c := range []struct {
		name   string
		suites string
		pair   func(*testing.T) (string, string)
		client []string
		taken  bool
	}{
		{"TLS 1.0 is refused", "modern", ec, []string{"-tls1", "-cipher", "DEFAULT@SECLEVEL=0"}, false},
		{"TLS 1.1 is refused", "modern", ec, []string{"-tls1_1", "-cipher", "DEFAULT@SECLEVEL=0"}, false},
		{"TLS 1.2 is taken", "modern", ec, []string{"-tls1_2"}, true},
		{"TLS 1.3 is taken", "modern", ec, []string{"-tls1_3"}, true},
		{"a suite without forward secrecy is refused", "modern", rsa, []string{"-tls1_2", "-cipher", "AES128-GCM-SHA256:AES256-SHA"}, false},
		{"one that encrypts by CBC is refused", "modern", rsa, []string{"-tls1_2", "-cipher", "ECDHE-RSA-AES128-SHA:ECDHE-RSA-AES256-SHA384"}, false},
		{"unless partners need it", "compatible", rsa, []string{"-tls1_2", "-cipher", "ECDHE-RSA-AES128-SHA"}, true},
		{"which brings back nothing without forward secrecy", "compatible", rsa, []string{"-tls1_2", "-cipher", "AES128-GCM-SHA256:AES256-SHA"}, false},
		{"nor TLS 1.1", "compatible", rsa, []string{"-tls1_1", "-cipher", "DEFAULT@SECLEVEL=0"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			cert, key := c.pair(t)
			s := &Server{failed: make(chan error, 2), log: slog.New(slog.DiscardHandler)}
			if err := s.listen(ListenConfig{Listen: "127.0.0.1:0", TLSCert: cert, TLSKey: key, TLSSuites: c.suites, OpsListen: "127.0.0.1:0"}, http.NotFoundHandler(), http.NotFoundHandler()); err != nil {
				t.Fatal(err)
			}
			defer func() {
				for _, l := range []*listener{s.ingress, s.operations} {
					if err := l.stop(within(t, time.Second)); err != nil {
						t.Error(err)
					}
				}
			}()
			out, err := exec.CommandContext(within(t, 20*time.Second), "openssl", append([]string{"s_client", "-connect", s.ingress.socket.Addr().String(), "-servername", "gw"}, c.client...)...).CombinedOutput()
			if (err == nil) != c.taken {
				t.Errorf("%v\n%s", err, out)
			}
			if !c.taken && !strings.Contains(string(out), "alert") {
				t.Errorf("it was not refused by the server:\n%s", out)
			}
		})
	}
}
