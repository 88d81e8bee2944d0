//go:build integration && long

package main

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// The count includes receiving, every background job, and BEGIN and COMMIT.
func TestStatementsPerInvoiceOnTheWayToTheERP(t *testing.T) {
	const budget = 15
	run := &pipelineRun{pipelineCase: pipelineCase{partners: 20}, program: testkit.Binary(t), invoices: 1000}
	result, err := run.measure(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	got := result.each(result.statements)
	t.Logf("%.1f statements per invoice", got)
	if got <= 0 || got > budget {
		t.Errorf("want at most %d; make bench-pipeline ARGS='-cases 20 -profiles DIR' lists them", budget)
	}
}
