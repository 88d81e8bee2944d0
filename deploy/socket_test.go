//go:build integration

package deploy_test

import (
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// TestSocketActivation passes two descriptors with systemd's own tool, which starts the gateway at the first
// connection.
func TestSocketActivation(t *testing.T) {
	t.Parallel()
	ingress, operations := reserve(t), reserve(t)
	// The gateway would fail if it tried to bind this address.
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	out := start(t, exec.Command("systemd-socket-activate", "--listen", operations, "--listen", ingress,
		"--fdname", "operations:ingress", testkit.Binary(t), "serve", "--data-dir", t.TempDir(),
		"--database-url", pgtest.URL(t), "--listen", taken.Addr().String(), "--ops-listen", taken.Addr().String()))
	out.AwaitLog(t, "Listening on "+ingress)

	client := http.Client{Timeout: wait.Stall}
	defer client.CloseIdleConnections()
	response, err := client.Post("http://"+ingress+"/in/nobody", "application/edifact", nil)
	if err != nil {
		t.Fatal(err)
	}
	if response.Body.Close(); response.StatusCode != http.StatusUnauthorized {
		t.Errorf("the ingress responded with %s, want 401", response.Status)
	}
	if response, err = client.Get("http://" + operations + "/livez"); err != nil {
		t.Fatal(err)
	}
	if response.Body.Close(); response.StatusCode != http.StatusOK {
		t.Errorf("/livez responded with %s, want 200", response.Status)
	}
	out.AwaitLog(t, "msg=ready ingress=http://"+ingress)
}

func TestSocketUnit(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	service := strings.ReplaceAll(readFile(t, unitFile), "/usr/local/bin/edigw", testkit.Binary(t))
	testkit.WriteFile(t, filepath.Join(dir, "edigw.service"), []byte(service))
	testkit.WriteFile(t, filepath.Join(dir, "edigw.socket"), []byte(readFile(t, "deploy/systemd/edigw.socket")))
	out, err := exec.CommandContext(t.Context(), "systemd-analyze", "verify", "--man=no", filepath.Join(dir, "edigw.socket")).CombinedOutput()
	if err != nil || strings.Contains(string(out), "edigw.socket") {
		t.Errorf("%v\n%s", err, out)
	}
}
