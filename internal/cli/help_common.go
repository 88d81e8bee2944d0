package cli

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

const (
	// helpAll is the spelling of --help that also lists the less common commands and flags.
	helpAll = "--help-all"
	// payablesSection is the section of commands that the short help reduces to one line.
	payablesSection = "Accounts payable"

	commonServerFlags = "--listen --tls-cert --tls-key --ops-listen --database-url --master-key"
	commonServeFlags  = commonServerFlags + " --public-url --allow-targets --export-dir --log-format"
	commonFilters     = "--partner --number --class --live --received-from --received-to --api --token"
)

// commonNames maps a command's path to the subcommands and flags that --help lists. A command without an entry lists
// all of its own.
var commonNames = map[string]string{
	"": "serve demo doctor inspect validate send queue messages documents drift partners keys sources subscriptions " +
		"outbound access retention database --help --config --data-dir",

	"access users":      "add list role link disable",
	"documents":         "list show export",
	"keys":              "create import rotate show list",
	"messages":          "list show raw failures re-evaluate deadletters",
	"outbound":          "show pause resume messages",
	"outbound messages": "list show release cancel resend",
	"partners":          "add template apply set certificates sheet checklist ping send-test go-live list show token",
	"retention":         "status preview show inventory holds",
	"sources":           "template test apply list show rejected watch",
	"subscriptions":     "template test apply list show parked resend",

	"serve":               commonServeFlags,
	"demo":                "--once --history --verbose --listen --ops-listen",
	"doctor":              commonServerFlags + " --output",
	"system config show":  commonServeFlags + " --output",
	"system config check": commonServeFlags + " --output",
	"documents list":      commonFilters + " --search --order-reference --limit --all --output",
	"documents export":    commonFilters + " --format --rows --output-file",
	"messages list":       "--search --partner --document --verdict --outcome --after --before --limit --all --output --api --token",
	"partners simulate":   "--url --from --to --key --encrypt-to --signer --service --action --ping --message-id --output",
}

// isCommon reports whether --help lists a subcommand or flag of node.
func isCommon(node *kong.Node, name string) bool {
	names, abridged := commonNames[node.Path()]
	return !abridged || slices.Contains(strings.Fields(names), name)
}

// hideUncommonFlags hides the less common flags of a command, including those that it inherits.
func hideUncommonFlags(command *kong.Node) {
	for node := command; node != nil; node = node.Parent {
		for _, f := range node.Flags {
			f.Hidden = f.Hidden || !isCommon(node, "--"+f.Name)
		}
	}
}

// hideUncommonCommands hides the less common commands below node.
func hideUncommonCommands(node *kong.Node) {
	for _, child := range node.Children {
		child.Hidden = !isCommon(node, child.Name)
		hideUncommonCommands(child)
	}
}
