package complete

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/payment"
)

func TestUnusualTotalsAndRates(t *testing.T) {
	t.Parallel()
	const freight = "ALC+C++++FC MOA+8:10.00 "
	const exempt = "TAX+7+VAT+++:::Art.8+E "
	for name, c := range map[string]struct{ head, body, want string }{
		"the line total includes a charge":    {freight, line100 + "UNS+S MOA+9:110 MOA+79:110", "110"},
		"the same in the summary":             {"", line100 + "UNS+S MOA+9:110 MOA+79:110 " + freight, "110"},
		"the same with VAT":                   {freight + vat19, line100 + vat19 + "UNS+S MOA+77:130.90 MOA+79:110 MOA+176:20.90", "130.9"},
		"the charge counts twice":             {freight, line100 + "UNS+S MOA+9:120 MOA+79:110", payment.TotalsDiffer},
		"the charge explains only a part":     {freight, line100 + "UNS+S MOA+9:115 MOA+79:115", payment.TotalsDiffer},
		"an exemption in place of the rate":   {"", line100 + exempt + "UNS+S MOA+86:100 " + exempt, "100"},
		"an exemption does not explain a tax": {"", line100 + exempt + "UNS+S MOA+86:119", payment.TotalsDiffer},
		"words in place of a standard rate":   {"", line100 + "TAX+7+VAT+++:::Art.8+S UNS+S MOA+86:100", payment.TotalsUnverified},
	} {
		in := invoic(t, "380", c.head, c.body).input()
		got := "incomplete"
		if reasons := blocks(in); len(reasons) > 0 {
			got = reasons[0].Code
		} else if r := completed(t, in); r.Complete() {
			checkBooking(t, name, in.Document, r)
			got = r.Document.Totals.Payable.Decimal().String()
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s; %v", name, got, c.want, blocks(in))
		}
	}
}

func TestUKVATNeedsNoMapping(t *testing.T) {
	t.Parallel()
	in := invoic(t, "380", "", plain).registered()
	in.Document.Detail.Invoice.Taxes[0].Type = "UK VAT"
	if got, want := outcome(t, in), "S 19 on 100: 19, due 119"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestVendorNumberIdentifiesAnUnnamedSeller(t *testing.T) {
	t.Parallel()
	in := x810(t, "CUR*SE*USD REF*IA*70099 "+item100+"TDS*10000").input()
	if r := completed(t, in); !r.Complete() || r.Document.Supplier.ID != "70099" {
		t.Errorf("the seller is not 70099: %v\n%s", r.Missing, r.UBL)
	}
	in.HasRegister = true
	if completed(t, in).Complete() {
		t.Error("a vendor number that the register lacks was accepted")
	}
}

func TestStatedDueDateReachesTheFile(t *testing.T) {
	t.Parallel()
	for terms, want := range map[string]string{
		"ITD**3****20261201*30***10000":                                         "2026-12-01",
		"ITD**3****20261201*30***4000":                                          "",
		"ITD*04*3****20261201*30***10000":                                       "",
		"Zahlbar bis zum 5.12.2026 ohne Abzug.":                                 "2026-12-05",
		"Zahlbar bis 31.11.2026":                                                "",
		"Zahlbar bis 11.11.2026 mit 2% Skonto":                                  "",
		"Net 30, 2% discount within 10 days":                                    "2026-12-01",
		"Net 30, 5% within 90 days":                                             "",
		"20 Tage netto bis 21.11.2026, 2% Skonto binnen 7 Tagen bis 08.11.2026": "2026-11-21",

		"#SKONTO#TAGE=8#PROZENT=3.00#\n#SKONTO#TAGE=45#PROZENT=0.00#\n": "2026-12-16",
		"#SKONTO#TAGE=8#PROZENT=3.00#\n#SKONTO#TAGE=5#PROZENT=0.00#\n":  "2026-11-15", // the register's term
		"#SKONTO#TAGE=0#PROZENT=0.00#\n":                                "2026-11-15",
		"#SKONTO#TAGE=45#PROZENT=0.00#\nab Abnahme":                     "",

		"Bitte überweisen Sie den Rechnungsbetrag binnen 20 Tagen auf unser Konto.": "2026-11-21",
		"Bitte zahlen Sie den Betrag bis zum 5.12.2026.":                            "2026-12-05",
		"Bitte zahlen Sie den Betrag binnen 20 Tagen nach Abnahme.":                 "",
		"20 Tage netto. Rechnungsdatum entspricht dem Leistungsdatum.":              "2026-11-21",
		"20 Tage netto. Die Frist beginnt mit dem Leistungsdatum.":                  "",
	} {
		in := invoic(t, "380", "", plain).registered()
		in.Document.Detail.Texts = []model.Text{{Role: "payment_terms", Text: terms}}
		if strings.HasPrefix(terms, "ITD") {
			in = x810(t, terms+" "+item100+"TDS*10000").registered()
		}
		r := completed(t, in)
		if got := invoicesIn(t, terms, r.UBL)[0].document.DueDate; got != want || r.UnreadTerms != (want == "") {
			t.Errorf("%q is due on %q, want %q", terms, got, want)
		}
	}
}
