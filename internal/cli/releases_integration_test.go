//go:build integration

package cli

import (
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/release"
)

var (
	helpFlag        = regexp.MustCompile(`(?m)^ {2}(?:(-[a-z]), | {4})(--(\[no-\])?([a-z0-9-]+))(=)?`)
	helpCommandLine = regexp.MustCompile(`(?m)^ {2}([a-z0-9]+(?: [a-z][a-z0-9-]*)+)`)
	helpVariable    = regexp.MustCompile(`\$EDIGW_[A-Z0-9_]+`)
)

// The test reads the commands, arguments and flags of each release from the help of its binary. For the previous
// release, TestCommandsOfThePreviousReleaseDoTheSame does so.
func TestCommandsAndFlagsOfEveryReleaseStillParse(t *testing.T) {
	t.Parallel()
	for _, commit := range testkit.Releases {
		if commit == testkit.PreviousRelease {
			continue
		}
		t.Run(commit[:7], func(t *testing.T) {
			t.Parallel()
			session := release.Open(t, commit)
			run := func(args ...string) string {
				return release.Step(session, strings.Join(args, " "), func() string {
					out, err := exec.CommandContext(t.Context(), session.Binary(), args...).Output()
					if err != nil {
						t.Fatalf("%v: %v", args, err)
					}
					return string(out)
				})
			}
			commands, flags := 0, 0
			for _, name := range releasedTopLevel(run) {
				eachReleasedCommand(run, name, func(path []string, help string) {
					commands++
					flags += checkReleasedCommand(t, path, help)
				})
			}
			if t.Logf("%d commands, %d flags", commands, flags); commands < 90 || flags < 5*commands {
				t.Error("too few were found: the format of the help has changed")
			}
			session.End()
		})
	}
}

// releasedTopLevel returns the top-level commands of the release that run runs.
func releasedTopLevel(run func(args ...string) string) []string {
	return strings.Fields(run("completion", "words", "--", ""))
}

// eachReleasedCommand calls visit with the path and the help of a top-level command, or of every command below it.
func eachReleasedCommand(run func(args ...string) string, name string, visit func(path []string, help string)) {
	flag, help := "--help", run(name, "--help")
	if strings.Contains(help, helpAll) {
		flag, help = helpAll, run(name, helpAll)
	}
	_, list, isGroup := strings.Cut(help, "\nCommands:\n")
	if !isGroup {
		visit([]string{name}, help)
	}
	for _, m := range helpCommandLine.FindAllStringSubmatch(list, -1) {
		path := strings.Fields(m[1])
		visit(path, run(append(path, flag)...))
	}
}

// checkReleasedCommand parses a released command twice: with only what its usage line requires, and with all its
// arguments and flags. It returns the number of flags.
func checkReleasedCommand(t *testing.T, path []string, help string) int {
	t.Helper()
	a := &app{env: lookup(nil), stdout: io.Discard, stderr: io.Discard, grammar: &grammar{}}
	path = withCurrentNames(path)
	parser, err := a.parser(&settings{env: a.env}, path[0])
	if err != nil {
		t.Fatal(err)
	}
	command, err := findCommand(parser.Model.Node, path)
	if err != nil {
		t.Error(err)
		return 0
	}
	if command.DefaultCmd != nil {
		command = command.DefaultCmd
	}
	withValue := func(name string) string {
		if f := releasedFlag(command, name); f != nil {
			return sampleValue(f.Value)
		}
		return "x"
	}

	var required, arguments, flags []string
	usage, _, _ := strings.Cut(help, "\n")
	for _, word := range strings.Fields(usage) {
		if name, _, isFlag := strings.Cut(word, "="); isFlag {
			required = append(required, name+"="+withValue(name[2:]))
		} else if strings.Contains(word, "<") {
			value := "surplus"
			if len(arguments) < len(command.Positional) {
				value = sampleValue(command.Positional[len(arguments)])
			}
			if arguments = append(arguments, value); word[0] == '<' {
				required = append(required, value)
			}
		}
	}
	if _, err := parser.Parse(slices.Concat(path, required)); err != nil {
		t.Errorf("%v %v: %v", path, required, err)
	}

	// A continued line of an example can begin with a flag.
	found := helpFlag.FindAllStringSubmatch(strings.ReplaceAll(help, "\\\n", ""), -1)
	for _, m := range found {
		short, negatable, name, takesValue := m[1], m[3] != "", m[4], m[5] != ""
		spellings := []string{"--" + name}
		if short != "" {
			spellings = append(spellings, short)
		}
		if negatable {
			spellings = append(spellings, "--no-"+name)
		}
		for _, spelling := range spellings {
			if flags = append(flags, spelling); takesValue {
				flags = append(flags, withValue(name))
			}
		}
	}
	// Trace, unlike Parse, does not act on --help and accepts flags that exclude each other.
	traced, err := kong.Trace(parser, slices.Concat(path, flags, arguments))
	if err != nil || traced.Error != nil {
		t.Errorf("%v %v %v: %v, %v", path, flags, arguments, err, traced.Error)
	}

	current := "" // includes the hidden flags
	for _, f := range slices.Concat(command.AllFlags(false)...) {
		current += helpOf(f.Value) + "\n"
	}
	for _, variable := range helpVariable.FindAllString(help, -1) {
		if !slices.Contains(helpVariable.FindAllString(current, -1), variable) {
			t.Errorf("%v no longer reads %s", path, variable)
		}
	}
	return len(found)
}

// releasedFlag returns the flag that has or had a name, or nil.
func releasedFlag(command *kong.Node, name string) *kong.Flag {
	for _, f := range slices.Concat(command.AllFlags(false)...) {
		if f.Name == name || slices.Contains(f.Aliases, name) {
			return f
		}
	}
	return nil
}
