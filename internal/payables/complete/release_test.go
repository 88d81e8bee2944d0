package complete

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
)

// blocks returns the reasons that the invoice's own content gives for blocking it.
func blocks(in Input) (reasons []payment.Reason) {
	e := &payment.Evidence{Invoice: &documents.Stored{Document: *in.Document}, Register: suppliers.Match{Outcome: suppliers.NoRegister}}
	if in.Supplier != nil {
		e.Register = suppliers.Match{Outcome: suppliers.Found, Supplier: in.Supplier}
	}
	_, all := payment.Decide(e)
	return slices.DeleteFunc(all, func(r payment.Reason) bool {
		return !slices.Contains([]string{payment.TotalsDiffer, payment.TotalsUnverified, payment.UnknownEffect, payment.OtherWarning}, r.Code)
	})
}

// fixture reads a file in testdata, with pairs of a pattern and its replacement.
func fixture(t testing.TB, name string, edits ...string) sample {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	for edit := range slices.Chunk(edits, 2) {
		pattern := regexp.MustCompile("(?s)" + edit[0])
		if !pattern.Match(text) {
			t.Fatalf("%s does not contain %s", name, edit[0])
		}
		text = pattern.ReplaceAll(text, []byte(edit[1]))
	}
	return invoicesIn(t, name, text)[0]
}

func TestReleaseAndCompletionAgree(t *testing.T) {
	t.Parallel()
	edifact := func(body string) Input { return invoic(t, "380", "", body).input() }
	x12 := func(body string) Input { return x810(t, body).registered() }
	file := func(name string, edits ...string) Input { return fixture(t, name, edits...).input() }
	inCountry := func(country, parties string) Input {
		in := x810(t, parties+item100+"TDS*10000").input()
		in.Organisation.Country = country
		return in
	}
	inEuros := fixture(t, "no-cux.edi").registered()
	inEuros.Supplier.Currency = "EUR"
	fattura := func(line string) Input {
		return fattura(t, "<DettaglioLinee><NumeroLinea>1</NumeroLinea><Descrizione>Carta</Descrizione><PrezzoUnitario>"+line+
			"</PrezzoUnitario><PrezzoTotale>"+line+"</PrezzoTotale><AliquotaIVA>22.00</AliquotaIVA></DettaglioLinee>"+
			"<DatiRiepilogo><AliquotaIVA>22.00</AliquotaIVA><ImponibileImporto>1000.00</ImponibileImporto><Imposta>220.00</Imposta></DatiRiepilogo>",
			"TD01", "", "1220.00").input()
	}
	const secondRate = `$0<ApplicableTradeTax><CalculatedAmount>10</CalculatedAmount><TypeCode>VAT</TypeCode><BasisAmount>100</BasisAmount>
		<CategoryCode>S</CategoryCode><RateApplicablePercent>10</RateApplicablePercent></ApplicableTradeTax>`
	minimum := []string{"basicwl", "minimum", "<ApplicableTradeTax>.*</SpecifiedTradePaymentTerms>", "", "<LineTotalAmount>.*</LineTotalAmount>", ""}
	const industry = "../../../store/documents/testdata/industry/"
	const differ, unverified = payment.TotalsDiffer, payment.TotalsUnverified
	for name, c := range map[string]struct {
		in   Input
		want string
	}{
		"the amount due of an 810 is below TDS": {file(industry + "14-amount-due.x12"), "200 O = 180 USD"},
		"an unexplained amount due":             {file(industry+"14-amount-due.x12", `BAP\*180`, "BAP*170"), differ},
		"a rounded price":                       {file("rounded-price.x12"), "4972.4 O = 4972.4 USD"},
		"more than a rounded price":             {file("rounded-price.x12", "497240", "498100"), differ},
		"a precise price is not rounded":        {file("rounded-price.x12", `1\.24`, "1.2400"), differ},
		"zero-rated goods are not taxable":      {file(industry + "17-zero-rate.edi"), "200 Z 0 = 200 USD"},
		"two US addresses":                      {file("no-cur.x12"), "200 O = 200 USD"},
		"a US organisation":                     {inCountry("US", ""), "100 O = 100 USD"},
		"a Canadian seller":                     {inCountry("US", "N1*VN*Acme N4*Guelph*ON*N1H3A1 "), "missing currency"},
		"a Canadian organisation":               {inCountry("CA", "N1*VN*Acme N4*Dayton*OH*45402 "), "missing currency"},
		"a currency from the register":          {inEuros, "200 S 20 = 240 EUR"},
		"no currency anywhere":                  {file("no-cux.edi"), unverified},
		"free goods":                            {file(industry + "23-free-goods.edi"), "200 S 20, 0 S 20 = 240 EUR"},
		"free goods do not hide a difference":   {file(industry+"23-free-goods.edi", "203:200", "203:160", "AAA:5", "AAA:4"), differ},
		"a bare tax in dollars is sales tax":    {file(industry + "../mapping/20-tax-as-charge.edi"), "100 O = 108 USD"},
		"a seller with an unstructured name":    {file(industry + "../wild/52-issuer-with-unstructured-name.edi"), "100 O = 100 EUR"},
		"a US state without a ZIP code":         {inCountry("", "N1*ST*North N4*Reno*NV "), "100 O = 100 USD"},
		"a heading does not hide a difference":  {edifact("LIN+9 IMD+F++:::Drinks " + line100 + "UNS+S MOA+77:150.00 MOA+79:150.00"), differ},
		"an allowance that the total omits":     {x12(item100 + "SAC*A*F800***500 TDS*9500 SAC*A*D240***700"), differ},
		"a heading":                             {edifact("LIN+9 IMD+F++:::Drinks " + plain), "0 S 19, 100 S 19 = 119 EUR"},
		"one rate in two groups":                {file(industry + "24-rate-in-two-groups.edi"), "200 S 20 = 240 EUR"},
		"no lines":                              {file("basic-wl.xml"), "200 S 20 = 240 EUR"},
		"no lines and two rates": {file("basic-wl.xml", "</ApplicableTradeTax>", secondRate, "TotalAmount>200", "TotalAmount>300",
			`">40`, `">50`, ">240", ">350"), "200 S 20, 100 S 10 = 350 EUR"},
		"no lines and no breakdown":            {file("basic-wl.xml", minimum...), "200 S 20 = 240 EUR"},
		"no element for the prepaid amount":    {file("basic-wl.xml", append(minimum, "PayableAmount>240", "PayableAmount>140")...), "200 S 20 = 140 EUR"},
		"a line allowance is in the price":     {x12(item100 + "SAC*A*F800***500 TDS*10000"), "100 O = 100 USD"},
		"the summary repeats a line allowance": {x12(item100 + "SAC*A*F800***500 TDS*9500 SAC*A*F800***500"), "95 O = 95 USD"},
		"a terms discount as a percentage":     {x12(item100 + "TDS*10700 SAC*A*C310****3*2 SAC*C*D240***700"), "100 O = 107 USD"},
		"sales tax only as a rate":             {x12(item100 + "TXI*ST**6 TDS*10600"), "100 O = 106 USD"},
		"a deposit outside the taxable amount": {edifact(line100 + vat19 + line50 + "TAX+7+VAT+++:::0+E UNS+S MOA+77:169.00 MOA+125:100.00 " +
			vat19 + "MOA+124:19.00"), "100 S 19, 50 E 0 = 169 EUR"},
		"a line without an amount":          {edifact(line100 + "LIN+2 QTY+47:5 UNS+S MOA+77:178.50 MOA+79:150.00 " + vat19 + "MOA+124:28.50"), "150 S 19 = 178.5 EUR"},
		"the rate yields an unstated tax":   {edifact(line100 + vat19 + "UNS+S MOA+77:119.00 MOA+79:100.00"), "100 S 19 = 119 EUR"},
		"the rate does not yield the total": {edifact(line100 + vat19 + "UNS+S MOA+77:129.00 MOA+79:100.00"), unverified},
		"the rate does not yield the tax":   {edifact(line100 + vat19 + "UNS+S MOA+77:129.00 MOA+176:29.00"), differ},
		"within the tolerance of the SdI":   {fattura("1000.40"), "1000.4 S 22 = 1220 EUR"},
		"beyond the tolerance of the SdI":   {fattura("1001.40"), differ},
		"cash rounding":                     {edifact(line100 + "UNS+S MOA+77:100.00 MOA+165:0.50 MOA+9:100.50"), "100 O = 100.5 EUR"},
		"a balance as rounding":             {edifact(line100 + "UNS+S MOA+77:100.00 MOA+165:900.00 MOA+9:1000.00"), unverified},
		"a balance as a prepayment":         {edifact(line100 + "UNS+S MOA+77:100.00 MOA+113:-900.00 MOA+9:1000.00"), unverified},
	} {
		var got string
		reasons, r := blocks(c.in), completed(t, c.in)
		switch {
		case len(reasons) > 0:
			got = reasons[0].Code
		case !r.Complete():
			got = "missing " + r.Missing[0].Code
		default:
			checkBooking(t, name, c.in.Document, r)
			var lines []string
			for _, l := range r.Document.Lines {
				lines = append(lines, fmt.Sprint(l.NetAmount.Decimal(), vat{l.TaxCategory, l.TaxRate}))
			}
			got = fmt.Sprintf("%s = %s %s", strings.Join(lines, ", "), r.Document.Totals.Payable.Decimal(), r.Document.Currency)
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s; %v %v", name, got, c.want, reasons, r.Missing)
		}
	}
}

func TestFreeTextUnitGoesThrough(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"kWh": "KWH", "Month": "MON", "Each": "H87", "Litri": "LTR", "CF": "C62"} {
		r := completed(t, fixture(t, "free-text-unit.xml", "kWh", text).input())
		if !r.Complete() || r.Document.Lines[0].Unit != want || strings.Contains(string(r.UBL), "Unit: "+text) != (want == "C62") {
			t.Errorf("%s does not become %s: %v\n%s", text, want, r.Missing, r.UBL)
		}
	}
}

func TestFileMarksInstalmentsTaxSchemeAndUnreadTerms(t *testing.T) {
	t.Parallel()
	terms := func(segments string) sample { return invoic(t, "380", segments, plain) }
	const unread = "payment_terms unread"
	for name, c := range map[string]struct {
		sample sample
		want   string
	}{
		"none": {terms(""), ""},
		"amounts and dates": {terms("PAT+21 DTM+13:20270101:102 MOA+9:69 PAT+21 DTM+13:20261201:102 MOA+9:50"),
			"instalment 2026-12-01 50.00, instalment 2027-01-01 69.00"},
		"percentages and days": {terms("PAT+21++5:3:D:10 PCD+7:12.5 PAT+21++5:3:D:40 PCD+7:87.5"),
			"instalment 2026-11-11 14.88, instalment 2026-12-11 104.12"},
		"a deferred amount": {x810(t, "ITD*04*3*****30**20270201*4000 "+item100+"TDS*10000"),
			"instalment 2026-12-01 60.00, instalment 2027-02-01 40.00"},
		"instalments that fall short": {terms("PAT+21++5:3:D:10 MOA+9:50 PAT+21++5:3:D:40 MOA+9:50"), unread},
		"unknown words":               {terms("FTX+AAB+++Halbjaehrlich"), unread},
		"Canadian GST":                {x810(t, item100+"TDS*10500 TXI*GS*5.00*5"), "tax_scheme GST"},
		"Australian GST":              {invoic(t, "380", "", line100+"UNS+S MOA+77:110.00 TAX+7+GST+++:::10 MOA+124:10.00"), "tax_scheme GST"},
	} {
		r := completed(t, c.sample.registered())
		var marks []string
		for _, s := range invoicesIn(t, name, r.UBL)[0].document.Supporting()[1:] {
			if s.ID != OriginalID {
				marks = append(marks, s.Description+" "+s.ID)
			}
		}
		if got := strings.Join(marks, ", "); got != c.want || !r.Conforms || (r.Document.DueDate == "") != (r.UnreadTerms || r.Instalments != nil) {
			t.Errorf("%s: got %q, want %q; due on %q, warnings %v", name, got, c.want, r.Document.DueDate, r.Warnings)
		}
	}
}

func TestTermsInWords(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"2% 10 days, net 60": "2026-12-31", "2/10 Net 30": "2026-12-01", "1%/10, n/30": "2026-12-01", "Due on receipt": "2026-11-01",
		"14 Tage 2% Skonto, 30 Tage netto": "2026-12-01", "Net 30 EOM": "2026-12-30", "Payment within 10 days.": "2026-11-11",
		"#SKONTO#TAGE=7#PROZENT=2.00#\n": "2026-11-15", "Net 30 from delivery": "", "45 jours fin de mois": "", "30/60/90 days": "",
		"50% 10 days, net 60": "", "Net 10th": "", "Fällig sofort, ohne Abzug": "2026-11-01",
	} {
		in := invoic(t, "380", "", plain).registered()
		in.Document.Detail.Texts = []model.Text{{Role: "payment_terms", Text: text}}
		if r := completed(t, in); r.Document.DueDate != want || r.UnreadTerms != (want == "") {
			t.Errorf("%q is due on %q, want %q", text, r.Document.DueDate, want)
		}
	}
}
