package scenarios_test

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/documents"
)

func TestBillingWithResponseAnswersEveryInvoice(t *testing.T) {
	const process = "urn:peppol:bis:billing_with_response"
	r := newRig(t, notify)
	add := func(number string) uuid.UUID {
		return r.receive("acme", strings.Replace(r.invoices(number)["ubl"], "<cbc:ID>", "<cbc:ProfileID>"+process+"</cbc:ProfileID><cbc:ID>", 1))
	}
	lastIs := func(count int, code string) {
		t.Helper()
		r.sent(count)
		text := r.content(uuid.MustParse(r.One(`select outbound_id::text from outbound_message order by 1 desc limit 1`)))
		if !strings.Contains(text, ">"+code+"<") || !strings.Contains(text, process) || strings.Contains(text, "cac:Status") != (code == "RE") {
			t.Fatalf("want %s, got %s", code, text)
		}
	}
	booked := add("1")
	r.expect(booked, "none acknowledged")
	r.MustExec(`update supplier_response set code = '', due_at = now()`) // as after a crash that followed the submission
	r.expect(booked, "none acknowledged")
	lastIs(1, "AB")
	r.report(booked, documents.Posted)
	r.expect(booked, "none accepted")
	r.report(booked, documents.Refused)
	r.elapse()
	r.expect(booked, "withheld accepted!")
	lastIs(2, "AP")

	rejected := add("2")
	r.expect(rejected, "none acknowledged")
	r.decide("reject", rejected, privateNote)
	r.expect(rejected, "submitted")
	lastIs(4, "RE")

	r.expect(r.receive("acme", r.invoices("3")["ubl"]), "none")
	r.sent(4)
}
