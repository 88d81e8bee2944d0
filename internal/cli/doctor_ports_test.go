package cli

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/cli/doctor"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/transport/client"
)

func TestDoctorChecksThePortsInUse(t *testing.T) {
	t.Parallel()
	// The listeners of a running gateway, and one of an unrelated process.
	var ingress, operations, unrelated string
	for _, address := range []*string{&ingress, &operations, &unrelated} {
		s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		t.Cleanup(s.Close)
		*address = s.Listener.Addr().(*net.TCPAddr).String()
	}
	dir := t.TempDir()
	access := client.LocalAccess{URL: "http://" + operations, Ingress: "http://" + ingress}
	if err := server.WritePrivateJSON(client.LocalAccessFile(dir), access); err != nil {
		t.Fatal(err)
	}
	config := filepath.Join(dir, "edigw.yaml")
	testkit.WriteFile(t, config, []byte("listen: "+unrelated+"\n"))

	for _, c := range []struct {
		name, env, address string
		well               bool
	}{
		{"no setting: the running gateway's port", "UNSET=", ingress, true},
		{"the gateway holds the configured port", "EDIGW_LISTEN=" + ingress, ingress, true},
		{"another process holds the port in the environment", "EDIGW_LISTEN=" + unrelated, unrelated, false},
		{"another process holds the port in the file", "EDIGW_CONFIG=" + config, unrelated, false},
	} {
		r := edigw(t, "", []string{"EDIGW_DATA_DIR=" + dir, c.env}, "doctor", "-o", "json", "--database-url", "postgres:///?host="+dir)
		var report doctor.Report
		if err := json.Unmarshal([]byte(r.out), &report); err != nil {
			t.Fatalf("%s: %v\n%s", c.name, err, r.stderr)
		}
		checks := map[string]doctor.Check{}
		for _, check := range report.Checks {
			checks[check.Name] = check
		}
		if got := checks["ingress port"]; got.OK != c.well || !strings.Contains(got.Text, c.address) {
			t.Errorf("%s: got %+v, want %t for %s", c.name, got, c.well, c.address)
		}
		if got := checks["operations port"]; !got.OK || !strings.Contains(got.Text, operations) {
			t.Errorf("%s: got %+v, want true for %s", c.name, got, operations)
		}
	}
}
