// Package docs_test checks the manual. The untagged tests check links, names and figures. TestReadmeCommands in the
// integration tier and TestCommands in the long tier run every shell block and compare its output with the page:
//
//	go test -count=1 -tags integration,long ./docs -run TestCommands/docs/drift
//	go test -count=1 -tags integration,long ./docs -run TestCommands -update
//
// A fenced block of language sh is a script. Its fence may carry these attributes:
//
//	background       start it, wait until it is ready, and leave it running until the page ends
//	stopped          interrupt the background jobs first
//	eventually       repeat it until it succeeds and its output matches
//	exit=3           expect this exit status from its last command
//	standalone       do not run it before the pages that follow this one
//	no-run="reason"  do not run it
//
// A text or json block that follows a script is its expected output, in which "…" matches any text within a line or,
// on a line of its own, any number of lines. A block with file=NAME is written to that file, and one with same=PATH
// must equal that file in the repository.
//
// HTML comments configure a page: "after: PATH" runs that page and its predecessors first, and "database: none" on the
// first of them withholds the database URL, so that the gateway starts its embedded PostgreSQL. "peer: NAME" starts a
// server that the page connects to; see peers_test.go.
//
// The blocks that install a service have no-run. TestDeployment (`make test-deployment`) runs them in a virtual machine.
package docs_test

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = ".."

var update = flag.Bool("update", false, "rewrite the generated tables and the expected output that no longer match")

// page is one Markdown file. Paths are relative to the repository.
type page struct {
	path            string
	source          string
	text            string // source without fenced blocks
	blocks          []*block
	after, database string
	peers           []string
}

// block is a fenced block.
type block struct {
	page   string
	line   int // of the opening fence, from 1
	lang   string
	attrs  map[string]string
	text   string
	output *block // expected output, if the page shows it
}

func (b *block) has(attr string) bool { _, ok := b.attrs[attr]; return ok }

// pages reads README.md, CONTRIBUTING.md and every page under docs.
func pages(t *testing.T) []*page {
	t.Helper()
	all := []*page{readPage(t, "README.md"), readPage(t, "CONTRIBUTING.md")}
	err := fs.WalkDir(os.DirFS(root), "docs", func(path string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(path) == ".md" {
			all = append(all, readPage(t, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

var (
	fence           = regexp.MustCompile("^ *```([^ `]*) *(.*)$")
	attribute       = regexp.MustCompile(`([a-z-]+)(?:=(?:"([^"]*)"|(\S+)))?`)
	directive       = regexp.MustCompile(`(?m)^<!-- (after|database|peer): (\S+) -->$`)
	knownAttributes = []string{"background", "stopped", "eventually", "exit", "no-run", "standalone", "file", "same"}
)

func readFile(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func readPage(t *testing.T, path string) *page {
	t.Helper()
	return parsePage(t, path, readFile(t, path))
}

func parsePage(t *testing.T, path, source string) *page {
	t.Helper()
	p := &page{path: path, source: source}
	var open *block
	var text, code strings.Builder
	for i, line := range strings.Split(p.source, "\n") {
		switch m := fence.FindStringSubmatch(line); {
		case open != nil && strings.TrimLeft(line, " ") == "```":
			open.text = code.String()
			p.add(open)
			open = nil
		case open != nil:
			code.WriteString(line + "\n")
		case m != nil:
			open = &block{page: path, line: i + 1, lang: m[1], attrs: map[string]string{}}
			code.Reset()
			for _, a := range attribute.FindAllStringSubmatch(m[2], -1) {
				if !slices.Contains(knownAttributes, a[1]) {
					t.Errorf("%s:%d: unknown block attribute %q", path, i+1, a[1])
				}
				open.attrs[a[1]] = a[2] + a[3]
			}
			if reason, ok := open.attrs["no-run"]; ok && reason == "" {
				t.Errorf("%s:%d: no-run needs a reason", path, i+1)
			}
		default:
			text.WriteString(line)
		}
		text.WriteString("\n") // preserve line numbers
	}
	if open != nil {
		t.Fatalf("%s:%d: unterminated block", path, open.line)
	}
	p.text = text.String()
	for _, m := range directive.FindAllStringSubmatch(p.text, -1) {
		switch m[1] {
		case "after":
			p.after = m[2]
		case "database":
			p.database = m[2]
		case "peer":
			p.peers = append(p.peers, m[2])
		}
	}
	return p
}

// add appends a block and links it to the preceding script if it is that script's output.
func (p *page) add(b *block) {
	if n := len(p.blocks); n > 0 && (b.lang == "text" || b.lang == "json") && p.blocks[n-1].lang == "sh" {
		p.blocks[n-1].output = b
	}
	p.blocks = append(p.blocks, b)
}
