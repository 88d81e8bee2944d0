package cli

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"strings"

	"github.com/edigw/edigw/internal/platform/owner"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/server"
)

// The paths of the systemd installation in docs/operations/deploy.md.
const (
	systemDataDir  = "/var/lib/edigw"
	defaultConfig  = "/etc/edigw/edigw.yaml" // read if it exists and no other file is specified
	credentialsDir = "/run/credentials/edigw.service"
)

// credential is a secret that systemd passes to the service.
type credential struct {
	loaded   string // the service's copy, which exists while it runs
	source   string // the file that systemd reads
	variable string
}

var (
	databaseURLCredential = credential{credentialsDir + "/database-url", "/etc/edigw/database-url", "EDIGW_DATABASE_URL_FILE"}
	masterKeyCredential   = credential{credentialsDir + "/master-key", "/etc/edigw/master.key", "EDIGW_MASTER_KEY_FILE"}
)

// defaultDataDir returns the default for --data-dir.
func (a *app) defaultDataDir() string {
	if os.Geteuid() == 0 {
		return a.root + systemDataDir
	}
	home := ""
	if u, err := user.Current(); err == nil {
		home = u.HomeDir
	}
	return a.dataDirOfUser(home)
}

// dataDirOfUser returns the default data directory of a user other than root, who has the given home directory in the
// user database.
func (a *app) dataDirOfUser(home string) string {
	if home == systemDataDir { // the service's user
		return a.root + systemDataDir
	}
	if dir, ok := a.env("XDG_DATA_HOME"); ok && filepath.IsAbs(dir) {
		return filepath.Join(dir, "edigw")
	}
	if home, ok := a.env("HOME"); ok && home != "" {
		return filepath.Join(home, ".local", "share", "edigw")
	}
	return "edigw-data"
}

// openDatabase connects to the gateway's database.
func (a *app) openDatabase(c server.DatabaseConfig) (*server.Database, error) {
	if err := a.findDatabase(&c); err != nil {
		return nil, err
	}
	return server.OpenDatabase(a.ctx, a.grammar.DataDir, c, a.logger("text", "warn"))
}

// requireEmbedded returns external if the gateway's database is not the embedded one.
func (a *app) requireEmbedded(c server.DatabaseConfig, external error) error {
	if err := a.dropPrivileges(); err != nil {
		return err
	}
	if use, err := server.ReadDatabaseUse(a.grammar.DataDir); err == nil && use != nil && use.External {
		return external
	}
	if err := a.findDatabase(&c); err != nil {
		return err
	}
	if c.DatabaseURL != "" {
		return external
	}
	return nil
}

// findDatabase completes c so that it selects the database of the data directory's gateway, or fails. A URL that the user
// has given is kept. Otherwise it drops root's privileges.
func (a *app) findDatabase(c *server.DatabaseConfig) error {
	if a.known.unreadable != nil || c.DatabaseURL != "" {
		return a.known.unreadable
	}
	if err := a.dropPrivileges(); err != nil {
		return err
	}
	dir := a.grammar.DataDir
	if system := a.root + systemDataDir; a.grammar.dataDirDefault && !exists(dir) && exists(system) {
		return usage.Errorf("the gateway of this machine keeps its data in %s, not in %s: run this command as root or as user %s",
			system, dir, owner.Of(system))
	}
	use, err := server.ReadDatabaseUse(dir)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return usage.Errorf("%w; run this command as root or as user %s", err, owner.Of(dir))
	case err != nil:
		return err
	case use == nil:
		return a.findUnrecordedDatabase(c)
	case !use.External:
		return nil
	case !a.isCredential(databaseURLCredential, use.URLFile):
		return server.ExternalDatabaseError(dir)
	}
	if c.DatabaseURL, err = a.readCredential(databaseURLCredential); err == nil && c.DatabaseURL == "" {
		return server.ExternalDatabaseError(dir)
	}
	return err
}

// embeddedServerRuns reports whether the embedded PostgreSQL in dir accepts connections on its socket.
func embeddedServerRuns(dir string) bool {
	socket, err := embeddedpg.SocketFile(dir)
	if err != nil {
		return false
	}
	conn, err := net.Dial("unix", socket)
	return err == nil && conn.Close() == nil
}

// findUnrecordedDatabase is findDatabase for a data directory that is new, or that only releases before 0.10 have used.
// Their commands may have created an embedded database that the gateway does not use.
func (a *app) findUnrecordedDatabase(c *server.DatabaseConfig) (err error) {
	dir := a.grammar.DataDir
	embedded := server.EmbeddedDir(dir)
	_, running := server.RunningGateway(a.ctx, dir)
	loaded := a.credentialFile(databaseURLCredential).path == a.root+databaseURLCredential.loaded
	if running && !loaded && embeddedServerRuns(embedded) {
		return nil
	}
	if c.DatabaseURL, err = a.readCredential(databaseURLCredential); err != nil {
		return err
	}
	switch {
	case c.DatabaseURL != "" && !loaded && embeddedpg.HasCluster(embedded):
		return usage.Errorf("cannot tell whether the gateway uses the database in %s or the one named in %s: start the gateway, "+
			"or move the unused one away", embedded, databaseURLCredential.source)
	case c.DatabaseURL == "" && running:
		return usage.Errorf("the gateway that is running in %s uses an external database: set EDIGW_DATABASE_URL_FILE or --database-url", dir)
	}
	return nil
}

// findMasterKey gives c the service's master key, unless the user has given one or the gateway does not use that key.
func (a *app) findMasterKey(c *server.MasterKeyConfig) error {
	if c.MasterKey != "" {
		return nil
	}
	if err := a.dropPrivileges(); err != nil {
		return err
	}
	use, err := server.ReadDatabaseUse(a.grammar.DataDir)
	if err != nil || use != nil && !a.isCredential(masterKeyCredential, use.MasterKeyFile) {
		return err
	}
	c.MasterKey, err = a.readCredential(masterKeyCredential)
	return err
}

func (a *app) isCredential(c credential, file string) bool {
	return file == a.root+c.loaded || file == a.root+c.source
}

// readCredential returns "" if the credential does not exist, or the data directory is not the service's.
func (a *app) readCredential(c credential) (string, error) {
	if dir, err := filepath.Abs(a.grammar.DataDir); err != nil || dir != a.root+systemDataDir {
		return "", err
	}
	file := a.credentialFile(c)
	value := strings.TrimRight(string(file.text), "\r\n")
	switch {
	case errors.Is(file.err, fs.ErrNotExist):
		return "", nil
	case file.err != nil:
		return "", usage.Errorf("read the service's credential: %w; run this command as root, or set %s", file.err, c.variable)
	case strings.TrimSpace(value) == "":
		return "", usage.Errorf("%s is empty: write the value to the file, or set %s", file.path, c.variable)
	}
	return value, nil
}

// credentialFile is the result of reading a credential.
type credentialFile struct {
	path string
	text []byte
	err  error
}

// credentialFile reads the service's copy of a credential if there is one, and otherwise its source.
func (a *app) credentialFile(c credential) credentialFile {
	if file, ok := a.credentials[c]; ok {
		return file
	}
	file := credentialFile{path: a.root + c.loaded}
	if !exists(file.path) {
		file.path = a.root + c.source
	}
	file.text, file.err = os.ReadFile(file.path)
	return file
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
