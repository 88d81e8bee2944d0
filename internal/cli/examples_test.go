//go:build integration

package cli

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

var shellToken = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\\'|[^\s"'\\])+`)

// argumentsOf splits a command line as a shell would. It omits the program's name and any redirection.
func argumentsOf(line string) (args []string) {
	quoted := regexp.MustCompile(`"([^"]*)"|'([^']*)'|\\(')`)
	for _, word := range shellToken.FindAllString(line, -1)[1:] {
		if word == ">" {
			break
		}
		args = append(args, quoted.ReplaceAllString(word, "$1$2$3"))
	}
	return args
}

// parseCommand parses a command line without running it, and returns the selected command.
func parseCommand(line string) (*kong.Node, error) { return parseArguments(argumentsOf(line)) }

func parseArguments(args []string) (*kong.Node, error) {
	a := &app{env: lookup(nil), stdout: io.Discard, stderr: io.Discard, grammar: &grammar{}}
	parser, err := a.parser(&settings{env: a.env}, args[0])
	if err != nil {
		return nil, err
	}
	parsed, err := parser.Parse(args)
	if err != nil {
		return nil, err
	}
	return parsed.Selected(), nil
}

func TestEveryCommandHasAnExampleThatParses(t *testing.T) {
	t.Parallel()
	used := 0
	for _, command := range leaves(t) {
		examples := examplesOf(command)
		if used += len(examples); len(examples) == 0 {
			t.Errorf("%s has no example; add one to examples.txt", command.Path())
		}
		for _, example := range examples {
			if selected, err := parseCommand(example); err != nil || selected.Path() != command.Path() {
				t.Errorf("%s: %v", example, err)
			}
		}
	}
	if total := strings.Count("\n"+examplesText, "\nedigw "); used != total {
		t.Errorf("%d of the %d examples belong to a command", used, total)
	}
}

func TestHelpShowsTheExamples(t *testing.T) {
	t.Parallel()
	commands := leaves(t)
	for _, command := range commands {
		if command.Parent.Parent != nil && !slices.Contains(commands, command.Parent) {
			commands = append(commands, command.Parent)
		}
	}
	for _, command := range commands {
		r := edigw(t, "", nil, append(strings.Fields(command.Path()), "--help")...)
		for _, example := range examplesOf(command) {
			for line := range strings.SplitSeq(example, "\n") {
				if !strings.Contains(r.out, line+"\n") {
					t.Errorf("the help of %s lacks the line %q:\n%s", command.Path(), line, r.out)
				}
			}
		}
	}
}
