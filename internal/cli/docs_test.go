package cli

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/edigw/edigw/internal/testkit/manual"
)

//go:generate go test . -run ^(TestReferenceIsUpToDate|TestInspect|TestDiff)$ -update

var update = flag.Bool("update", false, "regenerate the command references and the expected output in testdata")

// sharedFlags lists the sets of flags that the reference describes once. Each is a range of one command's flags. Another
// command refers to a set only if it has all of those flags, with the same descriptions and defaults.
var sharedFlags = []struct{ title, command, first, last string }{
	{"Global", "", "help", "version"},
	{"Output", "drift list", "output", "output"},
	{"Paging", "drift list", "limit", "all"},
	{"API", "drift list", "api", "token"},
	{"Listener", "serve", "listen", "pprof"},
	{"Database", "serve", "database-url", "database-connections"},
	{"Master key", "serve", "master-key", "former-master-keys"},
	{"Proxy", "serve", "outbound-proxy", "outbound-proxy-bypass"},
	{"Document filter", "documents export", "partner", "finding"},
	{"Outbound filter", "outbound messages list", "search", "reference"},
}

var (
	docPath  = regexp.MustCompile(`docs/([a-z0-9/-]+\.md)`)
	flagWord = regexp.MustCompile(`(^|[ (\n])(--[a-z0-9-]+)`)
)

func TestReferenceIsUpToDate(t *testing.T) {
	t.Parallel()
	root := commandTree(t)
	gateway := referenceWriter{t: t, root: root}
	manual.Generate(t, "../../docs/reference/cli.md", *update, map[string]string{"commands": gateway.page()})
	payables := referenceWriter{t: t, root: root, payables: true}
	manual.Generate(t, "../../docs/erp/reference/cli.md", *update,
		map[string]string{"commands": strings.ReplaceAll(payables.page(), "](../", "](../../")})
	for _, path := range docPath.FindAllString(commandDetails, -1) {
		if _, err := os.Stat("../../" + path); err != nil {
			t.Errorf("help.md refers to a missing page: %v", err)
		}
	}
}

// referenceWriter writes the command reference of one manual. Its links are relative to docs/reference.
type referenceWriter struct {
	strings.Builder
	t        *testing.T
	root     *kong.Node
	payables bool
	shared   []flagSet
}

// flagSet is a link that replaces some items in a command's list of flags.
type flagSet struct {
	link  string
	items []string
}

func (w *referenceWriter) page() string {
	w.contents(w.root)
	w.shared = []flagSet{{headingLink("`serve`", "edigw serve"), flagItems(w.command("serve").Flags)}}
	for _, s := range sharedFlags {
		flags := w.command(s.command).Flags
		first := slices.IndexFunc(flags, func(f *kong.Flag) bool { return f.Name == s.first })
		last := slices.IndexFunc(flags, func(f *kong.Flag) bool { return f.Name == s.last })
		if first < 0 || last < first {
			w.t.Fatalf("%q has no flags from --%s to --%s", s.command, s.first, s.last)
		}
		set := flagSet{headingLink(s.title, s.title+" flags"), flagItems(flags[first : last+1])}
		if w.payables {
			set.link = strings.Replace(set.link, "(#", "(../reference/cli.md#", 1)
		} else {
			fmt.Fprintf(w, "\n## %s flags\n\n%s\n", s.title, strings.Join(set.items, "\n"))
		}
		w.shared = append(w.shared, set)
	}
	w.commandsBelow(w.root, "##")
	return w.String()
}

func (w *referenceWriter) command(path string) *kong.Node {
	command, err := findCommand(w.root, strings.Fields(path))
	if err != nil {
		w.t.Fatal(err)
	}
	return command
}

// covers reports whether a command belongs in this manual.
func (w *referenceWriter) covers(path string) bool {
	isPayables := path == "documents report" || topLevel(w.command(path)).Tag.Get("section") == payablesSection
	return isPayables == w.payables
}

func (w *referenceWriter) contents(root *kong.Node) {
	w.WriteString("\n## Commands\n\n| Group | Command | Description |\n|---|---|---|\n")
	previous := ""
	for _, command := range root.Children {
		if !w.covers(command.Path()) {
			continue
		}
		group := cmp.Or(command.Tag.Get("section"), "Other")
		title := group
		if group == previous {
			title = ""
		}
		previous = group
		fmt.Fprintf(w, "| %s | %s | %s |\n", title, headingLink("`"+command.Name+"`", "edigw "+command.Name), markdown(command.Help))
	}
}

func flagItems(flags []*kong.Flag) (items []string) {
	for _, f := range flags {
		if !f.Hidden {
			items = append(items, flagItem(f))
		}
	}
	return items
}

func (w *referenceWriter) commandsBelow(parent *kong.Node, level string) {
	for _, command := range parent.Children {
		if !w.covers(command.Path()) {
			w.commandsBelow(command, level)
			continue
		}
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
		w.commandsBelow(command, level+"#")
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
	items = append(items, flagItems(slices.Concat(command.AllFlags(true)[1:]...))...)
	sets := w.shared
	if command.Path() == "serve" {
		sets = sets[1:] // it cannot refer to itself
	}
	var links []string
	for _, set := range sets {
		rest := slices.DeleteFunc(slices.Clone(items), func(item string) bool { return slices.Contains(set.items, item) })
		if len(items)-len(rest) == len(set.items) {
			items = rest
			links = append(links, set.link)
		}
	}
	if links != nil {
		items = append(items, "- Shared flags: "+strings.Join(links, ", "))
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
		return name + " " + cmp.Or(f.PlaceHolder, "N")
	}
	return name + " " + cmp.Or(f.PlaceHolder, strings.ToUpper(f.Name[strings.LastIndex(f.Name, "-")+1:]))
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
