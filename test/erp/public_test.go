//go:build integration && long && linux

package erp_test

import (
	"cmp"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/beevik/etree"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

var publicDir = flag.String("public", "", "a directory of further invoices: UBL or CII as NAME.xml, or NAME.pdf with its XML as NAME.pdf.xml")

// sample is a third party's invoice, with the values that it states.
type sample struct {
	entry
	name, format string
	file         []byte
	seller       erptest.Supplier
	taxes        []string // such as "S 19"
	notPayable   bool     // it must not reach the ERP
	refusal      string   // part of the reason for which the adapter must hand it to a person
}

// ediSamples returns the EDIFACT samples that are valid. Their values were read from the files, not from edigw's output.
// The X12 samples are marked as tests, so they are never released.
func ediSamples(t *testing.T) []sample {
	return []sample{{
		name: "04", format: "EDIFACT", file: testkit.Sample(t, "edi/04_invoic_d97b.edi"),
		seller: erptest.Supplier{Name: "Büttner Widget Company", Identifiers: []string{"005435656"}},
		entry:  entry{Number: "342459", Currency: "USD", Total: cents(213758).decimal()},
	}, {
		name: "45", format: "EDIFACT", file: testkit.Sample(t, "edi/45_invoice_with_colon_at_end.edi"),
		seller: erptest.Supplier{Name: "Supplier 2002993", Identifiers: []string{"123844750"}},
		entry:  entry{Number: "1060113800026", Currency: "EUR", Total: cents(-196029).decimal(), Due: "1999-10-31"},
	}}
}

// readSample takes the expected values from an invoice's XML, without any of edigw's code.
func readSample(t *testing.T, path string) sample {
	s := sample{name: filepath.Base(path)}
	var err error
	s.file, err = os.ReadFile(path)
	must(t, err)
	if filepath.Ext(path) == ".pdf" {
		s.format, path = "PDF", path+".xml"
	}
	document := etree.NewDocument()
	must(t, document.ReadFromFile(path))
	root, column := document.Root(), 0
	if root.Tag == "CrossIndustryInvoice" {
		column = 1
	}
	s.format = cmp.Or(s.format, []string{"UBL", "CII"}[column])
	elements := func(paths ...string) (found []*etree.Element) {
		for _, path := range strings.Fields(paths[column]) {
			found = append(found, root.FindElements(path)...)
		}
		return found
	}
	all := func(paths ...string) (values []string) {
		for _, e := range elements(paths...) {
			values = append(values, strings.Join(strings.Fields(e.Text()), " "))
		}
		return values
	}
	first := func(paths ...string) string { return cmp.Or(all(paths...)...) }
	amount := func(paths ...string) decimal.Decimal { return decimal.RequireFromString(cmp.Or(first(paths...), "0")) }
	const seller, totals = "AccountingSupplierParty/Party/", "//SpecifiedTradeSettlementHeaderMonetarySummation/"

	s.Number, s.Currency = first("ID", "ExchangedDocument/ID"), first("DocumentCurrencyCode", "//InvoiceCurrencyCode")
	s.Total = amount("LegalMonetaryTotal/TaxInclusiveAmount", totals+"GrandTotalAmount").Add(amount("LegalMonetaryTotal/PayableRoundingAmount", totals+"RoundingAmount"))
	inCurrency := "[@currencyID='" + s.Currency + "']"
	s.Tax = amount("TaxTotal/TaxAmount"+inCurrency, totals+"TaxTotalAmount"+inCurrency)
	switch first("InvoiceTypeCode CreditNoteTypeCode", "ExchangedDocument/TypeCode") {
	case "381":
		s.Total, s.Tax = s.Total.Neg(), s.Tax.Neg()
	case "204", "389": // a payment valuation, a self-billed invoice
		s.notPayable = true
	}
	if !amount("LegalMonetaryTotal/PrepaidAmount", totals+"TotalPrepaidAmount").IsZero() {
		s.refusal = "prepaid"
	}
	s.Due = first("DueDate PaymentMeans/PaymentDueDate", "//DueDateDateTime/DateTimeString")
	if day, err := time.Parse(compactDate, s.Due); err == nil {
		s.Due = day.Format(time.DateOnly)
	}
	s.seller.Name = first(seller+"PartyLegalEntity/RegistrationName", "//SellerTradeParty/Name")
	for _, id := range all(seller+"PartyIdentification/ID "+seller+"PartyTaxScheme/CompanyID "+seller+"PartyLegalEntity/CompanyID",
		"//SellerTradeParty/GlobalID //SellerTradeParty/ID //SellerTradeParty/SpecifiedTaxRegistration/ID //SellerTradeParty/SpecifiedLegalOrganization/ID") {
		if id = alphanumeric(id); len(id) >= 9 && strings.ContainsAny(id, "123456789") && !slices.Contains(s.seller.Identifiers, id) {
			s.seller.Identifiers = append(s.seller.Identifiers, id)
		}
	}
	for _, account := range all("PaymentMeans/PayeeFinancialAccount/ID", "//PayeePartyCreditorFinancialAccount/IBANID") {
		if account = alphanumeric(account); len(account) == 22 && strings.HasPrefix(account, "DE") && validIBAN(account) {
			s.seller.Accounts = append(s.seller.Accounts, account)
		}
	}
	for _, e := range elements("TaxTotal/TaxSubtotal/TaxCategory", "//ApplicableHeaderTradeSettlement/ApplicableTradeTax") {
		rate := "0"
		if percent := e.SelectElement([]string{"Percent", "RateApplicablePercent"}[column]); percent != nil {
			rate = decimal.RequireFromString(strings.TrimSpace(percent.Text())).String()
		}
		s.taxes = append(s.taxes, strings.TrimSpace(e.SelectElement([]string{"ID", "CategoryCode"}[column]).Text())+" "+rate)
	}
	return s
}

func alphanumeric(text string) string {
	return strings.Join(strings.FieldsFunc(strings.ToUpper(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), "")
}

// validIBAN checks a German IBAN.
func validIBAN(text string) bool {
	number, err := decimal.NewFromString(text[4:] + "1314" + text[2:4])
	return err == nil && number.Mod(decimal.NewFromInt(97)).IntPart() == 1
}

// testPublic books third parties' invoices, unchanged. Many share their made-up suppliers and numbers, so only the first
// with each number is used. They come through one hub, and a clerk releases those that the payment checks block.
func (s *site) testPublic(t *testing.T) {
	samples := ediSamples(t)
	paths, err := filepath.Glob(filepath.Join(testkit.SamplePath(t, "edi/en16931"), "ubl-*.xml"))
	must(t, err)
	if *publicDir != "" {
		further, err := filepath.Glob(filepath.Join(*publicDir, "*"))
		must(t, err)
		paths = append(paths, further...)
	}
	for _, path := range paths {
		if !strings.HasSuffix(path, ".pdf.xml") {
			samples = append(samples, readSample(t, path))
		}
	}
	var (
		sent, want []entry
		refused    = map[string]string{}
		used       []sample
		sellers    []*erptest.Supplier
		owner      = map[string]*erptest.Supplier{} // by identifier or account
		formats    = map[string]int{}
		register   api.SupplierLoad
	)
	for _, x := range samples {
		if slices.ContainsFunc(used, func(e sample) bool { return alphanumeric(e.Number) == alphanumeric(x.Number) }) {
			continue
		}
		var seller *erptest.Supplier
		for _, id := range x.seller.Identifiers {
			if seller = cmp.Or(seller, owner[id]); owner[id] != nil && owner[id] != seller {
				x.refusal = cmp.Or(x.refusal, "fit both")
			}
		}
		if seller == nil {
			seller = &erptest.Supplier{Code: fmt.Sprint(80001 + len(sellers)), Name: x.seller.Name}
			sellers = append(sellers, seller)
		}
		for i, values := range [][]string{x.seller.Identifiers, x.seller.Accounts} {
			for _, value := range values {
				if to := []*[]string{&seller.Identifiers, &seller.Accounts}[i]; owner[value] == nil {
					owner[value], *to = seller, append(*to, value)
				}
			}
		}
		for _, tax := range x.taxes {
			category, rate, _ := strings.Cut(tax, " ")
			must(t, s.AddTax(t.Context(), "VAT", category, rate))
		}
		x.Supplier = seller.Code
		switch used = append(used, x); {
		case x.notPayable:
		case x.refusal != "":
			refused[x.Number], sent = x.refusal, append(sent, x.entry)
		default:
			sent = append(sent, x.entry)
			want = append(want, x.entry)
			formats[x.format]++
		}
	}
	for _, seller := range sellers {
		must(t, s.AddSupplier(t.Context(), *seller))
	}
	s.apply(t, partnerYAML("hub", "reading: {default_charset: utf-8}\nidentifiers: [{qualifier: '1', id: '005435656'}, {id: '01010000253001'}]"))
	s.restart(t) // so that the gateway has the new partner
	s.loadRegister(t, len(vendors)+len(sellers))
	for _, supplier := range list[api.Supplier](t, s, "/organisations/retail/suppliers?") {
		if supplier.VendorNumber > "80000" {
			supplier.Partners = []string{"hub"}
			register.Suppliers = append(register.Suppliers, supplier)
		}
	}
	s.call(t, http.MethodPost, "/organisations/retail/suppliers", register, nil)

	for _, x := range used {
		if receipt := s.send(t, "hub", x.file); strings.Contains(receipt, `"held"`) {
			t.Errorf("%s is held: %s", x.name, receipt)
		}
	}
	s.settle(t, sent...)
	reasons := map[string]int{}
	// Confirming a factor as the payee blocks the supplier's other invoices, so the clerk looks again.
	for range 3 {
		for _, p := range list[api.Payment](t, s, "/payments?status=blocked&") {
			var current api.Payment
			if s.call(t, http.MethodGet, "/documents/"+p.Document.String()+"/payment", nil, &current); current.Status != "blocked" {
				continue // an earlier decision has released it
			}
			for _, r := range p.Reasons {
				reasons[r.Code]++
			}
			s.call(t, http.MethodPost, "/payments/decisions", api.PaymentRequest{Action: "release", Note: "A sample", Confirmation: "A sample",
				Invoices: []api.PaymentTarget{{Document: p.Document}}}, nil)
		}
		s.settle(t)
	}
	// Where identifiers fit two suppliers, the register may still decide for the owner of the first.
	for i, x := range used {
		if x.refusal == "fit both" && !x.notPayable && len(s.live(t, x.Number)) > 0 {
			used[i].refusal = ""
			delete(refused, x.Number)
			want = append(want, x.entry)
			formats[x.format]++
		}
	}
	s.checkBooked(t, want, refused)
	for _, x := range used {
		if len(s.live(t, x.Number)) > 0 && (x.notPayable || x.refusal != "") {
			t.Errorf("%s must not be booked, but the ERP has it", x.name)
		}
	}
	dated := slices.DeleteFunc(slices.Clone(want), func(e entry) bool { return e.Due == "" })
	t.Logf("booked %d: %v, of which %d state a due date; %d files repeat a number, and %d request no payment",
		len(want), formats, len(dated), len(samples)-len(used), len(used)-len(sent))
	t.Logf("left to a person: %v; the clerk released: %v", refused, reasons)
}
