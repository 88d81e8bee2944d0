package chain_test

import (
	"testing"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

func TestAShareThatIncludesTaxCountsAsGross(t *testing.T) {
	share := model.NumberOf(decimal.NewFromInt(119))
	p := chain.Purchase{Order: &ledger.Order{Number: "PO"}, Invoices: []*ledger.Invoice{{Lines: []ledger.InvoiceLine{
		{Order: "PO", Net: share, IncludesTax: true}, {Order: "OTHER", Net: share, IncludesTax: true}}}}}
	if e := p.Summarise().Books.Entries[0]; !e.Gross.Equal(share.Decimal()) || !e.Net.IsZero() {
		t.Errorf("gross %s, net %s", e.Gross, e.Net)
	}
}
