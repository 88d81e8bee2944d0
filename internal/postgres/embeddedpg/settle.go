//go:build unix

package embeddedpg

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/edigw/edigw/internal/platform/durable"
)

// moving returns the working directory of an upgrade.
func moving(dir string) string { return filepath.Join(dir, "moving") }

// readyMark returns the file that marks the new cluster as complete.
func readyMark(dir string) string { return filepath.Join(moving(dir), "complete") }

// keptName returns an unused directory name for the old cluster.
func keptName(dir string, major int) (string, error) {
	for n := 1; ; n++ {
		name := filepath.Join(dir, fmt.Sprintf("data-%d", major))
		if n > 1 {
			name += fmt.Sprintf("-%d", n)
		}
		if _, err := os.Lstat(name); errors.Is(err, fs.ErrNotExist) {
			return name, nil
		} else if err != nil {
			return "", err
		}
	}
}

// change puts the new cluster in place and sets the old one aside.
func (m *move) change() (kept string, err error) {
	if err := durable.Sync(m.next); err != nil {
		return "", err
	}
	if kept, err = keptName(m.dir, m.from.major); err != nil {
		return "", err
	}
	if err := durable.WriteFile(readyMark(m.dir), []byte(kept)); err != nil {
		return "", err
	}
	m.Hook("complete")
	err = exchange(m.data, m.next)
	if errors.Is(err, errors.ErrUnsupported) { // settle recovers from a crash between the two renames
		if err := os.Rename(m.data, kept); err != nil {
			return "", err
		}
		m.Hook("between")
		if err := os.Rename(m.next, m.data); err != nil {
			return "", err
		}
		return kept, durable.Sync(m.dir)
	}
	if err == nil {
		err = durable.Sync(m.dir)
	}
	if err != nil {
		return "", err
	}
	m.Hook("exchanged")
	if err := os.Rename(m.next, kept); err != nil {
		return "", err
	}
	return kept, durable.Sync(m.dir)
}

// leftover is what settle found.
type leftover struct {
	was  bool   // an upgrade was interrupted
	kept string // the old cluster's directory, if the upgrade had succeeded
}

// settle cleans up after an interrupted upgrade. The caller holds the lock. It stops leftover processes, then looks at
// the cluster in place. If that is the old one, the partial copy is removed. If it is the new one, the old one is set
// aside. If there is none, the complete new cluster is moved in. No other cluster is ever removed.
func settle(ctx context.Context, dir string, log *slog.Logger) (found leftover, err error) {
	in, data := moving(dir), filepath.Join(dir, "data")
	next := filepath.Join(in, "data")
	if _, err := os.Lstat(in); errors.Is(err, fs.ErrNotExist) {
		return found, nil
	} else if err != nil {
		return found, err
	}
	found.was = true
	if err := endOrphans(ctx, in); err != nil {
		return found, err
	}
	here, err := clusterVersion(data)
	if err != nil {
		return found, err
	}
	other, err := clusterVersion(next)
	if err != nil {
		return found, err
	}
	mark, err := os.ReadFile(readyMark(dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return found, err
	}
	complete := err == nil
	switch {
	case here == 0 && other > 0 && complete:
		if err := os.Rename(next, data); err != nil {
			return found, err
		}
		found.kept = string(mark)
	case here == 0:
		return found, fmt.Errorf("%s is missing and %s holds an incomplete upgrade; nothing was changed: move the original cluster back to %[1]s", data, in)
	case other > 0 && other < here:
		if found.kept, err = keptName(dir, other); err != nil {
			return found, err
		}
		if err := os.Rename(next, found.kept); err != nil {
			return found, err
		}
	case other == here:
		return found, fmt.Errorf("%s and %s are both PostgreSQL %d clusters; nothing was changed: move whichever one "+
			"does not belong to the gateway to another location", data, next, here)
	}
	if found.kept != "" {
		log.Warn("completed an interrupted PostgreSQL upgrade; the old cluster is kept", "folder", found.kept)
	}
	if short := socketPath(in); filepath.Dir(short) != in {
		if err := os.RemoveAll(short); err != nil {
			return found, err
		}
	}
	return found, errors.Join(durable.Sync(dir), os.RemoveAll(in), durable.Sync(dir))
}

// programs lists what an upgrade starts directly or indirectly. Some are started through sh.
var programs = []string{"postgres", "initdb", "pg_ctl", "pg_upgrade", "pg_dump", "pg_dumpall", "pg_restore", "psql", "vacuumdb",
	"pg_controldata", "pg_resetwal", "pg_checksums", "sh"}

// endOrphans stops the processes of a killed upgrade; pg_upgrade starts servers that outlive it. They are recognised
// by the working directory or socket on their command line. Servers are shut down cleanly to avoid crash recovery.
func endOrphans(ctx context.Context, in string) error {
	begun := time.Now()
	for told := map[int]bool{}; ; {
		left := 0
		for pid, line := range processes() {
			program, _, _ := strings.Cut(line, "\x00")
			program = filepath.Base(program)
			if !slices.Contains(programs, program) || !strings.Contains(line, in+"/") && !strings.Contains(line, socketPath(in)) {
				continue
			}
			left = pid
			if told[pid] && time.Since(begun) < stopping {
				continue
			}
			told[pid] = true
			signal := syscall.SIGKILL // a tool, whose output is discarded
			if program == "postgres" {
				if signal = syscall.SIGINT; time.Since(begun) > stopping {
					signal = syscall.SIGQUIT
				}
			}
			if err := syscall.Kill(pid, signal); err != nil && !errors.Is(err, syscall.ESRCH) {
				return fmt.Errorf("stop process %d, left over from an interrupted upgrade: %w", pid, err)
			}
		}
		if left == 0 {
			return nil
		}
		if time.Since(begun) > 2*stopping {
			return fmt.Errorf("process %d, left over from an interrupted upgrade, did not exit", left)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for process %d, left over from an interrupted upgrade: %w", left, ctx.Err())
		case <-time.After(20 * time.Millisecond):
		}
	}
}
