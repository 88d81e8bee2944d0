package embeddedpg

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/owner"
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
	first, err := readSecret(passwordFile(a))
	if err != nil {
		return false
	}
	second, err := readSecret(passwordFile(b))
	return err == nil && bytes.Equal(first, second)
}

func copySecret(from, to string) error {
	secret, err := readSecret(from)
	if err != nil {
		return err
	}
	return writeSecret(to, secret)
}

// readSecret reads a file of the gateway. Root does not follow a link that another user may have placed.
func readSecret(path string) ([]byte, error) {
	flags := os.O_RDONLY
	if owner.Of(filepath.Dir(path)).ServedByRoot() {
		flags |= syscall.O_NOFOLLOW
	}
	f, err := os.OpenFile(path, flags, 0)
	if err != nil {
		return nil, err
	}
	secret, err := io.ReadAll(f)
	return secret, errors.Join(err, f.Close())
}

// writeSecret writes a file that only the owner of its directory can read.
func writeSecret(path string, secret []byte) error {
	if err := durable.WriteFile(path, secret); err != nil {
		return err
	}
	return owner.Of(filepath.Dir(path)).Give(path)
}
