package scenarios_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
)

const carlGLN = "9520001000034"

// invoiceOfCarl returns an invoice that names the supplier carl, in the envelope of the given address if its syntax has one.
func invoiceOfCarl(syntax, from, number, account string, total int) string {
	if syntax == "UBL" {
		return fmt.Sprintf(`<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"
 xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
 xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
<b:ID>%s</b:ID><b:IssueDate>2026-12-21</b:IssueDate><b:InvoiceTypeCode>380</b:InvoiceTypeCode><b:DocumentCurrencyCode>EUR</b:DocumentCurrencyCode>
<a:AccountingSupplierParty><a:Party><a:PartyName><b:Name>Carl Paper GmbH</b:Name></a:PartyName></a:Party></a:AccountingSupplierParty>
<a:AccountingCustomerParty><a:Party><a:PartyIdentification><b:ID schemeID="0088">9520002000019</b:ID></a:PartyIdentification></a:Party></a:AccountingCustomerParty>
<a:PaymentMeans><b:PaymentMeansCode>58</b:PaymentMeansCode><a:PayeeFinancialAccount><b:ID>%s</b:ID></a:PayeeFinancialAccount></a:PaymentMeans>
<a:LegalMonetaryTotal><b:LineExtensionAmount currencyID="EUR">%[3]d</b:LineExtensionAmount><b:TaxExclusiveAmount currencyID="EUR">%[3]d</b:TaxExclusiveAmount>
<b:TaxInclusiveAmount currencyID="EUR">%[3]d</b:TaxInclusiveAmount><b:PayableAmount currencyID="EUR">%[3]d</b:PayableAmount></a:LegalMonetaryTotal>
<a:InvoiceLine><b:ID>1</b:ID><b:InvoicedQuantity unitCode="C62">1</b:InvoicedQuantity><b:LineExtensionAmount currencyID="EUR">%[3]d</b:LineExtensionAmount>
<a:Item><b:Name>Paper</b:Name></a:Item><a:Price><b:PriceAmount currencyID="EUR">%[3]d</b:PriceAmount></a:Price></a:InvoiceLine></Invoice>`,
			number, account, total)
	}
	body := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+%s+9'DTM+137:20261221:102'NAD+SU+%s::9'FII+RB+%s'NAD+BY+9520002000019::9'CUX+2:EUR:4'"+
		"LIN+1++4006381333931:EN'QTY+47:1'MOA+203:%[4]d'PRI+AAA:%[4]d'UNS+S'MOA+86:%[4]d'", number, carlGLN, account, total)
	body = strings.Replace(body, "FII+RB+"+noAccount+"'", "", 1)
	return fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261221:0900+%s'%sUNT+%d+1'UNZ+1+%[2]s'", from, number, body, strings.Count(body, "'")+1)
}

func newRigWithCarl(t *testing.T) *rig {
	r := newRig(t)
	r.Gateway.Formats = formats.All(nil)
	r.MustApply(`{kind: Partner, id: carl, name: Carl Paper, organisation: north, identifiers: [{qualifier: "14", id: "` + carlGLN + `"}]}
---
{kind: Partner, id: hub, organisation: north, identifiers: [{qualifier: "14", id: "9520003000018"}], speaks_for: [carl]}`)
	return r
}

func (r *rig) expectNewAccountFindings(want string) {
	r.T.Helper()
	if got := r.One(`select coalesce(string_agg(number, ' ' order by number), '') from document
		where detail -> 'findings' @> '[{"code": "new-bank-account"}]'`); got != want {
		r.T.Errorf("invoices with the finding new-bank-account: %q, want %q", got, want)
	}
}

func TestAPartnerCannotSetTheFirstAccountOfAnother(t *testing.T) {
	for _, syntax := range []string{"EDIFACT", "UBL"} {
		t.Run(syntax, func(t *testing.T) {
			r := newRigWithCarl(t)
			r.Receive("acme", "", invoiceOfCarl(syntax, gln, "B1", secondAccount, 10))
			r.Receive("acme", "", invoiceOfCarl(syntax, gln, "B2", secondAccount, 11))
			r.Assess()
			r.Receive("carl", "", invoiceOfCarl(syntax, carlGLN, "C1", firstAccount, 12))
			r.Receive("acme", "", invoiceOfCarl(syntax, gln, "B3", secondAccount, 13))
			r.Assess()
			const blocked = " blocked! unconfirmed-account"
			r.expect("B1"+blocked, "B2"+blocked, "C1 released", "B3"+blocked)
			r.expectNewAccountFindings("B1 B2 B3")
		})
	}
}

func TestAnotherPartnersInvoiceWithoutAnAccountDoesNotBlockTheFirstAccount(t *testing.T) {
	r := newRigWithCarl(t)
	r.Receive("acme", "", invoiceOfCarl("EDIFACT", gln, "B1", noAccount, 10))
	r.Assess()
	r.Receive("carl", "", invoiceOfCarl("EDIFACT", carlGLN, "C1", firstAccount, 12))
	r.Assess()
	r.expect("B1 released", "C1 released")
}

func TestAHubSetsTheFirstAccountOfItsPartner(t *testing.T) {
	for _, syntax := range []string{"EDIFACT", "UBL"} {
		t.Run(syntax, func(t *testing.T) {
			r := newRigWithCarl(t)
			r.Receive("hub", "", invoiceOfCarl(syntax, "9520003000018", "H1", firstAccount, 10))
			r.Assess()
			r.expect("H1 released")
			r.expectNewAccountFindings("")
		})
	}
}

func TestAnAccountFromAnotherPartnerIsConfirmedOnce(t *testing.T) {
	r := newRigWithCarl(t)
	r.Receive("acme", "", invoiceOfCarl("EDIFACT", gln, "B1", firstAccount, 10))
	r.Receive("acme", "", invoiceOfCarl("EDIFACT", gln, "B2", firstAccount, 11))
	r.Assess()
	r.decide(accounts.Approver, "release", "by phone", http.StatusOK, "B1")
	r.decide(accounts.Admin, "release", "", http.StatusOK, "B1")
	r.Receive("acme", "", invoiceOfCarl("EDIFACT", gln, "B3", firstAccount, 12))
	r.Assess()
	r.expect("B1 released", "B2 released", "B3 released")
	r.expectNewAccountFindings("B1 B2")
}

func TestWithoutPaymentChecksAnAccountFromAnotherPartnerHasAFinding(t *testing.T) {
	r := newRig(t)
	r.MustApply(`{kind: Organisation, id: north, identifiers: [{qualifier: ZZ, id: NORTH}]}
---
{kind: Organisation, id: south, payment_checks: off}
---
{kind: Partner, id: carl, organisation: south, identifiers: [{qualifier: "14", id: "` + carlGLN + `"}]}
---
{kind: Partner, id: bert, organisation: south, identifiers: [{qualifier: "14", id: "9520003000018"}]}`)
	r.Receive("bert", "", invoiceOfCarl("EDIFACT", "9520003000018", "B1", secondAccount, 10))
	r.Receive("carl", "", invoiceOfCarl("EDIFACT", carlGLN, "C1", firstAccount, 11))
	r.expectNewAccountFindings("B1")
}
