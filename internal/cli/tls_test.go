package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// withCertificates writes partner acme with certificates given as flow mappings.
func withCertificates(t *testing.T, g *gatewayUnderTest, dir string, certificates ...string) {
	t.Helper()
	text, err := os.ReadFile("testdata/partners.yaml")
	if err != nil {
		t.Fatal(err)
	}
	yaml := string(text) + "certificates:\n"
	for _, c := range certificates {
		yaml += "  - {" + c + "}\n"
	}
	file := filepath.Join(dir, "partners.yaml")
	testkit.WriteFile(t, file, []byte(yaml))
	g.must(nil, "partners", "apply", "-f", file)
}

func TestProxyFlags(t *testing.T) {
	t.Parallel()
	for says, args := range map[string][]string{
		"invalid address or network": {"--trusted-proxies", "proxy.example"},
		"would trust every client":   {"--trusted-proxies", "0.0.0.0/0"},
		"requires --trusted-proxies": {"--client-cert-header", "Client-Cert"},
		"is not a valid header name": {"--trusted-proxies", "10.0.0.1", "--client-cert-header", "Client Cert"},
	} {
		r := edigw(t, "", nil, append([]string{"serve", "--data-dir", t.TempDir()}, args...)...)
		if r.code != exitUsage || !strings.Contains(r.stderr, says) {
			t.Errorf("%v: exit %d %s", args, r.code, r.stderr)
		}
	}
}
