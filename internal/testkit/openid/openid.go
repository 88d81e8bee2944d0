// Package openid runs oidc-provider, a certified OpenID provider, on the loopback interface.
package openid

import (
	_ "embed"
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

// The provider has two clients with the same secret and redirect URL.
const (
	ClientID      = "edigw"
	OtherClientID = "other"
	ClientSecret  = "secret"
)

//go:embed testdata/provider.mjs
var script string

// Provider is a running provider. Its sign-in page has a form with the single field "subject".
type Provider struct {
	Issuer string
	dir    string
}

// Start starts a provider that stops when the test ends.
func Start(t testing.TB, redirectURL string) *Provider {
	t.Helper()
	address, err := testkit.ReserveAddress()
	if err != nil {
		t.Fatal(err)
	}
	p := &Provider{Issuer: "http://" + address, dir: t.TempDir()}
	cmd := exec.Command("node", "--input-type=module", "--eval", script)
	cmd.Dir = testkit.Tool(t, "oidc-provider", "oidc-provider")
	cmd.Env = append(os.Environ(), "ISSUER="+p.Issuer, "REDIRECT_URL="+redirectURL, "CLAIMS_DIR="+p.dir)
	process, err := testkit.StartProcess(cmd, filepath.Join(p.dir, "log"))
	if err != nil {
		t.Fatalf("%v: run `test/install oidc-provider`", err)
	}
	t.Cleanup(func() {
		if err := process.Kill(); err != nil {
			t.Error(err)
		}
	})
	for deadline := time.After(3 * time.Minute); ; {
		if conn, err := net.Dial("tcp", address); err == nil {
			_ = conn.Close() // nothing was written
			return p
		}
		select {
		case <-process.Exited():
			t.Fatalf("the provider exited: %s", process.Output())
		case <-deadline:
			t.Fatalf("the provider is not listening: %s", process.Output())
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// SetUser creates or changes the user with the given subject.
func (p *Provider) SetUser(t testing.TB, subject, name string, groups ...string) {
	t.Helper()
	p.SetClaims(t, subject, map[string]any{"preferred_username": name, "groups": groups})
}

// SetClaims is like SetUser for any claims of the scopes profile and email.
func (p *Provider) SetClaims(t testing.TB, subject string, claims map[string]any) {
	t.Helper()
	text, err := json.Marshal(claims)
	if err == nil {
		err = os.WriteFile(filepath.Join(p.dir, subject+".json"), text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
