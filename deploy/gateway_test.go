//go:build integration

package deploy_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	testsite "github.com/edigw/edigw/internal/testkit/site"
)

// running is a gateway to which three partners have sent over three transports: a first
// message, its repeat, a changed copy.
type running struct {
	dir string // its data
	ops string // URL of its operations listener
}

// demo starts `edigw demo`, and waits until all has been sent.
func demo(t *testing.T) running {
	t.Helper()
	dir := pgtest.Dir(t)
	edigw := testsite.Program{Binary: testkit.Binary(t), DataDir: dir}
	start(t, edigw.Command("demo", "--color", "never")).AwaitLog(t, "Ctrl-C")
	var at struct {
		URL string `json:"url"`
	}
	text, err := os.ReadFile(filepath.Join(dir, "api.json"))
	if err == nil {
		err = json.Unmarshal(text, &at)
	}
	if err != nil {
		t.Fatal(err)
	}
	return running{dir: dir, ops: at.URL}
}

// start runs a program until the test ends, when it must stop cleanly.
func start(t *testing.T, c *exec.Cmd) *testsite.Process {
	t.Helper()
	process := testsite.Start(t, c)
	t.Cleanup(func() { process.Stop(t) })
	return process
}

// prometheus scrapes a gateway each second and evaluates the rules.
func prometheus(t *testing.T, g running) (url string) {
	t.Helper()
	rules, err := filepath.Abs("prometheus/edigw.rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	at, err := testkit.ReserveAddress()
	if err != nil {
		t.Fatal(err)
	}
	config := fmt.Sprintf("global: {scrape_interval: 1s, evaluation_interval: 1s}\nrule_files: [%q]\nscrape_configs:\n  - job_name: edigw\n    static_configs: [{targets: [%q]}]\n",
		rules, strings.TrimPrefix(g.ops, "http://"))
	if err := os.WriteFile(filepath.Join(dir, "prometheus.yml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	told := start(t, exec.Command(testkit.Tool(t, "prometheus", "prometheus/prometheus"), "--config.file="+filepath.Join(dir, "prometheus.yml"),
		"--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+at))
	told.AwaitLog(t, "Server is ready to receive web requests")
	return "http://" + at
}

// sample is one series of an answer of Prometheus.
type sample struct {
	Metric map[string]string `json:"metric"`
	Value  [2]any            `json:"value"`
}

// ask asks Prometheus an expression for now.
func ask(t *testing.T, at, expr string) []sample {
	t.Helper()
	var answer struct {
		Data struct {
			Result []sample `json:"result"`
		} `json:"data"`
	}
	getJSON(t, at+"/api/v1/query?query="+url.QueryEscape(expr), &answer)
	return answer.Data.Result
}

func getJSON(t *testing.T, at string, v any) {
	t.Helper()
	r, err := http.Get(at)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Body.Close(); err != nil {
		t.Fatal(err)
	}
	if r.StatusCode != http.StatusOK {
		t.Errorf("%s: %s\n%s", at, r.Status, text)
	}
	if err := json.Unmarshal(text, v); err != nil {
		t.Fatalf("%s: %v\n%s", at, err, text)
	}
}
