package due

import (
	"testing"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// Package complete tests the due dates of whole documents in every format.

func number(text string) model.Number { return model.NumberOf(decimal.RequireFromString(text)) }

func invoice(words string, terms ...model.PaymentTerm) Input {
	d := &model.Document{Class: model.ClassInvoice, TypeCode: "380", IssueDate: "2026-12-15"}
	d.Totals.Payable = number("1190.00")
	d.Detail.Invoice = &model.Invoice{Terms: terms}
	if words != "" {
		d.Detail.Texts = []model.Text{{Role: "payment_terms", Text: words}}
	}
	return Input{Document: d, Format: model.FormatEDIFACT, DefaultDays: new(30)}
}

func TestOnlyAnInvoiceWithoutTermsGetsTheDefault(t *testing.T) {
	if r := Of(invoice("", model.PaymentTerm{Type: "1", Event: "5", Relation: "3", Period: "D", Count: "10"})); r.Date != "2026-12-25" || r.IsDefault {
		t.Errorf("ten days give %+v", r)
	}
	bare := invoice("")
	bare.Document.Detail.Invoice = nil
	if r := Of(bare); r.Date != "2027-01-14" || !r.IsDefault {
		t.Errorf("no terms give %+v", r)
	}
	if r := Of(invoice("as agreed")); r.Date != "" || !r.Unread {
		t.Errorf("unreadable terms give %+v", r)
	}
}

func TestAMonthEndsOnItsLastDay(t *testing.T) {
	if got := after("2027-01-31", 1, "M"); got != "2027-02-28" {
		t.Errorf("a month after 31 January is %s", got)
	}
}

func TestLargestDiscountIsFound(t *testing.T) {
	coded := func(percent, days string, amounts ...model.Amount) model.PaymentTerm {
		return model.PaymentTerm{Type: termDiscount, Period: "D", Count: days, Percent: number(percent), Amounts: amounts}
	}
	onNet := invoice("", coded("2", "7", model.Amount{Role: "discount_basis", Amount: number("1000.00")})) // 20.00 of 1,190.00
	onNet.Document.Totals.TaxExclusive = number("1000.00")
	for name, c := range map[string]struct {
		in   Input
		want string
	}{
		"coded":                {invoice("", coded("2", "20"), coded("3", "7")), "3 2026-12-22"},
		"amount":               {invoice("", coded("0", "7", model.Amount{Role: "discount", Amount: number("23.80")})), "2 2026-12-22"},
		"on a part":            {invoice("", coded("2", "7", model.Amount{Role: "discount_basis", Amount: number("595")})), "1 2026-12-22"},
		"of nothing":           {invoice("", coded("0", "30")), "0 "},
		"penalty":              {invoice("1.5% per month after 30 days", model.PaymentTerm{Type: termPenalty, Percent: number("2")}), "0 "},
		"short form":           {invoice("2/7 Net 30"), "2 2026-12-22"},
		"percent first":        {invoice("2% 10 days, net 60"), "2 2026-12-25"},
		"days first":           {invoice("Zahlbar innerhalb 10 Tagen mit 2,5% Skonto, 30 Tage netto"), "2.5 2026-12-25"},
		"after the net":        {invoice("30 Tage netto, 3% Skonto innerhalb 8 Tagen"), "3 2026-12-23"},
		"from the goods":       {invoice("2% discount within 10 days after delivery"), "2 "},
		"unreadable":           {invoice("Escompte de 2 % pour paiement anticipé"), "2 "},
		"none":                 {invoice("Net 30, no discount"), "0 "},
		"on the net amount":    {onNet, "1.681 2026-12-22"},
		"denied":               {invoice("Zahlbar in 30 Tagen ohne Skonto. Verzugszinsen 9 % über Basiszins"), "0 "},
		"denied in French":     {invoice("Pas d'escompte. Pénalités de retard 8 %"), "0 "},
		"denied afterwards":    {invoice("Escompte pour paiement anticipé : néant - majoration 8 %"), "0 "},
		"denied in one clause": {invoice("No early payment discount and 1.5% per month after 30 days"), "0 "},
		"denied for the net":   {invoice("10 Tage 2% Skonto, 30 Tage ohne Skonto"), "2 2026-12-25"},
		"beside a penalty":     {invoice("Skonto nach Vereinbarung. Nach 30 Tagen 9% Verzugszinsen"), "0 "},
		"before a penalty":     {invoice("2/10 net 30 1.5% interest thereafter"), "2 2026-12-25"},
		"another clause":       {invoice("Skonto laut Vertrag, enthält 7% MwSt"), "0 "},
		"later in its clause":  {invoice("Skonto bei Zahlung bis 24.12.2026: 2,5%"), "2.5 "},
		"two digits":           {invoice("10% Skonto innerhalb 8 Tagen"), "10 2026-12-23"},
		"two digits alone":     {invoice("Skonto: 10%"), "10 "},
		"beside an instalment": {invoice("50% within 10 days, Rest mit 2% Skonto"), "2 "},
		"a date":               {invoice("Due 1/15/2027"), "0 "},
		"a larger percent":     {invoice("50% within 10 days, no discount"), "0 "},
	} {
		if d := DiscountOf(c.in); d.Percent.Decimal().String()+" "+d.Until != c.want {
			t.Errorf("%s: %+v, want %s", name, d, c.want)
		}
	}
}

func FuzzTermsInWords(f *testing.F) {
	for _, text := range []string{"2/7 Net 30", "10 Tage 2% Skonto, 30 Tage netto", "#SKONTO#TAGE=14#PROZENT=2.00#", "net 30 EOM"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		in := invoice(text)
		if d := DiscountOf(in); d.Percent.Decimal().GreaterThanOrEqual(decimal.NewFromInt(100)) || d.Until != "" && d.Until < "2026-12-15" {
			t.Errorf("the discount is %+v", d)
		}
		if r := Of(in); r.Unread == (r.First() != "") {
			t.Errorf("the result is %+v", r)
		}
	})
}
