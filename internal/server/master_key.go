package server

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/partners/keys"
)

// GeneratedMasterKeyFile returns the path of the master key that a gateway generates for its embedded PostgreSQL.
func GeneratedMasterKeyFile(dataDir string) string {
	return embeddedpg.MasterKeyFile(EmbeddedDir(dataDir))
}

// Master returns the configured master keys, together with the generated key of the embedded PostgreSQL if that
// database is selected and has one. A configured key takes precedence: the generated key then only decrypts, until
// "edigw keys reseal" has run.
func (f MasterKeyConfig) Master(dataDir string, db DatabaseConfig) (*keys.Master, error) {
	master, err := keys.ParseMaster(f.MasterKey, f.FormerMasterKeys...)
	if err != nil {
		return nil, usage.Errorf("%w", err)
	}
	if db.DatabaseURL != "" {
		return master, nil
	}
	file := GeneratedMasterKeyFile(dataDir)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return master, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the master key: %w", err)
	}
	if master.Add(string(text)) != nil { // the parser's advice, to create a new key, would lose the private keys
		return nil, fmt.Errorf("%s does not contain a master key: copy the file from a backup, or see "+
			"docs/operations/keys.md if the key is lost", file)
	}
	return master, nil
}

// openMasterKey returns the gateway's master keys, and first generates one if the database is embedded and has none.
// Gateways that share an external database must share a key, so none is generated for them. The embedded server's
// directory lock keeps two processes from generating a key at once.
func (s *Server) openMasterKey(ctx context.Context) (*keys.Master, error) {
	c := &s.config
	if s.database.Embedded != nil && strings.TrimSpace(c.MasterKey) == "" {
		if err := s.generateMasterKey(ctx, GeneratedMasterKeyFile(c.DataDir)); err != nil {
			return nil, fmt.Errorf("generate a master key: %w", err)
		}
	}
	return c.Master(c.DataDir, c.DatabaseConfig)
}

// generateMasterKey writes a new key to file, unless the file exists or the database has private keys in use or stored
// secrets. Their master key is then missing, and a new one would be mistaken for it.
func (s *Server) generateMasterKey(ctx context.Context, file string) error {
	if _, err := os.Lstat(file); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	store := &keys.Store{Pool: s.database.Pool, Master: &keys.Master{}}
	stored, err := store.List(ctx)
	if err != nil {
		return err
	}
	hasSecrets, err := store.HasSecrets(ctx)
	if err != nil {
		return err
	}
	if hasSecrets || slices.ContainsFunc(stored, func(k *keys.Key) bool { return k.Retired == nil }) {
		s.log.Warn("the database has private keys or connection secrets, but their master key is missing; "+
			"set EDIGW_MASTER_KEY_FILE, or copy the generated key from a backup", "file", file)
		return nil
	}
	key := make([]byte, 32)
	if _, err := rand.Read(key); err != nil {
		return err
	}
	if err := writePrivateFile(file, []byte(base64.StdEncoding.EncodeToString(key)+"\n")); err != nil {
		return err
	}
	s.log.Info("generated a master key; `edigw database backup` includes it", "file", file)
	return nil
}
