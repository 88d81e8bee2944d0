//go:build integration

package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/cli/doctor"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/transport/client"
)

// failedDoctorChecks runs doctor and returns the failed checks by name.
func failedDoctorChecks(t *testing.T, dir string, args ...string) map[string]doctor.Check {
	t.Helper()
	r := edigw(t, "", nil, slices.Concat([]string{"doctor", "-o", "json", "--data-dir", dir,
		"--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0"}, args)...)
	var report doctor.Report
	if err := json.Unmarshal([]byte(r.out), &report); err != nil {
		t.Fatalf("%v: %+v", err, r)
	}
	failed, code := map[string]doctor.Check{}, exitOK
	for _, c := range report.Checks {
		if !c.OK {
			failed[c.Name], code = c, exitFindings
		}
	}
	requireExitCode(t, code, r)
	return failed
}

func TestDoctorChecksTheDataDirectoryWithoutCreatingIt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	absent := filepath.Join(dir, "not", "yet")
	if c, failed := failedDoctorChecks(t, absent)["data folder"]; failed {
		t.Errorf("a missing directory fails: %+v", c)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 0 {
		t.Errorf("doctor created %v, %v", entries, err)
	}
	token := client.LocalAccessFile(dir)
	testkit.WriteFile(t, token, []byte("{}"))
	if err := os.Chmod(token, 0o644); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "file")
	testkit.WriteFile(t, file, nil)
	for dataDir, cause := range map[string]string{dir: token, file: file, filepath.Join(file, "below"): file} {
		c := failedDoctorChecks(t, dataDir, "--database-url", "postgres:///?host="+dir)["data folder"]
		if !strings.Contains(c.Text, cause) || c.Remedy == "" {
			t.Errorf("%s: %+v does not name %s and a remedy", dataDir, c, cause)
		}
	}
}

func TestDoctorFailsForADataDirectoryThatIsNotTheGateways(t *testing.T) {
	t.Parallel()
	url := pgtest.URL(t)
	wrong := []string{t.TempDir(), filepath.Join(t.TempDir(), "absent")}
	if c, failed := failedDoctorChecks(t, wrong[1], "--database-url", url)["data folder"]; failed {
		t.Errorf("before the first start: %+v", c)
	}
	if _, err := pgtest.Pool(t, url).Exec(t.Context(), `insert into node (node_id, number, token, marked_at)
		values (gen_random_uuid(), 1, gen_random_uuid(), now())`); err != nil {
		t.Fatal(err)
	}
	for _, dir := range wrong {
		if c := failedDoctorChecks(t, dir)["database"]; !strings.Contains(c.Text, dir) {
			t.Errorf("%s without a database: %+v", dir, c)
		}
		if c := failedDoctorChecks(t, dir, "--database-url", url)["data folder"]; !strings.Contains(c.Text, dir) {
			t.Errorf("%s with the database of another gateway: %+v", dir, c)
		}
	}
}

func TestDoctorReportsSubscriptionAndSchemaProblems(t *testing.T) {
	t.Parallel()
	url, dir := pgtest.URL(t), t.TempDir()
	pool := pgtest.Pool(t, url)
	// Each step changes the database that the previous step left.
	for _, step := range []struct{ name, sql, check, command string }{
		{"failing stream", `insert into subscription (name, spec, from_xid) values ('erp', '{"from": "now", "types": ["*"]}', '1');
			insert into subscription_stream (partner_id, subscription, xid, event_id, attempts)
			values ('acme', 'erp', '1', gen_random_uuid(), 3)`, "subscriptions", "edigw subscriptions show"},
		{"rejected event", `insert into subscription_event (partner_id, subscription, event_id, event_month, state)
			values ('acme', 'erp', gen_random_uuid(), '2020-01-01', 2)`, "subscriptions", "edigw subscriptions parked"},
		{"unusable destination", `update subscription set failure = 'no secret'`, "subscriptions", "edigw subscriptions list"},
		{"incomplete publication", `create publication p for table document_line_row`, "other readers", "trigger keep_rows"},
		{"published partitions", `drop publication p; create publication p for table delivery`, "other readers", "publish_via_partition_root"},
		{"newer schema", `insert into goose_db_version (version_id, is_applied) values (99999, true)`, "schema", ""},
		{"older schema", `delete from goose_db_version where version_id > 1`, "schema", "edigw database migrate"},
	} {
		if _, err := pool.Exec(t.Context(), step.sql); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		c, failed := failedDoctorChecks(t, dir, "--database-url", url)[step.check]
		if failed != (step.command != "") || !strings.Contains(c.Remedy, step.command) {
			t.Errorf("%s: failed %t, %+v; want the command %q", step.name, failed, c, step.command)
		}
	}
}
