//go:build unix

package embeddedpg

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// choose locates the binaries of both versions.
func (m *move) choose(major int) error {
	dirs := usualPlaces()
	for _, dir := range []string{os.Getenv("EDIGW_PG_BIN"), m.Bin} {
		if dir == "" {
			continue
		}
		if _, err := majorOf(dir); err != nil {
			return fmt.Errorf("PostgreSQL binaries in %s: %w", dir, err)
		}
		dirs = append([]string{dir}, dirs...)
	}
	all, err := installed(dirs)
	if err != nil {
		return err
	}
	have := &VersionError{DataDir: m.data, Cluster: major}
	for _, b := range all {
		if !slices.Contains(have.Found, b.major) {
			have.Found = append(have.Found, b.major)
		}
		if b.major == major && m.from.dir == "" {
			m.from = b
		}
		if m.to.dir == "" && (m.Newest == 0 || b.major <= m.Newest) && (m.Bin == "" || b.dir == m.Bin) {
			m.to = b
		}
	}
	switch {
	case m.from.dir == "":
		return have
	case m.to.dir == "" && m.Bin != "":
		newest, _ := majorOf(m.Bin) // checked above
		return fmt.Errorf("%s contains PostgreSQL %d, but this release has been tested only up to version %d: choose a supported version with --bin", m.Bin, newest, m.Newest)
	case m.to.dir == "":
		return fmt.Errorf("no supported PostgreSQL version is installed: install postgresql-%d", m.Newest)
	case m.to.major < major:
		return fmt.Errorf("%s was created by PostgreSQL %d and cannot be downgraded to %d: choose a newer version with --bin", m.data, major, m.to.major)
	case m.to.major == major:
		return fmt.Errorf("%s uses PostgreSQL %d, and no newer version was found: install one, such as postgresql-%d, or use --bin", m.data, major, major+1)
	}
	return m.complete()
}

// complete checks for the programs that an upgrade needs, which some packages omit.
func (m *move) complete() error {
	for _, need := range []struct {
		b     binaries
		names string
	}{
		{m.from, "postgres pg_ctl pg_controldata pg_resetwal"},
		{m.to, "postgres initdb pg_ctl pg_controldata pg_resetwal pg_upgrade pg_dump pg_dumpall pg_restore psql vacuumdb pg_checksums"},
	} {
		for name := range strings.FieldsSeq(need.names) {
			if _, err := os.Stat(filepath.Join(need.b.dir, name)); err != nil {
				return fmt.Errorf("%s has no %s: install the server and client programs of PostgreSQL %d (postgresql-%d and postgresql-client-%d)", need.b.dir, name, need.b.major, need.b.major, need.b.major)
			}
		}
	}
	return nil
}

// movable rejects layouts that cannot be upgraded by swapping two directories.
func (m *move) movable() error {
	for _, dir := range []string{m.data, filepath.Join(m.data, "pg_wal")} {
		st, err := os.Lstat(dir)
		if err != nil {
			return err
		}
		if !st.IsDir() {
			return fmt.Errorf("%s is a link: replace it with the directory itself and retry", dir)
		}
	}
	above, err := os.Stat(m.dir)
	if err != nil {
		return err
	}
	data, err := os.Stat(m.data)
	if err != nil {
		return err
	}
	a, ok := above.Sys().(*syscall.Stat_t)
	b, okToo := data.Sys().(*syscall.Stat_t)
	if ok && okToo && a.Dev != b.Dev {
		return fmt.Errorf("%s is a mount point and cannot be swapped with a new directory: mount the volume at %s instead", m.data, m.dir)
	}
	spaces, err := os.ReadDir(filepath.Join(m.data, "pg_tblspc"))
	if err != nil {
		return err
	}
	if len(spaces) > 0 {
		return fmt.Errorf("the cluster has %d custom tablespaces: move their contents to pg_default, then drop the tablespaces", len(spaces))
	}
	return nil
}
