//go:build integration && long

package cli

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apischema"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit"
)

var apiFuzz = flag.Int("api-fuzz", 3, "requests that TestTheDocumentAgainstSchemathesis makes up for each operation")

// The document is held against the running gateway by somebody else's reading of
// it: every request that it allows is taken, every other one refused, every answer
// as described, with all checks that schemathesis has.
func TestTheDocumentAgainstSchemathesis(t *testing.T) {
	t.Parallel()
	program := testkit.Tool(t, "schemathesis", "schemathesis/bin/schemathesis")
	d := newDoors(t)
	t.Run("openapi-spec-validator finds it sound", func(t *testing.T) {
		out, err := exec.CommandContext(t.Context(), filepath.Join(filepath.Dir(program), "openapi-spec-validator"), "../api/apiserver/openapi.json").CombinedOutput()
		if err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	})
	args := []string{"--config-file", "testdata/schemathesis/schemathesis.toml", "run", strictDocument(t, d), "--url", d.at.URL + api.Prefix,
		"--checks", "all", "--max-examples", strconv.Itoa(*apiFuzz), "--max-failures", "20"}
	if *apiFuzz <= 5 {
		args = append(args, "--seed", "1") // the same requests each time; the long form looks further
	}
	run := exec.CommandContext(t.Context(), program, args...)
	run.Env = append(os.Environ(), "EDIGW_FUZZ_TOKEN="+d.roles[accounts.Admin], "EDIGW_FUZZ_SPARE="+d.there["token_id"], "NO_COLOR=1", "COLUMNS=160",
		"PYTHONPATH=testdata/schemathesis", "SCHEMATHESIS_HOOKS=hooks", "PYTHONDONTWRITEBYTECODE=1")
	out, err := run.CombinedOutput()
	// A worker that ends by an exception leaves the other operations untried, and finds no issues.
	if err != nil || !strings.Contains(string(out), "No issues found") || strings.Contains(string(out), "Traceback") {
		t.Errorf("%v\n%s", err, out)
	}
	if m := strings.LastIndex(string(out), "Test cases:"); m >= 0 {
		t.Log(strings.TrimSpace(string(out[m:])))
	}
	if strings.Contains(d.log.String(), "request failed") {
		t.Errorf("the gateway says that something was its own fault:\n%s", d.log)
	}
}

// strictDocument saves the served document in the form against which requests are validated, and returns its path. The
// published form leaves open the schemas that requests share with responses.
func strictDocument(t *testing.T, d *doors) string {
	_, served := d.get(api.Prefix + "/openapi.json")
	document, err := apischema.Parse([]byte(served))
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(document.Member())
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "openapi.json")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
