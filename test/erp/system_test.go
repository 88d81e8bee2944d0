//go:build integration && linux

package erp_test

import (
	"slices"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// product is a kind of ERP that the tests run against.
type product struct {
	kind   adapter.Kind
	launch func(*testing.T) (erptest.System, *pgxpool.Pool)
	// writes are calls that every hand-over of an invoice makes, beginning with the one that creates it.
	writes []string
	// enforcesBlocks is set if its payment runs leave out a blocked invoice.
	enforcesBlocks bool
	// specifics, if not nil, tests what the contract leaves open.
	specifics func(*contract, *testing.T)

	invoiceTable     string
	orderTables      []string // of orders and their lines
	createdSuppliers string   // SQL that counts the suppliers that the gateway's user has created
	activateAccount  string   // SQL that says, in $2, whether bank account $1 may be used
}

// system is a running ERP behind a link.
type system struct {
	product
	erptest.System
	tables *pgxpool.Pool
	link   *erptest.Link
}

func (p product) start(t *testing.T, suppliers []vendor) *system {
	s := &system{product: p}
	s.System, s.tables = p.launch(t)
	keepAnalysed(t, s.tables.Config().ConnString())
	settings, _ := s.Destination()
	s.link = erptest.NewLink(t, settings["url"])
	for _, v := range suppliers {
		must(t, s.AddSupplier(t.Context(), v.Supplier))
	}
	must(t, s.AddProduct(t.Context(), "Beans", stockGTIN))
	return s
}

// keepAnalysed keeps the statistics of a database current until the test ends.
func keepAnalysed(t *testing.T, url string) {
	stop := erptest.KeepAnalysed(t.Context(), url)
	t.Cleanup(func() { must(t, stop()) })
}

// destination returns settings that lead through the link.
func (s *system) destination() (settings, secrets map[string]string) {
	settings, secrets = s.Destination()
	settings["url"] = s.link.URL
	return settings, secrets
}

func (s *system) invoices(t *testing.T, keep func(erptest.Invoice) bool) []erptest.Invoice {
	t.Helper()
	all, err := s.Invoices(t.Context())
	must(t, err)
	return slices.DeleteFunc(all, func(i erptest.Invoice) bool { return !keep(i) })
}

// live returns the invoices with a reference that are not cancelled.
func (s *system) live(t *testing.T, reference string) []erptest.Invoice {
	t.Helper()
	return s.invoices(t, func(i erptest.Invoice) bool { return i.Reference == reference && i.State != "cancelled" })
}

func (s *system) only(t *testing.T, reference string) erptest.Invoice {
	t.Helper()
	rows := s.live(t, reference)
	if len(rows) != 1 {
		t.Fatalf("the ERP has %d invoices %s: %+v", len(rows), reference, rows)
	}
	return rows[0]
}

// payables returns the invoices for an order that are not cancelled, including the ERP's own drafts.
func (s *system) payables(t *testing.T, order string) []erptest.Invoice {
	t.Helper()
	return s.invoices(t, func(i erptest.Invoice) bool { return i.Order == order && i.State != "cancelled" })
}

// shipments returns the shipments for an advice that are not cancelled.
func (s *system) shipments(t *testing.T, advice string) []erptest.Shipment {
	t.Helper()
	all, err := s.Shipments(t.Context())
	must(t, err)
	return slices.DeleteFunc(all, func(x erptest.Shipment) bool { return x.Advice != advice || x.State == "cancelled" })
}

// ordered places the order for a plain bill.
func (s *system) ordered(t *testing.T, b bill) bill {
	t.Helper()
	var err error
	b.order, err = s.Order(t.Context(), b.Code, stockGTIN, b.items[0].quantity, b.items[0].price.decimal())
	must(t, err)
	return b
}

// contract is an adapter and its ERP, without a gateway.
type contract struct {
	*system
	fullAdapter
}

type fullAdapter interface {
	adapter.Adapter
	adapter.AdviceReceiver
	adapter.Blocker
	adapter.BooksReader
	adapter.StatusReader
	adapter.SupplierLister
	adapter.Tester
	adapter.Withdrawer
}
