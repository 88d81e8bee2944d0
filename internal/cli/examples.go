package cli

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// examplesText holds at least one example of every command. Each starts a line with "edigw" and the command's full path,
// and continues on indented lines.
//
//go:embed examples.txt
var examplesText string

// examplesOf returns the examples of a command. For a group of commands, it returns the first example of each of its
// first three common subcommands.
func examplesOf(node *kong.Node) (examples []string) {
	for _, child := range node.Children {
		if len(examples) == 3 || !isCommon(node, child.Name) {
			continue
		}
		if below := examplesOf(child); len(below) > 0 {
			examples = append(examples, below[0])
		}
	}
	if len(node.Children) > 0 {
		return examples
	}
	path := strings.Fields(node.Path())
	for _, example := range strings.Split("\n"+examplesText, "\nedigw ")[1:] {
		if words := strings.Fields(example); len(words) >= len(path) && slices.Equal(words[:len(path)], path) {
			examples = append(examples, "edigw "+strings.TrimSpace(example))
		}
	}
	return examples
}

// detailWithExamples returns a command's long description, followed by its examples as an indented block.
func detailWithExamples(node *kong.Node) string {
	examples := examplesOf(node)
	if len(examples) == 0 {
		return node.Detail
	}
	heading := "Example:"
	if len(examples) > 1 {
		heading = "Examples:"
	}
	block := strings.ReplaceAll("\n"+strings.Join(examples, "\n"), "\n", "\n    ")
	return strings.TrimSpace(node.Detail + "\n\n" + heading + "\n" + block)
}
