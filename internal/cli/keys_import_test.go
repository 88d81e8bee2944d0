//go:build integration

package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
)

func TestKeyImportStoresOnlyValidKeys(t *testing.T) {
	t.Parallel()
	g, must, direct := serveSecured(t)
	must("partners", "apply", "-f", "testdata/partners.yaml")
	cert, private := testkit.SelfSigned(t, t.TempDir(), "north")
	otherCert, _ := testkit.SelfSigned(t, t.TempDir(), "other")
	junk, absent := g.write("junk", "not a key\n"), filepath.Join(g.dir, "absent")
	importKey := func(args ...string) ran {
		return g.do(direct(append([]string{"keys", "import", "north", "bought", "--for", "tls_client"}, args...)...)...)
	}
	for _, c := range []struct {
		name  string
		args  []string
		code  int
		names string // the argument that the error must name
	}{
		{"invalid date", []string{private, "--sign-from", "soon"}, exitUsage, "--sign-from"},
		{"missing key", []string{absent}, exitFailed, absent},
		{"missing password file", []string{private, "--password-file", absent}, exitFailed, absent},
		{"invalid key", []string{junk, "--password-file", g.write("password", "secret\n")}, exitFailed, junk},
		{"missing chain", []string{private, "--chain", absent}, exitFailed, absent},
		{"invalid chain", []string{private, "--chain", junk}, exitFailed, junk},
		{"certificate of another key", []string{private, "--chain", otherCert}, exitFailed, ""},
	} {
		if r := importKey(c.args...); r.code != c.code || !strings.Contains(r.stderr, c.names) {
			t.Errorf("%s: exit %d: %s", c.name, r.code, r.stderr)
		}
	}
	requireExitCode(t, exitUsage, g.do(direct("keys", "create", "north", "k", "--for", "as2_sign", "--sign-from", "soon")...))

	var imported server.KeyInfo
	r := requireExitCode(t, exitOK, importKey(private, "--chain", cert, "-o", "json"))
	if err := json.Unmarshal([]byte(r.out), &imported); err != nil {
		t.Fatal(err)
	}
	var stored struct{ Items []server.KeyInfo }
	g.must(&stored, direct("keys", "list", "-o", "json")...)
	if len(stored.Items) != 1 || stored.Items[0].Label != "bought" || stored.Items[0].Fingerprint != imported.Fingerprint {
		t.Errorf("stored %+v, imported %+v", stored.Items, imported)
	}
	var audit struct{ Items []json.RawMessage }
	if g.must(&audit, "access", "audit", "list", "--action", "key.imported", "-o", "json"); len(audit.Items) != 1 {
		t.Errorf("audit entries: %s", audit.Items)
	}
}
