// Package site runs an edigw binary for a test.
//
//	edigw := site.Program{Binary: testkit.Binary(t), DataDir: t.TempDir(), Env: []string{"EDIGW_DATABASE_URL=" + url}}
//	gateway := edigw.Serve(t)
//	gateway.Run(t, yaml, "partners", "apply", "-f", "-")
//	http.Post(gateway.Ingress+"/in/acme", …)
package site

import (
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/proctree"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// Program is an edigw binary of any release, and its settings.
type Program struct {
	Binary  string
	DataDir string
	// Env holds settings such as EDIGW_DATABASE_URL=…, of which the last wins. Both listeners default to a free loopback
	// port. Only PATH, TMPDIR and EDIGW_PG_BIN are inherited from the test.
	Env []string
}

// With returns a copy of p with more settings.
func (p Program) With(env ...string) Program {
	p.Env = slices.Concat(p.Env, env)
	return p
}

// Command returns an edigw command. It finds a running gateway through the data directory.
func (p Program) Command(args ...string) *exec.Cmd {
	cmd := exec.Command(p.Binary, args...)
	cmd.Env = []string{"EDIGW_DATA_DIR=" + p.DataDir, "EDIGW_LISTEN=127.0.0.1:0", "EDIGW_OPS_LISTEN=127.0.0.1:0"}
	for _, name := range []string{"PATH", "TMPDIR", "EDIGW_PG_BIN"} {
		if value, ok := os.LookupEnv(name); ok {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
	}
	cmd.Env = append(cmd.Env, p.Env...)
	return cmd
}

// Run runs a command, which must succeed, and returns its standard output. A command may be silent for long, so its
// progress is measured by the CPU time that it uses.
func (p Program) Run(t testing.TB, stdin string, args ...string) string {
	t.Helper()
	var stdout, stderr strings.Builder
	cmd := p.Command(args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(stdin), &stdout, &stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	progress := func() string { return strconv.Itoa(proctree.CPUSeconds(cmd.Process.Pid)) }
	stop := wait.Watch(progress, func() { _ = cmd.Process.Kill() }) // it may have exited already
	defer stop()
	if err := cmd.Wait(); err != nil {
		t.Fatalf("edigw %s: %v\n%s%s", strings.Join(args, " "), err, &stdout, &stderr)
	}
	return stdout.String()
}

// Gateway is an `edigw serve` process.
type Gateway struct {
	Program
	*Process
	Ingress, Operations string // base URLs, set once it is ready
}

// Serve starts a gateway with more arguments for `edigw serve`, and waits until it is ready.
func (p Program) Serve(t testing.TB, args ...string) *Gateway {
	t.Helper()
	g := p.Launch(t, args...)
	if !g.AwaitReady(t) {
		t.Fatalf("the gateway exited during startup: %v", g.State())
	}
	return g
}

// Launch is like Serve, but does not wait.
func (p Program) Launch(t testing.TB, args ...string) *Gateway {
	t.Helper()
	return &Gateway{Program: p, Process: Start(t, p.ServeCommand(args...))}
}

// ServeCommand returns the command that Launch starts.
func (p Program) ServeCommand(args ...string) *exec.Cmd {
	return p.Command(append([]string{"serve", "--log-format", "json"}, args...)...)
}

// AwaitReady waits until the gateway logs its addresses, which needs the log level info. It reports false if the
// process exited without doing so.
func (g *Gateway) AwaitReady(t testing.TB) bool {
	t.Helper()
	var ready map[string]any
	wait.Until(t, "the gateway is ready", func() bool {
		exited := g.State() != nil
		ready = g.Record("msg", "ready")
		return ready != nil || exited
	})
	g.Ingress, _ = ready["ingress"].(string)
	g.Operations, _ = ready["operations"].(string)
	return ready != nil
}

// Record returns the first log record in which key has the given value, or nil.
func (g *Gateway) Record(key, value string) map[string]any {
	for line := range strings.Lines(g.Log()) {
		var record map[string]any
		if json.Unmarshal([]byte(line), &record) == nil && record[key] == value {
			return record
		}
	}
	return nil
}
