//go:build unix && !linux

package embeddedpg

import (
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

// commandLine returns the arguments of a live process, or nil.
func commandLine(pid int) []string {
	out, err := exec.Command("ps", "-o", "command=", "-p", strconv.Itoa(pid)).Output()
	if err != nil {
		return nil
	}
	return strings.Fields(string(out))
}

// backendsIn finds nothing without /proc, so orphaned backends must exit by themselves.
func backendsIn(string) []int { return nil }

// dieWithUs does nothing without a parent-death signal. The postgres of a killed gateway keeps running, and the next
// start reports it.
func dieWithUs(*syscall.SysProcAttr) {}

// endWithUs does nothing, likewise.
func endWithUs(*syscall.SysProcAttr) {}

// processes returns the NUL-separated command lines of all live processes.
func processes() map[int]string {
	all := map[int]string{}
	out, err := exec.Command("ps", "-axo", "pid=,command=").Output()
	if err != nil {
		return all
	}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		if pid, err := strconv.Atoi(fields[0]); err == nil {
			all[pid] = strings.Join(fields[1:], "\x00")
		}
	}
	return all
}
