//go:build integration

package cli

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/edigw/edigw/internal/testkit"
)

var (
	// commandInGuide finds the arguments of edigw in a line of a code block, in a code span or in a pipeline.
	commandInGuide = regexp.MustCompile("(?m)(?:^ *(?:\\$ |sudo )?|`|\\$\\(|\\| )(?:bin/|\\./)?edigw ([^`|;()#\n]+)")
	commandName    = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	flagName       = regexp.MustCompile(`^--?[a-z][a-z0-9-]*`)
)

// TestCommandsOfThePreviousReleaseDoTheSame compares the behaviour of these commands, and
// TestOpenAPIDocumentCoversThePreviousRelease covers the requests.
func TestCommandsInThePreviousReleasesGuidesStillExist(t *testing.T) {
	t.Parallel()
	text, err := exec.CommandContext(t.Context(), "git", "grep", "-h", "", testkit.PreviousRelease, "--",
		":/README.md", ":/docs/*.md", ":/examples/*.md", ":/deploy/*.md", ":/!docs/changelog.md").Output()
	if err != nil {
		t.Fatalf("the previous release is not in this clone; run: git fetch --unshallow (%v)", err)
	}
	root, checked := commandTree(t), 0
	for i, part := range strings.Split(strings.ReplaceAll(string(text), "\\\n", ""), "```") {
		isCodeBlock := i%2 == 1
		for _, m := range commandInGuide.FindAllStringSubmatch(part, -1) {
			isProse := !isCodeBlock && m[0][0] != '`'
			if isProse || m[1] == "--pdf-worker" { // the worker starts before the parser
				continue
			}
			checked++
			if err := checkNames(root, argumentsOf("edigw "+m[1])); err != nil {
				t.Errorf("edigw %s: %v", m[1], err)
			}
		}
	}
	if t.Logf("%d commands", checked); checked < 500 {
		t.Error("too few were found: the format of the guides has changed")
	}
}

// checkNames returns an error if args name an unknown command or flag. Unlike the parser, it accepts placeholders and
// incomplete commands.
func checkNames(node *kong.Node, args []string) error {
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		arg := args[i]
		if name := flagName.FindString(arg); name != "" {
			f := guideFlag(node, name)
			if f == nil {
				return fmt.Errorf("unknown flag %s", name)
			}
			if name == arg && !f.IsBool() {
				i++
			}
		} else if !node.Leaf() && commandName.MatchString(arg) {
			child, err := findCommand(node, []string{arg})
			if takesArguments := node.DefaultCmd != nil && len(node.DefaultCmd.Positional) > 0; err != nil && takesArguments {
				child = node.DefaultCmd
			} else if err != nil {
				return err
			}
			node = child
		}
	}
	return nil
}

// guideFlag returns the flag of a command or of its default subcommand, in any spelling, or nil.
func guideFlag(node *kong.Node, name string) *kong.Flag {
	if node.DefaultCmd != nil {
		node = node.DefaultCmd
	}
	for _, f := range slices.Concat(node.AllFlags(false)...) {
		isNegation := f.Tag.Negatable != "" && name == "--no-"+f.Name
		if name == "--"+f.Name || name == "-"+string(f.Short) || isNegation || slices.Contains(f.Aliases, name[2:]) {
			return f
		}
	}
	return nil
}
