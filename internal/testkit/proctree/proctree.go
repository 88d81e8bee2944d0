// Package proctree ends or measures a process together with the processes that it has forked. It reads /proc, so on
// other systems than Linux it finds no descendants and no CPU time.
package proctree

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// Kill kills a process and its descendants, even those with a session of their own, and waits until they have ended.
// The process must be a running child of the test.
func Kill(t testing.TB, pid int) {
	t.Helper()
	// A stopped process neither forks nor reaps, so its children are all found, and their IDs are not reused.
	signal(t, pid, syscall.SIGSTOP, "TtZX")
	for _, child := range children(pid) {
		Kill(t, child)
	}
	signal(t, pid, syscall.SIGKILL, "ZX")
}

// signal sends a signal, and waits until the process is in one of the given states (see proc(5)).
func signal(t testing.TB, pid int, s syscall.Signal, states string) {
	t.Helper()
	if err := syscall.Kill(pid, s); err != nil && !errors.Is(err, syscall.ESRCH) {
		t.Fatalf("signal process %d: %v", pid, err)
	}
	wait.Until(t, fmt.Sprintf("process %d is in one of the states %s", pid, states), func() bool {
		state, _ := status(pid)
		return strings.Contains(states, state)
	})
}

func children(pid int) (list []int) {
	entries, _ := os.ReadDir("/proc") // see the package comment
	for _, e := range entries {
		if id, err := strconv.Atoi(e.Name()); err == nil {
			if _, parent := status(id); parent == pid {
				list = append(list, id)
			}
		}
	}
	return list
}

// status returns the state and the parent of a process. The state of one that does not exist is X.
func status(pid int) (state string, parent int) {
	if _, err := fmt.Sscan(stat(pid), &state, &parent); err != nil {
		return "X", 0
	}
	return state, parent
}

// stat returns the fields of /proc/pid/stat from the third on, or "" if the process does not exist.
func stat(pid int) string {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return string(text[strings.LastIndexByte(string(text), ')')+1:])
}

// CPUSeconds returns the whole seconds of CPU time that a process and its descendants have used.
func CPUSeconds(pid int) int {
	const ticksPerSecond = 100 // USER_HZ
	return cpuTicks(pid) / ticksPerSecond
}

func cpuTicks(pid int) (sum int) {
	const utime, cstime = 14 - 3, 17 - 3 // stime and cutime are between them
	if fields := strings.Fields(stat(pid)); len(fields) > cstime {
		for _, field := range fields[utime : cstime+1] {
			ticks, _ := strconv.Atoi(field) // the kernel writes numbers
			sum += ticks
		}
	}
	for _, child := range children(pid) {
		sum += cpuTicks(child)
	}
	return sum
}
