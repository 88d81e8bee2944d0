//go:build integration

package web

import (
	"encoding/csv"
	"strings"
	"testing"
)

func TestTheExportOfInvoicesHasTheRowsOfTheList(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Receive("acme", "", billed("1", "A", "100.00"))
	r.decide(r.drift("", billed("2", "A", "120.00")), "keep_original")
	r.drift("", billed("3", "B", "100.00"), billed("4", "B", "130.00"))
	r.Assess()
	for query, want := range map[string]int{"": 2, "?versions=true": 4} {
		listed := strings.Count(r.open("/invoices"+query).Body, "data-row")
		rows, err := csv.NewReader(strings.NewReader(r.open("/invoices/export" + query).Body)).ReadAll()
		if err != nil || listed != want || len(rows)-1 != want {
			t.Errorf("%q: the list has %d rows and the export %d, want %d (%v)", query, listed, len(rows)-1, want, err)
		}
	}
}
