package readers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

const valuesHead = "DTM+137:20270104:102'NAD+SU+M1::92++Mill'NAD+BY+H1::92'CUX+2:EUR:4'"

// inUNB returns an interchange with one message, which starts with the type in its UNH.
func inUNB(message string) string {
	return fmt.Sprintf("UNB+UNOC:3+MILL:ZZ+HOME:ZZ+270104:0900+1'UNH+1+%sUNT+%d+1'UNZ+1+1'", message, strings.Count(message, "'")+1)
}

func inISA(group, set, body string) string {
	return fmt.Sprintf("ISA*00*          *00*          *ZZ*MILL           *ZZ*HOME           *270104*1000*U*00401*000000001*0*P*>~"+
		"GS*%s*MILL*HOME*20270104*1000*1*X*004010~ST*%s*0001~%sSE*%d*0001~GE*1*1~IEA*1*000000001~", group, set, body, strings.Count(body, "~")+2)
}

func readWith(t *testing.T, text string, settings roles.Settings) *model.Document {
	t.Helper()
	set, _ := roles.New(roles.Automatic, settings)
	if strings.HasPrefix(text, "<") {
		return readXMLWith(t, text, &mapping.Reading{Roles: set})
	}
	_, all := maptest.Mapper(readers.Map).ReadBy(t, []byte(text), &mapping.Reading{Roles: set})
	if len(all) != 1 || all[0].Doc == nil {
		t.Fatalf("%s is not one document: %+v", text, all)
	}
	return all[0].Doc
}

func readXMLWith(t *testing.T, text string, by *mapping.Reading) (d *model.Document) {
	t.Helper()
	p, f := edi.Bytes([]byte(text)), formats.XML()
	ic, err := f.Split(p, 0, codec.Reading{})
	if err == nil {
		err = f.Scan(p, ic, codec.Reading{}, func(i int, b *edi.Body) error {
			d, _ = readers.Map(ic, i, b, by)
			return nil
		})
	}
	if err != nil || d == nil {
		t.Fatalf("%s is no document: %v", text, err)
	}
	return d
}

func warningsOf(d *model.Document) (codes []string) {
	for _, f := range d.Detail.Findings {
		if f.Severity == "warning" {
			codes = append(codes, f.Code)
		}
	}
	return codes
}

func TestNetAmountIsTheOneThatAddsUp(t *testing.T) {
	for name, c := range map[string]struct{ line, summary, net, tax string }{
		"Odette": {"MOA+38:200'PRI+AAB:50'TAX+7+VAT+++:::25+S'", "MOA+77:250'MOA+125:200'MOA+176:50'MOA+79:200'", "200", "50"},
		"203 includes GST": {"MOA+128:200'MOA+369:30'MOA+203:230'PRI+AAA:50'TAX+7+GST+++:::15'",
			"MOA+39:230'MOA+128:200'MOA+369:30'", "200", "30"},
		"128 beside 77":       {"MOA+128:200'MOA+77:230'PRI+AAA:50'TAX+7+GST+++:::15'", "MOA+39:230'MOA+369:30'", "200", "30"},
		"after an allowance":  {"MOA+38:180'PRI+AAB:50'TAX+7+VAT+++:::25+S'ALC+A'MOA+204:20'", "MOA+77:225'MOA+176:45'", "180", "45"},
		"with tax":            {"MOA+38:250'PRI+AAB:62.5'TAX+7+VAT+++:::25+S'", "MOA+77:250'MOA+79:250'MOA+176:50'", "", "50"},
		"before an allowance": {"MOA+128:200'PRI+AAB:50'TAX+7+VAT+++:::25+S'ALC+A'MOA+204:20'", "MOA+77:225'MOA+176:45'", "", "45"},
		"203 fits":            {"MOA+128:220'MOA+203:200'PRI+AAA:50'TAX+7+VAT+++:::25+S'", "MOA+77:250'MOA+176:50'", "200", "50"},
	} {
		d := readWith(t, inUNB("INVOIC:D:03A:UN:GMI012'BGM+380+R-1+9'"+valuesHead+"LIN+1++A:SA'QTY+47:4'"+c.line+"UNS+S'"+c.summary), roles.Settings{})
		if net := d.Lines[0].NetAmount.String(); net != c.net || d.Totals.Tax.String() != c.tax || c.net != "" && warningsOf(d) != nil {
			t.Errorf("%s: net amount %q, tax %q, findings %+v", name, net, d.Totals.Tax, d.Detail.Findings)
		}
	}
}

func TestZeroParentMakesNoSubLine(t *testing.T) {
	for _, kind := range []string{"INVOIC:D:96A:UN'BGM+380+1+9'%sLIN+1++A:SA+%[2]s'QTY+47:1'LIN+2++B:SA+%[2]s'QTY+47:2'UNS+S'",
		"DESADV:D:96A:UN'BGM+351+1+9'%sCPS+1'LIN+1++A:SA+%[2]s'QTY+12:1'LIN+2++B:SA+%[2]s'QTY+12:2'",
		"ORDERS:D:96A:UN'BGM+220+1+9'%sLIN+1++A:SA+%[2]s'QTY+21:1'LIN+2++B:SA+%[2]s'QTY+21:2'UNS+S'"} {
		for link, parent := range map[string]string{":0+0": "", ":000": "", "1:0": "0", ":1+1": "1"} {
			d := readWith(t, inUNB(fmt.Sprintf(kind, valuesHead, link)), roles.Settings{})
			if d.Lines[1].SubOf != parent || parent == "" && slices.Contains(warningsOf(d), "quantity-ambiguous") {
				t.Errorf("%.6s with %s: a sub-line of %q, with %v", kind, link, d.Lines[1].SubOf, warningsOf(d))
			}
		}
	}
}

func TestUnnumberedUnitsWithOneSSCCAreOnePallet(t *testing.T) {
	const first, second = "395203100000000016", "395203100000000023"
	for name, c := range map[string]struct {
		unit    string
		perSSCC int
	}{
		"trace ID":       {"<b:TraceID>%s</b:TraceID>", 1},
		"shipping marks": {"<b:ShippingMarks>%s</b:ShippingMarks>", 1},
		"package":        {"<a:ActualPackage><b:ID>%s</b:ID></a:ActualPackage>", 2},
		"traced package": {"<a:ActualPackage><b:TraceID>%s</b:TraceID></a:ActualPackage>", 2},
	} {
		text := `<DespatchAdvice xmlns="urn:oasis:names:specification:ubl:schema:xsd:DespatchAdvice-2"
			xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
			xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2"><b:ID>L-1</b:ID><b:IssueDate>2027-01-04</b:IssueDate>`
		for i, sscc := range []string{first, first, second} {
			text += fmt.Sprintf(`<a:DespatchLine><b:ID>%d</b:ID><b:DeliveredQuantity unitCode="EA">5</b:DeliveredQuantity><a:Item><b:Name>N%[1]d</b:Name></a:Item>
				<a:Shipment><b:ID>NA</b:ID><a:TransportHandlingUnit>%s</a:TransportHandlingUnit></a:Shipment></a:DespatchLine>`, i+1, fmt.Sprintf(c.unit, sscc))
		}
		d := readWith(t, text+"</DespatchAdvice>", roles.Settings{})
		if l := d.Lines; len(d.Packages) != 2*c.perSSCC || l[0].Package != l[1].Package || l[0].Package == l[2].Package ||
			slices.Contains(warningsOf(d), "sscc-repeated") {
			t.Errorf("%s: packages %+v, lines %+v, %v", name, d.Packages, l, warningsOf(d))
		}
	}
}
