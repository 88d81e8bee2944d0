package ledgerfile

import (
	"testing"

	"github.com/edigw/edigw/internal/doc/ledger"
)

func TestOrderIsInForceOnlyWithAKnownStatus(t *testing.T) {
	for status, inForce := range map[string]bool{"": true, "Open": true, "Purchase Order": true, "Closed": true, "Bestätigt": true,
		"Draft": false, "Rejected": false, "Pending Approval": false, "Z7": false} {
		records, err := read("vendor_number;number;quantity;price;status\n7;PO-1;2;3.50;"+status+"\n", ledger.Orders, Options{})
		must(t, err)
		if records[0].(*ledger.Order).Cancelled == inForce {
			t.Errorf("%q: in force is %t", status, !inForce)
		}
	}
}

func TestCurrencyBesideAnAmountCounts(t *testing.T) {
	records, err := read(header+"7;A-17;2025-03-09;842.60 EUR\n8;B-52;2025-03-09;HUF 950000.00\n", ledger.Invoices, Options{})
	must(t, err)
	for i, want := range []string{"EUR", "HUF"} {
		if got := records[i].(*ledger.Invoice).Currency; got != want {
			t.Errorf("row %d is in %q, want %s", i+2, got, want)
		}
	}
	for file, want := range map[string]string{
		header + "7;A-17;2025-03-09;€842.60\n8;B-52;2025-03-09;$95.00\n": "fault 3 total",
		"currency;" + header + "USD;7;A-17;2025-03-09;842.60 EUR\n":      "fault 2 total",
	} {
		if got := invoices(t, file, Options{}); got != want {
			t.Errorf("%q: got %s, want %s", file, got, want)
		}
	}
}

func TestDateOrderAppliesToDatesWithDots(t *testing.T) {
	for _, c := range []struct{ date, order, want string }{
		{"09.03.2025", "", "7 A-17 2025-03-09 5"},
		{"09.03.2025", "mdy", "7 A-17 2025-09-03 5"},
		{"13.03.2025", "mdy", "fault 2 date"},
	} {
		if got := invoices(t, header+"7;A-17;"+c.date+";5\n", Options{Dates: c.order}); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
