package complete

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
)

// stackedINVOIC returns an invoice whose lines of 1,000 each have the given TAX segments.
func stackedINVOIC(total, summary string, lines ...string) string {
	body := "INVOIC:D:96A:UN'BGM+380+R-1+9'DTM+137:20270104:102'NAD+SU+M1::92++Mill+1 Road+Town++1000+IN'" +
		"NAD+BY+B1::92++Home+2 Road+Town++1000+IN'CUX+2:INR:4'"
	for i, taxes := range lines {
		body += fmt.Sprintf("LIN+%d++I-%[1]d:SA'IMD+F++:::Lamp'QTY+47:10'MOA+203:1000'PRI+AAA:100'%s", i+1, taxes)
	}
	body += fmt.Sprintf("UNS+S'MOA+77:%s'MOA+79:%d000'%s", total, len(lines), summary)
	return fmt.Sprintf("UNB+UNOC:3+MILL:ZZ+HOME:ZZ+270104:0900+1'UNH+1+%sUNT+%d+1'UNZ+1+1'", body, strings.Count(body, "'")+1)
}

func stackedUBL() string {
	amount := func(name, value string) string {
		return fmt.Sprintf(`<b:%s currencyID="EUR">%s</b:%[1]s>`, name, value)
	}
	category := func(name, rate string) string {
		return fmt.Sprintf("<a:%s><b:ID>S</b:ID><b:Percent>%s</b:Percent><a:TaxScheme><b:ID>VAT</b:ID></a:TaxScheme></a:%[1]s>", name, rate)
	}
	subtotal := func(rate, tax string) string {
		return "<a:TaxSubtotal>" + amount("TaxableAmount", "1000") + amount("TaxAmount", tax) + category("TaxCategory", rate) + "</a:TaxSubtotal>"
	}
	return `<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"
		xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
		xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2"><b:ID>R-1</b:ID><b:IssueDate>2027-01-04</b:IssueDate>
		<b:InvoiceTypeCode>380</b:InvoiceTypeCode><b:DocumentCurrencyCode>EUR</b:DocumentCurrencyCode>
		<a:TaxTotal>` + amount("TaxAmount", "262") + subtotal("21", "210") + subtotal("5.2", "52") + `</a:TaxTotal><a:LegalMonetaryTotal>` +
		amount("LineExtensionAmount", "1000") + amount("TaxExclusiveAmount", "1000") + amount("TaxInclusiveAmount", "1262") +
		amount("PayableAmount", "1262") + `</a:LegalMonetaryTotal><a:InvoiceLine><b:ID>1</b:ID><b:InvoicedQuantity unitCode="EA">10</b:InvoicedQuantity>` +
		amount("LineExtensionAmount", "1000") + "<a:Item><b:Name>Lamp</b:Name>" + category("ClassifiedTaxCategory", "21") +
		category("ClassifiedTaxCategory", "5.2") + "</a:Item><a:Price>" + amount("PriceAmount", "100") + "</a:Price></a:InvoiceLine></Invoice>"
}

func TestTwoTaxesOnOneBaseAreReportedInsteadOfInventingLines(t *testing.T) {
	t.Parallel()
	const cgst, sgst = "TAX+7+GST:::CGST+++:::9+S'", "TAX+7+GST:::SGST+++:::9+S'"
	const vat, surcharge, reduced = "TAX+7+VAT+++:::21+S'", "TAX+7+VAT+++:::5.2+S'", "TAX+7+VAT+++:::2.5+S'"
	const iva, ieps = "TAX+7+VAT+++:::16+S'", "TAX+7+GST+++:::8+S'"
	for name, text := range map[string]string{
		"India":               stackedINVOIC("1180", cgst+"MOA+124:90'MOA+125:1000'"+sgst+"MOA+124:90'MOA+125:1000'", cgst+sgst),
		"India without bases": stackedINVOIC("1180", cgst+"MOA+124:90'"+sgst+"MOA+124:90'", cgst+sgst),
		"India with two rates": stackedINVOIC("2230", cgst+"MOA+124:90'"+sgst+"MOA+124:90'"+reduced+"MOA+124:25'"+reduced+"MOA+124:25'",
			cgst+sgst, reduced+reduced),
		"Spain":              stackedINVOIC("1262", vat+"MOA+124:210'MOA+125:1000'"+surcharge+"MOA+124:52'MOA+125:1000'", vat+surcharge),
		"Spain, on one line": stackedINVOIC("2472", vat+"MOA+124:420'MOA+125:2000'"+surcharge+"MOA+124:52'MOA+125:1000'", vat+surcharge, vat),
		"Spain in UBL":       stackedUBL(),
		"Mexico":             stackedINVOIC("1252.80", iva+"MOA+124:172.80'"+ieps+"MOA+124:80'", iva+ieps),
	} {
		s := invoicesIn(t, name, []byte(text))[0]
		if slices.ContainsFunc(s.document.Detail.Findings, func(f model.Finding) bool { return strings.HasPrefix(f.Code, "tax-") }) {
			t.Errorf("%s has the findings %+v", name, s.document.Detail.Findings)
		}
		r := completed(t, s.registered())
		if !slices.ContainsFunc(r.Missing, func(g Gap) bool { return g.Term == "BG-23" && strings.Contains(g.Text, "two taxes") }) {
			t.Errorf("%s lacks %+v, and is completed as %s", name, r.Missing, r.UBL)
		}
	}
	wrong := invoicesIn(t, "wrong", []byte(stackedINVOIC("1200", cgst+"MOA+124:90'"+sgst+"MOA+124:110'", cgst+sgst)))[0]
	if len(blocks(wrong.registered())) == 0 {
		t.Error("an invoice whose second tax is wrong is not blocked")
	}
}
