package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/edigw/edigw/internal/platform/owner"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/restore/backupstate"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/transport/client"
)

// DatabaseUse records how the last gateway of a data directory reached its database, so that commands, which lack the
// gateway's environment, address the same one. It contains no secret.
type DatabaseUse struct {
	External      bool   `json:"external"`
	URLFile       string `json:"database_url_file,omitempty"`
	MasterKeyFile string `json:"master_key_file,omitempty"`
}

func databaseUseFile(dataDir string) string { return filepath.Join(dataDir, "database.json") }

// ReadDatabaseUse returns nil if no gateway of release 0.10 or later has used the data directory.
func ReadDatabaseUse(dataDir string) (*DatabaseUse, error) {
	file := databaseUseFile(dataDir)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var use DatabaseUse
	if err := json.Unmarshal(text, &use); err != nil {
		return nil, fmt.Errorf("%s: %w; remove the file, and the gateway will create a new one when it next starts", file, err)
	}
	return &use, nil
}

// ExternalDatabaseError is the error for using the embedded database of a data directory whose gateway has an external one.
func ExternalDatabaseError(dataDir string) error {
	return usage.Errorf("the gateway of %s uses an external database: set EDIGW_DATABASE_URL_FILE or --database-url. "+
		"To change to the embedded database, stop the gateway and remove %s", dataDir, databaseUseFile(dataDir))
}

// recordDatabase writes the [DatabaseUse] if it has changed.
func (s *Server) recordDatabase() error {
	c := &s.config
	use := DatabaseUse{External: c.DatabaseURL != "", URLFile: c.DatabaseURLFile}
	use.MasterKeyFile, _ = c.LookupEnv("EDIGW_MASTER_KEY_FILE")
	if old, err := ReadDatabaseUse(c.DataDir); err == nil && old != nil && *old == use {
		return nil
	}
	err := WritePrivateJSON(databaseUseFile(c.DataDir), use)
	if isDiskFull(err) { // the gateway can still receive, and report the disk
		s.log.Error("the data directory is full; local commands may need --database-url", "err", err)
		return nil
	}
	return err
}

func isDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// GatewayUser returns the user who runs the gateway of a data directory: the owner of the gateway's files or, without them,
// of the directory. It follows no link in the directory, since a link to a file of root is not root's.
func GatewayUser(dataDir string) owner.User {
	u := owner.Of(dataDir)
	if info, err := os.Lstat(dataDirIDFile(dataDir)); err == nil {
		u = owner.OfFile(info)
	}
	if info, err := os.Lstat(EmbeddedDir(dataDir)); err == nil && u.UID == 0 {
		u = owner.OfFile(info)
	}
	return u
}

// CheckDataDir refuses a data directory that this user cannot use or would spoil for its owner, and a silent change from
// an external database to a new, empty one.
func (c *Config) CheckDataDir() error {
	if u := GatewayUser(c.DataDir); u.ServedByRoot() {
		return usage.Errorf("the data directory %s belongs to user %s, who could not use files that root creates there: "+
			"run the gateway as that user (under systemd, with `systemctl start edigw`), or choose another --data-dir", c.DataDir, u)
	}
	embedded := EmbeddedDir(c.DataDir)
	for _, path := range []string{c.DataDir, marksDir(c.DataDir), embedded} {
		if path == embedded && c.DatabaseURL != "" {
			continue
		}
		if err := unix.Faccessat(unix.AT_FDCWD, path, unix.R_OK|unix.W_OK|unix.X_OK, unix.AT_EACCESS); errors.Is(err, fs.ErrPermission) {
			me := owner.Current()
			return fmt.Errorf("%s: %w; it belongs to user %s, but edigw runs as user %s: run `chown -R %d:%d %s` as root. "+
				"For a bind mount in a container, run that on the host's directory, or add the option U to podman's --volume",
				path, err, owner.Of(path, filepath.Dir(path)), me, me.UID, me.GID, c.DataDir)
		}
	}
	if c.DatabaseURL != "" {
		return nil
	}
	use, err := ReadDatabaseUse(c.DataDir)
	if err == nil && use != nil && use.External {
		return ExternalDatabaseError(c.DataDir)
	}
	return err
}

// IsGatewaysDatabase reports whether db is the database of the gateway that is running in dataDir.
func (db *Database) IsGatewaysDatabase(ctx context.Context, dataDir string) (bool, error) {
	return detection.HasLatestCheckpoint(ctx, db.Pool, marksDir(dataDir))
}

// RunningGateway returns the addresses of the gateway of a data directory, and whether it responds.
func RunningGateway(ctx context.Context, dataDir string) (client.LocalAccess, bool) {
	at, err := client.ReadLocalAccess(dataDir)
	if err != nil {
		return client.LocalAccess{}, false
	}
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	if _, err := client.Health(ctx, at, "/livez"); err != nil {
		return client.LocalAccess{}, false
	}
	return at, true
}

// scheduledBackups returns nil if the database is external, and so is backed up by other means.
func (s *Server) scheduledBackups() func() (backupstate.State, error) {
	if s.database.Embedded == nil {
		return nil
	}
	return func() (backupstate.State, error) { return backupstate.Read(s.config.DataDir) }
}
