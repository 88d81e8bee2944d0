package embeddedpg

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/edigw/edigw/internal/platform/durable"
)

// MasterKeyFile returns the path at which the gateway may keep the key that encrypts secrets in the cluster in dataDir.
// This package does not create the file. [Backup] and [Restore] copy it, so that it always stays with its cluster.
func MasterKeyFile(dataDir string) string { return filepath.Join(dataDir, "master.key") }

// copySecrets copies the database password, and the master key if there is one. The copies are owned by the gateway,
// not by the server.
func copySecrets(from, to string) error {
	if err := copySecret(passwordFile(from), passwordFile(to)); err != nil {
		return err
	}
	if _, err := os.Lstat(MasterKeyFile(from)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return copySecret(MasterKeyFile(from), MasterKeyFile(to))
}

// SameOrigin reports whether two backups are known to be of the same database. It compares their passwords, because a
// password is generated with its cluster and, unlike the system identifier, survives a major upgrade.
func SameOrigin(a, b string) bool {
	first, err := os.ReadFile(passwordFile(a))
	if err != nil {
		return false
	}
	second, err := os.ReadFile(passwordFile(b))
	return err == nil && bytes.Equal(first, second)
}

func copySecret(from, to string) error {
	secret, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return durable.WriteFile(to, secret)
}
