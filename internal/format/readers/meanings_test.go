package readers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/testkit/twin"
)

func TestSettingsGiveAMeaningToATypeOrFunction(t *testing.T) {
	invoic := func(bgm string) string {
		return inUNB("INVOIC:D:96A:UN'" + bgm + "'" + valuesHead + "UNS+S'MOA+77:12'")
	}
	x810 := func(codes string) string {
		return inISA("IN", "810", "BIG*20270104*U701*****"+codes+"~N1*SU*MILL*92*M1~TDS*8500~")
	}
	settings := roles.Settings{roles.Types: {"ME": "invoice", "Z9": "credit_note"}, roles.Functions: {"55": "original", "CO": "replacement"}}
	for _, c := range []struct{ text, want string }{
		{invoic("BGM+380+R-1+55"), "debit 380 original"},
		{invoic("BGM+Z9+R-1+9"), "credit 381 original"},
		{x810("ME*00"), "debit 380 original"},
		{x810("DI*CO"), "debit 380 replace"},
		{twin.Invoice{Number: "R-1", Type: "ME"}.In("UBL"), "debit 380 original"},
		{twin.Invoice{Number: "R-1", Type: "Z9"}.In("CII"), "credit 381 original"},
	} {
		before, d := readWith(t, c.text, roles.Settings{}), readWith(t, c.text, settings)
		if before.Effect() != "unknown" || before.GuardContent() != d.GuardContent() {
			t.Errorf("%s: without the settings, the effect is %s or the content differs", c.text, before.Effect())
		}
		unknown := slices.ContainsFunc(warningsOf(d), func(code string) bool { return strings.HasSuffix(code, "-unknown") })
		if got := fmt.Sprint(d.Effect(), " ", d.TypeCode, " ", d.Revision()); got != c.want || unknown {
			t.Errorf("%s: %s with %v, want %s", c.text, got, warningsOf(d), c.want)
		}
	}
	for _, text := range []string{
		inUNB("DESADV:D:96A:UN'BGM+351+L-1+CO'" + valuesHead + "CPS+1'LIN+1++A:SA'QTY+12:1'"),
		inUNB("ORDERS:D:96A:UN'BGM+220+B-1+CO'" + valuesHead + "LIN+1++A:SA'QTY+21:1'UNS+S'"),
		inISA("SH", "856", "BSN*CO*L-1*20270104*1000~HL*1**S~HL*2*1*I~LIN*1*VP*A~SN1**1*EA~"),
		inISA("PO", "850", "BEG*CO*SA*B-1**20270104~PO1*1*1*EA*1**VP*A~"),
	} {
		if d := readWith(t, text, settings); d.Revision() != model.RevisionReplace {
			t.Errorf("%s is read as %s", text, d.Revision())
		}
	}
}

func TestEnergyStatementAndItsReversalAddUpToNothing(t *testing.T) {
	statement := func(kind string, sign, prepaid int) string {
		return inUNB(fmt.Sprintf("INVOIC:D:06A:UN:2.8e'BGM+%s+N-1+9'DTM+137:202701040700?+00:303'NAD+MS+9900000000011::293++Mill'"+
			"NAD+MR+9900000000028::293++Home'CUX+2:EUR:4'UNS+S'MOA+77:%d'MOA+113:%d'MOA+9:%d'TAX+7+VAT+++:::19+S'MOA+125:%d'MOA+161:%d'",
			kind, sign*119, sign*prepaid, sign*(119-prepaid), sign*100, sign*19))
	}
	for _, c := range []struct {
		original, reversal string
		prepaid            int
		want               string
	}{
		{"380", "457", 0, "debit credit"},
		{"380", "457", 130, "credit debit"},
		{"380", "457", 119, "debit debit"},
		{"389", "Z25", 0, "not_payable not_payable"},
	} {
		a, b := readWith(t, statement(c.original, 1, c.prepaid), roles.Settings{}), readWith(t, statement(c.reversal, -1, c.prepaid), roles.Settings{})
		if got := a.Effect() + " " + b.Effect(); got != c.want || model.Add(a.Owed(), b.Owed()).Sign() != 0 ||
			warningsOf(b) != nil || a.Supplier != b.Supplier {
			t.Errorf("%+v: %s, %s and %s owed, %v, from %v", c, got, a.Owed(), b.Owed(), warningsOf(b), b.Supplier)
		}
		b.Detail.Findings = []model.Finding{{Code: "type-unknown", Severity: "warning"}}
		if wasCredit := c.want == "debit credit"; !wasCredit && b.Effect() != "unknown" {
			t.Errorf("%+v: a reversal that was stored as unknown is now %s", c, b.Effect())
		}
	}
	for _, text := range []string{statement("457", 1, 0), strings.Replace(statement("Z25", -1, 0), ":2.8e", "", 1)} {
		if d := readWith(t, text, roles.Settings{}); d.Effect() != "unknown" || !slices.Contains(warningsOf(d), "type-unknown") {
			t.Errorf("%s is %s, with %v", text, d.Effect(), warningsOf(d))
		}
	}
}
