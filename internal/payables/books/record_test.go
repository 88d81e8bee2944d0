package books

import (
	"testing"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/suppliers"
)

func TestEveryReferenceOfAnEntryIsCompared(t *testing.T) {
	total := model.NewNumber(100, 0)
	d := &model.Document{Class: model.ClassInvoice, TypeCode: "380", Number: "RE-71019", IssueDate: "2026-10-12", Currency: "EUR",
		Totals: model.Totals{TaxInclusive: total, Payable: total}, Lines: []model.Line{{SupplierItem: "A", NetAmount: total}}}
	d.Detail.References = []model.Reference{{Role: "delivery_note", Number: "88123"}}
	for name, c := range map[string]struct {
		entry ledger.Invoice
		want  bool
	}{
		"payment reference":         {ledger.Invoice{Date: "2026-10-14", PaymentReference: "RE-71019"}, true},
		"another payment reference": {ledger.Invoice{Date: "2026-10-14", PaymentReference: "RE-71020"}, false},
		"delivery note":             {ledger.Invoice{Number: "B-5", Date: "2026-10-12", Delivery: "88123"}, true},
		"another delivery note":     {ledger.Invoice{Number: "B-5", Date: "2026-10-12", Delivery: "88124"}, false},
		"further delivery note":     {ledger.Invoice{Number: "B-5", Date: "2026-10-12", Delivery: "7", Deliveries: []string{"8", "88123"}}, true},
	} {
		c.entry.Currency, c.entry.Total = "EUR", total
		if r := billing.Compare(BillOf(&c.entry), billing.Of(d), billing.SameSupplier); r.Duplicate() != c.want {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestOnlyATaxNumberJoinsVendors(t *testing.T) {
	for value, joins := range map[string]bool{"DE 811 234 567": true, "Not registered": false, "Exempt under §19": false, "999999999": false} {
		first := suppliers.Resolved{All: AliasesOf(ledger.Vendor{Name: "Mill", TaxID: value})}
		if got := first.Is(AliasesOf(ledger.Vendor{Name: "Dairy", TaxID: value})); got != joins {
			t.Errorf("%q: joined is %t", value, got)
		}
	}
}
