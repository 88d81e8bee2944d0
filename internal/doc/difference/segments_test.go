package difference

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/doc/compare"
)

const invoice = "BGM+380+RE-@+9'DTM+137:20261127:102'DTM+13:20270110:102'FTX+AAI+++Note'RFF+ON:PO-1'NAD+SU+95::9++Acme'FII+RB+DE89370400440532013000'" +
	"NAD+DP+96::9'TOD+6++DDP'LIN+1++A:SA'QTY+47:10:PCE'LIN+2++B:SA'QTY+47:10:PCE'UNS+S'CNT+2:2'MOA+77:119'"

// sideOf returns an interchange with one invoice for each body.
func sideOf(t *testing.T, bodies []string) *compare.Interchange {
	text := "UNB+UNOC:3+A+B+261128:0914+1'"
	for i, body := range bodies {
		text += fmt.Sprintf("UNH+%d+INVOIC:D:96A:UN'%sUNT+%d+%[1]d'", i+1, strings.ReplaceAll(body, "@", fmt.Sprint(i+9)), strings.Count(body, "'")+2)
	}
	p := edi.Bytes(fmt.Appendf(nil, "%sUNZ+%d+1'", text, len(bodies)))
	ic, err := edifact.Reader{}.Split(p, 0)
	if err != nil {
		t.Fatal(err)
	}
	b := compare.Builder{Envelope: ic, Payload: p}
	if err := (edifact.Reader{}).Scan(p, ic, b.Visit); err != nil {
		t.Fatal(err)
	}
	return b.Interchange()
}

func between(t *testing.T, before, after []string) *compare.Result {
	return compare.Diff(sideOf(t, before), sideOf(t, after), compare.Names{})
}

func TestAnEditOfAnyFurtherFieldGivesAnotherDifference(t *testing.T) {
	shared := strings.Replace(invoice, "20270110", "20270112", 1)
	variants := []string{shared}
	for _, at := range regexp.MustCompile(`[+:][^+:']+`).FindAllStringIndex(shared, -1) {
		variants = append(variants, shared[:at[0]+1]+"7"+shared[at[0]+1:])
	}
	for _, at := range regexp.MustCompile(`[^']+'`).FindAllStringIndex(shared, -1)[1:] {
		variants = append(variants, shared[:at[0]]+shared[at[1]:], shared[:at[1]]+"GIR+1+X'"+shared[at[1]:])
	}
	key := OfSegments(between(t, []string{invoice}, []string{shared})).Key()
	for _, variant := range variants {
		alone := OfSegments(between(t, []string{invoice}, []string{variant}))
		together := OfSegments(between(t, []string{invoice, invoice}, []string{shared, variant}))
		sameField := variant == strings.Replace(shared, ":20270112", ":720270112", 1)
		if equal := variant == shared || sameField; (alone.Key() == key) != equal || together.Known() != equal {
			t.Errorf("%s: alone %+v, beside an equal message %+v", variant, alone, together)
		}
	}
}

func TestADifferenceDoesNotDependOnTheHeadline(t *testing.T) {
	changed := strings.Replace(invoice, "RFF+ON", "FTX+REG+++Kiel'RFF+ON", 1)
	r := between(t, []string{invoice, invoice}, []string{changed, changed})
	r.Headline, r.Messages[0].Headline = "other words", "other words"
	if d := OfSegments(r); d.Words != "FTX+REG added" || d.Documents != 2 || d.Class != "invoice" {
		t.Errorf("%+v", d)
	}
}

func TestAnIncompleteComparisonHasNoDifference(t *testing.T) {
	long := strings.Replace(invoice, "RFF+ON", "FTX+REG+++"+strings.Repeat("x", 5000)+"'RFF+ON", 1)
	changed := strings.Replace(invoice, "PO-1", "PO-2", 1)
	for name, after := range map[string][]string{"a cut segment": {long}, "an added message": {changed, changed}} {
		if d := OfSegments(between(t, []string{invoice}, after)); d.Known() {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

func TestFieldsHaveNoAddressTextOrAccountNumber(t *testing.T) {
	changed := strings.NewReplacer("Acme", "Secret", "Note", "Secret", "DE89370400440532013000", "GB82WEST12345698765432").Replace(invoice)
	stored := string(OfSegments(between(t, []string{invoice}, []string{changed})).AddTo([]byte("{}")))
	if strings.Contains(stored, "Secret") || strings.Contains(stored, "WEST") || !strings.Contains(stored, "GB82…5432") {
		t.Error(stored)
	}
}

func TestASegmentAddedToEveryLineIsOneDifference(t *testing.T) {
	const note = "IMD+F++:::Organic'"
	valuesOf := func(lines, withNote int) string {
		var before, after string
		for n := range lines {
			before += fmt.Sprintf("LIN+%d++A%[1]d:SA'QTY+47:10:PCE'", n+1)
			after += fmt.Sprintf("LIN+%d++A%[1]d:SA'%sQTY+47:10:PCE'", n+1, strings.Repeat(note, min(1, max(0, withNote-n))))
		}
		const head = "BGM+380+RE-@+9'"
		d := OfSegments(between(t, []string{head + before + "UNS+S'"}, []string{head + after + fmt.Sprintf("UNS+S'CNT+2:%d'", lines)}))
		if !d.Known() {
			t.Errorf("%d of %d lines: no difference", withNote, lines)
		}
		return d.Digest
	}
	if valuesOf(1, 1) != valuesOf(3, 3) || valuesOf(3, 3) != valuesOf(30, 30) {
		t.Error("the difference depends on the number of lines")
	}
	if valuesOf(3, 2) == valuesOf(3, 3) || valuesOf(3, 2) == valuesOf(2, 2) {
		t.Error("a line without the segment makes no difference")
	}
}

func TestGrossAndNetWeightAreDifferentFields(t *testing.T) {
	keyOf := func(dimension string) string {
		with := func(weight string) []string {
			return []string{strings.Replace(invoice, "QTY+47", "MEA+PD+"+dimension+"+KGM:"+weight+"'QTY+47", 1)}
		}
		return OfSegments(between(t, with("50"), with("55"))).Key()
	}
	if keyOf("AAD") == keyOf("AAC") {
		t.Error("the two changes are one difference")
	}
}

func TestAChangeBeyondTheLimitOfAComparisonIsNamedFirst(t *testing.T) {
	var before, after []string
	for n := range 600 {
		lines := ""
		for line := range 20 {
			lines += fmt.Sprintf("LIN+%d++A%[1]d:SA'PRI+AAA:25'", line+1)
		}
		body := "BGM+380+RE-@+9'FII+RB+DE89370400440532013000'" + lines + "UNS+S'"
		before = append(before, body)
		if n == 598 {
			body = strings.Replace(body, "DE89370400440532013000", "GB82WEST12345698765432", 1)
		}
		after = append(after, strings.ReplaceAll(body, ":25", ":26"))
	}
	a, b := sideOf(t, before), sideOf(t, after)
	r := compare.Diff(a, b, compare.Names{})
	shares := OfResend(r, a, b).Shares
	if r.Counts.ChangesLeftOut == 0 || len(shares) != 2 || shares[0].Field.Facet != compare.Account ||
		shares[0].Numbers[0] != "RE-607" || shares[1].Documents != 600 {
		t.Errorf("%d changes are left out, and the shares are %+v", r.Counts.ChangesLeftOut, shares)
	}
}

func TestOnlyLineAmountsTaxesAndSumsFollowFromAPrice(t *testing.T) {
	const priced = "BGM+380+RE-@+9'PAT+22'PCD+12:2'MOA+12:2.38'LIN+1++A:SA'MOA+203:100'PRI+AAA:10'UNS+S'MOA+79:100'MOA+113:5'" +
		"TAX+7+VAT'MOA+124:19'MOA+125:100'"
	keyOf := func(from, to string) string {
		after := strings.NewReplacer(from, to, "AAA:10", "AAA:11").Replace(priced)
		return OfSegments(between(t, []string{priced}, []string{after})).Key()
	}
	price := keyOf("AAA:10", "AAA:11")
	for _, c := range []struct {
		from, to string
		follows  bool
	}{
		{":100", ":110", true}, {"124:19", "124:20.9", true},
		{"PCD+12:2'", "", false}, {"PCD+12:2", "PCD+12:1", false}, {"MOA+12:2.38'", "", false}, {"113:5", "113:6", false},
	} {
		if follows := keyOf(c.from, c.to) == price; follows != c.follows {
			t.Errorf("%s to %q: follows from the price is %t", c.from, c.to, follows)
		}
	}
	for segment, want := range map[string]bool{"AMT*1": true, "TDS": true, "TDS04": false, "AMT*D8": false, "CAD*M": false,
		"TaxTotal/TaxAmount": true, "PaymentTerms/SettlementDiscountAmount": false, "TotalPrepaidAmount": false} {
		if got := (Field{Facet: compare.Amount, Segment: segment}).isTotal(); got != want {
			t.Errorf("%s: follows from the price is %t", segment, got)
		}
	}
}

func TestTheTypeOfAnInvoiceIsReadInEachSyntax(t *testing.T) {
	for _, c := range []struct {
		messageType, tag string
		element          uint16
		code, want       string
	}{
		{"INVOIC", "BGM", 1, "381", "381"},
		{"810", "BIG", 7, "CR", "381"},
		{"810", "BIG", 7, "DI", "380"},
		{"UBL-CREDITNOTE", "ID", 1, "7", "381"},
		{"FATTURAPA", "DatiGenerali/DatiGeneraliDocumento/TipoDocumento", 1, "TD04", "381"},
	} {
		s := &compare.Segment{Tag: c.tag, Values: []compare.Value{{Element: c.element, Text: c.code}}}
		if got := typeCodeOf(&compare.MessageResult{Type: c.messageType, Rows: []compare.Row{{B: s}}}); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
