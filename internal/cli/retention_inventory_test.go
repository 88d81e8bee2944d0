//go:build integration

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// A supplier changes its bank, and nobody decides on its later invoices for twelve years.
func TestUndecidedInvoicesDoNotOutlastTheirPeriodSilently(t *testing.T) {
	start := time.Date(2026, 12, 5, 9, 0, 0, 0, time.UTC)
	clock := pgtest.NewClock(t, start)
	g := serveGatewayOn(t, clock.URL)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	g.must(nil, "partners", "set", "acme", "retention.documents.invoice=30d", "retention.dedup_window=30d",
		"retention.payloads=30d", "retention.originals=30d")
	sample, err := os.ReadFile("testdata/invoice.edi")
	if err != nil {
		t.Fatal(err)
	}
	for i, account := 0, "DE89370400440532013000"; i <= 20; i, account = i+1, "DE02120300000000202051" {
		file := filepath.Join(t.TempDir(), "invoice.edi")
		text := strings.NewReplacer("REF000709", fmt.Sprint(100+i), "RG-44", fmt.Sprint("RG-", 100+i),
			"RFF+ON:BE-55012'", "", "NAD+BY", "FII+RB+"+account+"'NAD+BY", "20261127", fmt.Sprint(20261101+i)).Replace(string(sample))
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		g.must(nil, "ingest", file, "--partner", "acme")
	}
	wait.Until(t, "20 invoices are blocked", func() bool {
		var n int
		err := clock.Pool.QueryRow(t.Context(), `select count(*) from payment where status = 'blocked'`).Scan(&n)
		return err == nil && n == 20
	})
	out := g.must(nil, "retention", "inventory", "acme").out
	requireLineWith(t, out, "documents 21 2026-12-05 forever 30d from 2026-12-12 documents.invoice 2027-01-05")
	requireLineWith(t, out, "receipt_log", "2026-12-05 14d")
	requireLineWith(t, out, "Not covered", "backups", "planner statistics")
	g.stop()

	clock.Advance(4400 * 24 * time.Hour)
	if _, err := clock.Pool.Exec(t.Context(), `update purge set seen_at = now(), jumped_from = null, jumped_to = null`); err != nil {
		t.Fatal(err)
	}
	g = serveGatewayOn(t, clock.URL)
	g.must(nil, "retention", "purge")

	for _, command := range []string{"retention show acme", "retention status", "retention inventory acme"} {
		requireLineWith(t, g.must(nil, strings.Fields(command)...).out, "documents 20 2026-12-05 undecided_invoice", "Release or reject")
	}
	out = g.do("doctor", "--database-url", g.url).out
	requireLineWith(t, out, "WARN", "undecided_invoice", "20 of 1 partner;", "2026-12-05")
	requireLineWith(t, out, "→", "Release or reject")
	_, metrics := g.get("/metrics")
	const labels = `{kind="documents",reason="undecided_invoice"} `
	requireLineWith(t, metrics, "edigw_retention_overdue_items"+labels+"20")
	requireLineWith(t, metrics, "edigw_retention_overdue_oldest_timestamp_seconds"+labels+fmt.Sprint(float64(start.Unix())))

	if r := g.do("retention", "inventory", "nobody"); r.code != exitFailed || !strings.Contains(r.stderr, "nobody") {
		t.Errorf("an ID that never existed: %+v", r)
	}
}
