package cli

import (
	stdcmp "cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"
)

//go:generate go test . -run ^(TestReferenceIsUpToDate|TestInspect|TestDiff)$ -update

var update = flag.Bool("update", false, "regenerate docs/reference/cli.md and the expected output in testdata")

const (
	referencePath = "../../docs/reference/cli.md"
	// referenceMarker separates the page's introduction from its generated part.
	referenceMarker = "<!-- The rest of this page is generated: make generate -->\n"
)

// sharedFlags maps the flags that the reference describes only once to their section.
var sharedFlags = map[string]string{
	"help": "Global", "version": "Global", "config": "Global", "data-dir": "Global", "tables": "Global",
	"api": "API", "token": "API",
	"database-url": "Database", "database-connections": "Database",
	"master-key": "Master key", "former-master-keys": "Master key",
}

var (
	docPath  = regexp.MustCompile(`docs/([a-z0-9/-]+\.md)`)
	flagWord = regexp.MustCompile(`(^|[ (\n])(--[a-z0-9-]+)`)
)

func TestReferenceIsUpToDate(t *testing.T) {
	t.Parallel()
	page := read(t, referencePath)
	introduction, _, found := strings.Cut(page, referenceMarker)
	if !found {
		t.Fatalf("the page lacks the line %s", referenceMarker)
	}
	want := introduction + referenceMarker + generateReference(commandTree(t))
	if *update {
		if err := os.WriteFile(referencePath, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if diff := cmp.Diff(want, page); diff != "" {
		t.Errorf("the reference is out of date; run `make generate` (-want +got):\n%s", diff)
	}
	for _, path := range docPath.FindAllString(commandDetails, -1) {
		if _, err := os.Stat("../../" + path); err != nil {
			t.Errorf("help.md refers to a missing page: %v", err)
		}
	}
}

// referenceWriter writes the command reference.
type referenceWriter struct {
	strings.Builder
	sections []string
	shared   map[string][]string // list items by section
}

func generateReference(root *kong.Node) string {
	w := referenceWriter{shared: map[string][]string{}}
	w.contents(root)
	for _, command := range root.Leaves(true) {
		for _, f := range slices.Concat(command.AllFlags(true)...) {
			w.share(f)
		}
	}
	for _, section := range w.sections {
		fmt.Fprintf(&w, "\n## %s flags\n\n%s\n", section, strings.Join(w.shared[section], "\n"))
	}
	w.commandsBelow(root)
	w.formerCommands(root)
	return w.String()
}

func (w *referenceWriter) contents(root *kong.Node) {
	w.WriteString("\n## Commands\n\n| Group | Command | Description |\n|---|---|---|\n")
	previous := ""
	for _, command := range root.Children {
		group := stdcmp.Or(command.Tag.Get("section"), "Other")
		title := group
		if group == previous {
			title = ""
		}
		previous = group
		fmt.Fprintf(w, "| %s | %s | %s |\n", title, headingLink("`"+command.Name+"`", "edigw "+command.Name), markdown(command.Help))
	}
}

func (w *referenceWriter) share(f *kong.Flag) {
	section := sharedFlags[f.Name]
	if section == "" || slices.Contains(w.shared[section], flagItem(f)) {
		return
	}
	if w.shared[section] == nil {
		w.sections = append(w.sections, section)
	}
	w.shared[section] = append(w.shared[section], flagItem(f))
}

func (w *referenceWriter) commandsBelow(parent *kong.Node) {
	for _, command := range parent.Children {
		if command.Hidden {
			continue
		}
		level := strings.Repeat("#", 1+len(strings.Fields(command.Path())))
		fmt.Fprintf(w, "\n%s edigw %s\n\n%s\n", level, command.Path(), markdown(command.Help))
		if command.Leaf() {
			fmt.Fprintf(w, "\n```\n%s\n```\n", usageLine(command))
		}
		if command.Detail != "" {
			fmt.Fprintf(w, "\n%s\n", markdown(command.Detail))
		}
		if command.Leaf() {
			w.argumentsAndExamples(command)
		}
		w.commandsBelow(command)
	}
}

func usageLine(command *kong.Node) string {
	words := []string{"edigw", command.Path()}
	for _, arg := range command.Positional {
		words = append(words, argumentName(arg))
	}
	var alternatives []string // of which one is required
	for _, f := range command.Flags {
		if f.Required && len(f.Xor) > 0 {
			alternatives = append(alternatives, flagSyntax(f))
		} else if f.Required {
			words = append(words, flagSyntax(f))
		}
	}
	if alternatives != nil {
		words = append(words, "("+strings.Join(alternatives, " | ")+")")
	}
	return strings.Join(words, " ") + " [flags]"
}

func argumentName(arg *kong.Value) string {
	name := strings.ToUpper(arg.Name)
	if arg.IsCumulative() {
		name += "..."
	}
	if !arg.Required {
		name = "[" + name + "]"
	}
	return name
}

// argumentsAndExamples lists every argument and every flag that is not global.
func (w *referenceWriter) argumentsAndExamples(command *kong.Node) {
	var items []string
	for _, arg := range command.Positional {
		items = append(items, fmt.Sprintf("- `%s`: %s", argumentName(arg), markdown(arg.Help)))
	}
	shared := map[string][]string{} // names by section
	for _, f := range slices.Concat(command.AllFlags(true)...) {
		if section := sharedFlags[f.Name]; section != "" {
			shared[section] = append(shared[section], "`--"+f.Name+"`")
		} else {
			items = append(items, flagItem(f))
		}
	}
	for _, section := range w.sections {
		if names := shared[section]; names != nil && section != "Global" {
			items = append(items, fmt.Sprintf("- %s: See %s.", strings.Join(names, ", "), headingLink(section+" flags", section+" flags")))
		}
	}
	if items != nil {
		fmt.Fprintf(w, "\n%s\n", strings.Join(items, "\n"))
	}
	examples, heading := examplesOf(command), "Example"
	if len(examples) > 1 {
		heading = "Examples"
	}
	fmt.Fprintf(w, "\n%s:\n\n```\n%s\n```\n", heading, strings.Join(examples, "\n"))
}

func (w *referenceWriter) formerCommands(root *kong.Node) {
	w.WriteString("\n## Former commands\n\nA former name still works, and covers its subcommands: `users list` is now " +
		"`access users list`.\n\n| Former name | Current name |\n|---|---|\n")
	for _, former := range slices.Sorted(maps.Keys(formerNames)) {
		fmt.Fprintf(w, "| `%s` | `%s` |\n", former, formerNames[former])
	}
	w.WriteString("\nThese commands also still work, with their own arguments and output, which `--help` describes.\n\n" +
		"| Former command | Successor |\n|---|---|\n")
	for _, command := range root.Leaves(false) {
		if successor := command.Tag.Get("successor"); successor != "" {
			fmt.Fprintf(w, "| `%s` | %s |\n", command.Path(), headingLink("`"+successor+"`", "edigw "+successor))
		}
	}
	fmt.Fprintf(w, "| `outbound as4 send` without `--partner` | %s |\n", headingLink("`partners simulate`", "edigw partners simulate"))
}

func headingLink(text, heading string) string {
	return "[" + text + "](#" + strings.ToLower(strings.ReplaceAll(heading, " ", "-")) + ")"
}

// flagSyntax returns a flag's long name with its value.
func flagSyntax(f *kong.Flag) string {
	name := "--" + f.Name
	if f.Tag.Negatable != "" {
		name = "--[no-]" + f.Name
	}
	switch {
	case f.IsBool():
		return name
	case f.Enum != "":
		return name + " " + strings.Join(slices.DeleteFunc(f.EnumSlice(), func(v string) bool { return v == "" }), "|")
	case f.Target.CanInt() && f.Target.Type().Name() != "Duration":
		return name + " " + stdcmp.Or(f.PlaceHolder, "N")
	}
	return name + " " + stdcmp.Or(f.PlaceHolder, strings.ToUpper(f.Name[strings.LastIndex(f.Name, "-")+1:]))
}

func flagItem(f *kong.Flag) string {
	name, help := flagSyntax(f), f.Help
	if f.Short != 0 {
		name = "-" + string(f.Short) + ", " + name
	}
	if values := f.EnumSlice(); f.Enum != "" {
		last := len(values) - 1 // the description need not list the values again
		help = strings.Replace(help, ": "+strings.Join(values[:last], ", ")+" or "+values[last]+".", ".", 1)
	}
	if f.Name == "data-dir" { // the default depends on the user who runs the test
		help, _, _ = strings.Cut(help, " (default")
		help += "."
	}
	var notes []string
	for _, tag := range []string{"required", "setting", "secret"} {
		if f.Tag.Has(tag) && (tag != "required" || len(f.Xor) == 0) {
			notes = append(notes, tag)
		}
	}
	if f.Default != "" {
		notes = append(notes, "default `"+f.Default+"`")
	}
	if notes == nil {
		return fmt.Sprintf("- `%s`: %s", name, markdown(help))
	}
	return fmt.Sprintf("- `%s` (%s): %s", name, strings.Join(notes, ", "), markdown(help))
}

// markdown formats the flags in a help text as code and turns page paths into links.
func markdown(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !strings.HasPrefix(line, "    ") { // not in a code block
			lines[i] = flagWord.ReplaceAllString(line, "$1`$2`")
		}
	}
	text = strings.Join(lines, "\n")
	text = docPath.ReplaceAllString(text, "[$0](../$1)")
	return strings.NewReplacer(" <(", " &lt;(", ".*", `.\*`, " *.", ` \*.`).Replace(text)
}
