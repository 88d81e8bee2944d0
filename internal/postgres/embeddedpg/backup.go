//go:build unix

package embeddedpg

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/edigw/edigw/internal/platform/durable"
)

// Backup copies the cluster of the server running in dataDir, with the write-ahead log needed to recover it, and
// verifies the copy. The target directory must be empty or absent. The gateway can continue to receive messages during
// the backup.
//
// It uses pg_basebackup rather than pg_dump because a physical copy is faster, does not prevent partitions from being
// dropped, and can be verified against checksums.
func Backup(ctx context.Context, dataDir, to string) error {
	if err := backup(ctx, dataDir, to); err != nil {
		return fmt.Errorf("back up PostgreSQL in %s: %w", dataDir, err)
	}
	return nil
}

func backup(ctx context.Context, dataDir, to string) error {
	version, err := clusterVersion(filepath.Join(dataDir, "data"))
	if err != nil {
		return err
	}
	bin, err := find("", version)
	if err != nil {
		return err
	}
	at, err := URL(dataDir)
	if err != nil {
		return err
	}
	if left, err := os.ReadDir(to); err == nil && len(left) > 0 {
		return fmt.Errorf("%s is not empty; nothing was changed: choose a new directory", to)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := durable.MkdirAll(to, 0o700); err != nil {
		return err
	}
	data, err := filepath.Abs(filepath.Join(to, "data"))
	if err != nil {
		return err
	}
	if err := bin.run(ctx, at, "pg_basebackup", "-D", data, "-X", "stream", "-c", "fast", "--no-password"); err != nil {
		return err
	}
	if err := bin.run(ctx, "", "pg_verifybackup", "-q", data); err != nil {
		return err
	}
	// pg_basebackup syncs the cluster before it gives the manifest its name.
	if err := durable.Sync(filepath.Join(data, "backup_manifest"), data); err != nil {
		return err
	}
	return copySecrets(dataDir, to)
}

// run runs a PostgreSQL client program, connected to the URL at if that is not empty. The password is passed in the
// environment to keep it out of the process list. Paths in args must be absolute.
func (b binaries) run(ctx context.Context, at, program string, args ...string) error {
	path, err := filepath.Abs(filepath.Join(b.dir, program))
	if err != nil {
		return err
	}
	if _, err := os.Stat(path); err != nil {
		return fmt.Errorf("%w: install the client programs of PostgreSQL %d (on Debian, postgresql-client-%d)", err, b.major, b.major)
	}
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Dir = "/" // the programs fail in a directory that their user cannot enter
	cmd.Env = append(os.Environ(), "LC_ALL=C")
	if at != "" {
		u, err := url.Parse(at)
		if err != nil {
			return err
		}
		password, _ := u.User.Password()
		cmd.Env = append(cmd.Env, "PGHOST="+u.Query().Get("host"), "PGPORT="+u.Query().Get("port"), "PGUSER="+u.User.Username(), "PGPASSWORD="+password)
	}
	// pg_basebackup forks a process for the write-ahead log, which must end with it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w: %s", program, err, strings.TrimSpace(said.String()))
	}
	return nil
}
