package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
)

func TestPartnerChangesRejectInvalidInputBeforeAnyRequest(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, nil)
	api.run(exitUsage, "partners", "diff", "-f", "-")
	api.run(exitUsage, "partners", "history", "north", "--organisation", "--revision", "1")
	api.run(exitFailed, "partners", "diff", "-f", "testdata/absent.yaml")
	if got := api.takeRequests(); len(got) != 0 {
		t.Errorf("requests %q", got)
	}
}

func TestPartnerApplyNamesTheSettingsThatChangedConcurrently(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusPreconditionFailed)
		if _, err := io.WriteString(w, `{"type": "/problems/changed-meanwhile", "title": "Conflict", "status": 412,
			"errors": [{"key": "acme", "detail": "on_drift"}]}`); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	r := edigw(t, "", []string{"EDIGW_DATA_DIR=" + t.TempDir()},
		"partners", "apply", "-f", "testdata/partners.yaml", "--api", server.URL, "--token", "test")
	requireLineWith(t, requireExitCode(t, exitFailed, r).stderr, "acme", "on_drift")
}

func TestPartnerDiffFailsOnAResponseThatIsNotJSON(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, map[string]string{"POST /configuration/diff": "<html>"})
	requireLineWith(t, api.run(exitFailed, "partners", "diff", "-f", "testdata/partners.yaml").stderr, "/configuration/diff")
}

func TestPartnerRestoreNamesOmittedCredentials(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, map[string]string{
		"POST /partners/acme/revisions/2/restore": `{"tokens_left_out": ["erp"], "certificates_left_out": ["old-tls"]}`,
	})
	r := api.run(exitOK, "partners", "restore", "acme", "2", "--with-credentials")
	requireLineWith(t, r.stderr, "erp")
	requireLineWith(t, r.stderr, "old-tls")
	want := []string{"POST /partners/acme/revisions/2/restore?credentials=true"}
	if got := api.takeRequests(); !slices.Equal(got, want) {
		t.Errorf("requests %q", got)
	}
}
