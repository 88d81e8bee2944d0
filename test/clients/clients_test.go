//go:build integration

// Package clients_test generates clients from a gateway's OpenAPI document, with each generator's default options, and
// runs a program in testdata with each of them.
//
// A program gets API_URL and API_TOKEN in its environment. It reads each document of the feed, saves the original of the
// invoice, decides the drift, submits upload.edi, and saves the submitted content and the configuration. It prints
// what it has read.
package clients_test

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/testkit"
)

// generator builds a client and its program in dir, which contains openapi.json, and returns the program's command.
type generator func(t *testing.T, dir string) []string

func TestGeneratedPythonClient(t *testing.T) {
	testClient(t, func(t *testing.T, dir string) []string {
		tools := filepath.Dir(testkit.Tool(t, "python-client", "python-client/bin/openapi-python-client"))
		path := "PATH=" + tools + string(filepath.ListSeparator) + os.Getenv("PATH") // the generator runs Ruff
		output := run(t, dir, "env", path, "openapi-python-client", "generate", "--path", "openapi.json", "--output-path", "client")

		// The generator omits what it cannot translate, and only warns. That is harmless for a file's alternative types.
		for _, warning := range strings.Split(output, "\nWARNING parsing ")[1:] {
			if !strings.Contains(warning, "\nUnsupported content type ") || strings.Contains(warning, "will not be generated") {
				t.Errorf("the generator warns about %s", warning)
			}
		}
		if strings.Contains(output, "Unable to") {
			t.Errorf("the generator has omitted a model:\n%s", output)
		}
		program := copyProgram(t, "program.py", filepath.Join(dir, "client"))
		return []string{filepath.Join(tools, "python"), program}
	})
}

// testClient runs a client against this release, and against a later one with more fields and values.
func testClient(t *testing.T, generate generator) {
	g := startGateway(t)
	dir, document := t.TempDir(), g.get(t, "/openapi.json")
	writeFile(t, filepath.Join(dir, "openapi.json"), document)
	program := generate(t, dir)

	t.Run("this release", func(t *testing.T) { checkProgram(t, program, g, g.Operations, "") })
	t.Run("a later release", func(t *testing.T) {
		g := startGateway(t)
		checkProgram(t, program, g, laterRelease(t, g.Operations, document), laterValue)
	})
}

// checkProgram runs a program against the server at url. If listed is not empty, it replaces every value from a list.
func checkProgram(t *testing.T, program []string, g *gateway, url, listed string) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "upload.edi"), order)
	got := run(t, dir, append([]string{"env", "API_URL=" + url + prefix, "API_TOKEN=" + g.token}, program...)...)

	var want strings.Builder
	for _, class := range msgtype.ClassNames() {
		fmt.Fprintf(&want, "document %s-1 %s\n", messageTypes[class], cmp.Or(listed, class))
	}
	fmt.Fprintf(&want, "drift %s\nruling %s\n", cmp.Or(listed, "open"), cmp.Or(listed, "resolved"))
	fmt.Fprintf(&want, "submission %x\n", sha256.Sum256(order))
	if diff := gocmp.Diff(want.String(), got); diff != "" {
		t.Errorf("the program's output (-want +got):\n%s", diff)
	}
	for name, want := range map[string][]byte{
		"original.edi":       received(msgtype.Invoice),
		"sent.edi":           order,
		"configuration.yaml": g.get(t, "/configuration"),
	} {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s is %q (%v), want %q", name, got, err, want)
		}
	}
	if undecided := g.get(t, "/drift?state=undecided"); bytes.Contains(undecided, []byte("alert_id")) {
		t.Errorf("the drift is still open: %s", undecided)
	}
}

// run runs a command, which must succeed, and returns its output.
func run(t *testing.T, dir string, command ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, output)
	}
	return string(output)
}

// copyProgram copies a file in testdata to dir, and returns its new path.
func copyProgram(t *testing.T, name, dir string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, name)
	writeFile(t, path, text)
	return path
}

func writeFile(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
}
