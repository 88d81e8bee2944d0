//go:build integration

package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/transport/client"
)

func TestDemo(t *testing.T) {
	dir := pgtest.Dir(t)
	t.Setenv("TMPDIR", dir)
	r := edigw(t, "", nil, "demo", "--once", "--verbose", "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0")
	if r.code != 0 || r.stderr != "" {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
	for _, want := range []string{"→  201 Created  Edigw-Verdict: first", "→  200 OK  Edigw-Verdict: duplicate", "→  422 Unprocessable Entity  Edigw-Verdict: drift", "+    17  QTY+47:130:PCE", "✓ the key is the sender", "✓ the drift is decided", "✓ payloads are kept for 180d for papierwerk, and 90d", "stored: despatch LS-", "response: TA1*", "response: AK5*A", "stored: invoice INV-", "stored: despatch SH-",
		"MDN: automatic-action/MDN-sent-automatically; processed", "✓ the same MDN", "✓ the same receipt, and no second despatch advice",
		"accepted by the supplier's 997", "✓ the supplier has the order exactly once",
		"✓ written as EANCOM ORDERS", "✓ the first invoice matches", "warning quantity-exceeds-order", "✓ the second invoice is reported once",
		"-2    blocked   no file", "✓ the folder has every released invoice"} {
		if !strings.Contains(r.out, want) {
			t.Errorf("%q is missing in\n%s", want, r.out)
		}
	}
	if strings.Contains(r.out, "✗") {
		t.Errorf("something was wrong:\n%s", r.out)
	}
	left, err := filepath.Glob(filepath.Join(dir, "edigw-demo-*"))
	if err != nil || len(left) > 0 {
		t.Errorf("left behind: %v %v", left, err)
	}
}

func TestDemoIsBriefAndQueuesOnlyTheItemsThatItExplains(t *testing.T) {
	t.Parallel()
	r := edigw(t, "", nil, "demo", "--once", "--data-dir", pgtest.Dir(t), "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0")
	if r.code != 0 || !strings.Contains(r.out, "The work queue has 2 items\n") { // the demo checks which two
		t.Fatalf("exit %d: %s%s", r.code, r.out, r.stderr)
	}
	for i, line := range strings.Split(strings.TrimSpace(r.out), "\n") {
		isResult := strings.HasPrefix(line, "   ✓")
		if isResult != (i%2 == 1) || len([]rune(line)) > 80 {
			t.Errorf("line %d: want a step and its result in turn, within 80 columns: %s", i+1, line)
		}
	}
}

func TestTheCommandLineOverTLS(t *testing.T) {
	t.Parallel()
	certificate, key := testkit.SelfSigned(t, t.TempDir(), "ops")
	ingress, ingressKey := testkit.SelfSigned(t, t.TempDir(), "ingress")
	g := serveGateway(t, "--ops-tls-cert", certificate, "--ops-tls-key", key, "--tls-cert", ingress, "--tls-key", ingressKey)
	if !strings.HasPrefix(g.at.URL, "https://") || !strings.HasPrefix(g.at.Ingress, "https://") {
		t.Fatalf("%+v", g.at)
	}
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	g.must(nil, "ingest", "testdata/invoice.edi", "--partner", "acme")
	t.Run("another certificate is not taken for the gateway's", func(t *testing.T) {
		at := g.at
		at.Certificate = ingress
		other := t.TempDir()
		if err := server.WritePrivateJSON(client.LocalAccessFile(other), at); err != nil {
			t.Fatal(err)
		}
		r := edigw(t, "", nil, "partners", "list", "--data-dir", other)
		if r.code != exitFailed || !strings.Contains(r.stderr, "certificate does not match ") {
			t.Errorf("exit %d: %s", r.code, r.stderr)
		}
	})
	t.Run("nor is one that nobody named", func(t *testing.T) {
		r := edigw(t, "", nil, "partners", "list", "--api", g.at.URL, "--token", g.at.Token)
		if r.code != exitFailed || !strings.Contains(r.stderr, "certificate") {
			t.Errorf("exit %d: %s", r.code, r.stderr)
		}
	})
}
