package ubl

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/en16931"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

var termOfRule = map[string]string{
	"BR-CO-10": "BT-106", "BR-CO-11": "BT-107", "BR-CO-12": "BT-108", "BR-CO-13": "BT-109", "BR-CO-14": "BT-110",
	"BR-CO-15": "BT-112", "BR-CO-16": "BT-115", "BR-CO-17": "BT-117",
}

var taxScheme = regexp.MustCompile(`(<cac:TaxScheme>\s*<cbc:ID>)[^<]*`)

// violatedTerms validates a UBL file like a received one, and returns the terms of the arithmetic rules that fail.
func violatedTerms(t *testing.T, file string) (terms []string) {
	t.Helper()
	p := edi.Bytes([]byte(taxScheme.ReplaceAllString(file, "${1}VAT"))) // the rules ignore the rates of other taxes
	ic, err := xmldoc.Split(p, 0, func() (*edi.Interchange, error) { return nil, errors.ErrUnsupported })
	if err == nil {
		err = xmldoc.Scan(p, ic, func(_ int, b *edi.Body) error {
			others := func(s en16931.Set) bool { return s != en16931.BusinessRules }
			en16931.Core.Validate(b.XML.Root, others, func(v en16931.Violation) {
				// A rule that lacks an operand is no contradiction; the operand has a remark of kind Missing.
				rule, s := v.Rule, v.At.Parent()
				incomplete := rule == "BR-CO-17" && (!s.Child("TaxableAmount").Exists() || !s.Child("TaxCategory", "Percent").Exists())
				if term := termOfRule[rule]; term != "" && !incomplete {
					terms = append(terms, term)
				}
			})
			return nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return distinct(terms)
}

func distinct(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

func x810(segments string) string {
	segments = "ST*810*0001~BIG*20261127*7~CUR*SE*USD~N1*SU*Seller*92*1~" + segments
	return request[:strings.Index(request, "ST*810")] + segments +
		fmt.Sprintf("SE*%d*0001~GE*1*1~IEA*1*000000001~", strings.Count(segments, "~")+1)
}

func invoic(header, lines, summary string) string {
	return strings.Replace(invoice("", header+lines), "MOA+77:11.90'", summary, 1)
}

func TestAmountsAreDerivedFromLinesAndPercentages(t *testing.T) {
	t.Parallel()
	const hundred = "LIN+1'QTY+47:10'MOA+203:100.00'PRI+AAA:10'TAX+7+VAT+++:::19+S'"
	for _, c := range []struct{ name, text, want, broken string }{
		{"an 810 with only line taxes", x810("IT1*1*10*EA*10~TXI*ST*8.00*8~IT1*2*5*EA*10~TXI*ST*4.00*8~TDS*16200~"),
			"TaxAmount=12.00 TaxableAmount=150.00 TaxAmount=12.00 TaxExclusiveAmount=150.00 PayableAmount=162.00", ""},
		{"an 810 with only line rates", x810("IT1*1*10*EA*10~TXI*ST**8~TDS*10800~"),
			"TaxAmount=8.00 TaxableAmount=100.00 TaxAmount=8.00 TaxExclusiveAmount=100.00 PayableAmount=108.00", ""},
		{"a line's sum of taxes counts once", x810("IT1*1*10*EA*10~TXI*ST*6~TXI*CS*2~TXI*TX*8~TDS*10800~"),
			"TaxAmount=8 TaxableAmount=100.00 TaxAmount=8 TaxExclusiveAmount=100.00 PayableAmount=108.00", ""},
		{"an INVOIC with only line taxes", invoic("", hundred+"MOA+124:19.10'", "MOA+77:119.10'"),
			"TaxAmount=19.10 TaxableAmount=100.00 TaxAmount=19.10 TaxExclusiveAmount=100.00 PayableAmount=119.10", ""},
		{"two discounts on a price", invoic("", "LIN+1'QTY+47:10'MOA+203:90.00'PRI+AAA:9'PRI+AAB:10'ALC+A'MOA+509:0.6'ALC+A'MOA+509:0.4'", "MOA+77:90.00'"),
			"TaxAmount=0.00 TaxExclusiveAmount=90.00 PayableAmount=90.00 Amount=1.0 BaseAmount=10", ""},
		{"a percentage of the invoice", invoic("ALC+A++++DI'PCD+1:5'", hundred, "MOA+77:113.05'"),
			"Amount=5.00 BaseAmount=100.00 TaxAmount=18.05 TaxableAmount=95.00 TaxAmount=18.05 TaxExclusiveAmount=95.00 PayableAmount=113.05", ""},
		{"percentages in sequence", invoic("", "LIN+1'QTY+47:10'MOA+203:81.00'PRI+AAA:10'ALC+A'PCD+1:10'ALC+A'PCD+1:10'", "MOA+77:81.00'"),
			"TaxAmount=0.00 TaxExclusiveAmount=81.00 PayableAmount=81.00 Amount=10.00 BaseAmount=100.00 Amount=9.00 BaseAmount=90.00", ""},
		{"percentages of the same base", invoic("", "LIN+1'QTY+47:10'MOA+203:80.00'PRI+AAA:10'ALC+A'PCD+1:10'ALC+A'PCD+1:10'", "MOA+77:80.00'"),
			"TaxAmount=0.00 TaxExclusiveAmount=80.00 PayableAmount=80.00 Amount=10.00 BaseAmount=100.00 Amount=10.00 BaseAmount=100.00", ""},
		{"a percentage that the price includes", invoic("", "LIN+1'QTY+47:10'MOA+203:90.00'PRI+AAA:9'ALC+A'PCD+1:10'", "MOA+77:90.00'"),
			"TaxAmount=0.00 TaxExclusiveAmount=90.00 PayableAmount=90.00", ""},
		{"a rate per unit", x810("IT1*1*10*EA*10~SAC*A*C310******0.50~TDS*9500~"),
			"TaxAmount=0.00 TaxExclusiveAmount=95.00 PayableAmount=95.00 Amount=5.00", ""},
		{"a tax that contradicts its rate", invoic("", hundred, "MOA+77:125.00'TAX+7+VAT+++:::19+S'MOA+125:100.00'MOA+124:25.00'"),
			"TaxAmount=25.00 TaxableAmount=100.00 TaxAmount=25.00 TaxExclusiveAmount=100.00 PayableAmount=125.00", "BT-117"},
	} {
		file, remarks := written(t, of(t, c.text))
		var got []string
		for _, m := range amountElement.FindAllStringSubmatch(file, -1) {
			got = append(got, m[1]+"="+m[2])
		}
		if text := strings.Join(got, " "); text != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, text, c.want)
		}
		if violated, remarked := violatedTerms(t, file), inconsistentTerms(remarks); strings.Join(violated, " ") != c.broken ||
			!slices.Equal(violated, remarked) {
			t.Errorf("%s: %v are violated, and the remarks are %v", c.name, violated, remarks)
		}
	}
}

var amountElement = regexp.MustCompile(`<cbc:((?:Base|Tax|Taxable|TaxExclusive|Payable|)Amount) [^>]*>([^<]*)<`)
