package server

import (
	"testing"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
)

// The console offers to keep the supplier register only for a kind that declares that it would replace it.
func TestERPKindsDeclareWhetherTheyListSuppliers(t *testing.T) {
	t.Parallel()
	settings := adapter.Settings{"folder": "invoices", "to": "inbox@erp.example", "from": "edi@north.example", "server": "127.0.0.1:25"}
	for _, k := range erpKinds() {
		a, err := k.Open(settings, adapter.Env{Guard: &targets.Guard{}, ExportDir: t.TempDir()})
		if err != nil {
			t.Fatalf("%s: %v", k.Name, err)
		}
		if _, reads := a.(adapter.BooksReader); reads != k.ReadsBooks {
			t.Errorf("%s: ReadsBooks is %v, want %v", k.Name, k.ReadsBooks, reads)
		}
		if _, lists := a.(adapter.SupplierLister); lists != k.ListsSuppliers {
			t.Errorf("%s: ListsSuppliers is %v, want %v", k.Name, k.ListsSuppliers, lists)
		}
	}
}
