package en16931_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/en16931"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

// parse returns the interchange and the only message of an XML payload.
func parse(t testing.TB, text []byte) (ic *edi.Interchange, body *edi.Body) {
	t.Helper()
	p := edi.Bytes(text)
	ic, err := xmldoc.Split(p, 0, func() (*edi.Interchange, error) { return nil, fmt.Errorf("not XML: %.40q", text) })
	if err == nil {
		err = xmldoc.Scan(p, ic, func(_ int, b *edi.Body) error {
			body = b
			return nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return ic, body
}

// brokenRules returns the sorted IDs of the business rules that an invoice breaks. It also checks the form of each report.
func brokenRules(t *testing.T, text []byte) (ids []string) {
	t.Helper()
	_, body := parse(t, text)
	seen := map[string]bool{}
	en16931.Core.Validate(body.XML.Root, func(s en16931.Set) bool { return s != en16931.BusinessRules }, func(v en16931.Violation) {
		rule, at, message := v.Rule, v.At, v.Text()
		key := rule + " " + at.Path()
		if !at.Exists() || strings.Contains(message, "%!") || seen[key] {
			t.Errorf("malformed or repeated: %s: %s", key, message)
		}
		seen[key], ids = true, append(ids, rule)
	})
	slices.Sort(ids)
	return slices.Compact(ids)
}

func TestPlantedErrorsAreReported(t *testing.T) {
	t.Parallel()
	for _, p := range plantedInvoices(t) {
		got := brokenRules(t, p.text)
		missed := slices.ContainsFunc(p.rules, func(id string) bool { return !slices.Contains(got, id) })
		if missed || len(p.rules) == 0 && len(got) > 0 {
			t.Errorf("%s: got %v", p.name, got)
		}
	}
}

func TestRulesAreFindings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ file, old, new, want string }{
		{"ubl", "", "", ""},
		{"cii", "", "", ""},
		{"xrechnung-ubl", "", "", ""},
		{"xrechnung-ubl", xrechnung, peppol + "::1", "PEPPOL-EN16931-R004 peppol-rule /Invoice/CustomizationID"},
		{"ubl", ">108.00<", ">108.01<", "BR-CO-16 payable-total /Invoice/LegalMonetaryTotal/PayableAmount"},
		{"ubl", "<cbc:Name>Mustard</cbc:Name>", "", "BR-25 en16931-rule /Invoice/InvoiceLine/Item"},
		{"ubl", "2026-11-30", "2026-10-30", "BR-29 period-reversed /Invoice/InvoicePeriod/EndDate"},
		{"ubl", "<cbc:IssueDate>2026-11-27</cbc:IssueDate>", "", "BR-03 issue-date-missing /Invoice, XSD xml-schema /Invoice"},
		{"cii", "<ram:TypeCode>380</ram:TypeCode>", "", "BR-04 type-missing /CrossIndustryInvoice/ExchangedDocument, " +
			"CII-SR-014 en16931-syntax /CrossIndustryInvoice/ExchangedDocument"},
		{"cii", "<ram:BasisAmount>110.00", "<ram:BasisAmount>110.01",
			"BR-S-08 tax-basis /CrossIndustryInvoice/SupplyChainTradeTransaction/ApplicableHeaderTradeSettlement/ApplicableTradeTax/BasisAmount"},
	} {
		ic, body := parse(t, []byte(strings.Replace(string(readFile(t, "testdata/"+c.file+".xml")), c.old, c.new, 1)))
		handlers := readers.Handlers()
		h := handlers[slices.IndexFunc(handlers, func(h mapping.Handler) bool { return h.Type == ic.Messages[0].Type.Type })]
		d, findings := h.Map(ic, 0, body, nil)
		var got []string
		for _, f := range findings {
			got = append(got, f.Standard+" "+f.Code+" "+f.Path)
			if f.Line == 0 || !strings.HasPrefix(f.Text, f.Standard+": ") {
				t.Errorf("no line or no rule ID: %+v", f)
			}
		}
		if d == nil || strings.Join(got, ", ") != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.file, c.new, got, c.want)
		}
	}
}

func BenchmarkCheck(b *testing.B) {
	text := string(readFile(b, "testdata/xrechnung-ubl.xml"))
	line := text[strings.Index(text, "<cac:InvoiceLine>"):strings.Index(text, "</Invoice>")]
	for _, lines := range []int{20, 200} {
		invoice := []byte(strings.Replace(text, line, strings.Repeat(line, lines), 1))
		_, body := parse(b, invoice)
		validate := func(off func(en16931.Set) bool) func() {
			return func() { en16931.Core.Validate(body.XML.Root, off, func(en16931.Violation) {}) }
		}
		for _, c := range []struct {
			name string
			run  func()
		}{
			{"parse", func() { parse(b, invoice) }},
			{"business rules", validate(func(en16931.Set) bool { return true })},
			{"all rules", validate(never)},
		} {
			b.Run(fmt.Sprint(lines, " lines/", c.name), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					c.run()
				}
			})
		}
	}
}
