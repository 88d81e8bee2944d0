package main

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit"
)

// host is one machine of the cluster: a directory that serves as its file system, and the services that it runs.
type host struct {
	name, ip string // as in deploy/cluster
	dir      string
	postgres *syscall.Credential // account for Patroni and PostgreSQL; nil means the drill's own
	services map[string]*service
}

type service struct {
	*testkit.Process
	pid int
}

func (s *service) running() bool {
	select {
	case <-s.Exited():
		return false
	default:
		return true
	}
}

func (h *host) path(path string) string { return filepath.Join(h.dir, path) }

func (h *host) logFile(service string) string { return h.path(service + ".log") }

func (h *host) write(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(h.path(path)), 0o700); err != nil {
		return err
	}
	return os.WriteFile(h.path(path), content, 0o600)
}

// issue writes a new host certificate, its key and the CA certificate to a directory.
func (h *host) issue(ca *identity, dir string, usages ...x509.ExtKeyUsage) error {
	id, err := newIdentity(h.name, ca, usages...)
	if err != nil {
		return err
	}
	return errors.Join(
		h.write(dir+"/ca.pem", ca.certPEM), h.write(dir+"/host.pem", id.certPEM), h.write(dir+"/host.key", id.keyPEM))
}

// dropRoot gives the host's files to the postgres account if the drill runs as root.
func (h *host) dropRoot() error {
	if os.Geteuid() != 0 {
		return nil
	}
	u, err := user.Lookup("postgres")
	if err != nil {
		return fmt.Errorf("PostgreSQL cannot run as root: %w", err)
	}
	uid, uidErr := strconv.Atoi(u.Uid)
	gid, gidErr := strconv.Atoi(u.Gid)
	if err := errors.Join(uidErr, gidErr); err != nil {
		return err
	}
	h.postgres = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	return filepath.WalkDir(h.dir, func(path string, _ fs.DirEntry, err error) error {
		return errors.Join(err, os.Chown(path, uid, gid))
	})
}

// prepare makes cmd run on the host, with env and none of the caller's settings.
func (h *host) prepare(cmd *exec.Cmd, account *syscall.Credential, env ...string) *exec.Cmd {
	cmd.Dir = h.dir
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + h.dir, "LANG=C.UTF-8", "TZ=UTC"}, env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: account, Setpgid: true} // Ctrl-C reaches only the drill
	return cmd
}

// start starts a program as a service, unless it is running. The service is named after the program.
func (h *host) start(account *syscall.Credential, env []string, program string, args ...string) error {
	name := filepath.Base(program)
	if s := h.services[name]; s != nil && s.running() {
		return nil
	}
	cmd := h.prepare(exec.Command(program, args...), account, env...)
	p, err := testkit.StartProcess(cmd, h.logFile(name))
	if err != nil {
		return fmt.Errorf("start %s on %s: %w", name, h.name, err)
	}
	h.services[name] = &service{p, cmd.Process.Pid}
	return nil
}

// exited returns an error if one of the host's services has exited.
func (h *host) exited() error {
	for name, s := range h.services {
		if !s.running() {
			return fmt.Errorf("%s on %s has exited:\n%s", name, h.name, s.Output())
		}
	}
	return nil
}

const postgresData = "/var/lib/postgresql/edigw"

// postmaster returns the process ID of the host's PostgreSQL server, or 0 if it is not running. Patroni detaches the
// server, so it is not among the descendants of a service.
func (h *host) postmaster() int {
	text, _ := os.ReadFile(h.path(postgresData + "/postmaster.pid")) // absent unless the server was started
	first, _, _ := strings.Cut(string(text), "\n")
	pid, err := strconv.Atoi(strings.TrimPrefix(first, "-")) // negative in single-user mode
	if err != nil {
		return 0
	}
	// The file outlives a killed server, whose ID may have been reused.
	cwd, cwdErr := os.Stat(fmt.Sprintf("/proc/%d/cwd", pid))
	data, dataErr := os.Stat(h.path(postgresData))
	if cwdErr != nil || dataErr != nil || !os.SameFile(cwd, data) {
		return 0
	}
	return pid
}

// freezePostgres suspends PostgreSQL and returns its processes.
func (h *host) freezePostgres() ([]int, error) {
	if pid := h.postmaster(); pid != 0 {
		return freeze(pid)
	}
	return nil, nil
}

// freezeServices suspends everything except PostgreSQL and returns the processes.
func (h *host) freezeServices() (pids []int, err error) {
	for _, s := range h.services {
		if s.running() {
			tree, treeErr := freeze(s.pid)
			pids, err = append(pids, tree...), errors.Join(err, treeErr)
		}
	}
	return pids, err
}

// killServices kills everything except PostgreSQL.
func (h *host) killServices() error {
	pids, err := h.freezeServices()
	err = errors.Join(err, send(syscall.SIGKILL, pids))
	for name, s := range h.services {
		err = errors.Join(err, s.Kill())
		delete(h.services, name)
	}
	return err
}

// stop ends all processes of the host, even if they are frozen.
func (h *host) stop() error {
	err := h.killServices()
	pids, freezeErr := h.freezePostgres()
	if len(pids) > 0 { // unlike SIGKILL, an immediate shutdown releases the shared memory
		err = errors.Join(err, send(syscall.SIGQUIT, pids[:1]), send(syscall.SIGCONT, pids))
	}
	return errors.Join(err, freezeErr)
}

// freeze suspends a process and then its descendants, so that none is forked unseen. It returns them all, pid first.
func freeze(pid int) ([]int, error) {
	pids := []int{pid}
	if err := send(syscall.SIGSTOP, pids); err != nil {
		return nil, err
	}
	children, err := site.Children(pid)
	for _, child := range children {
		tree, treeErr := freeze(child)
		pids, err = slices.Concat(pids, tree), errors.Join(err, treeErr)
	}
	return pids, err
}

// send signals those of the processes that still exist.
func send(signal syscall.Signal, pids []int) (err error) {
	for _, pid := range pids {
		if killErr := syscall.Kill(pid, signal); killErr != nil && !errors.Is(killErr, syscall.ESRCH) {
			err = errors.Join(err, fmt.Errorf("signal process %d: %w", pid, killErr))
		}
	}
	return err
}
