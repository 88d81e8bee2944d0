package erp

import (
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

func TestAnInvoiceIdentifiesItsVendorByTheTaxID(t *testing.T) {
	identifies := statedIdentifiers(&adapter.Invoice{UBL: []byte(`<Invoice><ID>1</ID><AccountingSupplierParty><Party><PartyTaxScheme>
		<CompanyID>DE811000001</CompanyID></PartyTaxScheme></Party></AccountingSupplierParty></Invoice>`)})
	for taxID, want := range map[string]bool{"DE 811000001": true, "DE811000002": false, "": false} {
		if got := identifies(ledger.Vendor{Number: "V-9", Name: "ACME Trading", TaxID: taxID}); got != want {
			t.Errorf("%q: got %t, want %t", taxID, got, want)
		}
	}
}

func TestAnotherHandoverCountsOnceWhileTheERPMayHaveIt(t *testing.T) {
	assigned := []ledger.Assignment{{OrderLine: "a", Quantity: decimal.NewFromInt(60)}}
	for _, c := range []struct {
		name              string
		state             State
		doubtful, inBooks bool
		assignments       []ledger.Assignment
		want              string
	}{
		{"uncertain attempt", Queued, true, false, assigned, "60"},
		{"attempt without effect", Queued, false, false, assigned, "0"},
		{"refused", Failed, false, false, assigned, "0"},
		{"delivered since the last read", Delivered, false, false, assigned, "60"},
		{"delivered, and edited in the ERP", Delivered, false, true, assigned, "55"},
		{"delivered by an earlier release", Delivered, false, true, nil, "55"},
		{"withdrawn since the last read", Withdrawn, false, true, assigned, "0"},
	} {
		h := &Handover{Document: uuid.UUID{1}, State: c.state}
		h.Ref.ID, h.Assignments = uuid.UUID{2}, c.assignments
		if c.doubtful {
			h.Doubt = time.Unix(1, 0)
		}
		p := chain.Purchase{Order: &ledger.Order{}}
		if c.inBooks {
			p.Invoices = []*ledger.Invoice{{Handover: h.Ref.ID,
				Lines: []ledger.InvoiceLine{{OrderLine: "a", Quantity: model.NumberOf(decimal.NewFromInt(55))}}}}
		}
		if got := accountOf(p, []*Handover{h}, uuid.Max).Billed["a"].String(); got != c.want {
			t.Errorf("%s: %s are billed, want %s", c.name, got, c.want)
		}
		if own := accountOf(p, []*Handover{h}, h.Document).Billed["a"]; !own.IsZero() {
			t.Errorf("%s: %s count against its own next attempt", c.name, own)
		}
	}
}

func TestACreditForAnOversizedOrderIsReported(t *testing.T) {
	item, hundred := ledger.Item{GTIN: "A"}, decimal.NewFromInt(100)
	account := &chain.OrderAccount{Billed: map[string]decimal.Decimal{"a": hundred}}
	account.Order = &ledger.Order{Number: "PO", Lines: []ledger.OrderLine{{ID: "a", Item: item, Quantity: model.NumberOf(hundred)}}}
	credit := &chain.Document{ID: uuid.Max, State: chain.Live, Class: msgtype.Invoice, Effect: msgtype.Credit,
		Cites: []chain.Reference{{Class: msgtype.Invoice, Number: "RE-1"}}}
	postings := []chain.Posting{{Part: ledger.Line, Item: item, Quantity: hundred.Neg(), Amount: hundred.Neg()}}
	citeOversized(credit, postings, &matching.Linked{Orders: map[string][]*chain.Document{"PO": nil}})
	if _, unassigned := chain.Assign(credit, postings, []*chain.OrderAccount{account}); len(unassigned) != 1 {
		t.Errorf("%+v are reported, want the line", unassigned)
	}
}

func TestAPriceCreditInTheERPLeavesItsGoodsBilled(t *testing.T) {
	n := func(value int64) model.Number { return model.NumberOf(decimal.NewFromInt(value)) }
	p := chain.Purchase{Order: &ledger.Order{Number: "PO", Lines: []ledger.OrderLine{{ID: "a", Quantity: n(100), Price: n(27)}}}}
	for _, l := range [][2]int64{{100, 2770}, {-100, -70}, {-10, -270}} {
		line := ledger.InvoiceLine{Order: "PO", OrderLine: "a", Quantity: n(l[0]), Net: n(l[1])}
		p.Invoices = append(p.Invoices, &ledger.Invoice{Lines: []ledger.InvoiceLine{line}})
	}
	if got := accountOf(p, nil, uuid.Max).Billed["a"].String(); got != "90" {
		t.Errorf("%s are billed, want 90", got)
	}
}

func TestAReferenceIsAListOnlyIfEachPartIsAnOrder(t *testing.T) {
	find := func([]string) (map[string]string, []string, error) {
		return map[string]string{"P5": "P5", "P6": "P6", "PO/7": "PO/7"}, nil, nil
	}
	for reference, want := range map[string]string{
		"P5, P6": "P5|P6", "P5;PO/7;": "P5|PO/7", "P5, P66": "P5, P66", "P5/P6": "P5/P6", "P5,": "P5,",
	} {
		d := &chain.Document{Orders: []string{reference}}
		own, err := citeListed(d, nil, find)
		if got := strings.Join(d.Orders, "|"); err != nil || got != want || (own == nil) != (want == reference) {
			t.Errorf("%s: got %s, %v, %v; want %s", reference, got, own, err, want)
		}
	}
}

func TestAnUnknownOrderIsReportedOnlyWithOpenGoods(t *testing.T) {
	if got := describeUnlinked([]string{"P66"}, nil, []string{"P5"}); !strings.Contains(got, "P66") || !strings.Contains(got, "P5") {
		t.Errorf("%q does not name both orders", got)
	}
	if got := describeUnlinked([]string{"P66"}, nil, nil); got != "" {
		t.Errorf("got %q without open goods", got)
	}
}

func TestACreditWithoutAReturnIsNotToBeLinked(t *testing.T) {
	got := describeUnassigned([]chain.Unassigned{{Order: "PO", Cause: chain.NotReturned}}, nil, false)
	if strings.Contains(got, linkByHand) || !strings.Contains(got, keepUnlinked) {
		t.Errorf("the advice is %q", got)
	}
}
