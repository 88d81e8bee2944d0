//go:build integration && long

package complete_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestIndustryInvoicesAreReleasedAndCompleted(t *testing.T) {
	r := webtest.New(t)
	r.Gateway.Formats = formats.All(nil)
	for i, c := range []struct {
		file, due   string
		edits, want []string
	}{
		{"08-vda-invoice.edi", "240", nil, nil},
		{"12-price-per-year.edi", "119", nil, nil},
		{"13-energy-dates.edi", "119", nil,
			[]string{"IssueDate>2026-12-11<", "DueDate>2026-12-28<", "StartDate>2026-11-01<", "EndDate>2026-11-30<", ">50000000011<"}},
		{"13-energy-dates.edi", "119", []string{"47:1000:KWH", "47:-1000:KWH'QTY+Z17:-1", "UNT+27", "UNT+28"}, nil},
		{"13-energy-dates.edi", "109", []string{"UNS", "ALC+A+:Z01'PCD+3:10'MOA+25:100'MOA+Z01:10'UNS",
			"MOA+9:119", "MOA+Z01:10'MOA+9:109", "UNT+27", "UNT+32"}, nil},
		{"18-enasarco.xml", "1135.00", nil, nil},
		{"19-negative-credit-note.xml", "1220.00", nil, []string{"CreditNoteTypeCode>381<"}},
	} {
		text, err := os.ReadFile("../../store/documents/testdata/industry/" + c.file)
		if err != nil {
			t.Fatal(err)
		}
		partner := fmt.Sprint("industry", i)
		r.MustApply(fmt.Sprintf("kind: Organisation\nid: %s\n---\nkind: Partner\nid: %[1]s\norganisation: %[1]s\n"+
			"identifiers: [{qualifier: ZZ, id: %[1]s}]\n", partner))
		r.Receive(partner, "", strings.NewReplacer(append(c.edits, "+W"+c.file[:2], "+"+partner)...).Replace(string(text)))
		r.Assess()
		row := ` from payment where partner_id = '` + partner + `'`
		if status := r.One(`select concat(status, ' ', reasons)` + row); !strings.HasPrefix(status, "released") {
			t.Errorf("%s %v is %s", c.file, c.edits, status)
		}
		result, err := r.Services.ERP.Completion.Complete(t.Context(), partner, uuid.MustParse(r.One(`select document_id::text`+row)))
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range append(c.want, ">"+c.due+"</cbc:PayableAmount>") {
			if !strings.Contains(string(result.UBL), want) {
				t.Errorf("%s %v: the UBL lacks %s; missing: %v", c.file, c.edits, want, result.Missing)
			}
		}
		if result.Complete() { // an ERP calculates the line itself
			if l := &result.Document.Lines[0]; !l.ImpliedAmount().Decimal().Equal(l.NetAmount.Decimal()) {
				t.Errorf("%s %v: the line comes to %s, want %s", c.file, c.edits, l.ImpliedAmount(), l.NetAmount)
			}
		}
	}
}

func TestEnergyReversalIsACredit(t *testing.T) {
	r := webtest.New(t)
	text, err := os.ReadFile("../../store/documents/testdata/industry/13-energy-dates.edi")
	if err != nil {
		t.Fatal(err)
	}
	r.MustApply("kind: Organisation\nid: grid\n---\nkind: Partner\nid: grid\norganisation: grid\n" +
		"identifiers: [{qualifier: ZZ, id: W13}]\n")
	invoice := string(text)
	lines := invoice[strings.Index(invoice, "LIN+"):strings.Index(invoice, "UNS+")]
	reversal := func(sign string) string {
		return strings.NewReplacer("BGM+380", "BGM+457", "31002'", "31004'RFF+OI:N1'", lines, "", "UNT+27", "UNT+23",
			":119", ":"+sign+"119", "125:", "125:"+sign, "161:", "161:"+sign).Replace(invoice)
	}
	for i, c := range []struct{ name, text, status, due string }{
		{"the invoice", invoice, "released", "119"},
		{"its reversal", reversal("-"), "released", "-119"},
		{"the new invoice", invoice, "released", "119"},
		{"a positive reversal", reversal(""), "blocked", ""},
	} {
		n := fmt.Sprint(i + 1)
		r.Receive("grid", "", strings.NewReplacer("+N1+", "+N"+n+"+", "0900+1", "0900+"+n, "UNZ+1+1", "UNZ+1+"+n).Replace(c.text))
		r.Assess()
		id := r.One(`select document_id::text from document where number = 'N` + n + `'`)
		status := r.One(`select concat(status, ' ', reasons) from payment where document_id = '` + id + `'`)
		if !strings.HasPrefix(status, c.status) {
			t.Errorf("%s is %s", c.name, status)
		}
		result, err := r.Services.ERP.Completion.Complete(t.Context(), "grid", uuid.MustParse(id))
		if err != nil {
			t.Fatal(err)
		}
		due := ""
		if result.Complete() && result.Document.TypeCode == "380" {
			due = result.Document.Owed().Decimal().String()
		}
		if due != c.due {
			t.Errorf("%s is completed with %q due; missing: %v", c.name, due, result.Missing)
		}
	}
}
