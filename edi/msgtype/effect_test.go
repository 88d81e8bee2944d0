package msgtype_test

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi/msgtype"
)

// publishedList returns a code list of the EN 16931 validation artefacts.
func publishedList(t *testing.T, key string) []string {
	t.Helper()
	lists, err := os.ReadFile("../../internal/doc/codelist/lists.txt")
	_, rest, found := strings.Cut(string(lists), "["+key+"]")
	if err != nil || !found {
		t.Fatalf("no list %s: %v", key, err)
	}
	codes, _, _ := strings.Cut(rest, "[")
	return strings.Fields(codes)
}

func TestEveryInvoiceTypeHasAMeaning(t *testing.T) {
	for _, key := range []string{"document-types", "invoice-types", "credit-note-types"} {
		for _, code := range publishedList(t, key) {
			m := msgtype.MeaningOf(code)
			if m.Name == "" || key == "credit-note-types" && m.Effect != msgtype.Credit && code != "458" {
				t.Errorf("%s %s: %+v", key, code, m)
			}
			if m.Is(msgtype.SelfBilled) != strings.Contains(m.Name, "self-billed") ||
				m.Is(msgtype.Corrective) != strings.Contains(m.Name, "correct") {
				t.Errorf("the traits of %s contradict its name: %+v", code, m)
			}
		}
	}
	const billingCodes = `20 21 22 23 24 25 26 27 AB AI BA BB BD BH CA CC CD CE CF CG CI CN CO CR CT CV DB DC DF DI DO DR DU EB
		EF EI EM ER FB FD FE FI FL FP HP IB IF IR IU JM JO JR MC ME MF MI MR MS P1 PA PB PI PP PR QA QB QC QE QP RA RE RF RG SB
		SG SV UF UP VH VJ X1`
	for code := range strings.FieldsSeq(billingCodes) {
		if msgtype.MeaningOf(msgtype.TypeOfX12(code)).Name == "" {
			t.Errorf("X12 type %s has no meaning", code)
		}
	}
	if m := msgtype.MeaningOf("999"); m != (msgtype.Meaning{Effect: msgtype.Unknown}) {
		t.Errorf("an unlisted type has the meaning %+v", m)
	}
}

func TestSalesInvoicesOfOtherListsAreDebitsWithTheirFormerKeys(t *testing.T) {
	for code := range strings.FieldsSeq("x12:VJ SalesInvoice SATIS TEVKIFAT ISTISNA OZELMATRAH IHRACKAYITLI 480") {
		if m := msgtype.MeaningOf(code); m.Effect != msgtype.Debit || m.Traits != msgtype.KeyedAsUnknown {
			t.Errorf("%s: %+v", code, m)
		}
	}
	for code := range strings.FieldsSeq("IADE 02") { // a return; an invoice in Colombia, but a credit note in Malaysia
		if effect := msgtype.EffectOf(code); effect != msgtype.Unknown {
			t.Errorf("%s has the effect %s", code, effect)
		}
	}
}

func TestEveryFunctionHasAMeaning(t *testing.T) {
	for code := 1; code <= 73; code++ {
		if msgtype.FunctionOf(strconv.Itoa(code)).Name == "" {
			t.Errorf("function %d has no meaning", code)
		}
	}
	const purposes = `00 01 02 03 04 05 06 07 08 10 11 12 13 14 15 16 17 18 19 20 21 22 24 25 26 27 28 30 31 32 33 34 35 36 37
		38 39 40 41 42 43 44 45 46 47 48 49 50 51 52 53 54 55 56 5C 77 CN CO EX GR PR RH RV SU ZZ`
	for code := range strings.FieldsSeq(purposes) {
		if msgtype.FunctionOf(msgtype.FunctionOfX12(code)).Name == "" {
			t.Errorf("X12 purpose %s has no meaning", code)
		}
	}
	for code, want := range map[string]msgtype.Function{
		"x12:47": {Name: "transfer", Stage: msgtype.Unclear},
		"x12:77": {Name: "simulation exercise", Stage: msgtype.Provisional},
		"55":     {Name: "notification only", Stage: msgtype.Unclear},
	} {
		if got := msgtype.FunctionOf(code); got != want {
			t.Errorf("function %s: got %+v, want %+v", code, got, want)
		}
	}
	if f := msgtype.FunctionOf("999"); f.Stage != msgtype.Unclear || f.Revision != msgtype.Original {
		t.Errorf("an unlisted function has the meaning %+v", f)
	}
}

// Document keys contain the effect that the first release with keys gave a type. Of the X12 types, it knew only CO.
func TestX12TypesKeepTheirKeys(t *testing.T) {
	const characters = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	for _, a := range characters {
		for _, b := range characters {
			code := "x12:" + string(a) + string(b)
			if m := msgtype.MeaningOf(code); m.Effect != msgtype.Unknown && m.Is(msgtype.KeyedAsUnknown) == (code == "x12:CO") {
				t.Errorf("%s: %+v", code, m)
			}
		}
	}
}
