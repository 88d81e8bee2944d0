//go:build integration && long

package scenarios_test

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// changed applies pairs of changes to an interchange, and corrects its segment count.
func changed(text string, changes ...string) string {
	text = strings.NewReplacer(changes...).Replace(text)
	return regexp.MustCompile(`UNT\+\d+`).ReplaceAllString(text, fmt.Sprint("UNT+", strings.Count(text, "'")-2))
}

func (r *rig) receiveChanged(x invoice, changes ...string) {
	r.T.Helper()
	r.Receive("acme", "", changed(r.text(x), changes...))
	r.HandOver()
}

// wrapAdapter changes the scripted adapter.
func (r *rig) wrapAdapter(wrap func(adapter.Adapter) adapter.Adapter) {
	kind := &r.Services.ERP.Kinds[0]
	open := kind.Open
	kind.Open = func(s adapter.Settings, env adapter.Env) (adapter.Adapter, error) {
		a, err := open(s, env)
		return wrap(a), err
	}
}

func (r *rig) registerVendor(partner string) {
	r.call(http.StatusOK, http.MethodPost, "/organisations/north/suppliers", api.SupplierLoad{Suppliers: []api.Supplier{{
		VendorNumber: "V-0771", Name: "ACME", Identifiers: []string{"9520001000010", "DE811000001"}, Partners: []string{partner},
		Accounts: []string{"DE89370400440532013000"}}}})
}

func TestEachLegalEntityHasItsOwnDestination(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	settings := api.ERPSettings{Kind: "scripted", Partners: []string{"entity:logistics"}, Settings: map[string]string{"company": "2", "despatch_advices": "on"}}
	r.call(http.StatusUnprocessableEntity, http.MethodPut, "/erp/destinations/sister", settings)
	r.receive(invoice{number: "A", total: 10})
	r.receiveChanged(invoice{number: "B", total: 11}, "BY+9520002000019::9++North", "BY+4000001000005::9++")
	r.MustApply(`{kind: Organisation, id: north, vat_id: DE833000444, identifiers: [{qualifier: "14", id: "9520002000019"}],
  legal_entities: [{id: logistics, name: North Logistics, vat_id: DE833000555, identifiers: [{qualifier: "14", id: "4000001000005"}]}]}`)
	r.receiveChanged(invoice{number: "C", total: 12}, "9520002000019", "4000001000005", "++North", "++") // on the envelope too
	r.expect("A delivered", "A=10")

	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/sister", settings)
	r.HandOver()
	r.expect("A delivered, B delivered, C delivered", "A=10 B=11 C=12")
	if got := r.One(`select string_agg(destination, ' ' order by document_id) from erp_handover`); got != "books sister sister" {
		t.Errorf("destinations: %s", got)
	}
	file := string(r.ERP.Find(func(b *erptest.Booking) bool { return b.Invoice.Number == "B" }).Invoice.UBL)
	if !strings.Contains(file, ">North Logistics<") || strings.Contains(file, "DE833000444") {
		t.Errorf("the buyer was not completed as the legal entity:\n%s", file)
	}
	r.advise(r.despatch("D1", "9", 5), changed(r.despatch("D2", "9", 6), "CPS+", "NAD+BY+4000001000005::9'CPS+"))
	if got := r.One(`select string_agg(number || ' ' || destination, ', ') from erp_advice join document using (document_id)`); got != "D2 sister" {
		t.Errorf("advices: %s", got)
	}
}

type withholding struct{ adapter.Adapter }

func (withholding) WithholdsTransfer() bool { return true }

func TestACardInvoiceNeedsNoPersonIfTheERPWithholdsTheTransfer(t *testing.T) {
	r := newRig(t, erptest.Blind)
	r.receiveChanged(invoice{number: "A", total: 10}, "NAD+SU", "PAI+::48'NAD+SU")
	r.expect("", "")
	r.wrapAdapter(func(a adapter.Adapter) adapter.Adapter { return withholding{a} })
	r.connect(erptest.Lookup)
	r.HandOver()
	r.expect("A delivered", "A=10")
	if got := r.ERP.Bookings[0].Invoice.NoTransfer; got != "card" {
		t.Errorf("NoTransfer = %q", got)
	}

	// The destination loses the ability between the release and the hand-over.
	r.Receive("acme", "", changed(r.text(invoice{number: "B", total: 11}), "NAD+SU", "PAI+::48'NAD+SU"))
	r.Assess()
	r.wrapAdapter(func(a adapter.Adapter) adapter.Adapter { return byKeyOnly{a} })
	r.connect(erptest.Lookup)
	r.HandOver()
	r.expect("A delivered, B incomplete missing-value", "A=10")
	if detail := r.handovers()[1].Detail; !strings.Contains(detail, "transfer") {
		t.Errorf("detail: %s", detail)
	}
}

func TestAReleaseConfirmsTheVendor(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.registerVendor("bolt")
	r.Directory.Partner("acme").Policy.FourEyes = "off"
	r.receive(invoice{number: "A", total: 10})
	r.call(http.StatusOK, http.MethodPost, "/payments/decisions",
		api.PaymentRequest{Action: "release", Note: "checked", Confirmation: "by phone", Invoices: []api.PaymentTarget{{Document: r.latest("A")}}})
	r.HandOver()
	r.expect("A delivered", "A=10")
	if got := r.ERP.Bookings[0].Invoice.VendorNumber; got != "V-0771" {
		t.Errorf("vendor number %q", got)
	}
}

// byKeyOnly is an ERP that cannot search by invoice number.
type byKeyOnly struct{ adapter.Adapter }

func (a byKeyOnly) Lookup(ctx context.Context, ref *adapter.Ref) (adapter.Result, error) {
	return a.Adapter.Lookup(ctx, &adapter.Ref{Key: ref.Key, ID: ref.ID})
}

func TestAfterARestoreACopyUnderAnotherIdentifierIsNotBookedAgain(t *testing.T) {
	r := newRig(t, "")
	r.wrapAdapter(func(a adapter.Adapter) adapter.Adapter { return byKeyOnly{a} })
	r.connect(erptest.Lookup)
	r.registerVendor("acme")
	restore := r.backup()
	r.receive(invoice{number: "A", total: 10})
	restore()
	for _, x := range []invoice{{number: "A", total: 10}, {number: "B", total: 11}} {
		r.receiveChanged(x, "SU+9520001000010::9", "SU+", "NAD+BY", "RFF+VA:DE811000001'NAD+BY")
	}
	r.expect("A unknown other-entry, B delivered", "A=10 B=11")
}
