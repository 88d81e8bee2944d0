package cli

import (
	_ "embed"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/partners"
)

// commandDetails holds the long description of each command under the heading "## COMMAND". It appears in the
// command's help and in docs/reference/cli.md.
//
//go:embed help.md
var commandDetails string

// attachDetails adds the long descriptions to the model. A partial model lacks some of the described commands.
func attachDetails(model *kong.Application, partial bool) error {
	for _, section := range strings.Split("\n"+commandDetails, "\n## ")[1:] {
		path, text, _ := strings.Cut(section, "\n")
		names := strings.Fields(path)
		if partial && !slices.ContainsFunc(model.Children, func(command *kong.Node) bool { return command.Name == names[0] }) {
			continue
		}
		node, err := findCommand(model.Node, names)
		if err != nil {
			return err
		}
		node.Detail = strings.TrimSpace(text)
	}
	return nil
}

// findCommand follows a path of command names from node.
func findCommand(node *kong.Node, path []string) (*kong.Node, error) {
	for _, name := range path {
		if i := slices.IndexFunc(node.Children, func(child *kong.Node) bool { return child.Name == name }); i >= 0 {
			node = node.Children[i]
			continue
		}
		var names []string
		for _, child := range node.Children {
			if !child.Hidden {
				names = append(names, child.Name)
			}
		}
		unknown := strings.TrimSpace(node.Path() + " " + name)
		if near := nearestCommand(node, name, names); near != "" {
			return nil, usage.Errorf("unknown command %q; did you mean %q?", unknown, near)
		}
		return nil, usage.Errorf("unknown command %q; see %s --help", unknown, node.FullPath())
	}
	return node, nil
}

// nearestCommand returns the current path of the command that name is a misspelling of, or "". It considers the
// subcommands of node, and then former names.
func nearestCommand(node *kong.Node, name string, subcommands []string) string {
	if near := partners.Nearest(name, subcommands); near != "" {
		return strings.TrimSpace(node.Path() + " " + near)
	}
	return formerNames[partners.Nearest(strings.TrimSpace(node.Path()+" "+name), slices.Sorted(maps.Keys(formerNames)))]
}

// groupGlobalFlags gives the global flags their own heading, which kong prints after a command's own flags.
func groupGlobalFlags(model *kong.Application) {
	global := &kong.Group{Key: "global", Title: "Global flags:"}
	for _, f := range model.Flags {
		f.Group = global
	}
}

type helpCommand struct {
	Command []string `arg:"" optional:"" help:"Command to describe, such as \"partners apply\"."`
}

// Run prints the same text as the command's --help flag.
func (c *helpCommand) Run(a *app) error {
	if _, err := findCommand(a.parsed.Model.Node, withCurrentNames(c.Command)); err != nil {
		return err
	}
	return a.run(append(slices.Clone(c.Command), "--help"))
}

// printHelp is a kong.HelpPrinter that replaces the top-level help with a grouped overview.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if ctx.Selected() != nil && slices.ContainsFunc(ctx.Args, func(arg string) bool { return arg == topLevel(ctx.Selected()).Name }) {
		selected := ctx.Selected()
		selected.Detail = detailWithExamples(selected)
		if successor := selected.Tag.Get("successor"); successor != "" {
			selected.Detail = fmt.Sprintf("This command remains for existing scripts. Use \"edigw %s\" instead.", successor)
		}
		return kong.DefaultHelpPrinter(options, ctx)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "Usage: edigw [COMMAND] [flags]\n\n%s\n", ctx.Model.Help)
	group := ""
	for _, command := range ctx.Model.Children {
		if !command.Tag.Has("section") {
			continue
		}
		if command.Tag.Get("section") != group {
			group = command.Tag.Get("section")
			fmt.Fprintf(&b, "\n%s:\n", group)
		}
		fmt.Fprintf(&b, "  %-15s%s\n", command.Name, command.Help)
	}
	b.WriteString(`
Global flags: --config FILE, --data-dir DIR, --tables PATH, --version, --help.
Flags override environment variables, which override the configuration file.
Exit codes: 0 success, 1 failure, 2 usage error, 3 findings, 5 partial success.
Run "edigw COMMAND --help" for a command's subcommands, flags and examples.
To connect your first partner, start with "edigw partners --help".
`)
	_, err := io.WriteString(ctx.Stdout, b.String())
	return err
}

// topLevel returns the first command on the path to node.
func topLevel(node *kong.Node) *kong.Node {
	for node.Parent.Parent != nil {
		node = node.Parent
	}
	return node
}
