package fatturapa_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api/inspect"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// sample returns the manual's invoice, 1000.00 plus 220.00 of VAT, with each old text replaced by the one after it.
func sample(t testing.TB, oldNew ...string) string {
	t.Helper()
	data, err := os.ReadFile("../../../docs/examples/fattura.xml")
	if err != nil {
		t.Fatal(err)
	}
	text := string(data)
	for pair := range slices.Chunk(oldNew, 2) {
		if !strings.Contains(text, pair[0]) {
			t.Fatalf("the sample has no %q", pair[0])
		}
		text = strings.Replace(text, pair[0], pair[1], 1)
	}
	return text
}

func tag(name string, content ...string) string {
	return "<" + name + ">" + strings.Join(content, "") + "</" + name + ">"
}

// readAll returns the documents of a file, nil for a rejected one, and the codes of all findings.
func readAll(t testing.TB, text string) (all []*model.Document, codes []string) {
	t.Helper()
	p := edi.Bytes([]byte(text))
	ic, err := xmldoc.Split(p, 0, func() (*edi.Interchange, error) { return nil, os.ErrInvalid })
	if err != nil {
		return nil, nil
	}
	err = xmldoc.Scan(p, ic, func(i int, b *edi.Body) error {
		d, findings := readers.Map(ic, i, b, nil)
		if d == nil && edi.Worst(findings) < edi.SeverityError {
			t.Errorf("rejected without an error: %v", findings)
		}
		for _, f := range findings {
			codes = append(codes, f.Code)
		}
		all = append(all, d)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all, codes
}

func read(t *testing.T, text string) (*model.Document, string) {
	t.Helper()
	all, codes := readAll(t, text)
	if len(all) != 1 || all[0] == nil {
		t.Fatalf("got %d documents with the findings %v", len(all), codes)
	}
	return all[0], strings.Join(codes, " ")
}

func TestOrdinaryInvoiceFillsTheFields(t *testing.T) {
	t.Parallel()
	d, findings := read(t, sample(t))
	l, supplier := d.Lines[0], d.Detail.Parties[0]
	got := []string{findings, d.MessageType, d.TypeCode, d.Number, d.IssueDate, d.DueDate, d.Currency, d.OrderReference,
		d.Issuer.Value, d.Supplier.Name, d.Buyer.Name, supplier.Street[0], supplier.Accounts[0].Account,
		l.GTIN, l.Quantity.String(), l.Unit, l.Price.String(), l.NetAmount.String(), l.TaxCategory, l.OrderLine}
	want := []string{"", "FATTURAPA", "380", "FT-41", "2026-11-30", "2026-12-30", "EUR", "PO-7",
		"IT01234567897", "Caffè Esempio S.r.l.", "Nordhandel AG", "Via del Porto 1", "IT60X0542811101000000123456",
		"9520001000027", "40.00", "KGM", "25.00", "1000.00", "S", "10"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyBillsAndCreditNotesMoveMoney(t *testing.T) {
	t.Parallel()
	for want, codes := range map[string]string{
		"debit 1220.00 ":               "TD01 TD02 TD03 TD05 TD06 TD07 TD09 TD24 TD25 TD26",
		"credit -1220.00 ":             "TD04 TD08",
		"not_payable  not-payable":     "TD16 TD17 TD18 TD19 TD20 TD21 TD22 TD23 TD27 TD28 TD29",
		"unknown 1220.00 type-unknown": "TD10 TD11 TD12 TD13 TD14 TD15 TD30 380",
	} {
		for code := range strings.FieldsSeq(codes) {
			d, findings := read(t, sample(t, "TD01", code))
			effect, _, _ := strings.Cut(want, " ")
			if got := fmt.Sprint(d.Effect(), " ", d.Owed(), " ", findings); d.Detail.Invoice.RawType != code ||
				d.Effect() != effect || effect != "unknown" && got != want || !strings.HasSuffix(want, " "+findings) {
				t.Errorf("%s: got %q, want %q", code, got, want)
			}
		}
	}
	if d, findings := read(t, sample(t, "07654321095", "01234567897")); d.Effect() != "unknown" || findings != "type-unknown" {
		t.Errorf("an invoice to its own issuer has the effect %s and the findings %q", d.Effect(), findings)
	}
}

func TestLineAtARateThatTheSummaryLacksIsReported(t *testing.T) {
	t.Parallel()
	text := strings.Replace(sample(t), "<AliquotaIVA>22.00", "<AliquotaIVA>10.00", 1)
	if _, findings := read(t, text); !strings.Contains(findings, "tax-basis") {
		t.Errorf("findings: %q", findings)
	}
}

const (
	statedTotal   = "<ImportoTotaleDocumento>1220.00</ImportoTotaleDocumento>"
	statedPayment = "<ImportoPagamento>1220.00</ImportoPagamento>"
)

var (
	withholding = tag("DatiRitenuta", tag("TipoRitenuta", "RT01"), tag("ImportoRitenuta", "200.00"), tag("AliquotaRitenuta", "20.00"))
	stamp       = tag("DatiBollo", tag("BolloVirtuale", "SI"), tag("ImportoBollo", "2.00"))
	tenPercent  = tag("ScontoMaggiorazione", tag("Tipo", "SC"), tag("Percentuale", "10.00"))
	pensionFund = tag("DatiCassaPrevidenziale", tag("TipoCassa", "TC22"), tag("AlCassa", "4.00"),
		tag("ImportoContributoCassa", "40.00"), tag("AliquotaIVA", "22.00"))
	contribution = tag("DatiRitenuta", tag("TipoRitenuta", "RT04"), tag("ImportoRitenuta", "85.00"))
	enasarco     = []string{"</DettaglioLinee>", tag("AltriDatiGestionali", tag("TipoDato", "CASSA-PREV"),
		tag("RiferimentoTesto", "TC07 - Enasarco"), tag("RiferimentoNumero", "85.00")) + "</DettaglioLinee>"}
	agentsFund = strings.NewReplacer("TC22", "TC07", "40.00", "85.00", "4.00", "8.50").Replace(pensionFund)
	rounding   = tag("Arrotondamento", "-0.50")
	split      = []string{"<EsigibilitaIVA>I", "<EsigibilitaIVA>S"}
)

func taxed(basis, tax string) []string {
	return []string{"<ImponibileImporto>1000.00", "<ImponibileImporto>" + basis, "<Imposta>220.00", "<Imposta>" + tax}
}

func secondPayment(mode, day, amount string) []string {
	return []string{"</DatiPagamento>", tag("DettaglioPagamento", tag("ModalitaPagamento", mode),
		tag("DataScadenzaPagamento", day), tag("ImportoPagamento", amount)) + "</DatiPagamento>"}
}

// variant returns the sample with further elements in its head, and another total and payment. Empty ones are omitted.
func variant(t testing.TB, head, total, payment string, oldNew ...string) string {
	t.Helper()
	if total != "" {
		head += tag("ImportoTotaleDocumento", total)
	}
	if payment != "" {
		payment = tag("ImportoPagamento", payment)
	}
	return sample(t, append([]string{statedTotal, head, statedPayment, payment}, oldNew...)...)
}

func TestAmountDue(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		head, total, payment string
		changes              []string
		want                 string // the totals without and with tax, the amount due, and the findings
	}{
		"no total":                      {"", "", "1220.00", nil, "1000.00 1220.00 1220.00"},
		"no total or payment":           {withholding, "", "", nil, "1000.00 1220.00 1020.00"},
		"withholding":                   {withholding, "1220.00", "1020.00", nil, "1000.00 1220.00 1020.00"},
		"two withholdings":              {withholding + withholding, "1220.00", "", nil, "1000.00 1220.00 820.00"},
		"total net of withholding":      {withholding, "1020.00", "1020.00", nil, "1000.00 1220.00 1020.00"},
		"payment ignores withholding":   {withholding, "1220.00", "1220.00", nil, "1000.00 1220.00 1020.00 payable-total"},
		"split payment":                 {"", "1220.00", "1000.00", split, "1000.00 1220.00 1000.00"},
		"total net of split payment":    {"", "1000.00", "", split, "1000.00 1220.00 1000.00"},
		"payment ignores split payment": {"", "1220.00", "1220.00", split, "1000.00 1220.00 1000.00 payable-total"},
		"split payment and withholding": {withholding, "1220.00", "800.00", split, "1000.00 1220.00 800.00"},
		"pension fund":                  {pensionFund + withholding, "1268.80", "1068.80", taxed("1040.00", "228.80"), "1040.00 1268.80 1068.80"},
		"stamp duty not charged":        {stamp, "1220.00", "1220.00", nil, "1000.00 1220.00 1220.00"},
		"stamp duty without an amount":  {tag("DatiBollo", tag("BolloVirtuale", "SI")), "1222.00", "1222.00", nil, "1002.00 1222.00 1222.00"},
		"stamp duty in the total":       {stamp, "1222.00", "1222.00", nil, "1002.00 1222.00 1222.00"},
		"stamp duty in the payment":     {stamp, "", "1222.00", nil, "1002.00 1222.00 1222.00"},
		"discount before tax":           {tenPercent, "1098.00", "1098.00", taxed("900.00", "198.00"), "900.00 1098.00 1098.00"},
		"discount for information":      {tenPercent, "1220.00", "1220.00", nil, "1000.00 1220.00 1220.00"},
		"discount after tax":            {tenPercent, "1098.00", "1098.00", nil, "878.00 1098.00 1098.00"},
		"discount of unknown effect":    {tenPercent, "", "", nil, "878.00 1098.00 1098.00 invoice-total"},
		"rounding in the total":         {rounding, "1219.50", "1219.50", nil, "1000.00 1220.00 1219.50"},
		"rounding after the total":      {rounding, "1220.00", "1219.50", nil, "1000.00 1220.00 1219.50"},
		"rounding of the taxable amount": {"", "1220.61", "1220.61", append(taxed("1000.50", "220.11"),
			"<ImponibileImporto>", tag("Arrotondamento", "0.50")+"<ImponibileImporto>"), "1000.50 1220.61 1220.61"},
		"instalments":                     {"", "1220.00", "610.00", secondPayment("MP05", "2027-01-30", "610.00"), "1000.00 1220.00 1220.00"},
		"alternative payments":            {"", "1220.00", "1220.00", secondPayment("MP08", "2026-12-30", "1220.00"), "1000.00 1220.00 1220.00 payable-total"},
		"already collected":               {"", "1220.00", "1000.00", secondPayment("MP22", "2026-11-30", "220.00"), "1000.00 1220.00 1000.00 value-unmapped"},
		"ENASARCO in a line":              {withholding, "1220.00", "935.00", enasarco, "1000.00 1220.00 935.00"},
		"ENASARCO without payments":       {withholding, "1220.00", "", enasarco, "1000.00 1220.00 935.00"},
		"total net of ENASARCO":           {withholding, "1135.00", "935.00", enasarco, "1000.00 1220.00 935.00"},
		"ENASARCO stated twice":           {withholding + contribution, "1220.00", "935.00", enasarco, "1000.00 1220.00 935.00"},
		"ENASARCO as a fund":              {agentsFund, "1220.00", "1135.00", nil, "1000.00 1220.00 1135.00"},
		"ENASARCO as a fund and withheld": {contribution + agentsFund, "1220.00", "1135.00", nil, "1000.00 1220.00 1135.00"},
		"ENASARCO as a fund and a line":   {agentsFund, "1220.00", "", enasarco, "1000.00 1220.00 1135.00"},
		"ENASARCO that is taxed":          {agentsFund, "1323.70", "1323.70", taxed("1085.00", "238.70"), "1085.00 1323.70 1323.70"},
		"advance":                         {"", "1220.00", "1220.00", []string{"TP02", "TP03"}, "1000.00 1220.00 1220.00 payable-total"},
		"credit note with nothing to pay": {"", "1220.00", "0.00", []string{"TD01", "TD04"}, "1000.00 1220.00 -1220.00 payable-total"},
		"smaller payment":                 {"", "1220.00", "500.00", nil, "1000.00 1220.00 500.00 payable-total"},
		"wrong total":                     {"", "1320.00", "1320.00", nil, "1000.00 1320.00 1320.00 tax-inclusive-total"},
	} {
		d, findings := read(t, variant(t, c.head, c.total, c.payment, c.changes...))
		got := strings.TrimSpace(fmt.Sprint(d.Totals.TaxExclusive, d.Totals.TaxInclusive, d.Owed(), " ", findings))
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
		var exported strings.Builder
		if _, err := ubl.WriteWith(&exported, d, ubl.Additions{}); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if twin, _ := read(t, exported.String()); !model.Near(twin.Owed(), d.Owed(), model.Number{}) {
			t.Errorf("%s: the UBL export requests %s, want %s", name, twin.Owed(), d.Owed())
		}
	}
}

func TestNegativeInvoiceKeepsItsCredit(t *testing.T) {
	t.Parallel()
	negative := append(taxed("-1000.00", "-220.00"), ">40.00", ">-40.00", "<PrezzoTotale>", "<PrezzoTotale>-")
	for want, text := range map[string]string{
		"-1220.00": variant(t, "", "-1220.00", "0.00", negative...),
		"-1000.00": variant(t, "", "-1220.00", "220.00", slices.Concat(negative, []string{"MP05", "MP22"})...),
	} {
		if d, _ := read(t, text); d.Effect() != "credit" || d.Owed().String() != want {
			t.Errorf("got a %s of %s, want a credit of %s", d.Effect(), d.Owed(), want)
		}
	}
}

func TestCreditNoteWithNegativeAmountsIsAnOrdinaryCredit(t *testing.T) {
	t.Parallel()
	note := func(head, total, payment, signed string) string {
		return variant(t, head, total, payment,
			append(taxed("-1000.00", "-220.00"), "TD01", "TD04", "<PrezzoTotale>", "<PrezzoTotale>-", signed, signed+"-")...)
	}
	for name, c := range map[string]struct{ text, owed string }{
		"negative price":    {note("", "-1220.00", "-1220.00", "<PrezzoUnitario>"), "-1220.00"},
		"negative quantity": {note("", "-1220.00", "1220.00", "<Quantita>"), "-1220.00"},
		"withholding":       {note(withholding, "", "-1020.00", "<PrezzoUnitario>"), "-1020.00"},
	} {
		d, findings := read(t, c.text)
		if d.Effect() != "credit" || d.Owed().String() != c.owed || d.Lines[0].Price.String() != "25.00" || findings != "negative-total" {
			t.Errorf("%s: got a %s of %s with the findings %q", name, d.Effect(), d.Owed(), findings)
		}
	}
	if d, findings := read(t, variant(t, "", "-1220.00", "", "TD01", "TD04")); d.Effect() != "unknown" {
		t.Errorf("mixed signs: got a %s with the findings %q", d.Effect(), findings)
	}
}

func TestInvoiceIssuedByTheBuyerNeedsADecision(t *testing.T) {
	t.Parallel()
	const end = "</FatturaElettronicaHeader>"
	for issuer, want := range map[string]string{"CC": "unknown type-unknown", "TZ": "debit "} {
		d, findings := read(t, sample(t, end, tag("SoggettoEmittente", issuer)+end))
		if got := d.Effect() + " " + findings; got != want {
			t.Errorf("%s: got %q, want %q", issuer, got, want)
		}
	}
}

func TestCollectedPaymentNamesTheBuyersAccount(t *testing.T) {
	t.Parallel()
	for mode, want := range map[string]string{"MP05": "supplier", "MP12": "buyer", "MP19": "buyer"} {
		d, _ := read(t, sample(t, "MP05", mode))
		for _, p := range d.Detail.Parties {
			if (len(p.Accounts) > 0) != (p.Role == want) {
				t.Errorf("%s: the %s has the accounts %v", mode, p.Role, p.Accounts)
			}
		}
	}
}

func TestEarliestInstalmentIsTheDueDate(t *testing.T) {
	t.Parallel()
	d, _ := read(t, variant(t, "", "1220.00", "1000.00", secondPayment("MP05", "2026-12-15", "220.00")...))
	terms := d.Detail.Invoice.Terms
	if d.DueDate != "2026-12-15" || len(terms) != 2 || terms[0].Amounts[0].Amount.String() != "1000.00" {
		t.Errorf("due %s, terms %+v", d.DueDate, terms)
	}
}

func TestLineDiscountsApplyToTheUnitPriceInSequence(t *testing.T) {
	t.Parallel()
	perUnit := tag("ScontoMaggiorazione", tag("Tipo", "MG"), tag("Importo", "0.70"))
	d, findings := read(t, sample(t, "25.00</PrezzoUnitario>", "30.00</PrezzoUnitario>"+tenPercent+tenPercent+perUnit))
	var got []string
	for _, a := range d.Lines[0].Detail.AllowanceCharges {
		got = append(got, fmt.Sprint(a.Charge, a.Amount))
	}
	if want := []string{"false 120.00", "false 108.00", "true 28.00"}; !slices.Equal(got, want) || findings != "" {
		t.Errorf("got %v with the findings %q, want %v", got, findings, want)
	}
}

func TestNaturaGivesTheCategory(t *testing.T) {
	t.Parallel()
	for natura, want := range map[string]string{"N1": "E", "N2.2": "E", "N3.1": "G", "N3.2": "K", "N4": "E", "N6.3": "AE", "N9": ""} {
		text := variant(t, "", "1000.00", "1000.00", taxed("1000.00", "0.00")...)
		d, findings := read(t, strings.ReplaceAll(text, "22.00</AliquotaIVA>", "0.00</AliquotaIVA>"+tag("Natura", natura)))
		if tax := d.Detail.Invoice.Taxes[0]; tax.Category != want || d.Lines[0].TaxCategory != want || tax.Exemption != natura || findings != "" {
			t.Errorf("%s: tax %+v, findings %q", natura, tax, findings)
		}
	}
}

func TestEachBodyIsAnInvoiceWhateverItsTransmission(t *testing.T) {
	t.Parallel()
	const end = "</p:FatturaElettronica>"
	second := sample(t, "FT-41", "FT-42", ">00001<", ">00002<")
	body := second[strings.Index(second, "<FatturaElettronicaBody>"):strings.Index(second, end)]
	both, _ := readAll(t, sample(t, end, body+`<Signature xmlns="http://www.w3.org/2000/09/xmldsig#"><KeyInfo>x</KeyInfo></Signature>`+end))
	alone, _ := read(t, second)
	if len(both) != 2 || both[0].Number != "FT-41" || both[1].GuardKey() != alone.GuardKey() || both[1].GuardContent() != alone.GuardContent() {
		t.Errorf("got %d documents, or the second differs from the invoice that is sent alone", len(both))
	}
}

func TestUBLExportIsTheSameInvoice(t *testing.T) {
	t.Parallel()
	for _, text := range []string{sample(t), sample(t, "TD01", "TD04"), variant(t, withholding, "1220.00", "800.00", split...), simplified} {
		d, _ := read(t, text)
		var exported strings.Builder
		if _, err := ubl.WriteWith(&exported, d, ubl.Additions{}); err != nil {
			t.Fatal(err)
		}
		twin, _ := read(t, exported.String())
		if r := identity.Compare(identity.Of(d), identity.Of(twin), identity.OwnPartner); r.Verdict != identity.Same || twin.GuardKey() != d.GuardKey() {
			t.Errorf("%s: %s, changes %+v", d.Detail.Invoice.RawType, r.Verdict, r.Changes)
		}
	}
}

func TestDriftNamesTheFacet(t *testing.T) {
	t.Parallel()
	for want, change := range map[compare.Facet][]string{
		compare.Total: {statedTotal, tag("ImportoTotaleDocumento", "1.00")}, compare.Account: {"IT60X", "IT61X"},
		compare.Due: split, compare.Document: {"TD01", "TD04"}, compare.Payee: {"Esempio", "Altro"},
		compare.Price: {">25.00", ">26.00"}, compare.Date: {"2026-12-30", "2026-12-31"}, compare.Reference: {"PO-7", "PO-8"},
	} {
		r := inspect.CompareFirst([]byte(sample(t)), []byte(sample(t, change...)))
		if len(r.Counts.Facets) != 1 || r.Counts.Facets[want] != 1 {
			t.Errorf("%v: facets %v, want %s", change, r.Counts.Facets, want)
		}
	}
	if r := inspect.CompareFirst([]byte(sample(t)), []byte(sample(t, ">00001<", ">00002<"))); r.Class != compare.Envelope {
		t.Errorf("another transmission number is a difference of the class %s", r.Class)
	}
}

var simplified = `<p:FatturaElettronicaSemplificata xmlns:p="http://ivaservizi.agenziaentrate.gov.it/docs/xsd/fatture/v1.0">` +
	tag("FatturaElettronicaHeader",
		tag("CedentePrestatore", tag("IdFiscaleIVA", tag("IdPaese", "IT"), tag("IdCodice", "01234567897")), tag("Denominazione", "Bar Esempio")),
		tag("CessionarioCommittente", tag("IdentificativiFiscali", tag("CodiceFiscale", "07654321095")),
			tag("AltriDatiIdentificativi", tag("Denominazione", "Nordhandel AG")))) +
	tag("FatturaElettronicaBody",
		tag("DatiGenerali", tag("DatiGeneraliDocumento", tag("TipoDocumento", "TD07"), tag("Divisa", "EUR"), tag("Data", "2026-11-30"), tag("Numero", "S-1"))),
		tag("DatiBeniServizi", tag("Descrizione", "Pranzo"), tag("Importo", "55.00"), tag("DatiIVA", tag("Aliquota", "10.00"))),
		tag("DatiBeniServizi", tag("Descrizione", "Tazze"), tag("Importo", "12.20"), tag("DatiIVA", tag("Imposta", "2.20")))) +
	"</p:FatturaElettronicaSemplificata>"

func TestSimplifiedAmountsIncludeVAT(t *testing.T) {
	t.Parallel()
	d, findings := read(t, simplified)
	got := fmt.Sprint(d.Supplier.Name, "/", d.Buyer.Name, " ", d.Lines[0].NetAmount, d.Lines[1].NetAmount, d.Totals.Tax, d.Owed(), findings)
	if want := "Bar Esempio/Nordhandel AG 50.00 10.00 7.20 67.20"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSimplifiedLineWithoutAmountLeavesTheTotalInDoubt(t *testing.T) {
	t.Parallel()
	if _, findings := read(t, strings.Replace(simplified, tag("Importo", "55.00"), "", 1)); !strings.Contains(findings, "invoice-total") {
		t.Errorf("findings %q, want invoice-total", findings)
	}
}

func TestInvalidValuesRejectTheInvoice(t *testing.T) {
	t.Parallel()
	for want, change := range map[string][]string{
		"invalid-number":          {">1220.00<", ">1.220,00<"},
		"invalid-date":            {"2026-11-30", "30/11/2026"},
		"document-number-missing": {"FT-41", ""},
		"invalid-indicator":       {statedTotal, strings.Replace(tenPercent, ">SC<", ">XX<", 1)},
	} {
		if all, codes := readAll(t, sample(t, change...)); len(all) != 1 || all[0] != nil || !slices.Contains(codes, want) {
			t.Errorf("%v: findings %v, want a rejection with %s", change, codes, want)
		}
	}
}

// Changing any one value must change the stored document.
func TestEveryValueIsStored(t *testing.T) {
	t.Parallel()
	attachment := tag("Allegati", tag("NomeAttachment", "a.pdf"), tag("FormatoAttachment", "PDF"), tag("Attachment", "JVBERg=="))
	rich := variant(t, withholding+stamp+pensionFund+tenPercent+rounding+tag("Causale", "Ordine"), "1220.00", "1020.00",
		"</FatturaElettronicaBody>", attachment+tag("Nuovo", "x")+"</FatturaElettronicaBody>")
	for _, text := range []string{rich, simplified} {
		original, _ := read(t, text)
		for _, at := range regexp.MustCompile(`<(\w+)>([^<\s][^<]*)</`).FindAllStringSubmatchIndex(text, -1) {
			name := text[at[2]:at[3]]
			all, _ := readAll(t, text[:at[4]]+"9"+text[at[4]:])
			if all[0] != nil && maptest.AsJSON(t, all[0]) == maptest.AsJSON(t, original) {
				t.Errorf("%s is not stored", name)
			}
		}
	}
}

// FuzzRead checks that no input panics, and that every document can be stored and read back.
func FuzzRead(f *testing.F) {
	f.Add(sample(f))
	f.Add(variant(f, withholding+stamp+pensionFund+tenPercent+rounding, "", "1.00", split...))
	f.Add(simplified)
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := readAll(t, text)
		for _, d := range all {
			stored, err := json.Marshal(d)
			if err == nil {
				err = json.Unmarshal(stored, new(model.Document))
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	})
}
