//go:build unix

package embeddedpg

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// InUseError reports that another process holds the data directory.
type InUseError struct {
	Pid string // ID of the process that holds the directory, or "" if unknown

	yields bool // that process set Options.Yields
}

func (e *InUseError) Error() string {
	if e.Pid == "" {
		return "in use by another process"
	}
	return fmt.Sprintf("in use by process %s: stop that gateway, or use another data directory", e.Pid)
}

// unlockDir releases the lock of lockDir. Closing the file is not enough: a child process that another goroutine is
// starting shares the descriptor, and so the lock, until it calls exec.
func unlockDir(f *os.File) error {
	return errors.Join(f.Truncate(0), syscall.Flock(int(f.Fd()), syscall.LOCK_UN), f.Close())
}

// The lock file has the ID of its holder, and may have these lines after it. A signal would not reach a holder in another
// container or of another user.
const (
	yieldsLine = "yields\n" // written by the holder
	wantedLine = "wanted\n" // appended by a process that waits
)

func openLock(dir string, flags int) (*os.File, error) {
	return os.OpenFile(filepath.Join(dir, "lock"), os.O_RDWR|syscall.O_NOFOLLOW|flags, 0o600)
}

// lockFor locks the directory for Start, and applies Options.Yields and Options.Preempts.
func lockFor(ctx context.Context, dir string, opts Options) (*os.File, error) {
	note := ""
	if opts.Yields {
		note = yieldsLine
	}
	for begun := time.Now(); ; {
		f, err := lockWithNote(dir, note)
		held, inUse := errors.AsType[*InUseError](err)
		if !inUse || !opts.Preempts {
			return f, err
		}
		justLocked := held.Pid == "" && time.Since(begun) < time.Second
		if !held.yields && !justLocked {
			return nil, err
		}
		if held.yields {
			if err := askForLock(dir); err != nil {
				return nil, err
			}
		}
		select {
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func askForLock(dir string) error {
	f, err := openLock(dir, os.O_APPEND)
	if err != nil {
		return err
	}
	_, err = f.WriteString(wantedLine)
	return errors.Join(err, f.Close())
}

// Wanted reports whether a process that set Options.Preempts is waiting for the directory.
func (s *Server) Wanted() bool {
	text := make([]byte, 64)
	n, _ := s.lock.ReadAt(text, 0) // a short file is expected
	return bytes.Contains(text[:n], []byte(wantedLine))
}

// lockDir locks the directory. The operating system releases the lock when the process ends.
func lockDir(dir string) (*os.File, error) { return lockWithNote(dir, "") }

func lockWithNote(dir, note string) (*os.File, error) {
	f, err := openLock(dir, os.O_CREATE)
	if err != nil {
		return nil, err
	}
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		text, readErr := io.ReadAll(f)
		pid, notes, _ := strings.Cut(strings.TrimPrefix(string(text), wantedLine), "\n")
		return nil, errors.Join(&InUseError{Pid: pid, yields: strings.HasPrefix(notes, yieldsLine)}, readErr, f.Close())
	}
	if err == nil {
		err = f.Truncate(0)
	}
	if err == nil {
		_, err = f.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"+note), 0)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock: %w", err), f.Close())
	}
	return f, nil
}

// stopping limits the wait for the postgres of a killed gateway, which the kernel signals and which stops after a
// checkpoint.
const stopping = time.Minute

// clearStalePid handles the postmaster.pid of an earlier run. It waits for a postgres of this cluster that is still
// stopping. If the PID belongs to a zombie or an unrelated process, postgres would refuse to start, so the file is
// removed. An unused PID is left to postgres, which also checks the shared memory. The caller holds the lock.
func clearStalePid(ctx context.Context, data string, log *slog.Logger) error {
	file := filepath.Join(data, "postmaster.pid")
	for begun := time.Now(); ; {
		b, err := os.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		first, _, _ := strings.Cut(string(b), "\n")
		pid, err := strconv.Atoi(strings.TrimSpace(first))
		if err != nil || errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
			return nil
		}
		if !slices.Contains(commandLine(pid), data) {
			log.Warn("removing a stale postmaster.pid", "pid", pid)
			if err := os.Remove(file); !errors.Is(err, fs.ErrNotExist) { // postgres may just have removed it
				return err
			}
			return nil
		}
		if time.Since(begun) > stopping {
			return fmt.Errorf("postgres (process %d) is still running in %s after a wait of %s: stop that process and retry", pid, data, stopping)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for postgres (process %d) from an earlier run to stop: %w", pid, ctx.Err())
		case <-time.After(10 * time.Millisecond):
		}
	}
}
