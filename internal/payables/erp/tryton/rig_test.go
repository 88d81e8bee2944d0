//go:build integration && long

package tryton_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	trytontest "github.com/edigw/edigw/internal/testkit/tryton"
)

const (
	coffeeGLN  = "9520001000010"
	coffeeIBAN = "DE89370400440532013000"
	beansGTIN  = "9520000001018"
	dueDate    = "2026-12-11"
)

type fullAdapter interface {
	adapter.Adapter
	adapter.Withdrawer
	adapter.Blocker
	adapter.StatusReader
	adapter.Tester
	adapter.SupplierLister
	adapter.BooksReader
	adapter.AdviceReceiver
}

// rig is an adapter that reaches a real Tryton through a link.
type rig struct {
	fullAdapter
	server *trytontest.Server
	link   *erptest.Link
	tables *pgxpool.Pool
}

func newRig(t *testing.T, server *trytontest.Server) *rig {
	r := &rig{server: server}
	r.link, r.tables = erptest.NewLink(t, r.server.URL), pgtest.Pool(t, r.server.DatabaseURL)
	r.fullAdapter = r.open(t, nil)
	for _, s := range []trytontest.Supplier{
		{Code: "70012", Name: "Muster Kaffee GmbH", Identifiers: []string{coffeeGLN, "DE123456789", "K-1"}, Accounts: []string{coffeeIBAN}, Currency: "EUR", PaymentDays: 30},
		{Code: "70013", Name: "Nord Tee", Identifiers: []string{"9520003000018", "DE999999999"}},
		{Code: "70014", Name: "Nord Tee Hamburg", Identifiers: []string{"DE999999999"}},
		{Code: "70015", Name: "Factor AG", Identifiers: []string{"9520004000017"}, Accounts: []string{"DE02120300000000202051"}},
	} {
		must(t, r.server.AddSupplier(t.Context(), s))
	}
	must(t, r.server.AddProduct(t.Context(), "Beans", beansGTIN))
	must(t, r.server.AddTax(t.Context(), "", "", "5.5"))
	return r
}

// TestAdapter runs its parts in order on one Tryton, which takes long to start.
func TestAdapter(t *testing.T) {
	r := newRig(t, trytontest.Start(t))
	t.Run("amounts", r.testAmounts)
	t.Run("prepayments", r.testPrepayments)
	t.Run("tax periods", r.testTaxPeriods)
	t.Run("earlier lines", r.testEarlierLines)
	t.Run("suppliers", r.testSuppliers)
	t.Run("register", r.testRegister)
	t.Run("status", r.testStatus)
	t.Run("withdrawal", r.testWithdrawal)
	t.Run("restricted cancellation", r.testRestrictedCancellation)
	t.Run("payment block", r.testPaymentBlock)
	t.Run("bulk statuses", r.testBulkStatuses)
	t.Run("tax rules", r.testTaxRules)
	t.Run("terms", r.testTerms)
	t.Run("partial invoices", r.testPartialInvoices)
	t.Run("edited drafts", r.testEditedDrafts)
	t.Run("purchase after withdrawal", r.testPurchaseAfterWithdrawal)
	t.Run("shipments", r.testShipments)
	t.Run("late shipments", r.testLateShipments)
	t.Run("books", r.testBooks)
	t.Run("excess", r.testExcess)
	t.Run("credit after return", r.testCreditAfterReturn)
	t.Run("paging", r.testPaging)
	t.Run("lost and late requests", r.testLostAndLateRequests)
	t.Run("running import", r.testRunningImport)
	t.Run("hidden company", r.testHiddenCompany)
	t.Run("worker queue", r.testWorkerQueue)
	t.Run("connection test", r.testConnection)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (r *rig) open(t *testing.T, changes adapter.Settings) fullAdapter {
	t.Helper()
	settings := adapter.Settings{"url": r.link.URL, "database": r.server.Database, "user": trytontest.User, "password": trytontest.Password}
	maps.Copy(settings, changes)
	guard, err := targets.NewGuard([]string{"127.0.0.1"})
	must(t, err)
	a, err := tryton.Kind().Open(settings, adapter.Env{Guard: guard, Secret: func(field string) (string, error) { return settings[field], nil }})
	must(t, err)
	return a.(fullAdapter)
}

// sample describes a complete UBL file. The zero value is an invoice of 119.00 from the coffee supplier.
type sample struct {
	credit           bool
	seller           string // an identifier
	body             string // the payee, payment means, allowances, taxes and lines
	payable, prepaid string
}

func category(name, percent string) string {
	id, rate, _ := strings.Cut(percent, " ")
	if rate != "" {
		rate = "<Percent>" + rate + "</Percent>"
	}
	return fmt.Sprintf("<%s><ID>%s</ID>%s<TaxScheme><ID>VAT</ID></TaxScheme></%[1]s>", name, id, rate)
}

// line returns an invoice line. tax is a category and rate, such as "S 19".
func line(quantity, unit, amount, tax, gtin string) string {
	return fmt.Sprintf(`<InvoiceLine><InvoicedQuantity unitCode=%q>%s</InvoicedQuantity><LineExtensionAmount>%s</LineExtensionAmount>
		<Item><Name>Goods &amp; more %s</Name><StandardItemIdentification><ID schemeID="0160">%s</ID></StandardItemIdentification>%s</Item></InvoiceLine>`,
		unit, quantity, amount, gtin, gtin, category("ClassifiedTaxCategory", tax))
}

func adjustment(charge bool, amount, tax string) string {
	return fmt.Sprintf("<AllowanceCharge><ChargeIndicator>%t</ChargeIndicator><Amount>%s</Amount>%s</AllowanceCharge>", charge, amount, category("TaxCategory", tax))
}

func taxTotal(base, amount, tax string) string {
	return fmt.Sprintf("<TaxTotal><TaxSubtotal><TaxableAmount>%s</TaxableAmount><TaxAmount>%s</TaxAmount>%s</TaxSubtotal></TaxTotal>", base, amount, category("TaxCategory", tax))
}

var plainBody = taxTotal("100.00", "19.00", "S 19") + line("10", "C62", "100.00", "S 19", "")

func (s sample) invoice(number string) *adapter.Invoice {
	payable, prepaid := cmp.Or(s.payable, "119.00"), cmp.Or(s.prepaid, "0")
	text := fmt.Sprintf(`<Invoice><AccountingSupplierParty><Party><PartyIdentification><ID>%s</ID></PartyIdentification></Party></AccountingSupplierParty>
		%s<LegalMonetaryTotal><PrepaidAmount>%s</PrepaidAmount><PayableAmount>%s</PayableAmount></LegalMonetaryTotal></Invoice>`,
		cmp.Or(s.seller, coffeeGLN), cmp.Or(s.body, plainBody), prepaid, payable)
	if s.credit {
		text = strings.NewReplacer("Invoiced", "Credited", "Invoice", "CreditNote").Replace(text)
	}
	key := uuid.New()
	return &adapter.Invoice{UBL: []byte(text), Original: adapter.File{Name: "original.edi", Content: []byte("UNB+")},
		Ref: adapter.Ref{Key: key, ID: key, Supplier: "Muster Kaffee GmbH", Number: number, Credit: s.credit, IssueDate: "2026-11-27", DueDate: dueDate,
			Currency: "EUR", Total: model.NumberOf(decimal.RequireFromString(payable).Add(decimal.RequireFromString(prepaid)))}}
}

// rows returns Tryton's invoices with the given reference.
func (r *rig) rows(t *testing.T, number string) []trytontest.Invoice {
	t.Helper()
	all, err := r.server.Invoices(t.Context())
	must(t, err)
	return slices.DeleteFunc(all, func(i trytontest.Invoice) bool { return i.Reference != number })
}

func (r *rig) only(t *testing.T, number string) trytontest.Invoice {
	t.Helper()
	rows := r.rows(t, number)
	if len(rows) != 1 {
		t.Fatalf("Tryton has %d invoices %s: %+v", len(rows), number, rows)
	}
	return rows[0]
}

// posted posts the only invoice with the given reference, which fails if Tryton's totals check or a warning objects.
func (r *rig) posted(t *testing.T, number string) trytontest.Invoice {
	t.Helper()
	must(t, r.server.Post(t.Context(), r.only(t, number).ID))
	return r.only(t, number)
}

func (r *rig) deliver(t *testing.T, in *adapter.Invoice) adapter.Entry {
	t.Helper()
	entry, err := r.Deliver(t.Context(), in)
	must(t, err)
	return entry
}

func (r *rig) lookup(t *testing.T, in *adapter.Invoice, want adapter.Presence) adapter.Entry {
	t.Helper()
	result, err := r.Lookup(t.Context(), &in.Ref)
	if err != nil || result.Presence != want {
		t.Fatalf("the lookup of %s gives %+v, %v; want presence %d", in.Number, result, err, want)
	}
	return result.Entry
}

func (r *rig) count(t *testing.T, from string) (n int) {
	t.Helper()
	must(t, r.tables.QueryRow(t.Context(), "select count(*) from "+from).Scan(&n))
	return n
}
