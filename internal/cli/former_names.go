package cli

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// formerNames maps the command paths and flags of earlier releases to their current names. A command's entry also
// covers its subcommands, unless they have entries of their own. Scripts depend on these names: never remove one.
var formerNames = map[string]string{
	"acknowledgements":    "outbound acknowledgements",
	"as2":                 "outbound as2",
	"as4":                 "outbound as4",
	"audit":               "access audit",
	"backup":              "database backup",
	"completion":          "system completion",
	"config":              "system config",
	"config print":        "system config show",
	"deadletters":         "messages deadletters",
	"drift dismiss":       "queue dismiss",
	"drift queue":         "queue list",
	"effects":             "outbound tasks",
	"events":              "outbound events",
	"evidence":            "messages evidence",
	"gaps":                "messages gaps",
	"health":              "system health",
	"import":              "messages imports",
	"import keys":         "messages imports run",
	"migrate":             "database migrate",
	"outbound erp":        "erp",
	"outgoing":            "outbound",
	"outgoing confirm":    "outbound resume",
	"outgoing hold":       "outbound pause",
	"partners habits":     "partners baseline",
	"partners mappings":   "suppliers mappings",
	"partners suppliers":  "suppliers",
	"recover":             "database recovery",
	"recover report":      "database recovery show",
	"restore":             "database restore",
	"retention hold":      "retention holds add",
	"retention release":   "retention holds release",
	"subscriptions aside": "subscriptions parked",
	"tokens":              "access tokens",
	"users":               "access users",
	"watch":               "sources watch",

	"--target": "--destination",
}

// withCurrentNames returns args with a former command path replaced by the current one. A command can have moved twice,
// as "outgoing erp" has.
func withCurrentNames(args []string) []string {
	positions := commandWords(args)
	for n := len(positions); n > 0; n-- {
		var path []string
		for _, i := range positions[:n] {
			path = append(path, args[i])
		}
		current, ok := formerNames[strings.Join(path, " ")]
		if !ok || len(strings.Fields(strings.Join(path, " "))) != n { // one quoted argument is not two commands
			continue
		}
		args = slices.Clone(args)
		for _, i := range slices.Backward(positions[:n]) {
			args = slices.Delete(args, i, i+1)
		}
		return withCurrentNames(slices.Insert(args, positions[0], strings.Fields(current)...))
	}
	return args
}

// commandWords returns the positions of the arguments that can be part of the command path. Only global flags can
// precede a command, so any other flag ends the path.
func commandWords(args []string) (positions []int) {
	for i := 0; i < len(args); i++ {
		switch name, _, hasValue := strings.Cut(args[i], "="); name {
		case "--config", "--data-dir", "--tables":
			if !hasValue {
				i++
			}
		case "--help", helpAll, "-h", "--version", "--":
		default:
			if strings.HasPrefix(name, "-") {
				return positions
			}
			positions = append(positions, i)
		}
	}
	return positions
}

// formerGroup is the group of the flags that a command accepts only for compatibility. Unlike the tag "hidden", a group
// can be set for an embedded struct that another command shows.
const formerGroup = "former"

// acceptFormerFlags adds the former names of flags to the model as aliases, which help does not show, and hides the
// flags of formerGroup.
func acceptFormerFlags(node *kong.Node) {
	for _, f := range node.Flags {
		if f.Tag.Group == formerGroup {
			f.Hidden = true
		}
	}
	for former, current := range formerNames {
		if name, isFlag := strings.CutPrefix(current, "--"); isFlag {
			for _, f := range node.Flags {
				if f.Name == name {
					f.Aliases = append(f.Aliases, strings.TrimPrefix(former, "--"))
				}
			}
		}
	}
	for _, child := range node.Children {
		acceptFormerFlags(child)
	}
}
