//go:build integration

package cli

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestPauseAndResumeOutboundDelivery(t *testing.T) {
	// Not parallel: an open transaction in any database of the cluster holds back events.
	g := serveGateway(t, "--hold-outgoing")
	requireState := func(readiness, metric string) {
		t.Helper()
		if _, text := g.get("/readyz?verbose"); !strings.Contains(text, readiness+" outgoing") {
			t.Errorf("want %s outgoing: %s", readiness, text)
		}
		if _, text := g.get("/metrics"); !strings.Contains(text, "\nedigw_outgoing_held "+metric+"\n") {
			t.Errorf("edigw_outgoing_held is not %s", metric)
		}
	}
	requireState("[!]", "1")
	if c := failedDoctorChecks(t, t.TempDir(), "--database-url", g.url)["outgoing"]; !strings.Contains(c.Remedy, "edigw outbound resume") {
		t.Errorf("doctor: %+v", c)
	}
	if r := g.must(nil, "outbound", "show"); !strings.Contains(r.out, "--hold-outgoing") {
		t.Error(r.out)
	}
	g.must(nil, "outbound", "resume", "--note", "it is the only one")
	requireState("[+]", "0")
	if r := g.must(nil, "outbound", "pause", "--reason", "the ERP moves"); !strings.Contains(r.out, "the ERP moves") {
		t.Error(r.out)
	}
}

func TestRestoreUnderARunningGatewayPausesOutboundDelivery(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	pool := pgtest.Pool(t, g.url)
	if _, err := pool.Exec(t.Context(), `update outgoing set reason = ''`); err != nil { // written anew, as a restore does
		t.Fatal(err)
	}
	var told struct {
		Held   bool   `json:"held"`
		Reason string `json:"reason"`
	}
	g.must(&told, "outbound", "show", "-o", "json")
	if !told.Held || !strings.Contains(told.Reason, "restored") {
		t.Errorf("before any process looked: %+v", told)
	}
}
