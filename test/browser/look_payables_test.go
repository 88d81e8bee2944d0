//go:build integration && long && linux

package browser_test

import (
	"slices"
	"testing"
)

func isPayablesPage(name string) bool {
	return slices.Contains([]string{"erp", "erp_books", "erp_destination", "standing_releases", "suppliers"}, name)
}

func TestEveryPageOfPayables(t *testing.T) {
	runTours(t, map[string]func(*testing.T){
		"erp":       erpTour,
		"invoices":  invoicesTour,
		"payments":  paymentsTour,
		"standing":  standingReleasesTour,
		"suppliers": suppliersTour,
	}, isPayablesPage)
}
