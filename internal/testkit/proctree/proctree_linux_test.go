package proctree

import (
	"fmt"
	"io"
	"os/exec"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestKillEndsADescendantWithItsOwnSession(t *testing.T) {
	cmd := exec.Command("sh", "-c", `setsid sh -c 'sleep 600 & echo $!; wait' & wait`)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	var grandchild int
	if _, err := fmt.Fscan(out, &grandchild); err != nil {
		t.Error(err)
	}
	Kill(t, cmd.Process.Pid)
	if state, _ := status(grandchild); state != "X" && state != "Z" {
		t.Fatalf("the grandchild is in state %s", state)
	}
	if _, err := io.ReadAll(out); err != nil || cmd.Wait() == nil {
		t.Errorf("the process was not killed: %v", err)
	}
}

func TestCPUTimeIncludesDescendants(t *testing.T) {
	cmd := exec.Command("sh", "-c", `sh -c 'while :; do :; done' & wait`)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		Kill(t, cmd.Process.Pid)
		_ = cmd.Wait() // it was killed
	}()
	wait.Until(t, "the busy child's time is counted", func() bool { return cpuTicks(cmd.Process.Pid) >= 5 })
}
