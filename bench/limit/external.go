package limit

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"syscall"
	"time"

	"github.com/edigw/edigw/bench/site"
)

// line matches the result of one workload.
var line = regexp.MustCompile(`^(\w+)\s+(\d+) msg/s`)

// measureExternal runs the program at p.Path, which calls pgbench and prints a line per workload.
func (p Program) measureExternal(ctx context.Context) (m Measured, err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	cmd := exec.CommandContext(ctx, p.Path, "-c", strconv.Itoa(p.Clients), "-T", strconv.Itoa(p.Seconds), "-n", "1", "-l", strconv.Itoa(p.Lines), p.URL)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) } // with pgbench
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		return m, err
	}
	if err := cmd.Start(); err != nil {
		return m, err
	}
	begun := make(chan started, 1)
	go func() { begun <- p.begin(ctx, cmd.Process.Pid) }()
	m.Rates = map[string]float64{}
	text := bufio.NewScanner(out)
	ended := false
	for text.Scan() {
		match := line.FindStringSubmatch(text.Text())
		if match == nil {
			continue
		}
		if m.Rates[match[1]], err = strconv.ParseFloat(match[2], 64); err != nil {
			break
		}
		if match[1] != Single {
			continue
		}
		if m.CPU, err = p.cpu(<-begun, m.Rates[Single]*float64(p.Seconds)); err != nil {
			break
		}
		if ended = p.Alone; ended {
			break
		}
	}
	if ended || err != nil {
		stop()
	}
	wait := cmd.Wait()
	if ended {
		wait = nil // we cancelled it
	}
	if err := errors.Join(err, text.Err(), wait); err != nil {
		return m, fmt.Errorf("%s: %w\n%s", p.Path, err, stderr.Bytes())
	}
	if m.Rates[Single] <= 0 {
		return m, fmt.Errorf("%s reported no rate for %q:\n%s", p.Path, Single, stderr.Bytes())
	}
	return m, nil
}

// started is the server's CPU time at the start of pgbench.
type started struct {
	cpu time.Duration
	err error
}

// begin waits for pgbench to appear in the process group, so that creating the tables is not counted.
func (p Program) begin(ctx context.Context, group int) (s started) {
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		runs, err := site.Runs(group, "pgbench")
		if err != nil {
			return started{err: err}
		}
		if runs {
			s.cpu, s.err = site.TreeCPU(p.Server)
			return s
		}
	}
	return started{err: ctx.Err()}
}

func (p Program) cpu(s started, messages float64) (time.Duration, error) {
	now, err := site.TreeCPU(p.Server)
	if err := errors.Join(err, s.err); err != nil {
		return 0, err
	}
	return time.Duration(float64(now-s.cpu) / max(messages, 1)), nil
}
