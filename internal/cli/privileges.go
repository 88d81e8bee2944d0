package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/edigw/edigw/internal/server"
)

// dropPrivileges makes a command of root continue as the gateway's user. That user can put links in the data directory,
// which root must not follow, and must be able to use the files that the command creates. A command reads the files that
// its arguments name first.
func (a *app) dropPrivileges() (err error) {
	u := server.GatewayUser(a.grammar.DataDir)
	if !u.ServedByRoot() {
		return nil
	}
	// The user may be unable to enter the working directory.
	if a.grammar.DataDir, err = filepath.Abs(a.grammar.DataDir); err != nil {
		return err
	}
	a.credentials = map[credential]credentialFile{
		databaseURLCredential: a.credentialFile(databaseURLCredential),
		masterKeyCredential:   a.credentialFile(masterKeyCredential),
	}
	return u.Become()
}

// inBackupDir drops the privileges, and calls do with a path by which the command can still reach a backup directory.
func (a *app) inBackupDir(dir string, create bool, do func(path string) error) error {
	u := server.GatewayUser(a.grammar.DataDir)
	if !u.ServedByRoot() {
		return do(dir)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	alias := u.Share(dir, create)
	if err := a.dropPrivileges(); err != nil {
		return err
	}
	if _, err = os.Stat(dir); !errors.Is(err, fs.ErrPermission) {
		err = do(dir)
	} else if err = do(alias); err != nil {
		err = fmt.Errorf("%s: %w", dir, err)
	}
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w; this command runs as the gateway's user, so use a backup directory that belongs to user %s, "+
			"with all its contents (see chown -R)", err, u)
	}
	return err
}
