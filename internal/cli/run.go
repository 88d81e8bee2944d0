package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/edigw/edigw/internal/platform/tracing"
	"github.com/edigw/edigw/internal/platform/usage"
)

// app is the environment that a command runs in.
type app struct {
	ctx            context.Context
	stdin          io.Reader
	stdout, stderr io.Writer
	env            func(string) (string, bool)
	hangup         func() <-chan os.Signal // subscribes to SIGHUP; may be nil
	grammar        *grammar
	version        string           // set by the linker; may be empty
	openTracing    tracing.OpenFunc // may be nil

	environ func() []string // may be nil
	parsed  *kong.Context   // the parsed command line
	known   *settings       // environment and file
	root    string          // prefix of the system's paths, such as /etc/edigw; set only by tests
	exitLog *slog.Logger    // if set, it gets the command's error instead of stderr

	credentials map[credential]credentialFile // as root read them before it dropped its privileges
}

// Exit codes.
const (
	exitOK       = 0
	exitFailed   = 1
	exitUsage    = 2
	exitFindings = 3
	exitPartly   = 5
)

// exit is an error with an exit code. A nil err means that the problem has already been printed.
type exit struct {
	code int
	err  error
}

func (e *exit) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit %d", e.code)
	}
	return e.err.Error()
}

func (e *exit) Unwrap() error { return e.err }

// findings returns the error for a command that completed and found problems.
func findings() error { return &exit{exitFindings, nil} }

// Run runs one command and returns its exit code. It uses only the streams and environment passed to it, so tests can
// run commands in-process.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer, env func(string) (string, bool)) int {
	return (&app{ctx: ctx, stdin: stdin, stdout: stdout, stderr: stderr, env: env}).execute(args)
}

// execute runs one command, prints its error and returns its exit code.
func (a *app) execute(args []string) int {
	a.stdout, a.stderr = filtered(a.stdout), filtered(a.stderr)
	a.grammar = &grammar{}
	err := a.run(args)
	if err == nil {
		return exitOK
	}
	code := exitFailed
	var e *exit
	if errors.As(err, &e) {
		code = e.code
	} else if _, ok := errors.AsType[*usage.Error](err); ok {
		code = exitUsage
	}
	if e == nil || e.err != nil {
		a.reportExit(err)
	}
	return code
}

// kongExit is the panic value that replaces kong's call to os.Exit, for example after --help.
type kongExit int

func (a *app) run(args []string) (err error) {
	defer func() {
		if r := recover(); r != nil {
			code, ok := r.(kongExit)
			if !ok {
				panic(r)
			}
			if err = nil; code != 0 {
				err = &exit{int(code), nil}
			}
		}
	}()
	settings, err := a.settings(args)
	if err != nil {
		return &exit{exitUsage, err}
	}
	only := ""
	if len(args) > 0 && len(settings.keys) == 0 { // a configuration file is validated against all commands
		only = args[0]
	}
	parser, err := a.parser(settings, only)
	if err != nil {
		return fmt.Errorf("invalid command-line grammar: %w", err)
	}
	// kong would report an unknown command as a surplus argument of the default command.
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		if _, err := findCommand(parser.Model.Node, args[:1]); err != nil {
			return err
		}
	}
	parsed, err := parser.Parse(args)
	if err != nil {
		return &exit{exitUsage, fmt.Errorf("%w; see edigw --help", err)}
	}
	if err := checkEmptySecrets(parsed); err != nil {
		return err
	}
	if a.grammar.DataDir == "" {
		a.grammar.DataDir, a.grammar.dataDirDefault = a.defaultDataDir(), true
	}
	a.parsed, a.known = parsed, settings
	return parsed.Run(a)
}

// versionFlag prints the version and exits, whatever else the command line contains.
type versionFlag bool

// BeforeReset is a kong hook.
func (versionFlag) BeforeReset(k *kong.Kong, a *app) error {
	fmt.Fprintln(k.Stdout, a.versionLine())
	k.Exit(0)
	return nil
}
