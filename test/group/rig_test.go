// Package group_test tests an installation with several organisations that share suppliers.
package group_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// The GLNs of the organisations, of the supplier that they share, and of no one.
const (
	alpha   = "9520007000014"
	beta    = "9520007000021"
	gamma   = "9520007000038"
	mill    = "9520008000013"
	unknown = "9520007000090"
)

type rig struct{ *webtest.Rig }

// newRig returns Alpha, Beta and Gamma, with the supplier in Alpha.
func newRig(t *testing.T) rig {
	t.Parallel()
	r := rig{webtest.New(t)}
	r.Gateway.Formats = formats.All(nil)
	r.Services.Submissions.Formats = r.Gateway.Formats
	r.Handler = apiserver.New(r.Services).Router(nil)
	r.apply(organisation("alpha", alpha), organisation("beta", beta), organisation("gamma", gamma), supplierOf("alpha", ""))
	return r
}

func organisation(id string, glns ...string) string {
	var list []string
	for _, gln := range glns {
		list = append(list, `{qualifier: "14", id: "`+gln+`"}`)
	}
	return fmt.Sprintf("{kind: Organisation, id: %s, name: %s Ltd, vat_id: DE%s, identifiers: [%s]}",
		id, strings.ToUpper(id[:1])+id[1:], vatNumbers[id], strings.Join(list, ", "))
}

var vatNumbers = map[string]string{"alpha": "811111111", "beta": "822222222", "gamma": "833333333"}

// supplierOf returns the supplier's partner in an organisation, with further settings.
func supplierOf(organisation, settings string) string {
	return fmt.Sprintf(`{kind: Partner, id: mill-%s, name: Mill, organisation: %[1]s, identifiers: [{qualifier: "14", id: "%s"}], %s}`,
		organisation, mill, settings)
}

func hub(speaksFor string) string {
	return `{kind: Partner, id: hub, organisation: alpha, identifiers: [{qualifier: ZZ, id: HUB}], speaks_for: [` + speaksFor + `]}`
}

func (r rig) apply(specs ...string) {
	r.T.Helper()
	r.MustApply(strings.Join(specs, "\n---\n"))
}

// expectDocuments compares the stored documents, as "partner number".
func (r rig) expectDocuments(want ...string) {
	r.T.Helper()
	got := r.One(`select coalesce(string_agg(partner_id || ' ' || number, ', ' order by partner_id, number), '') from document`)
	if got != strings.Join(want, ", ") {
		r.T.Errorf("documents: %q, want %q", got, want)
	}
}

// invoic returns the supplier's interchange with one invoice. Its control reference is the invoice number.
func invoic(recipient, number string) string {
	text := webtest.Invoice{Reference: number, Number: number, Total: "100.00", Sender: mill}.Text()
	return strings.ReplaceAll(text, "9520002000019", recipient)
}

// ubl returns an invoice whose buyer has the given elements.
func ubl(buyer, number string) string {
	return `<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"
	xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
	xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
<b:ID>` + number + `</b:ID><b:IssueDate>2026-11-27</b:IssueDate><b:InvoiceTypeCode>380</b:InvoiceTypeCode>
<b:DocumentCurrencyCode>EUR</b:DocumentCurrencyCode>
<a:AccountingSupplierParty><a:Party>` + endpoint(mill) + `</a:Party></a:AccountingSupplierParty>
<a:AccountingCustomerParty><a:Party>` + buyer + `</a:Party></a:AccountingCustomerParty>
<a:LegalMonetaryTotal><b:PayableAmount currencyID="EUR">36</b:PayableAmount></a:LegalMonetaryTotal>
<a:InvoiceLine><b:ID>1</b:ID><b:InvoicedQuantity>12</b:InvoicedQuantity><b:LineExtensionAmount>36</b:LineExtensionAmount>
<a:Item><b:Name>Oats ` + number + `</b:Name></a:Item></a:InvoiceLine></Invoice>`
}

func endpoint(gln string) string { return `<b:EndpointID schemeID="0088">` + gln + `</b:EndpointID>` }

func vatID(organisation string) string {
	return `<a:PartyTaxScheme><b:CompanyID>DE` + vatNumbers[organisation] + `</b:CompanyID>` +
		`<a:TaxScheme><b:ID>VAT</b:ID></a:TaxScheme></a:PartyTaxScheme>`
}

func enveloped(receiver, document string) string {
	return `<StandardBusinessDocument xmlns="http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader">
<StandardBusinessDocumentHeader><Sender><Identifier>0088:` + mill + `</Identifier></Sender>
<Receiver><Identifier>` + receiver + `</Identifier></Receiver></StandardBusinessDocumentHeader>` + document + `</StandardBusinessDocument>`
}

// toBeta has every way to address invoice 1 to Beta.
var toBeta = map[string]string{
	"UNB":                        invoic(beta, "1"),
	"SBDH":                       enveloped("0088:"+beta, ubl(endpoint(unknown), "1")),
	"SBDH with the VAT ID":       enveloped("9930:de"+vatNumbers["beta"], ubl(endpoint(unknown), "1")),
	"unknown SBDH receiver":      enveloped("0192:999", ubl(endpoint(beta), "1")),
	"electronic address":         ubl(endpoint(beta), "1"),
	"VAT ID":                     ubl(vatID("beta"), "1"),
	"unknown address and VAT ID": ubl(endpoint(unknown)+vatID("beta"), "1"),
}
