package readers_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// readEdited maps an EDIFACT or X12 file of testdata, in which pairs of text are replaced.
func readEdited(t *testing.T, name string, edits ...string) *model.Document {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	d, findings := maptest.Mapper(readers.Map).Single(t, []byte(strings.NewReplacer(edits...).Replace(string(text))))
	if d == nil {
		t.Fatalf("%s with %q is rejected: %v", name, edits, findings)
	}
	return d
}

var (
	asORDERS = []string{"INVOIC", "ORDERS", "BGM+380", "BGM+220", "QTY+47", "QTY+21"}
	as850    = []string{"GS*IN", "GS*PO", "ST*810", "ST*850", "BIG*20261127*R-72", "BEG*00*SA*R-72**20261127", "IT1", "PO1",
		"TDS*7200", "CTT*2"}
)

func TestCurrencyOfEveryLineIsListedOnceInTheHeader(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, file string
		edits      []string
		want       string // the document's currency, and its list
	}{
		{"INVOIC", "line-currency.edi", nil, "EUR: EUR"},
		{"ORDERS", "line-currency.edi", asORDERS, "EUR: EUR"},
		{"also in the header", "line-currency.edi", []string{"FII+RB+DE89370400440532013000++DE ", "CUX+2:EUR:4"}, "EUR: EUR"},
		{"a line with its own rate", "line-currency.edi", []string{"40'\nCUX+2:EUR:4", "40'\nCUX+2:EUR:4++1.1"}, "EUR: EUR EUR1.1"},
		{"810", "line-currency.x12", nil, "EUR: EUR"},
		{"850", "line-currency.x12", as850, "EUR: EUR"},
		{"810 with it in the header", "line-currency.x12", []string{"N1*SU*Mill*92*V8841", "CUR*SE*EUR", "N4*Bremen**28195*DE ", "N1*SU*Mill"}, "EUR: EUR"},
		{"810 with two currencies", "line-currency.x12", []string{"JUG~\nCUR*SE*EUR", "JUG~\nCUR*SE*CAD"}, ":"},
		{"810 with a line that states none", "line-currency.x12", []string{"PT ~\nCUR*SE*EUR", "PT ~\nPID*F****Mug"}, ":"},
	} {
		d := readEdited(t, c.file, c.edits...)
		got := d.Currency + ":"
		for _, currency := range d.Terms().Currencies {
			got += fmt.Sprint(" ", currency.Code, currency.Rate)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestPaddedCountryCodeIsTrimmed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		file  string
		edits []string
		want  string // the countries of the party, of its banks and of the first item
	}{
		{"line-currency.edi", nil, "DE/DE/PT"},
		{"line-currency.edi", []string{"DE '", " DE'", "PT '", " PT'"}, "DE/DE/PT"},
		{"line-currency.edi", asORDERS, "DE/DE/PT"},
		{"line-currency.x12", nil, "DE/PT"},
		{"line-currency.x12", []string{"DE ~", " DE~", "PT ~", " PT~"}, "DE/PT"},
		{"line-currency.x12", as850, "DE/PT"},
	} {
		d := readEdited(t, c.file, c.edits...)
		got := []string{d.Detail.Parties[0].Country}
		for _, a := range d.Detail.Parties[0].Accounts {
			got = append(got, a.Country)
		}
		if got := strings.Join(append(got, d.Lines[0].Detail.Origin), "/"); got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.file, c.edits, got, c.want)
		}
	}
	advice, _ := maptest.GoodsMessage(t, readers.Map, "DESADV", "NAD+DP+7::92+++++++DE 'CPS+1'LIN+1++A:SA'QTY+12:1")
	notice, _ := readX12(t, "SH", "856", "BSN*00*SH-1*20261127*0900~HL*1**S~N1*ST*Store~N4*Bremen***DE ~")
	for _, d := range []*model.Document{advice, notice} {
		if got := d.Detail.Parties[len(d.Detail.Parties)-1].Country; got != "DE" {
			t.Errorf("%s: got %q", d.MessageType, got)
		}
	}
}

func TestXMLHasOneCurrencyAndTrimmedCountries(t *testing.T) {
	t.Parallel()
	fattura, err := os.ReadFile("../../../docs/examples/fattura.xml")
	if err != nil {
		t.Fatal(err)
	}
	country := regexp.MustCompile(`((?:IdentificationCode|CountryID|Nazione)>)([A-Z]{2})<`)
	for name, text := range map[string]string{
		"UBL": maptest.XMLSample(t, "invoice"), "CII": maptest.XMLSample(t, "cii"), "FatturaPA": string(fattura),
	} {
		padded := country.ReplaceAllString(text, "$1 $2 <")
		_, want, _ := maptest.MapXML(t, readers.Map, text)
		_, got, _ := maptest.MapXML(t, readers.Map, padded)
		if a, b := got.Detail.Parties[0].Country, want.Detail.Parties[0].Country; padded == text || a != b || len(a) != 2 {
			t.Errorf("%s: the country is %q, want %q", name, a, b)
		}
		if got.Currency == "" || len(got.Detail.Invoice.Currencies) > 1 {
			t.Errorf("%s: the currency is %q, with the list %v", name, got.Currency, got.Detail.Invoice.Currencies)
		}
	}
}
