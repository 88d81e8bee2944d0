package cli

import (
	_ "embed"
	"fmt"
	"io"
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
			names = append(names, child.Name)
		}
		unknown := strings.TrimSpace(node.Path() + " " + name)
		if near := partners.Nearest(name, names); near != "" {
			return nil, usage.Errorf("unknown command %q; did you mean %q?", unknown, strings.TrimSpace(node.Path()+" "+near))
		}
		return nil, usage.Errorf("unknown command %q; see %s --help", unknown, node.FullPath())
	}
	return node, nil
}

// groupGlobalFlags gives the global flags their own heading, which kong prints after a command's own flags.
func groupGlobalFlags(model *kong.Application) {
	global := &kong.Group{Key: "global", Title: "Global flags:"}
	for _, f := range model.Flags {
		f.Group = global
	}
}

// acceptHelpAll adds --help-all. It is an alias because kong selects a default subcommand after any flag but its own.
func acceptHelpAll(model *kong.Application) {
	model.HelpFlag.Aliases = []string{strings.TrimPrefix(helpAll, "--")}
	model.HelpFlag.Help = "Show the common commands and flags. " + helpAll + " shows all."
}

type helpCommand struct {
	Command []string `arg:"" optional:"" help:"Command to describe, such as \"partners apply\"."`
}

// Run prints the same text as the command's --help flag.
func (c *helpCommand) Run(a *app) error {
	if _, err := findCommand(a.parsed.Model.Node, c.Command); err != nil {
		return err
	}
	return a.run(append(slices.Clone(c.Command), "--help"))
}

// printHelp is a kong.HelpPrinter. It omits the less common commands and flags unless the flag was --help-all.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	selected, all := ctx.Selected(), slices.Contains(ctx.Args, helpAll)
	if selected == nil || !slices.Contains(ctx.Args, topLevel(selected).Name) {
		return printOverview(ctx, all)
	}
	selected.Detail = detailWithExamples(selected)
	if all {
		return kong.DefaultHelpPrinter(options, ctx)
	}
	commands, flags := len(selected.Leaves(true)), len(slices.Concat(selected.AllFlags(true)...))
	hideUncommonCommands(selected)
	hideUncommonFlags(selected)
	if err := kong.DefaultHelpPrinter(options, ctx); err != nil {
		return err
	}
	var err error
	if commands > len(selected.Leaves(true)) {
		_, err = fmt.Fprintf(ctx.Stdout, "\nRun \"%s %s\" for all %d commands.\n", selected.FullPath(), helpAll, commands)
	} else if commonNames[selected.Path()] != "" {
		_, err = fmt.Fprintf(ctx.Stdout, "\nRun \"%s %s\" for all %d flags.\n", selected.FullPath(), helpAll, flags)
	}
	return err
}

// printOverview prints the top-level commands by section.
func printOverview(ctx *kong.Context, all bool) error {
	var b strings.Builder
	fmt.Fprintf(&b, "Usage: edigw [COMMAND] [flags]\n\n%s\n", ctx.Model.Help)
	var heading string
	var payables, others []string
	for _, command := range ctx.Model.Children {
		switch section := command.Tag.Get("section"); {
		case section == "": // listed as a global flag
		case all || isCommon(ctx.Model.Node, command.Name):
			if section != heading {
				heading = section
				fmt.Fprintf(&b, "\n%s:\n", heading)
			}
			fmt.Fprintf(&b, "  %-15s%s\n", command.Name, command.Help)
		case section == payablesSection:
			payables = append(payables, command.Name)
		default:
			others = append(others, command.Name)
		}
	}
	if all {
		b.WriteString(`
Global flags: --config FILE, --data-dir DIR, --tables PATH, --version, --help.
Flags override environment variables, which override the configuration file.
Exit codes: 0 success, 1 failure, 2 usage error, 3 findings, 5 partial success.
`)
	} else {
		fmt.Fprintf(&b, "\nMore commands: %s\n", strings.Join(others, ", "))
		fmt.Fprintf(&b, "%s: %s\n", payablesSection, strings.Join(payables, ", "))
	}
	b.WriteString(`
Run "edigw COMMAND --help" for its common subcommands, flags and examples.
Use --help-all instead of --help to see all commands and flags.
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
