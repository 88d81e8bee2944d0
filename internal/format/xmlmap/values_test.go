package xmlmap_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// xmlInput returns the file of testdata/xml whose name has the prefix. Each pair of changes replaces the first
// occurrence of a text.
func xmlInput(t *testing.T, prefix string, changes ...string) string {
	t.Helper()
	names, _ := filepath.Glob(maptest.SamplePath(t, "xml/"+prefix+"*")) // the pattern is valid
	if len(names) != 1 {
		t.Fatalf("%s matches %v", prefix, names)
	}
	b, err := os.ReadFile(names[0])
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	for pair := range slices.Chunk(changes, 2) {
		if !strings.Contains(text, pair[0]) {
			t.Fatalf("%s does not contain %q", names[0], pair[0])
		}
		text = strings.Replace(text, pair[0], pair[1], 1)
	}
	return text
}

// mapXML maps an XML document. The document is nil if it is rejected.
func mapXML(t *testing.T, text string) (d *model.Document, findings []*edi.Error) {
	t.Helper()
	p := edi.Bytes([]byte(text))
	ic, err := xmldoc.Split(p, 0, func() (*edi.Interchange, error) { return nil, errors.New("not supported") })
	if err == nil {
		err = xmldoc.Scan(p, ic, func(i int, b *edi.Body) error {
			for _, h := range readers.Handlers() {
				if h.Type == ic.Messages[i].Type.Type {
					d, findings = h.Map(ic, i, b, nil)
				}
			}
			return nil
		})
	}
	if err != nil || d == nil && findings == nil {
		t.Fatalf("not mapped: %v\n%s", err, text)
	}
	return d, findings
}

// findingCodes returns the distinct codes of the findings, sorted. A note is in parentheses.
func findingCodes(findings []*edi.Error) string {
	var codes []string
	for _, f := range findings {
		if codes = append(codes, f.Code); f.Severity == edi.SeverityNote {
			codes[len(codes)-1] = "(" + f.Code + ")"
		}
	}
	slices.Sort(codes)
	return strings.Join(slices.Compact(codes), " ")
}

func TestXMLValues(t *testing.T) {
	t.Parallel()
	const netTerm = `<ram:DueDateDateTime><udt:DateTimeString format="102">20261231</udt:DateTimeString></ram:DueDateDateTime>`
	type doc = *model.Document
	due := func(d doc) any { return d.DueDate }
	payment := func(d doc) any {
		i := slices.IndexFunc(d.Detail.References, func(r model.Reference) bool { return r.Role == "payment" })
		return []any{d.Detail.References[i].Number, d.Detail.Parties[0].Accounts[0].Account}
	}
	for _, c := range []struct {
		name, input string
		value       func(doc) any
		want        string
		exported    []string
		notExported string
	}{
		{"the net date is due, not the discount date", xmlInput(t, "05"), due, "2026-12-31",
			[]string{"<cbc:DueDate>2026-12-31<", "2 % discount on 119.00 EUR if paid until 2026-12-11"}, ""},
		{"a discount date is not due if a term gives a period in words",
			xmlInput(t, "05", netTerm, "<ram:Description>30 days net</ram:Description>"), due, "", nil, "DueDate"},
		{"a discount date is due if there is no other", xmlInput(t, "05", netTerm, ""), due, "2026-12-11", nil, "DueDate"},
		{"a UBL discount date is not due", xmlInput(t, "credit-note"), due, "2026-12-31",
			[]string{"<cbc:PaymentDueDate>2026-12-31<", "2 % discount if paid until 2026-12-11"}, ""},
		{"a group after its details is not exported twice", xmlInput(t, "09"),
			func(d doc) any { return d.Lines[1].Detail.Kind }, "group", []string{"<cbc:ID>1.1<"}, "Tool set"},
		{"an unmarked parent after its details holds them",
			xmlInput(t, "09", "<ram:LineStatusReasonCode>GROUP</ram:LineStatusReasonCode>", "",
				"urn:cen.eu:en16931:2017#conformant#urn:factur-x.eu:1p0:extended", "urn:example"),
			func(d doc) any { return d.Lines[0].SubOf }, "1", []string{"<cac:SubInvoiceLine>"}, ""},
		{"the OIOUBL net total is not the tax", xmlInput(t, "10"), func(d doc) any { return d.Totals.TaxExclusive }, "100.00",
			[]string{`<cbc:TaxExclusiveAmount currencyID="DKK">100.00<`}, ""},
		{"a payment slip gives the reference and the creditor", xmlInput(t, "11"), payment, "[000000000471128 87654321]",
			[]string{"<cbc:PaymentID>000000000471128<", "<cbc:ID>87654321<"}, ""},
		{"a payment slip needs no scheme in OIOUBL", xmlInput(t, "11", ` schemeID="urn:oioubl:id:paymentid-1.1"`, ""),
			payment, "[000000000471128 87654321]", nil, ""},
		{"InstructionID is the reference if PaymentID is absent", xmlInput(t, "credit-note"), payment,
			"[RF-5 DE02999999990000001234]", nil, ""},
		{"the rate may be in a subtotal", xmlInput(t, "12"),
			func(d doc) any {
				return []any{d.Lines[0].TaxCategory, d.Lines[0].TaxRate, d.Detail.Invoice.Taxes[0].Rate}
			},
			"[S 19 19]", []string{"<cbc:Percent>19<"}, ""},
		{"each type of tax may have its own total", xmlInput(t, "credit-note"),
			func(d doc) any { return []any{d.Totals.Tax, len(d.Detail.Invoice.Taxes)} }, "[18.90 2]", nil, ""},
		{"a coded discount is a term", xmlInput(t, "13"), func(d doc) any {
			x := d.Detail.Invoice.Terms[0]
			return []any{x.Type, x.Percent, x.Count, x.Period, d.DueDate, len(d.Detail.Unmapped)}
		}, "[22 2 10 D 2026-12-31 0]", []string{"2 % discount on 119.00 EUR if paid within 10 days", "<cbc:DueDate>2026-12-31<"}, ""},
		{"the trading name stays apart from the legal name", xmlInput(t, "15"), func(d doc) any { return d.Supplier.Name },
			"Orlenbach Werkzeug GmbH", []string{"<cbc:RegistrationName>Orlenbach Werkzeug GmbH<", "<cbc:Name>OWG Tools<"}, ""},
		{"an invalid optional detail stays unmapped", xmlInput(t, "13", ">2</ram:CalculationPercent>", ">2 %</ram:CalculationPercent>"),
			func(d doc) any { return d.Detail.Unmapped[0].Value }, "2 %", nil, ""},
		{"an invoice line has its batch", xmlInput(t, "credit-note"), func(d doc) any { return d.Lines[0].Batch }, "K2611", nil, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			d, findings := mapXML(t, c.input)
			if slices.ContainsFunc(findings, func(f *edi.Error) bool { return f.Severity != edi.SeverityNote }) {
				t.Fatalf("findings: %v", findings)
			}
			if got := fmt.Sprint(c.value(d)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			var file strings.Builder
			remarks, err := ubl.WriteWith(&file, d, ubl.Additions{})
			if err != nil || slices.ContainsFunc(remarks, func(r ubl.Remark) bool { return r.Kind == ubl.Inconsistent }) {
				t.Errorf("export: %v, %v", err, remarks)
			}
			if slices.ContainsFunc(c.exported, func(s string) bool { return !strings.Contains(file.String(), s) }) ||
				c.notExported != "" && strings.Contains(file.String(), c.notExported) {
				t.Errorf("want %q and not %q in\n%s", c.exported, c.notExported, &file)
			}
		})
	}
}

func TestXMLInvoiceIsCheckedAgainstItsProfile(t *testing.T) {
	t.Parallel()
	const (
		core     = "urn:cen.eu:en16931:2017"
		extended = core + "#conformant#urn:factur-x.eu:1p0:extended"
		basicWL  = "urn:factur-x.eu:1p0:basicwl"
		pint     = "urn:peppol:pint:billing-1@aunz-1"
		buyer    = "<cbc:RegistrationName>Fennwick Handel AG</cbc:RegistrationName>"
	)
	for _, c := range []struct{ name, input, want string }{
		{"unknown UBL type", xmlInput(t, "14"), "en16931-code-list type-unknown"},
		{"unknown numeric type", xmlInput(t, "14", "IADE", "999"), "en16931-code-list type-unknown"},
		{"unknown CII type", xmlInput(t, "13", ">380<", ">IADE<"), "type-unknown"},
		{"Turkish return", xmlInput(t, "14", core, "TR1.2"), "type-unknown"},
		{"Turkish sale", xmlInput(t, "14", core, "TR1.2", "IADE", "SATIS"), ""},
		{"Peruvian invoice", xmlInput(t, "12", "<cbc:InvoiceTypeCode>380", `<cbc:InvoiceTypeCode listAgencyName="PE:SUNAT">01`), ""},
		{"Peruvian invoice in UBL 2.0", xmlInput(t, "12", ">380<", ">01<", "<cbc:ID>",
			`<UBLExtensions xmlns="urn:oasis:names:specification:ubl:schema:xsd:CommonExtensionComponents-2"><UBLExtension>`+
				`<ExtensionContent><X xmlns="urn:sunat:x"/></ExtensionContent></UBLExtension></UBLExtensions><cbc:ID>`), ""},
		{"ZATCA credit note", xmlInput(t, "14", "<cbc:CustomizationID>"+core+"</cbc:CustomizationID>",
			"<cbc:ProfileID>reporting:1.0</cbc:ProfileID>", "IADE", "381"), ""},
		{"EXTENDED with a group", xmlInput(t, "16"), ""},
		{"EXTENDED with an information line", xmlInput(t, "16", ">GROUP<", ">INFORMATION<"), ""},
		{"EXTENDED with two detail lines", xmlInput(t, "16", ">GROUP<", ">DETAIL<"), "line-total tax-basis"},
		{"EN 16931 has no groups", xmlInput(t, "16", extended, core), "line-total tax-basis"},
		{"EXTENDED with a logistics charge", xmlInput(t, "17"), ""},
		{"EXTENDED with a wrong logistics charge", xmlInput(t, "17", "AppliedAmount>20.00", "AppliedAmount>21.00"),
			"charge-total tax-basis"},
		{"EXTENDED allows a cent for each line", xmlInput(t, "13", "LineTotalAmount>100.00", "LineTotalAmount>100.01"), ""},
		{"BASIC does not", xmlInput(t, "13", "LineTotalAmount>100.00", "LineTotalAmount>100.01",
			extended, core+"#compliant#urn:factur-x.eu:1p0:basic"), "line-total tax-basis"},
		{"BASIC WL", xmlInput(t, "18"), "(profile-without-lines)"},
		{"MINIMUM", xmlInput(t, "18", basicWL, "urn:factur-x.eu:1p0:minimum", "<ram:LineTotalAmount>100.00</ram:LineTotalAmount>", ""),
			"(profile-without-lines)"},
		{"BASIC WL with a wrong amount due", xmlInput(t, "18", "DuePayableAmount>119.00", "DuePayableAmount>120.00"),
			"(profile-without-lines) payable-total"},
		{"MINIMUM with a wrong total", xmlInput(t, "18", basicWL, "urn:factur-x.eu:1p0:minimum", "GrandTotalAmount>119.00",
			"GrandTotalAmount>120.00"), "(profile-without-lines) tax-inclusive-total"},
		{"no lines in an unknown profile", xmlInput(t, "18", basicWL, "urn:example"), "lines-missing"},
		{"PINT", xmlInput(t, "19"), ""},
		{"PINT with a wrong tax", xmlInput(t, "19", "<cbc:Percent>15<", "<cbc:Percent>10<"), "tax-amount"},
		{"PINT with a wrong amount due", xmlInput(t, "19", `PayableAmount currencyID="NZD">115`, `PayableAmount currencyID="NZD">116`),
			"payable-total"},
		{"GST under EN 16931", xmlInput(t, "19", pint, core), "en16931-rule tax-amount"},
		{"a CIUS requires the buyer's name", xmlInput(t, "14", "IADE", "380", buyer, "", core, core+"#compliant#urn:example"),
			"en16931-rule"},
		{"an unknown profile does not", xmlInput(t, "12", buyer, ""), ""},
		{"an unknown profile with a wrong amount due", xmlInput(t, "12", `PayableAmount currencyID="EUR">119`,
			`PayableAmount currencyID="EUR">191`), "payable-total"},
		{"rounding inside the total with tax", xmlInput(t, "credit-note"), ""},
		{"withheld tax", xmlInput(t, "12", `PayableAmount currencyID="EUR">119`, `PayableAmount currencyID="EUR">104`,
			"<cac:LegalMonetaryTotal>", `<cac:WithholdingTaxTotal><cbc:TaxAmount>15.00</cbc:TaxAmount></cac:WithholdingTaxTotal>`+
				"<cac:LegalMonetaryTotal>"), "(value-unmapped)"},
	} {
		if _, findings := mapXML(t, c.input); findingCodes(findings) != c.want {
			t.Errorf("%s: got %v, want %q", c.name, findings, c.want)
		}
	}
}

func TestUBLDespatchHasBatchesAndSSCCsOfEveryLevel(t *testing.T) {
	t.Parallel()
	d, findings := mapXML(t, xmlInput(t, "despatch-levels"))
	var got []string
	for _, p := range d.Packages {
		got = append(got, fmt.Sprintf("parent %d sscc %s", p.Parent, p.SSCC))
	}
	for _, l := range d.Lines {
		line := fmt.Sprintf("%s %s in %d: %s", l.Description, l.Quantity, l.Package, l.Batch)
		for i := 1; l.Detail != nil && i < len(l.Detail.Batches); i++ {
			line += " " + l.Detail.Batches[i].Number
		}
		got = append(got, line)
	}
	for _, r := range d.Detail.References {
		if r.Role == "batch" {
			got = append(got, "batch "+r.Number)
		}
	}
	want := []string{
		"parent 0 sscc 395200010000000004", "parent 0 sscc 395200010000000011",
		"parent 2 sscc 395200010000000028", "parent 0 sscc 395200010000000035",
		"parent 4 sscc ", "parent 5 sscc 395200010000000042", "parent 0 sscc 395200010000000059",
		"parent 0 sscc 395200010000000066",
		"Spanner 4 in 7: L-LINE L-GOODS", "Grease 20 in 8: L-PROPERTY L-PACKAGE", "batch L-SHIPMENT",
	}
	if !slices.Equal(got, want) || strings.Contains(findingCodes(findings), "value-unmapped") {
		t.Errorf("got\n%s\nwith findings %v", strings.Join(got, "\n"), findings)
	}
}

func TestUnmappedXMLValuesKeepTheirPlace(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, before, added, want, codes string }{
		{"a second group", "<cac:LegalMonetaryTotal>", `<cac:Signature/><cac:Signature><cbc:ID schemeID="X">S</cbc:ID></cac:Signature>`,
			"[{Signature[2]/ID 0 S} {Signature[2]/ID/@schemeID 0 X}] []", ""},
		{"an amount", "<cac:LegalMonetaryTotal>", `<cac:PrepaidPayment><cbc:PaidAmount currencyID="EUR">5</cbc:PaidAmount></cac:PrepaidPayment>`,
			"[{PrepaidPayment/PaidAmount 0 5}] []", "(value-unmapped)"},
		{"a quantity", "<cbc:Name>Spanner", "<cbc:PackQuantity>4</cbc:PackQuantity>", "[] [{Item/PackQuantity 0 4}]", "(value-unmapped)"},
		{"a date", "<cac:Item>", "<cbc:TaxPointDate>2026-12-01</cbc:TaxPointDate>", "[] [{TaxPointDate 0 2026-12-01}]", "(value-unmapped)"},
		{"an order", "<cac:Item>", "<cac:OrderLineReference><cbc:SalesOrderLineID>7</cbc:SalesOrderLineID></cac:OrderLineReference>",
			"[] [{OrderLineReference/SalesOrderLineID 0 7}]", "(value-unmapped)"},
		{"a batch", "<cac:Item>", `<BatchNo xmlns="urn:x">K1</BatchNo>`, "[] [{{urn:x}BatchNo 0 K1}]", "value-unmapped"},
		{"a label", "<cac:Item>", `<SSCC xmlns="urn:x">1</SSCC>`, "[] [{{urn:x}SSCC 0 1}]", "(value-unmapped)"},
	} {
		d, findings := mapXML(t, xmlInput(t, "12", c.before, c.added+c.before))
		if got := fmt.Sprint(d.Detail.Unmapped, d.Lines[0].Detail.Unmapped); got != c.want || findingCodes(findings) != c.codes {
			t.Errorf("%s: got %s with findings %v", c.name, got, findings)
		}
	}
}

func TestUBLDespatchMayLeaveDuringItsDeliveryPeriod(t *testing.T) {
	t.Parallel()
	for end, want := range map[string]string{"2026-12-04": "(package-empty)", "2026-12-01": "(package-empty) delivery-before-despatch"} {
		d, findings := mapXML(t, xmlInput(t, "despatch-levels", "2026-12-03</cbc:StartDate>",
			"2026-12-01</cbc:StartDate><cbc:EndDate>"+end+"</cbc:EndDate>"))
		if got := d.Detail.Despatch.EstimatedDelivery; got != end || findingCodes(findings) != want {
			t.Errorf("until %s: got %s with findings %v", end, got, findings)
		}
	}
}

func TestUBLOrderIsMapped(t *testing.T) {
	t.Parallel()
	d, findings := mapXML(t, xmlInput(t, "order.xml"))
	first, schedules := d.Lines[0], d.Lines[1].Detail.Schedules
	got := fmt.Sprintln(d.Class, d.TypeCode, d.Number, d.OrderReference, d.IssueDate, d.Issuer.Value, d.Supplier.Name, d.Currency,
		d.Totals.Payable, d.Detail.Order.RequestedDelivery, first.GTIN, first.SupplierItem, first.Quantity, first.Unit, first.Price,
		schedules[1].Quantity, schedules[1].Dates[0].Value)
	const want = "order 220 PO-2001 PO-2001 2026-11-18 9520001000010 Nordhandel AG EUR 311.00 2026-11-25 " +
		"9520000002015 BAG-500 1200 H87 0.18 40 2026-12-02\n"
	if got != want || findings != nil || d.Detail.Unmapped != nil || d.Detail.Invoice != nil {
		t.Errorf("got %swith findings %v and detail %+v", got, findings, d.Detail)
	}
}

func TestUBLOrderChangeAndResponseAreMapped(t *testing.T) {
	t.Parallel()
	const cited = "<cac:OrderReference><cbc:ID>PO-7</cbc:ID></cac:OrderReference>"
	for _, c := range []struct{ root, head, code, want string }{
		{"OrderChange", "<cbc:SequenceNumberID>2</cbc:SequenceNumberID>", "3", "order_change 230 PO-7 PO-7 [] 3 [] [8] []"},
		{"OrderResponse", "<cbc:ID>AB-1</cbc:ID><cbc:OrderResponseCode>CA</cbc:OrderResponseCode>", "3",
			"order_response 231 AB-1 PO-7 [changed] 3 [changed] [8] []"},
		{"OrderResponse", "<cbc:ID>AB-1</cbc:ID><cbc:OrderResponseCode>RE</cbc:OrderResponseCode>", "7",
			"order_response 231 AB-1 PO-7 [rejected] 7 [rejected] [] [8]"},
	} {
		const space = "urn:oasis:names:specification:ubl:schema:xsd:"
		d, findings := mapXML(t, fmt.Sprintf(`<%[1]s xmlns="%[2]s%[1]s-2" xmlns:cac="%[2]sCommonAggregateComponents-2" `+
			`xmlns:cbc="%[2]sCommonBasicComponents-2">%[3]s<cbc:IssueDate>2026-11-19</cbc:IssueDate>%[4]s<cac:OrderLine><cac:LineItem>`+
			`<cbc:ID>1</cbc:ID><cbc:LineStatusCode>%[5]s</cbc:LineStatusCode><cbc:Quantity unitCode="EA">8</cbc:Quantity>`+
			`<cac:Item><cbc:Name>Bag</cbc:Name></cac:Item></cac:LineItem><cac:OrderLineReference><cbc:LineID>10</cbc:LineID>`+
			`</cac:OrderLineReference></cac:OrderLine></%[1]s>`, c.root, space, c.head, cited, c.code))
		l := d.Lines[0]
		got := fmt.Sprintf("%s %s %s %s [%s] %s [%s] [%s] [%s]", d.Class, d.TypeCode, d.Number, d.OrderReference,
			d.Detail.Order.Status, l.Detail.Action, l.Detail.Status, l.Quantity, l.Ordered)
		if got != c.want || l.OrderLine != "10" || findings != nil || d.Detail.Unmapped != nil || l.Detail.Unmapped != nil {
			t.Errorf("got %s with findings %v and detail %+v, want %s", got, findings, d.Detail, c.want)
		}
	}
}
