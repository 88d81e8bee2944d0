package embeddedpg

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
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

func copySecret(from, to string) error {
	secret, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if _, err = f.Write(secret); err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
