package books

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestAMistypedCopyIsFoundAmongManyEntriesOfOneDateAndTotal(t *testing.T) {
	pool := pgtest.New(t)
	vendor := ledger.Vendor{Number: "7", Name: "Acme"}
	total := model.NewNumber(11900, 2)
	var entries []ledger.Record
	add := func(number string) {
		entries = append(entries, &ledger.Invoice{ID: number, Vendor: vendor, Number: number, Date: "2026-11-27", Currency: "EUR", Total: total})
	}
	for i := range 120 {
		if add(fmt.Sprintf("F-%d", 300000+i*1111)); i == 60 {
			add("RE-70761")
		}
	}
	if err := update(t, pool, func(u *Update) error { return NewLoad(ledger.Invoices).Put(t.Context(), u, Each(entries)) }); err != nil {
		t.Fatal(err)
	}
	invoice := &model.Document{Class: model.ClassInvoice, Number: "RE-70716", IssueDate: "2026-11-27", Currency: "EUR"}
	invoice.Totals.Payable = total
	invoice.Totals.TaxInclusive = total
	invoice.Lines = []model.Line{{Description: "Paper", NetAmount: total}}
	results, err := Search(t.Context(), pool, Query{Organisation: "north", Aliases: AliasesOf(vendor), Bill: billing.Of(invoice)})
	if err != nil || len(results[0].Entries) != 1 || results[0].Entries[0].Number != "RE-70761" {
		t.Errorf("found %+v, %v", results, err)
	}
}
