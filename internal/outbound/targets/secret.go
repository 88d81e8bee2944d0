package targets

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Secrets resolves the secret names used in the configuration. Each secret is in a file or an environment variable,
// never in the database.
type Secrets struct {
	Dir string                      // directory with one file per secret; may be empty
	Env func(string) (string, bool) // looks up EDIGW_SECRET_… variables
}

// ErrNoSecret reports that a secret is not available to this process.
var ErrNoSecret = errors.New("secret not found")

// maxSecret bounds what is read of a file.
const maxSecret = 16 << 10 // a private key of 8192 bits in PEM is 6 KiB

// Secret returns the named secret without trailing line ends. The name may contain letters, digits, dots, hyphens and
// underscores. The file is read on every call, so it can be replaced while the gateway runs.
func (s *Secrets) Secret(name string) (string, error) {
	variable := "EDIGW_SECRET_" + strings.ToUpper(strings.NewReplacer("-", "_", ".", "_").Replace(name))
	if s.Dir != "" && filepath.IsLocal(name) && !strings.ContainsAny(name, `/\`) {
		text, err := readSecret(filepath.Join(s.Dir, name))
		if err == nil {
			return text, nil
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("secret %s: %w", name, err)
		}
	}
	if v, ok := s.Env(variable); ok && v != "" {
		return v, nil
	}
	where := "set --secrets-dir and create a file with the secret's name in that directory"
	if s.Dir != "" {
		where = "put it in " + filepath.Join(s.Dir, name)
	}
	return "", fmt.Errorf("secret %s: %w: %s, or set %s", name, ErrNoSecret, where, variable)
}

func readSecret(path string) (string, error) {
	st, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	if !st.Mode().IsRegular() || st.Size() > maxSecret {
		return "", fmt.Errorf("%s must be a regular file of at most %d bytes", path, maxSecret)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	s := strings.TrimRight(string(text), "\r\n")
	if s == "" {
		return "", fmt.Errorf("%s is empty", path)
	}
	return s, nil
}

// secretPrefix stands before the Base64 of a webhook's secret (Standard Webhooks 1.0.0).
const secretPrefix = "whsec_"

// NewWebhookSecret returns a random 256-bit secret in Standard Webhooks format.
func NewWebhookSecret() string {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // it never fails: crypto/rand ends the process first
	return secretPrefix + base64.StdEncoding.EncodeToString(key)
}

// webhookKey gives the bytes of a webhook's secret: 24 to 64 of them.
func webhookKey(name, text string) ([]byte, error) {
	encoded, ok := strings.CutPrefix(text, secretPrefix)
	key, err := base64.StdEncoding.DecodeString(encoded)
	if !ok || err != nil || len(key) < 24 || len(key) > 64 {
		return nil, fmt.Errorf("secret %s must be %s followed by 24 to 64 bytes in Base64; create one with `edigw subscriptions secret`", name, secretPrefix)
	}
	return key, nil
}
