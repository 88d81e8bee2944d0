// Package peers runs third-party EDI parsers for comparison. The parsers are fetched on demand from Maven, PyPI and
// npm, and run as separate processes through the wrappers in programs/. None of their code is linked or committed.
package peers

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// Peer is a third-party parser.
type Peer struct {
	Name, Version string
	Syntaxes      string // "edifact x12"
	Licence       string
	Judges        bool // the peer validates message structure against its own tables
	command       func(dir string) []string
}

// All lists the peers. In their commands, dir is a placeholder for the download directory.
var All = []Peer{
	{"staedi", "1.26.0", "edifact x12", "Apache-2.0", false, java("staedi-1.26.0.jar", "Staedi.java")},
	{"edireader", "4.7.3.1", "edifact x12", "GPL-3.0", false, java("edireader-4.7.3.1.jar", "EdiReader.java")},
	{"pydifact", "0.2.3", "edifact", "MIT", false, python("pydifact_reader.py")},
	{"node-edifact", "1.2.12", "edifact", "Apache-2.0", false, node("edifact_reader.js")},
	{"pyx12", "4.0.0", "x12", "BSD", false, python("pyx12_reader.py")},
	{"bots", "1.1.1", "edifact x12", "GPL-3.0", true, python("bots_reader.py")},
	{"node-x12", "1.7.1", "x12", "MIT", false, node("x12_reader.js")},
}

const programs = "bench/peers/programs"

func java(jar, program string) func(string) []string {
	return func(dir string) []string {
		return []string{"java", "-Xmx512m", "-cp", filepath.Join(dir, "jars", jar), filepath.Join(programs, program)}
	}
}

func python(program string) func(string) []string {
	return func(dir string) []string {
		return []string{filepath.Join(dir, "python", "bin", "python"), filepath.Join(programs, program)}
	}
}

func node(program string) func(string) []string {
	return func(dir string) []string {
		return []string{"env", "NODE_PATH=" + filepath.Join(dir, "node", "node_modules"), "node", filepath.Join(programs, program)}
	}
}

// Reads reports whether p supports the given syntax.
func (p *Peer) Reads(syntax string) bool { return strings.Contains(p.Syntaxes, syntax) }

// Fetch downloads the peers into dir. Like Run, it must be called from the repository root.
func Fetch(ctx context.Context, dir string) error {
	c := exec.CommandContext(ctx, "bench/peers/fetch", dir)
	c.Stdout, c.Stderr = os.Stderr, os.Stderr
	if err := c.Run(); err != nil {
		return fmt.Errorf("fetch the peers into %s: %w", dir, err)
	}
	return nil
}

// Answer is a peer's result for one file.
type Answer struct {
	Read     bool
	Segments int    // number of segments, if the file was parsed
	Reason   string // the reason, if the file was rejected
}

// Run runs p once to parse all the given files. It returns the result for each file.
func (p *Peer) Run(ctx context.Context, dir string, files ...string) (map[string]Answer, error) {
	lines, err := run(ctx, p.Name, append(p.command(dir), files...))
	if err != nil {
		return nil, err
	}
	answers := map[string]Answer{}
	for file, line := range lines {
		word, rest, _ := strings.Cut(line, "\t")
		a := Answer{Reason: rest}
		if word == "read" {
			n, err := strconv.Atoi(rest)
			if err != nil {
				return nil, fmt.Errorf("%s: no segment count in %q", p.Name, line)
			}
			a = Answer{Read: true, Segments: n}
		}
		answers[file] = a
	}
	return answers, nil
}

// Lines runs the given Python wrapper program for the named peer and returns the program's tab-separated output line
// for each file.
func Lines(ctx context.Context, dir, peer, program string, files ...string) (map[string]string, error) {
	return run(ctx, peer, append(python(program)(dir), files...))
}

// run returns the lines that a program prints, keyed by the text before their first tab.
func run(ctx context.Context, name string, argv []string) (map[string]string, error) {
	c := exec.CommandContext(ctx, argv[0], argv[1:]...)
	var out, stderr bytes.Buffer
	c.Stdout, c.Stderr = &out, &stderr
	if err := c.Run(); err != nil {
		return nil, fmt.Errorf("%s: %w: %s", name, err, stderr.String())
	}
	lines := map[string]string{}
	for line := range strings.Lines(out.String()) {
		// What a library prints on its own has no tab.
		if file, rest, is := strings.Cut(strings.TrimRight(line, "\r\n"), "\t"); is {
			lines[file] = rest
		}
	}
	return lines, nil
}
