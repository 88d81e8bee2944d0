package erp

import (
	"testing"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
)

func TestEntryIsComparedWithTheInvoice(t *testing.T) {
	amount := func(text string) model.Number { return model.NumberOf(decimal.RequireFromString(text)) }
	for name, c := range map[string]struct {
		entry adapter.Entry
		want  Problem
	}{
		"nothing stated":      {},
		"equal":               {entry: adapter.Entry{VendorNumber: "070012", Tax: amount("19"), DueDate: "2027-02-28"}},
		"another numbering":   {entry: adapter.Entry{VendorNumber: "5", Supplier: "ACME"}},
		"paid on another day": {entry: adapter.Entry{Status: documents.Paid, DueDate: "2026-12-24"}},
		"another supplier":    {entry: adapter.Entry{VendorNumber: "70013", Supplier: "Nord"}, want: EntryDiffers},
		"no tax":              {entry: adapter.Entry{Tax: amount("0")}, want: EntryDiffers},
		"the default term":    {entry: adapter.Entry{DueDate: "2026-12-24"}, want: EntryDiffers},
		"left to a person":    {entry: adapter.Entry{Unresolved: "Delete the other draft."}, want: EntryDiffers},
	} {
		t.Run(name, func(t *testing.T) {
			h := &Handover{State: Delivered, Progress: Progress{Digest: "completed", Ref: adapter.Ref{
				Supplier: "Acme", VendorNumber: "70012", Tax: amount("19.00"), DueDate: "2027-02-28"}}}
			expect := func(e adapter.Entry, want Problem) {
				t.Helper()
				h.observe(e)
				if h.plan(facts{demand: released}); h.Problem != want {
					t.Fatalf("the problem is %q (%s), want %q", h.Problem, h.Detail, want)
				}
			}
			expect(c.entry, c.want)
			h.decide(Done, released, time.Now())
			expect(c.entry, "")
			expect(adapter.Entry{Tax: amount("7")}, EntryDiffers)
		})
	}
}

func TestInstalmentsNeedOneOfTheirDatesFromTheERP(t *testing.T) {
	for due, want := range map[string]Problem{"": EntryDiffers, "2027-01-31": EntryDiffers, "2027-01-10": "", "2027-02-10": ""} {
		h := &Handover{State: Delivered, Progress: Progress{Digest: "completed",
			Ref: adapter.Ref{Instalments: "2027-01-10 59.50, 2027-02-10 59.50"}}}
		h.observe(adapter.Entry{DueDate: due})
		if h.plan(facts{demand: released}); h.Problem != want {
			t.Errorf("with the due date %q, the problem is %q, want %q", due, h.Problem, want)
		}
	}
}

func TestEntryIsComparedByAccountVendorIDAndStatedDate(t *testing.T) {
	stated := adapter.Ref{Accounts: []string{"DE89370400440532013000", "DE02120300000000202051"}}
	known := adapter.Ref{Supplier: "Acme", VendorNumber: "70", VendorRecord: suppliers.RecordOf("odoo", "4")}
	for name, c := range map[string]struct {
		ref     adapter.Ref
		entry   adapter.Entry
		differs bool
	}{
		"stated account":     {stated, adapter.Entry{Accounts: "532013000/DE89370400440532013000", Untrusted: true}, false},
		"no account":         {stated, adapter.Entry{}, false},
		"another account":    {stated, adapter.Entry{Accounts: "DE75512108001245126199"}, true},
		"a further account":  {stated, adapter.Entry{Accounts: "DE89370400440532013000,DE75512108001245126199"}, true},
		"paid to another":    {stated, adapter.Entry{Accounts: "DE75512108001245126199", Status: documents.Paid}, true},
		"trusted default":    {adapter.Ref{NoAccount: true}, adapter.Entry{Accounts: "DE75512108001245126199"}, false},
		"earlier release":    {adapter.Ref{}, adapter.Entry{Accounts: "DE75512108001245126199", Untrusted: true}, false},
		"untrusted default":  {adapter.Ref{NoAccount: true}, adapter.Entry{Accounts: "DE75512108001245126199", Untrusted: true}, true},
		"renamed vendor":     {known, adapter.Entry{Supplier: "Acme Foods", VendorNumber: "80", VendorID: "4"}, false},
		"reused number":      {known, adapter.Entry{Supplier: "Nord", VendorNumber: "70", VendorID: "5"}, true},
		"register's default": {adapter.Ref{DueDate: "2027-01-16", DefaultDueDate: true}, adapter.Entry{DueDate: "2027-02-15"}, false},
	} {
		h := &Handover{State: Delivered, Progress: Progress{Digest: "completed", Place: "odoo", Ref: c.ref}}
		h.observe(c.entry)
		if h.plan(facts{demand: released}); (h.Problem == EntryDiffers) != c.differs {
			t.Errorf("%s: the problem is %q (%s)", name, h.Problem, h.Detail)
		}
	}
}
