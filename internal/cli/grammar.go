package cli

import (
	"cmp"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"
)

// grammar defines the command line for kong. The tag "introspects" marks a command that reads the definitions of the
// others, such as their settings or help texts.
type grammar struct {
	Config      string      `placeholder:"FILE" help:"YAML configuration file. Its keys are the flag names, with underscores instead of hyphens."`
	DataDir     string      `setting:"" placeholder:"DIR" help:"Directory for the embedded PostgreSQL, the receipt log and the local API token (default: ${data_dir})."`
	Tables      string      `setting:"" placeholder:"PATH" help:"Additional message structure tables for serve, inspect and validate: a file, or a directory of *.txt files."`
	ShowVersion versionFlag `name:"version" help:"Print the version and exit."`

	dataDirDefault bool // DataDir was not set

	Serve    serveCommand  `cmd:"" introspects:"" default:"withargs" section:"Server" help:"Run the gateway (the default command)."`
	Demo     demoCommand   `cmd:"" section:"Server" help:"Run a temporary gateway with samples from five partners."`
	Doctor   doctorCommand `cmd:"" introspects:"" section:"Server" help:"Check the environment and suggest fixes."`
	Health   healthCommand `cmd:"" section:"Server" help:"Check the health of the local gateway."`
	Settings configCommand `cmd:"" introspects:"" name:"config" section:"Server" help:"Print or check the configuration."`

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

	Completion completionCommand `cmd:"" introspects:"" section:"Other" help:"Print a shell completion script."`
	Help       helpCommand       `cmd:"" introspects:"" section:"Other" help:"Show help for a command."`
	Version    versionCommand    `cmd:"" section:"Other" help:"Print the version."`
}

// parser builds the command-line parser. If only names a command, the other commands may be omitted, because building
// them all takes a third of a short command's time.
func (a *app) parser(settings *settings, only string) (*kong.Kong, error) {
	omitted := commandsOmittedFor(only)
	var help map[*string]string
	parser, err := kong.New(a.grammar,
		kong.Name("edigw"),
		kong.IgnoreFields(`^grammar\.(`+strings.Join(omitted, "|")+`)$`),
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
			return attachDetails(k.Model, len(omitted) > 0)
		}),
	)
	dataDir := a.defaultDataDir()
	for field, text := range help {
		*field = strings.ReplaceAll(text, "${data_dir}", dataDir)
	}
	return parser, err
}

// commandsOmittedFor returns the fields of grammar that are not needed to run the named top-level command. It returns
// nil if there is no such command.
func commandsOmittedFor(name string) (fields []string) {
	found := false
	for field := range reflect.TypeFor[grammar]().Fields() {
		if _, isCommand := field.Tag.Lookup("cmd"); !isCommand {
			continue
		}
		if cmp.Or(field.Tag.Get("name"), strings.ToLower(field.Name)) != name {
			fields = append(fields, field.Name)
		} else if _, introspects := field.Tag.Lookup("introspects"); !introspects {
			found = true
		}
	}
	if !found {
		return nil
	}
	return fields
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
