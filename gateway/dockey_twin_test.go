package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/testkit/twin"
	"github.com/edigw/edigw/partners"
)

// withSegment returns an EDIFACT invoice with one more segment before the first that begins with a given text.
func withSegment(t *testing.T, v twin.Invoice, before, segment string) string {
	head, tail, _ := strings.Cut(v.In("EDIFACT"), "UNT+")
	var count int
	if _, err := fmt.Sscanf(tail, "%d", &count); err != nil || !strings.Contains(head, before) {
		t.Fatalf("%s%s: %v", head, tail, err)
	}
	return strings.Replace(head, before, segment+before, 1) + fmt.Sprint("UNT+", count+1, tail[strings.Index(tail, "+"):])
}

func TestInvoicesThatBillOtherThingsAreNoTwins(t *testing.T) {
	t.Parallel()
	meterBefore := func(place string) func(twin.Invoice, int) string {
		return func(v twin.Invoice, n int) string { return withSegment(t, v, place, fmt.Sprintf("RFF+MG:%d'", n)) }
	}
	street := func(v twin.Invoice, n int) string {
		const end = "</a:AccountingSupplierParty>"
		return strings.Replace(v.In("UBL"), end, fmt.Sprintf("%s<a:Delivery><a:DeliveryLocation><a:Address>"+
			"<b:StreetName>Marktweg %d</b:StreetName></a:Address></a:DeliveryLocation></a:Delivery>", end, n), 1)
	}
	for name, write := range map[string]func(twin.Invoice, int) string{
		"meter": meterBefore("NAD+SU"), "meter in a line": meterBefore("UNS+S"), "delivery street": street,
	} {
		t.Run(name, func(t *testing.T) {
			r := newIdentityRig(t)
			for i, n := range []int{1, 2, 2} {
				if got := r.flagged(checks.PossibleDuplicate, "acme", write(twin.Invoice{Number: fmt.Sprint("A", i)}, n)); got != (i == 2) {
					t.Errorf("invoice %d: flagged = %t", i, got)
				}
			}
			r.policy(func(p *partners.Policy) { p.Checks = partners.Checks{checks.PossibleDuplicate: checks.Hold} })
			for i, want := range []string{"posted", "held document-held"} {
				if got := r.keyOutcome("acme", write(twin.Invoice{Number: fmt.Sprint("B", i)}, 3)); got != want {
					t.Errorf("with hold, invoice %d: %q, want %q", i, got, want)
				}
			}
		})
	}
}

func TestTwinsInOnePayloadAreCompared(t *testing.T) {
	t.Parallel()
	r := newIdentityRig(t)
	for i, second := range []string{"RFF+MG:2'", "RFF+MG:1'"} {
		date := fmt.Sprint("2026-11-0", i+1)
		payload := withSegment(t, twin.Invoice{Number: fmt.Sprint("A", i), Date: date}, "NAD+SU", "RFF+MG:1'") +
			withSegment(t, twin.Invoice{Number: fmt.Sprint("B", i), Date: date}, "NAD+SU", second)
		if got := r.flagged(checks.PossibleDuplicate, "acme", payload); got != (i == 1) {
			t.Errorf("with %s: flagged = %t", second, got)
		}
	}
}
