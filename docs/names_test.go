package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// sourceMatches returns the first group of each match of pattern in the non-test files that match glob.
func sourceMatches(t *testing.T, glob, pattern string) (names []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, glob))
	if err != nil {
		t.Fatal(err)
	}
	re := regexp.MustCompile(pattern)
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range re.FindAllStringSubmatch(string(b), -1) {
			names = append(names, m[1])
		}
	}
	if len(names) == 0 {
		t.Fatalf("nothing in %s matches %s: update this test", glob, pattern)
	}
	return names
}

func TestListsAreComplete(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, glob, pattern, page string }{
		{"HTTP reasons", "internal/transport/httpin/*.go", `reason: +"([a-z-]+)"`, "docs/reference/metrics.md"},
		{"AS2 reasons", "as2/*.go", `reason: +"([a-z0-9-]+)"`, "docs/reference/metrics.md"},
		{"AS2 errors", "as2/fault.go", `(?m)^\t[a-zA-Z]+ += "([a-z-]+)"$`, "docs/reference/metrics.md"},
		{"log fields", "gateway/logline.go", `add\(slog\.\w+\("(\w+)"`, "docs/reference/logs.md"},
		{"peers", "bench/peers/peers.go", `(?m)^\t\{"([a-z0-9-]+)", "\d`, "docs/architecture/interoperability.md"},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := readPage(t, c.page).text
			for _, name := range sourceMatches(t, c.glob, c.pattern) {
				if !strings.Contains(text, "`"+name+"`") {
					t.Errorf("%s does not list %s", c.page, name)
				}
			}
		})
	}
}

var (
	makeTarget     = regexp.MustCompile("(?m)(?:^|`)make ([a-z]+(?:-[a-z0-9]+)*)\\b")
	commandMention = regexp.MustCompile("(?m)(?:^|`|\\$\\(|[|&] |=\\S+ |bin/|\\./)edigw((?: [a-z][a-z0-9-]*)+)")
	commandHeading = regexp.MustCompile("(?m)^#+ edigw (.+)$")
)

// commandTree maps each command path in the CLI reference, such as "access users", to whether it has subcommands.
type commandTree map[string]bool

func readCommandTree(t *testing.T) commandTree {
	t.Helper()
	tree := commandTree{}
	reference := readPage(t, "docs/reference/cli.md").text + readPage(t, "docs/erp/reference/cli.md").text
	for _, m := range commandHeading.FindAllStringSubmatch(reference, -1) {
		words := strings.Fields(m[1])
		for i := range words {
			path := strings.Join(words[:i+1], " ")
			tree[path] = tree[path] || i < len(words)-1
		}
	}
	return tree
}

// has reports whether words name a command or a group. The words after a command are its arguments.
func (tree commandTree) has(words []string) bool {
	for i := range words {
		if isGroup, ok := tree[strings.Join(words[:i+1], " ")]; !ok || !isGroup {
			return ok
		}
	}
	return true
}

// TestMentionedCommandsExist covers the commands and make targets that TestCommands does not run.
func TestMentionedCommandsExist(t *testing.T) {
	t.Parallel()
	makefile, commands := readFile(t, "Makefile"), readCommandTree(t)
	for _, p := range pages(t) {
		code := strings.Join(inlineCode.FindAllString(p.text, -1), "\n")
		for _, b := range p.blocks {
			if b.lang == "sh" || b.lang == "" {
				code += "\n" + b.text
			}
		}
		for _, m := range commandMention.FindAllStringSubmatch(code, -1) {
			if !commands.has(strings.Fields(m[1])) {
				t.Errorf("%s: unknown command edigw%s", p.path, m[1])
			}
		}
		for _, m := range makeTarget.FindAllStringSubmatch(code, -1) {
			if !strings.Contains(makefile, "\n"+m[1]+":") {
				t.Errorf("%s: unknown make target %s", p.path, m[1])
			}
		}
	}
}
