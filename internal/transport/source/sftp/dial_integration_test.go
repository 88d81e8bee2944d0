//go:build integration

package sftp

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestEncryptedKeyNeedsItsPassphrase(t *testing.T) {
	t.Parallel()
	a, file := newServer(t).account(t), filepath.Join(t.TempDir(), "key")
	plain, err := a.Secret("key")
	check(t, err)
	check(t, os.WriteFile(file, []byte(plain), 0o600))
	// One round of key derivation, because the default takes seconds under the race detector.
	if out, err := exec.Command("ssh-keygen", "-p", "-a", "1", "-P", "", "-N", password, "-f", file).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s; `test/install openssh` provides ssh-keygen", err, out)
	}
	encrypted, err := os.ReadFile(file)
	check(t, err)
	secrets := map[string]string{"key": strings.TrimSpace(string(encrypted)), "passphrase": password}
	a.Secret = func(name string) (string, error) { return secrets[name], nil }
	if err := logIn(t, a); err == nil || !strings.Contains(err.Error(), "passphrase_secret") {
		t.Errorf("got %v, want an error that names passphrase_secret", err)
	}
	a.Passphrase = "passphrase"
	check(t, logIn(t, a))
}
