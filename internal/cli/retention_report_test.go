package cli

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/retention/purge"
)

const stubbedPurgeID = "00000000-0000-7000-8000-000000000001"

func TestPurgeExitCodeFollowsTheFinalState(t *testing.T) {
	t.Parallel()
	report := func(state string) string { return `{"run_id": "` + stubbedPurgeID + `", "state": "` + state + `"}` }
	for state, code := range map[string]int{purge.Refused: exitFailed, purge.Failed: exitFailed, purge.Stopped: exitPartly} {
		api := newStubbedAPI(t, map[string]string{"POST /retention/purge": report(state)})
		requireLineWith(t, api.run(code, "retention", "purge").out, stubbedPurgeID, state)
	}

	// The run starts, but polling it fails.
	api := newStubbedAPI(t, map[string]string{"POST /retention/purge": report(purge.Running)})
	api.run(exitFailed, "retention", "purge")
	if got := api.takeRequests(); len(got) != 2 || got[1] != "GET /retention/runs/"+stubbedPurgeID {
		t.Errorf("requests %q", got)
	}
}

func TestRetentionReportsSeparateDeletedAndRetainedRows(t *testing.T) {
	t.Parallel()
	const interrupted = "00000000-0000-7000-8000-000000000002"
	run := `{"run_id": "` + stubbedPurgeID + `", "state": "done", "resumes": "` + interrupted + `", "steps": [
		{"kind": "keys", "rows": 3, "bytes": 30}, {"kind": "payloads", "rows": 4, "bytes": 400},
		{"kind": "keys", "rows": 5, "bytes": 50, "reason": "legal_hold"}]}`
	status := `{"run_id": "` + stubbedPurgeID + `", "node": "node-b"}`
	api := newStubbedAPI(t, map[string]string{
		"GET /retention/runs":    `{"items": [` + run + `]}`,
		"GET /retention/runs/r1": run,
		"GET /retention/status":  status,
	})
	requireLineWith(t, api.run(exitOK, "retention", "runs").out, stubbedPurgeID, "done", "7 430 5")
	out := api.run(exitOK, "retention", "runs", "r1").out
	requireLineWith(t, out, interrupted)
	requireLineWith(t, out, "keys 5 50 legal_hold")
	requireLineWith(t, api.run(exitOK, "retention", "status").out, stubbedPurgeID, "node-b")
	for command, want := range map[string]string{"retention runs r1 -o json": run, "retention status -o json": status} {
		if got := api.run(exitOK, strings.Fields(command)...).out; got != want+"\n" {
			t.Errorf("%s: %s", command, got)
		}
	}
}
