package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// refusals are what the journal holds of partner's refused deliveries, the latest
// first: the outcome and who sent it.
//
// They are journalled after the answer, so that it waits until there are so many.
func refusals(t *testing.T, g *gatewayUnderTest, partner string, many int) (told []string) {
	t.Helper()
	waitFor(t, func() bool {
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
	for says, args := range map[string][]string{
		"is no address and no network": {"--trusted-proxies", "proxy.example"},
		"trusts everybody":             {"--trusted-proxies", "0.0.0.0/0"},
		"name them":                    {"--client-cert-header", "Client-Cert"},
		"is no name of a header":       {"--trusted-proxies", "10.0.0.1", "--client-cert-header", "Client Cert"},
	} {
		r := edigw(t, "", nil, append([]string{"serve", "--data-dir", t.TempDir()}, args...)...)
		if r.code != exitUsage || !strings.Contains(r.stderr, says) {
			t.Errorf("%v: exit %d %s", args, r.code, r.stderr)
		}
	}
}
