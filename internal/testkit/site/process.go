package site

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// maxPrinted is how many bytes from the end of a log a failed test prints.
const maxPrinted = 32 << 10

// Process is a testkit.Process that belongs to a test.
type Process struct{ *testkit.Process }

// Start starts any program. When the test ends, the process is killed, and its log is printed if the test has failed.
// An API response of a gateway that violates the OpenAPI document fails the test.
// A program that needs a graceful shutdown, such as a gateway with embedded PostgreSQL, must be stopped before that.
func Start(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	child, err := testkit.StartProcess(cmd, filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	p := &Process{child}
	t.Cleanup(func() {
		p.Kill(t)
		log := p.Log()
		for line := range strings.Lines(log) {
			if strings.HasPrefix(line, testkit.APIViolation) {
				t.Error(strings.TrimSpace(line))
			}
		}
		if t.Failed() && log != "" {
			t.Logf("log of %s, process %d (%v):\n%s", filepath.Base(cmd.Path), p.Pid(), p.State(),
				log[max(0, len(log)-maxPrinted):])
		}
	})
	return p
}

// Signal sends a signal, unless the process has exited.
func (p *Process) Signal(t testing.TB, signal os.Signal) {
	t.Helper()
	if err := p.Process.Signal(signal); err != nil {
		t.Fatal(err)
	}
}

// Wait waits for the process to exit.
func (p *Process) Wait(t testing.TB) *os.ProcessState {
	t.Helper()
	wait.Receive(t, "the process exits", p.Exited())
	return p.State()
}

// Kill sends SIGKILL and waits for the process to exit. It may be called again.
func (p *Process) Kill(t testing.TB) {
	t.Helper()
	p.Signal(t, os.Kill)
	p.Wait(t)
}

// Stop sends SIGTERM and waits for the process to exit, which it must do with status 0. It may be called again.
func (p *Process) Stop(t testing.TB) {
	t.Helper()
	p.Signal(t, syscall.SIGTERM)
	if state := p.Wait(t); !state.Success() {
		t.Errorf("process %d did not stop cleanly: %v", p.Pid(), state)
	}
}

// AwaitLog waits until the log contains text. The test fails if the process exits first.
func (p *Process) AwaitLog(t testing.TB, text string) {
	t.Helper()
	wait.Until(t, "the log contains "+text, func() bool {
		state := p.State()
		found := strings.Contains(p.Log(), text)
		if !found && state != nil {
			t.Fatalf("the process exited (%v) before it logged %q", state, text)
		}
		return found
	})
}
