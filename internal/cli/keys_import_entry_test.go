//go:build integration && long

package cli

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
)

func TestKeyImportSelectsAnEntryOfAJavaStore(t *testing.T) {
	t.Parallel()
	g, must, direct := serveSecured(t)
	must("partners", "apply", "-f", "testdata/partners.yaml")
	store, password := filepath.Join(g.dir, "as2_certs.p12"), g.write("password", "geheim\n")
	keytool := func(args ...string) []byte {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), "keytool", append(args, "-J-XX:TieredStopAtLevel=1", "-keystore", store, "-storepass", "geheim")...).Output()
		if err != nil {
			t.Fatalf("keytool %v: %v: %s (install a JDK with `make tools`)", args, err, out)
		}
		return out
	}
	importKey := func(label string, args ...string) ran {
		return g.do(direct(append([]string{"keys", "import", "north", label, store, "--for", "tls_client", "--sign-from", "now",
			"--password-file", password, "-o", "json"}, args...)...)...)
	}
	wantKey := func(alias string, r ran) {
		t.Helper()
		var imported server.KeyInfo
		decode(t, requireExitCode(t, exitOK, r).out, &imported)
		certificate, err := partners.ParseCertificate(keytool("-exportcert", "-alias", alias))
		if err != nil || imported.Fingerprint != partners.Fingerprint(certificate) {
			t.Errorf("imported %+v, which is not the certificate of %s: %v", imported, alias, err)
		}
	}
	partnerCertificate, _ := testkit.SelfSigned(t, t.TempDir(), "acme")
	keytool("-importcert", "-noprompt", "-alias", "acme", "-file", partnerCertificate)
	keytool("-genkeypair", "-alias", "north-2026", "-keyalg", "EC", "-dname", "CN=north")
	wantKey("north-2026", importKey("only"))

	keytool("-genkeypair", "-alias", "north-2027", "-keyalg", "EC", "-dname", "CN=north")
	for _, args := range [][]string{nil, {"--entry", "acme"}} {
		if r := importKey("none", args...); r.code != exitFailed || !strings.Contains(r.stderr, `"north-2026", "north-2027"`) {
			t.Errorf("%q: exit %d: %s", args, r.code, r.stderr)
		}
	}
	wantKey("north-2027", importKey("second", "--entry", "North-2027"))
}
