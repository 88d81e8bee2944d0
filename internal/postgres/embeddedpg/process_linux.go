package embeddedpg

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// commandLine returns the arguments of a live process. They are empty for a zombie or an unused PID.
func commandLine(pid int) []string {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	if err != nil {
		return nil
	}
	return strings.Split(string(b), "\x00")
}

// processes returns the NUL-separated command lines of all live processes.
func processes() map[int]string {
	all := map[int]string{}
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return all // without /proc there is nothing to find
	}
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		if line := strings.Join(commandLine(pid), "\x00"); line != "" {
			all[pid] = line
		}
	}
	return all
}

// backendsIn returns the postmaster's children that work in the cluster directory data. Each of them has its own
// session, so after the death of the postmaster only the title and the working directory identify them.
func backendsIn(data string) (pids []int) {
	cluster, err := os.Stat(data)
	if err != nil {
		return nil
	}
	for pid, title := range processes() {
		if !strings.HasPrefix(title, "postgres: ") {
			continue
		}
		if cwd, err := os.Stat(fmt.Sprintf("/proc/%d/cwd", pid)); err == nil && os.SameFile(cwd, cluster) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// dieWithUs makes the kernel send SIGINT (fast shutdown) to the child when the thread that started it ends. The caller
// keeps that thread locked.
func dieWithUs(attr *syscall.SysProcAttr) { attr.Pdeathsig = syscall.SIGINT }

// endWithUs does the same with SIGKILL, for tools whose partial output is discarded.
func endWithUs(attr *syscall.SysProcAttr) { attr.Pdeathsig = syscall.SIGKILL }
