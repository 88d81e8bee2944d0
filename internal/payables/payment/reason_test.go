package payment

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/store/documents"
)

func TestAReleaseIsMatchedByFacts(t *testing.T) {
	duplicate := func(format, number string) Reason {
		return reasonFor(&debt.Finding{Text: fmt.Sprintf(format, number), Facts: []any{number}, Number: number})
	}
	stored := Reason{Code: PossibleDuplicate, Text: "Invoice R-1 has the same supplier, date, total and lines."}
	for name, c := range map[string]struct {
		accepted, now Reason
		want          bool
	}{
		"reworded":                         {duplicate("Twin of %s.", "R-1"), duplicate("It repeats %s.", "R-1"), true},
		"another invoice":                  {duplicate("Twin of %s.", "R-1"), duplicate("Twin of %s.", "R-2"), false},
		"earlier release, reworded":        {stored, duplicate("It repeats %s.", "R-1"), true},
		"earlier release, another invoice": {stored, duplicate("It repeats %s.", "R-12"), false},
		"earlier release, another code":    {stored, because(OrderMismatch, "It exceeds the order with %s.", "R-1")[0], false},
		"earlier release, price":           {Reason{Code: OrderMismatch, Text: "Line 1 costs 14.40."}, because(OrderMismatch, "%d too much.", 200)[0], false},
		"earlier release, same price":      {Reason{Code: OrderMismatch, Text: "Line 1 costs 14.40."}, because(OrderMismatch, "Line 1: %s.", "14.40")[0], true},
		"earlier release, no invoice":      {Reason{Code: PossibleDuplicate, Text: "It deducts nothing."}, duplicate("It repeats %s.", "R-1"), false},
		"earlier release, supplier":        {Reason{Code: UnexpectedSupplier, Text: "Unknown."}, because(UnexpectedSupplier, "Not permitted.")[0], false},
		"earlier release, another payee":   {Reason{Code: UnconfirmedPayee, Text: "Payee A."}, because(UnconfirmedPayee, "Payee %s.", "B")[0], false},
	} {
		d := &Decision{Action: Release, Accepted: []Reason{c.accepted}}
		d.pin([]Reason{c.now})
		if d.accepts(c.now) != c.want || d.accepts(because(c.now.Code, "Later: %d.", 999)[0]) {
			t.Errorf("%s: the decision accepts %v", name, d.Accepted)
		}
	}
}

func TestAnOverpaymentDoesNotRepeatItsCause(t *testing.T) {
	cause := because(PossibleDuplicate, "It repeats %s.", "R-1")[0]
	got := afterPayment(&Evidence{Invoice: &documents.Stored{}}, []Reason{cause})
	if len(got) != 2 || got[0].Code != Overpaid || strings.Contains(got[0].Text, cause.Text) || got[1] != cause {
		t.Errorf("reasons: %v", got)
	}
}
