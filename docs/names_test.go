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
		{"tables", "migrations/*.sql", `(?m)^create table (\w+) \(`, "docs/architecture/overview.md"},
		{"HTTP reasons", "httpin/*.go", `reason: +"([a-z-]+)"`, "docs/reference/metrics.md"},
		{"AS2 reasons", "as2/*.go", `reason: +"([a-z0-9-]+)"`, "docs/reference/metrics.md"},
		{"AS2 errors", "as2/fault.go", `(?m)^\t[a-zA-Z]+ += "([a-z-]+)"$`, "docs/reference/metrics.md"},
		{"log fields", "gateway/logline.go", `add\(slog\.\w+\("(\w+)"`, "docs/operations/monitoring.md"},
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
	commandMention = regexp.MustCompile("(?m)(?:^|`)(?:bin/|\\./)?edigw ([a-z0-9]+)(?: ([a-z]+(?:-[a-z]+)*))?")
	commandHeading = regexp.MustCompile("(?m)^#+ `?edigw ([a-z0-9]+)(?: ([a-z]+(?:-[a-z]+)*))?")
)

// TestMentionedCommandsExist covers the commands and make targets that TestCommands does not run.
func TestMentionedCommandsExist(t *testing.T) {
	t.Parallel()
	makefile := readFile(t, "Makefile")
	commands, isGroup := map[string]bool{}, map[string]bool{"help": false}
	for _, m := range commandHeading.FindAllStringSubmatch(readPage(t, "docs/reference/cli.md").text, -1) {
		commands[m[1]+" "+m[2]] = true
		isGroup[m[1]] = isGroup[m[1]] || m[2] != ""
	}
	for _, p := range pages(t) {
		if p.path == "docs/reference/digests.md" {
			continue // its hash prefixes look like commands
		}
		code := strings.Join(inlineCode.FindAllString(p.text, -1), "\n")
		for _, b := range p.blocks {
			if b.lang == "sh" || b.lang == "" {
				code += "\n" + b.text
			}
		}
		for _, m := range commandMention.FindAllStringSubmatch(code, -1) {
			if group, ok := isGroup[m[1]]; !ok || group && m[2] != "" && !commands[m[1]+" "+m[2]] {
				t.Errorf("%s: unknown command edigw %s %s", p.path, m[1], m[2])
			}
		}
		for _, m := range makeTarget.FindAllStringSubmatch(code, -1) {
			if !strings.Contains(makefile, "\n"+m[1]+":") {
				t.Errorf("%s: unknown make target %s", p.path, m[1])
			}
		}
	}
}
