// Package broker runs real Kafka and RabbitMQ servers for integration tests, drills and benchmarks.
// `test/install kafka rabbitmq` installs them.
//
// Each server listens only on 127.0.0.1 and keeps its data in a temporary directory. Its process and its directory go
// away when the calling process ends, however it ends, so tests need no TestMain.
package broker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

// User and Password are the credentials that both brokers accept.
const (
	User     = "edigw"
	Password = "broker-password"
)

// startTimeout is generous because tests run on overloaded machines.
const startTimeout = 5 * time.Minute

// Options configures a broker.
type Options struct {
	// Benchmark tunes Kafka for throughput instead of a quick start.
	Benchmark bool
	// Management enables RabbitMQ's HTTP API.
	Management bool
}

// server is the part that the brokers have in common. Its methods must not be called concurrently.
type server struct {
	// Credentials holds the certificates of the TLS listener.
	Credentials

	dir     string
	command func() *exec.Cmd
	ready   func(context.Context) error
	process *testkit.Process
	janitor *exec.Cmd
	alive   io.Closer // the janitor's standard input
}

// open creates the directory and the certificates. A shell removes the directory when its standard input closes.
func (s *server) open(name string) (err error) {
	if s.dir, err = os.MkdirTemp("", "edigw-"+name+"-"); err != nil {
		return err
	}
	// The second attempt covers files that the broker created while it was being killed.
	const script = `trap '' INT TERM HUP; read -r line; rm -rf "$0" || { sleep 1; rm -rf "$0"; }`
	s.janitor = exec.Command("sh", "-c", script, s.dir)
	if s.alive, err = s.janitor.StdinPipe(); err != nil {
		return err
	}
	if err := s.janitor.Start(); err != nil {
		return err
	}
	if s.Credentials, err = newCredentials(); err != nil {
		return err
	}
	return errors.Join(s.write("ca.pem", s.CA), s.write("server.pem", s.Key+s.Certificate))
}

func (s *server) path(name string) string { return filepath.Join(s.dir, name) }

func (s *server) write(name, text string) error {
	return os.WriteFile(s.path(name), []byte(text), 0o600)
}

// Start starts the broker again after Kill, with the same addresses and data, and waits until it is ready.
func (s *server) Start(ctx context.Context) (err error) {
	if s.process, err = testkit.StartProcess(s.command(), s.path("output")); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		if err = s.ready(ctx); err == nil {
			return nil
		}
		select {
		case <-s.process.Exited():
			return fmt.Errorf("the broker exited during startup:\n%s", s.Log())
		case <-ctx.Done():
			return errors.Join(fmt.Errorf("the broker is not ready: %w\n%s", err, s.Log()), s.Kill())
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// Kill sends SIGKILL and waits for the broker to exit.
func (s *server) Kill() error {
	if s.process == nil {
		return nil
	}
	return s.process.Kill()
}

// Log returns the end of the broker's output.
func (s *server) Log() string { return s.process.Output() }

// Close kills the broker and removes its data.
func (s *server) Close() error {
	err := s.Kill()
	if s.janitor == nil || s.janitor.Process == nil {
		return err
	}
	return errors.Join(err, s.alive.Close(), s.janitor.Wait())
}

// installed returns the absolute path of a file that `test/install tool` puts in bin/tool.
func installed(tool, name string) (string, error) {
	root, err := testkit.ModuleRoot()
	if err != nil {
		return "", err
	}
	path, err := filepath.EvalSymlinks(filepath.Join(root, "bin", tool, name))
	if err != nil {
		return "", fmt.Errorf("%w: run `test/install %s`", err, tool)
	}
	return path, nil
}

func reserveAddresses(n int) (addresses []string, err error) {
	addresses = make([]string, n)
	for i := range addresses {
		if addresses[i], err = testkit.ReserveAddress(); err != nil {
			return nil, err
		}
	}
	return addresses, nil
}

var names atomic.Int64

// Name returns a topic, queue or group name that is unique in this process.
func Name(t testing.TB) string {
	test, _, _ := strings.Cut(t.Name(), "/")
	return fmt.Sprintf("%s-%d", strings.ToLower(test), names.Add(1))
}

func must[T any](t testing.TB, start func() (T, error)) T {
	t.Helper()
	b, err := start()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func closeAfter(t testing.TB, s *server) {
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("broker output:\n%s", s.Log())
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}
