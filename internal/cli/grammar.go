package cli

import (
	"cmp"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"
)

// grammar defines the command line for kong. The tag "introspects" marks a command that reads the definitions of the
// others, such as their settings or help texts. The tag "section" lists a command in the top-level help.
// commonNames selects the commands and flags of the short help.
type grammar struct {
	Config      string      `placeholder:"FILE" help:"YAML configuration file. Its keys are the flag names, with underscores instead of hyphens."`
	DataDir     string      `setting:"" placeholder:"DIR" help:"Directory for the embedded PostgreSQL, the receipt log and the local API token (default: ${data_dir})."`
	Tables      string      `setting:"" placeholder:"PATH" help:"Additional message structure tables for serve, inspect and validate: a file, or a directory of *.txt files."`
	ShowVersion versionFlag `name:"version" help:"Print the version and exit."`

	dataDirDefault bool // DataDir was not set

	Serve  serveCommand  `cmd:"" introspects:"" default:"withargs" section:"Server" help:"Run the gateway (the default command)."`
	Demo   demoCommand   `cmd:"" section:"Server" help:"Run a temporary gateway with samples from five partners."`
	Doctor doctorCommand `cmd:"" introspects:"" section:"Server" help:"Check the environment and suggest fixes."`

	Inspect  inspectCommand  `cmd:"" section:"Files" help:"Show the contents and errors of an EDI file."`
	Validate validateCommand `cmd:"" section:"Files" help:"Validate EDI files."`
	Diff     diffCommand     `cmd:"" section:"Files" help:"Compare two EDI files segment by segment."`
	Ingest   ingestCommand   `cmd:"" section:"Files" help:"Submit files to the gateway over HTTP."`
	Send     sendCommand     `cmd:"" section:"Files" help:"Send files to a partner. Repeating the command is safe."`

	Queue     queueCommand     `cmd:"" section:"Daily work" help:"List what needs a person, with the commands to decide it."`
	Messages  messagesCommand  `cmd:"" section:"Daily work" help:"Search messages; handle dead letters, gaps and imports."`
	Documents documentsCommand `cmd:"" section:"Daily work" help:"Search and export invoices, despatch advices and orders."`
	Drift     driftCommand     `cmd:"" section:"Daily work" help:"Review messages that reuse an ID with different content."`

	Partners      partnersCommand      `cmd:"" section:"Connections" help:"Add, test and manage trading partners."`
	Keys          keysCommand          `cmd:"" section:"Connections" help:"Manage private keys and their certificates."`
	Sources       sourcesCommand       `cmd:"" section:"Connections" help:"Receive from Kafka, RabbitMQ, SFTP, mailboxes and folders."`
	Subscriptions subscriptionsCommand `cmd:"" section:"Connections" help:"Deliver events by webhook, broker, folder or email."`
	Outbound      outboundCommand      `cmd:"" section:"Connections" help:"Track sent messages; control outbound delivery."`

	Access    accessCommand    `cmd:"" section:"Administration" help:"Manage users and API tokens; read the audit log."`
	Retention retentionCommand `cmd:"" section:"Administration" help:"Manage retention, purges and legal holds."`
	Archive   archiveCommand   `cmd:"" section:"Administration" help:"Verify and export the archive of originals."`
	Database  databaseCommand  `cmd:"" section:"Administration" help:"Migrate, back up and restore the database."`
	System    systemCommand    `cmd:"" introspects:"" section:"Administration" help:"Check health and settings; set up shell completion."`

	Invoices  invoicesCommand  `cmd:"" section:"Accounts payable" help:"List, show, export, release and reject invoices."`
	Suppliers suppliersCommand `cmd:"" section:"Accounts payable" help:"Manage the supplier register and the mappings for the ERP."`
	ERP       erpCommand       `cmd:"" name:"erp" section:"Accounts payable" help:"Connect ERP systems and follow the invoices sent to them."`
	Scan      scanCommand      `cmd:"" section:"Accounts payable" help:"Find duplicate invoices in folders and ledger exports."`

	// The top-level help lists these two as --help and --version.
	Help    helpCommand    `cmd:"" introspects:"" help:"Show help for a command, like --help."`
	Version versionCommand `cmd:"" help:"Print the version, like --version."`
}

type accessCommand struct {
	Users  usersCommand  `cmd:"" help:"Manage users and roles."`
	Tokens tokensCommand `cmd:"" help:"Manage API tokens."`
	Audit  auditCommand  `cmd:"" help:"Read the audit log."`
}

type databaseCommand struct {
	Migrate  migrateCommand  `cmd:"" help:"Upgrade the schema or the embedded PostgreSQL."`
	Backup   backupCommand   `cmd:"" help:"Back up the embedded PostgreSQL."`
	Restore  restoreCommand  `cmd:"" help:"Restore the embedded PostgreSQL from a backup."`
	Recovery recoveryCommand `cmd:"" help:"Find acknowledged messages that were lost in a restore."`
}

type systemCommand struct {
	Health     healthCommand     `cmd:"" help:"Check the health of the local gateway."`
	Config     configCommand     `cmd:"" help:"Show or check the settings."`
	Completion completionCommand `cmd:"" help:"Print a shell completion script."`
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
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, Summary: true, FlagsLast: true, WrapUpperBound: 100}),
		kong.PostBuild(func(k *kong.Kong) error {
			acceptHelpAll(k.Model)
			help = detachHelp(k.Model)
			groupGlobalFlags(k.Model)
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
