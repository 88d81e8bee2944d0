//go:build integration

package docs_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// shell is the bash process that runs a page's blocks, so that variables carry over between them.
type shell struct {
	t       *testing.T
	cmd     *exec.Cmd
	in      io.WriteCloser
	replies *bufio.Reader // file descriptor 3
}

func newShell(t *testing.T, dir string, env map[string]string) *shell {
	t.Helper()
	s := &shell{t: t, cmd: exec.Command("bash", "--noprofile", "--norc")}
	s.cmd.Dir = dir
	for name, value := range env {
		s.cmd.Env = append(s.cmd.Env, name+"="+value)
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	s.replies = bufio.NewReader(r)
	s.cmd.ExtraFiles = []*os.File{w}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
	if s.in, err = s.cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.cmd.Start(), w.Close()); err != nil {
		t.Fatal(err)
	}
	// With -m each job is a process group that can receive SIGINT. The trap stops the jobs when the shell's input
	// closes, even if the test is killed.
	s.send("set -um -o pipefail; jobs=(); trap 'for j in \"${jobs[@]}\"; do kill -INT -- -$j; done 2>/dev/null' EXIT")
	return s
}

// send runs one line. It ignores a shell that has exited.
func (s *shell) send(line string) {
	if _, err := io.WriteString(s.in, line+"\n"); err != nil && !errors.Is(err, syscall.EPIPE) {
		s.t.Error(err)
	}
}

// receive returns the next line on descriptor 3, or "" if the shell has exited.
func (s *shell) receive() string {
	line, err := s.replies.ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		s.t.Error(err)
	}
	return strings.TrimSpace(line)
}

// source runs a script. If strict, the first failing command exits the shell and ok is false.
func (s *shell) source(script, out string, strict bool) (status string, ok bool) {
	mode := "set +e"
	if strict {
		mode = "set -e"
	}
	output := func() string {
		text, _ := os.ReadFile(out) // the shell may not have created it yet
		return string(text)
	}
	stop := wait.Watch(output, func() { _ = s.cmd.Process.Kill() }) // it may have exited already
	defer stop()
	s.send(fmt.Sprintf("%s; . %s >%s 2>&1 </dev/null 3>&-; echo $? >&3", mode, script, out))
	status = s.receive()
	return status, status != ""
}

// background starts a script as a job.
func (s *shell) background(script, out string) (pid int, err error) {
	s.send(fmt.Sprintf(": >%s; . %s >>%s 2>&1 </dev/null 3>&- & jobs+=($!); echo $! >&3", out, script, out))
	return strconv.Atoi(s.receive())
}

func (s *shell) alive(pid int) bool { return syscall.Kill(-pid, 0) == nil }

// interrupt sends SIGINT to a job and waits for it.
func (s *shell) interrupt(pid int) (status string) {
	s.send(fmt.Sprintf("set +e; kill -INT -- -%d; wait %d; echo $? >&3", pid, pid))
	return s.receive()
}

// kill stops a job without using the shell, which may have exited.
func (s *shell) kill(pid int) {
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
		if err := syscall.Kill(-pid, sig); err != nil && !errors.Is(err, syscall.ESRCH) {
			s.t.Error(err)
		}
		for end := time.Now().Add(15 * time.Second); s.alive(pid) && time.Now().Before(end); {
			time.Sleep(50 * time.Millisecond)
		}
	}
}

func (s *shell) close() {
	_ = s.in.Close() // it may have exited already
	_ = s.cmd.Wait() // the status is that of the last command
}
