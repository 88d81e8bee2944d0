//go:build integration

package sources_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestWatchDoesNotSendASampleFromTheTestingStageAsReal(t *testing.T) {
	t.Parallel()
	g, dir := newGateway(t), t.TempDir()
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(server.Close)
	g.apply("partners", fmt.Sprintf(`{kind: Partner, id: customer, organisation: nordhandel, stage: testing, four_eyes: "off",
  identifiers: [{qualifier: "14", id: "9520003000018"}], send: {by: http, http: {url: %q}}}`, server.URL))
	testkit.WriteFile(t, filepath.Join(dir, "sample.edi"), bareInvoice(t, "SAMPLE"))
	time.Sleep(time.Second) // a stage ends on a whole second
	g.run("", "partners", "go-live", "customer", "--reason", "Agreed")
	wait.Until(t, "the gateway has loaded the stage", func() bool { return g.edigw.Command("partners", "ping", "customer").Run() == nil })
	testkit.WriteFile(t, filepath.Join(dir, "real.edi"), bareInvoice(t, "RE-1"))

	out, err := g.edigw.Command("sources", "watch", dir, "--send", "--partner", "customer", "--once", "--settle", "10ms").CombinedOutput()
	if _, missing := os.Stat(filepath.Join(dir, "error", "sample.edi")); err == nil || missing != nil {
		t.Errorf("the sample was not refused: %v\n%s", missing, out)
	}
	g.awaitCount(1, `outbound_message where status = 'delivered'`)
	if n := g.count(`outbound_message`); n != 1 {
		t.Errorf("%d documents were submitted, want only the real one", n)
	}
}
