//go:build integration

package cli

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestALongTransactionIsReportedUntilItEnds(t *testing.T) {
	e := (&faultyERP{}).start(t)
	s := newERPSite(t, "", "--kind", "http", "url="+e.url)
	tx, err := pgtest.New(t).Begin(t.Context()) // in another database
	s.check(err)
	defer func() { _ = tx.Rollback(context.Background()) }() // it has ended unless the test failed
	var pid int
	s.check(tx.QueryRow(t.Context(), `select pg_backend_pid() where pg_current_xact_id() is not null`).Scan(&pid))
	remedy := fmt.Sprintf("pg_terminate_backend(%d)", pid)

	s.receive(1)
	if items := s.queued("long_transaction"); len(items) != 0 {
		t.Errorf("a short wait is reported: %+v", items)
	}
	s.one(t, `update outbox set created_at = created_at - interval '2 minutes' returning partner_id`)
	wait.Until(s.t, "the queue and the overview report it", func() bool {
		items := s.queued("long_transaction")
		return len(items) == 1 && strings.Contains(items[0].Summary, remedy) && s.failsCheck("event feed")
	})
	if c := failedDoctorChecks(t, t.TempDir(), "--database-url", s.url)["event feed"]; !strings.Contains(fmt.Sprint(c), remedy) {
		t.Errorf("doctor reports %+v", c)
	}

	s.check(tx.Rollback(t.Context()))
	s.awaitDelivered(1)
	wait.Until(s.t, "the item has left the queue", func() bool { return len(s.queued("long_transaction")) == 0 })
}

func TestDoctorReportsAnERPImportThatHasStopped(t *testing.T) {
	s := &erpSite{t: t, gatewayUnderTest: serveGateway(t, "--export-dir", t.TempDir())}
	s.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	s.must(nil, "erp", "set", "books", "--kind", "folder", "folder=books")
	s.receive(1)
	s.awaitDelivered(1)
	if c, failed := failedDoctorChecks(t, t.TempDir(), "--database-url", s.url)["erp"]; failed {
		t.Errorf("before the deadline: %+v", c)
	}
	s.one(t, `update erp_handover set since = since - interval '25 hours' returning state`)
	if c := failedDoctorChecks(t, t.TempDir(), "--database-url", s.url)["erp"]; !strings.Contains(fmt.Sprint(c), "--unconfirmed") {
		t.Errorf("after the deadline: %+v", c)
	}
}
