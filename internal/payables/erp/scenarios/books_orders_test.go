//go:build integration && long

package scenarios_test

import (
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestOnlyAnOrderOfTheInvoicesLegalEntityIsChosen(t *testing.T) {
	for name, c := range map[string]struct {
		own, sisters []string
		want         string
	}{
		"only the sister has one": {nil, []string{"P-22"}, ""},
		"both have one":           {[]string{"P-11"}, []string{"P-22"}, "P-11"},
		"they share an ERP":       {[]string{"P-11"}, []string{"P-11"}, "P-11"},
	} {
		t.Run(name, func(t *testing.T) {
			r := &booksRig{rig: newRig(t, erptest.Lookup)}
			r.MustApply(`{kind: Organisation, id: north, vat_id: DE833000444, identifiers: [{qualifier: "14", id: "9520002000019"}],
  legal_entities: [{id: logistics, name: North Logistics, identifiers: [{qualifier: "14", id: "4000001000005"}]}]}`)
			r.call(http.StatusOK, http.MethodPut, "/erp/destinations/sister",
				api.ERPSettings{Kind: "scripted", Partners: []string{"entity:logistics"}, Settings: map[string]string{"company": "2"}})
			for destination, numbers := range map[string][]string{"books": c.own, "sister": c.sisters} {
				for _, number := range numbers {
					r.load(destination, api.ERPBooksLoad{Orders: []ledger.Order{*r.purchase(number, 0)}})
				}
			}
			r.Receive("acme", "", changed(r.text(invoice{number: "RE-1", total: 1000}), "QTY+47:1:", "QTY+47:100:", "AAA:1000", "AAA:10"))
			for range 3 {
				r.Assess()
			}
			r.expectPayments("RE-1 released")
			if got := r.One(`select coalesce(string_agg(order_number, ' '), '') from match_link where verdict = 'matched'`); got != c.want {
				t.Errorf("the invoice has the order %q, want %q", got, c.want)
			}
		})
	}
}

type assignmentWriter struct{}

func (assignmentWriter) WritesAssignments() {}

func newAssigningRig(t *testing.T) *booksRig {
	r := newBooksRig(t)
	r.wrapAdapter(func(a adapter.Adapter) adapter.Adapter {
		return struct {
			adapter.Adapter
			adapter.BooksReader
			assignmentWriter
		}{Adapter: a, BooksReader: r}
	})
	return r
}

func TestAnOrderIsAssignedAlthoughTheERPHasAnotherNumberAndNameForTheVendor(t *testing.T) {
	r := newAssigningRig(t)
	r.purchase("P-11", 100).Vendor = ledger.Vendor{Number: "V-9", Name: "Trading Company", TaxID: acmeVendor.TaxID}
	r.settle()
	r.bill("RE-1", "P-11", 100, 10)
	r.settle()
	r.settle()
	r.expect("RE-1 delivered", "RE-1=1000")
	if in := r.ERP.Bookings[0].Invoice; len(in.Assignments) != 1 || in.Unassigned != "" {
		t.Errorf("the assignments are %+v, and unassigned is %q", in.Assignments, in.Unassigned)
	}
}

func TestWithoutTheThreeWayMatchAnInvoiceThatCitesNoOrderIsLinkedOrReported(t *testing.T) {
	r := newAssigningRig(t)
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "scripted", ThreeWay: new(false)})
	r.purchase("P-11", 100)
	r.purchase("P-33", 100).Vendor = ledger.Vendor{Number: "80001", Name: "Other"}
	r.billWithoutOrder()
	r.settle()
	r.purchase("P-22", 0).Lines[0].ID = "2" // an ERP numbers the lines of all orders together
	r.purchase("P-44", 0).Lines[0].ID = "4"
	r.Receive("acme", "", changed(r.text(invoice{number: "RENT-9", total: 317}), "++4006381333931:EN", "", "Coffee", "Rent"))
	r.settle(invoice{number: "XY-2", total: 10})
	r.expect("RE-1 delivered, RENT-9 delivered, XY-2 delivered entry-differs", "RE-1=1000 RENT-9=317 XY-2=10")
	if list := r.ERP.Bookings[0].Invoice.Assignments; len(list) != 1 || list[0].Order != "P-11" {
		t.Errorf("the assignments are %+v, want one to P-11", list)
	}
	r.expectIn(r.handovers()[2].Ref.Unassigned, "on P-22, P-44.")
}

func TestAReleasedInvoiceWithoutAKnownOrderIsLinkedOrReported(t *testing.T) {
	r := newAssigningRig(t)
	r.purchase("P-11", 100).Lines[0].Item = ledger.Item{GTIN: "9520000000042"}
	r.purchase("P-22", 100).Lines[0].ID = "2"
	r.purchase("P-33", 100).Lines[0].ID = "3"
	r.settle()
	r.bill("LIST-1", "P-11, P-22", 60, 10)
	r.bill("TYPO-25", "P-99", 7, 10)
	r.settle(invoice{number: "XY-333", total: 10})
	r.settle()
	r.MustExec(`update payment set due = true, decision = jsonb_build_object('action', 'release', 'accepted', reasons)`)
	r.settle()
	r.settle()
	r.expect("LIST-1 delivered, TYPO-25 delivered entry-differs, XY-333 delivered entry-differs", "LIST-1=600 TYPO-25=70 XY-333=10")
	if list := r.handovers()[0].Assignments; len(list) != 1 || list[0].Order != "P-22" {
		t.Errorf("the assignments are %+v, want one to P-22", list)
	}
}

func TestAMovedPartnersInvoiceConcernsTheOrdersOfItsFormerLegalEntity(t *testing.T) {
	r := &booksRig{rig: newRig(t, erptest.Lookup)}
	r.MustApply(`{kind: Organisation, id: north, vat_id: DE833000444, identifiers: [{qualifier: "14", id: "9520002000019"}],
  legal_entities: [{id: logistics, name: North Logistics, identifiers: [{qualifier: "14", id: "4000001000005"}]}]}`)
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/sister",
		api.ERPSettings{Kind: "scripted", Partners: []string{"entity:logistics"}, Settings: map[string]string{"company": "2"}})
	r.load("books", api.ERPBooksLoad{Orders: []ledger.Order{*r.purchase("P-11", 0)}})
	r.load("sister", api.ERPBooksLoad{Orders: []ledger.Order{*r.purchase("P-22", 0)}})
	r.Receive("acme", "", changed(r.text(invoice{number: "RE-1", total: 10}), "BY+9520002000019::9++North", "BY+4000001000005::9++"))
	r.MustApply("kind: Organisation\nid: south\nidentifiers: [{qualifier: ZZ, id: SOUTH}]\n")
	p := r.Directory.Partner("acme")
	p.Organisation, p.FormerOrganisations = "south", []string{"north"}
	r.Assess()
	r.expectIn(r.One(`select reasons::text from payment`), "open on P-22 in the ERP of the former organisation north")
}
