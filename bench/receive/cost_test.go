//go:build integration

package main

import (
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

func TestCostsCoverEveryTableOfADelivery(t *testing.T) {
	results := make([]costs, 1)
	plan := costPlan{programs: []string{testkit.Binary(t)}, plain: true, invoices: 200, rounds: 1, idle: 100 * time.Millisecond}
	if err := plan.measureHTTP(t.Context(), results); err != nil {
		t.Fatal(err)
	}
	c := results[0]
	if size := c.growth["payment"]; size.heap > 0 {
		t.Errorf("a plain gateway stored %d bytes of payment statuses", size.heap)
	}
	if c.archive.wal <= 0 {
		t.Errorf("the archive was not metered: %+v", c.archive)
	}
	var heap int64
	for _, table := range []string{"inbox", "payload", "acknowledgement", "delivery", "outbox", "document", "document_key", "document_line_pack"} {
		// Concurrent writers each extend a heap, so the warm-up can leave room for all rows of a narrow table.
		if size := c.growth[table]; size.heap+size.indexes <= 0 {
			t.Errorf("%s did not grow: %v", table, c.growth)
		}
		heap += c.growth[table].heap
	}
	// Every row is also written to the WAL. The factor allows for free space in the pages.
	if c.concurrent.wal < heap/4 || c.concurrent.gateway <= 0 || c.concurrent.database <= 0 {
		t.Errorf("implausible costs for %d bytes of rows: %+v", heap, c.concurrent)
	}
}
