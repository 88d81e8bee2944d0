package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/edigw/edigw/internal/tracing"
	"github.com/edigw/edigw/internal/usage"
)

// grammar defines the command line for kong.
type grammar struct {
	Config      string      `placeholder:"FILE" help:"YAML configuration file. Its keys are the flag names, with underscores instead of hyphens."`
	DataDir     string      `setting:"" placeholder:"DIR" help:"Directory for the embedded PostgreSQL, the receipt log and the local API token (default: ${data_dir})."`
	Tables      string      `setting:"" placeholder:"PATH" help:"Additional message structure tables for serve, inspect and validate: a file, or a directory of *.txt files."`
	ShowVersion versionFlag `name:"version" help:"Print the version and exit."`

	dataDirDefault bool // DataDir was not set

	Serve    serveCommand  `cmd:"" default:"withargs" section:"Server" help:"Run the gateway (the default command)."`
	Demo     demoCommand   `cmd:"" section:"Server" help:"Run a temporary gateway with samples from five partners."`
	Doctor   doctorCommand `cmd:"" section:"Server" help:"Check the environment and suggest fixes."`
	Health   healthCommand `cmd:"" section:"Server" help:"Check the health of the local gateway."`
	Settings configCommand `cmd:"" name:"config" section:"Server" help:"Print or check the configuration."`

	Inspect  inspectCommand  `cmd:"" section:"Files and sending" help:"Show the contents and errors of an EDI file."`
	Validate validateCommand `cmd:"" section:"Files and sending" help:"Validate EDI files."`
	Diff     diffCommand     `cmd:"" section:"Files and sending" help:"Compare two EDI files segment by segment."`
	Ingest   ingestCommand   `cmd:"" section:"Files and sending" help:"Submit files to the gateway over HTTP."`
	Watch    watchCommand    `cmd:"" section:"Files and sending" help:"Submit files as they appear in a directory."`
	As2      as2Command      `cmd:"" name:"as2" section:"Files and sending" help:"Send AS2 messages."`
	AS4      as4Command      `cmd:"" name:"as4" section:"Files and sending" help:"Send AS4 messages."`

	Partners partnersCommand `cmd:"" section:"Partners and access" help:"Manage trading partners."`
	Sources  sourcesCommand  `cmd:"" section:"Partners and access" help:"Manage Kafka, RabbitMQ and SFTP sources."`
	Keys     keysCommand     `cmd:"" section:"Partners and access" help:"Manage private keys and their certificates."`
	Import   importCommand   `cmd:"" section:"Partners and access" help:"Import deduplication keys from a previous gateway."`
	Users    usersCommand    `cmd:"" section:"Partners and access" help:"Manage users and roles."`
	Tokens   tokensCommand   `cmd:"" section:"Partners and access" help:"Manage API tokens."`
	Audit    auditCommand    `cmd:"" section:"Partners and access" help:"Read the audit log."`

	Messages    messagesCommand    `cmd:"" section:"Received messages" help:"Search and re-evaluate received messages."`
	Documents   documentsCommand   `cmd:"" section:"Received messages" help:"Search and export invoices and despatch advices."`
	Drift       driftCommand       `cmd:"" section:"Received messages" help:"Review messages that reuse an ID with different content."`
	Deadletters deadlettersCommand `cmd:"" section:"Received messages" help:"Replay or discard messages that could not be processed."`
	Gaps        gapsCommand        `cmd:"" section:"Received messages" help:"Review missing control references."`
	Evidence    evidenceCommand    `cmd:"" section:"Received messages" help:"Export the verifiable record of a message as a zip file."`

	Acknowledgements acknowledgementsCommand `cmd:"" section:"Outbound delivery" help:"List and resend acknowledgements such as CONTRL and 997."`
	Events           eventsCommand           `cmd:"" section:"Outbound delivery" help:"Read the event feed."`
	Subscriptions    subscriptionsCommand    `cmd:"" section:"Outbound delivery" help:"Manage webhook, Kafka, RabbitMQ and email subscriptions."`
	Effects          effectsCommand          `cmd:"" section:"Outbound delivery" help:"Inspect and resolve outbound delivery tasks."`
	Outgoing         outgoingCommand         `cmd:"" section:"Outbound delivery" help:"Hold or resume all outbound delivery."`

	Migrate   migrateCommand   `cmd:"" section:"Database" help:"Upgrade the schema or the embedded PostgreSQL."`
	Retention retentionCommand `cmd:"" section:"Database" help:"Manage retention, purges and legal holds."`
	Backup    backupCommand    `cmd:"" section:"Database" help:"Back up the embedded PostgreSQL."`
	Restore   restoreCommand   `cmd:"" section:"Database" help:"Restore the embedded PostgreSQL from a backup."`
	Recover   recoverCommand   `cmd:"" section:"Database" help:"Find acknowledged messages that were lost in a restore."`

	Completion completionCommand `cmd:"" section:"Other" help:"Print a shell completion script."`
	Help       helpCommand       `cmd:"" section:"Other" help:"Show help for a command."`
	Version    versionCommand    `cmd:"" section:"Other" help:"Print the version."`
}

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
		fmt.Fprintf(a.stderr, "edigw: %v\n", err)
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
	parser, err := a.parser(settings)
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

func (a *app) parser(settings *settings) (*kong.Kong, error) {
	var help map[*string]string
	parser, err := kong.New(a.grammar,
		kong.Name("edigw"),
		kong.Description("edigw is an EDI gateway that processes each message exactly once."),
		kong.Writers(a.stdout, a.stderr),
		kong.Exit(func(code int) { panic(kongExit(code)) }),
		kong.Bind(a),
		kong.Resolvers(settings),
		kong.ValueFormatter(helpOf),
		kong.Help(printHelp),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, Summary: true, WrapUpperBound: 100}),
		kong.PostBuild(func(k *kong.Kong) error {
			help = detachHelp(k.Model)
			return attachDetails(k.Model)
		}),
	)
	dataDir := a.defaultDataDir()
	for field, text := range help {
		*field = strings.ReplaceAll(text, "${data_dir}", dataDir)
	}
	return parser, err
}

// detachHelp clears the help texts of the model and returns them by field. kong would run a regular expression over
// each of them to expand variables, which takes most of the time that a command needs to start.
func detachHelp(model *kong.Application) map[*string]string {
	help := map[*string]string{}
	_ = kong.Visit(model.Node, func(node kong.Visitable, next kong.Next) error { // the visitor returns no error
		switch n := node.(type) {
		case *kong.Node:
			help[&n.Help], n.Help = n.Help, ""
		case *kong.Value:
			help[&n.Help], n.Help = n.Help, ""
		}
		return next(nil)
	})
	return help
}

// versionFlag prints the version and exits, whatever else the command line contains.
type versionFlag bool

// BeforeReset is a kong hook.
func (versionFlag) BeforeReset(k *kong.Kong, a *app) error {
	fmt.Fprintln(k.Stdout, a.versionLine())
	k.Exit(0)
	return nil
}
