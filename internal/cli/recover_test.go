//go:build integration

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestRecoverReport(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	g.must(nil, "ingest", "testdata/invoice.edi", "--partner", "acme")
	g.must(nil, "ingest", "testdata/invoice.edi", "--partner", "acme") // has its line already
	var r detection.Report
	t.Run("what stands is not missing", func(t *testing.T) {
		g.must(&r, "database", "recovery", "show", "--since", "2020-01-01T00:00:00Z", "-o", "json")
		if r.Looked != 1 || r.Missing != 0 || len(r.Returns) != 0 || r.LogBegins == nil {
			t.Errorf("%+v", r)
		}
	})
	t.Run("a database that did not go back is not looked at", func(t *testing.T) {
		if told := g.must(nil, "database", "recovery", "show"); !strings.Contains(told.out, "No restore was detected") {
			t.Error(told.out)
		}
	})
	pool := pgtest.Pool(t, g.url)
	for _, sql := range []string{`delete from variant`, `delete from inbox`} {
		if _, err := pool.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	t.Run("what was acknowledged and does not stand is listed, with what to send to the partner", func(t *testing.T) {
		told := g.do("database", "recovery", "show", "--since", "2020-01-01T00:00:00Z")
		if told.code != exitFindings || !strings.Contains(told.out, "1 message; the database is missing 1") || !strings.Contains(told.out, "To acme:\n\n  We had to restore") || !strings.Contains(told.out, key) {
			t.Errorf("exit %d\n%s%s", told.code, told.out, told.stderr)
		}
	})
	t.Run("what comes again drops out", func(t *testing.T) {
		// As with any database that was replaced, no connection survives it.
		if _, err := pool.Exec(t.Context(), `select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()`); err != nil {
			t.Fatal(err)
		}
		wait.Until(t, "the report lists nothing as missing", func() bool {
			g.do("ingest", "testdata/invoice.edi", "--partner", "acme")
			told := g.do("database", "recovery", "show", "--since", "2020-01-01T00:00:00Z", "-o", "json")
			return told.code == exitOK && strings.Contains(told.out, `"missing": 0`)
		})
	})
	t.Run("a time that is none is refused", func(t *testing.T) {
		if told := g.do("database", "recovery", "show", "--since", "noon"); told.code != exitUsage || !strings.Contains(told.stderr, "2026-11-28T09:14:00Z") {
			t.Errorf("exit %d %s", told.code, told.stderr)
		}
	})
}

func TestReceiptLogOff(t *testing.T) {
	t.Parallel()
	g := serveGateway(t, "--receipt-log-days", "0")
	if told := g.must(nil, "database", "recovery", "show", "--since", "2020-01-01T00:00:00Z"); !strings.Contains(told.out, "The receipt log is disabled") {
		t.Error(told.out)
	}
	if _, text := g.get("/metrics"); !strings.Contains(text, "\nedigw_receipt_log_lost_total 0\n") {
		t.Error("the metric is missing")
	}
}

func TestRecoverReportKnowsEveryInterchangeOfADelivery(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	one, err := os.ReadFile("testdata/invoice.edi")
	if err != nil {
		t.Fatal(err)
	}
	var many []byte
	for n := range 60 {
		many = append(many, strings.NewReplacer("REF000709", fmt.Sprint("REF", n), "RG-44", fmt.Sprint("RG-", n)).Replace(string(one))...)
	}
	file := filepath.Join(t.TempDir(), "many.edi")
	if err := os.WriteFile(file, many, 0o600); err != nil {
		t.Fatal(err)
	}
	g.must(nil, "ingest", file, "--partner", "acme")
	if tag, err := pgtest.Pool(t, g.url).Exec(t.Context(), `delete from inbox where message_id like '%REF59%'`); err != nil || tag.RowsAffected() != 1 {
		t.Fatal(tag, err)
	}
	if told := g.do("database", "recovery", "show", "--since", "2020-01-01T00:00:00Z"); told.code != exitFindings || !strings.Contains(told.out, "REF59") {
		t.Errorf("exit %d\n%s%s", told.code, told.out, told.stderr)
	}
}

func TestDoctorAndTheReportCannotTellWithoutAReceiptLog(t *testing.T) {
	t.Parallel()
	expect := func(g *gatewayUnderTest, cannotTell bool, code int) {
		t.Helper()
		checks := g.do("doctor", "--database-url", g.url, "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0").out
		if strings.Contains(checks, "cannot tell") != cannotTell || strings.Contains(checks, "no messages were missing") == cannotTell {
			t.Errorf("doctor prints:\n%s", checks)
		}
		r := g.do("database", "recovery", "show")
		if strings.Contains(r.out, "cannot tell") != cannotTell || strings.Contains(r.out, "No restore") == cannotTell || r.code != code {
			t.Errorf("exit %d\n%s%s", r.code, r.out, r.stderr)
		}
	}
	first := serveGateway(t)
	expect(first, false, exitOK)
	first.stop()
	expect(serveGatewayOn(t, first.url), true, exitFindings)
}

func TestTheReportSaysThatARestoreErasesRefusals(t *testing.T) {
	t.Parallel()
	for _, returns := range [][]detection.Return{nil, {{}}} {
		var out strings.Builder
		if err := printRecovery(&app{stdout: &out}, &detection.Report{Returns: returns, LogOff: true}); err != nil {
			t.Fatal(err)
		}
		if says := strings.Contains(out.String(), "refused after the restore point"); says != (returns != nil) {
			t.Errorf("after %d restores: %s", len(returns), &out)
		}
	}
}
