//go:build integration && linux

package crash_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// said has the ledger of a drill printed while it goes: make drill-upgrade, make
// drill-postgres.
var said = flag.Bool("say", false, "print what a drill does and sees")

// ledger is what a drill did and saw, line by line, for somebody who reads it.
type ledger struct{ lines []string }

func (l *ledger) say(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	l.lines = append(l.lines, line)
	if *said {
		fmt.Println(line)
	}
}

var figure = regexp.MustCompile(`\d+`)

// stands checks that a page shows, under a command, lines of the form of these; the
// numbers may be others.
func (l *ledger) stands(t *testing.T, page, command string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "docs", page))
	if err != nil {
		t.Fatal(err)
	}
	_, shown, ok := strings.Cut(string(text), "```\n$ "+command+"\n")
	if !ok {
		t.Fatalf("docs/%s does not show what %q prints:\n%s", page, command, strings.Join(l.lines, "\n"))
	}
	shown, _, _ = strings.Cut(shown, "```")
	form := func(s string) string { return figure.ReplaceAllString(strings.TrimSpace(s), "N") }
	if diff := cmp.Diff(form(shown), form(strings.Join(l.lines, "\n"))); diff != "" {
		t.Errorf("docs/%s shows something else (-page +drill):\n%s", page, diff)
	}
}
