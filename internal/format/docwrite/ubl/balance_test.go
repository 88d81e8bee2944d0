package ubl

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/testkit"
)

func inconsistentTerms(remarks []Remark) (terms []string) {
	for _, r := range remarks {
		if r.Kind == Inconsistent {
			terms = append(terms, r.Term)
		}
	}
	return terms
}

// TestEveryExportAddsUpOrSaysSo exports every invoice in the module's testdata directories.
func TestEveryExportAddsUpOrSaysSo(t *testing.T) {
	t.Parallel()
	exported, contradictory := 0, 0
	root := testkit.Root(t, ".")
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.IsDir() && (path == filepath.Join(root, "bin") || path == filepath.Join(root, ".git")) {
			return filepath.SkipDir // not source; tools are installed into bin while the tests run
		}
		if err != nil || e.IsDir() || !strings.Contains(path, "testdata") ||
			!slices.Contains([]string{".edi", ".x12", ".xml"}, filepath.Ext(path)) {
			return err
		}
		text, err := os.ReadFile(path)
		for _, d := range all(text) {
			var file strings.Builder
			remarks, err := WriteWith(&file, d, Additions{})
			if _, unfit := errors.AsType[*Unfit](err); unfit {
				continue
			}
			broken, remarked := violatedTerms(t, file.String()), distinct(inconsistentTerms(remarks))
			if exported++; broken != nil {
				contradictory++
			}
			if !slices.Equal(broken, remarked) && !slices.Equal(remarked, []string{"BG-22"}) {
				t.Errorf("%s: %v do not add up, but the remarks name %v", path, broken, remarked)
			}
		}
		return err
	})
	if t.Logf("%d exports, %d contradictory", exported, contradictory); err != nil || exported < 50 || contradictory == 0 {
		t.Errorf("too few inputs were exported; error: %v", err)
	}
}

func TestTotalsAreBalanced(t *testing.T) {
	t.Parallel()
	n := func(s string) model.Number { return model.NumberOf(decimal.RequireFromString(s)) }
	for _, c := range []struct {
		name   string
		totals model.Totals // of an invoice with one line of 100.00
		want   string
		broken []string
	}{
		{"a subtotal with another meaning", model.Totals{Allowances: n("5.00"), TaxExclusive: n("19.00"), Tax: n("19.00"),
			Payable: n("119.00")}, `TaxExclusiveAmount currencyID="EUR">100.00<`, nil},
		{"a charge that is only a total", model.Totals{Charges: n("7.00"), Payable: n("107.00")},
			`<cbc:Amount currencyID="EUR">7.00<`, nil},
		{"a tax that is only implied", model.Totals{TaxExclusive: n("100.00"), TaxInclusive: n("119.00")},
			`TaxAmount currencyID="EUR">19.00<`, nil},
		{"a cent of rounding", model.Totals{Payable: n("100.01")}, `PayableRoundingAmount currencyID="EUR">0.01<`, nil},
		{"a wrong amount due", model.Totals{Payable: n("96.00")}, `PayableAmount currencyID="EUR">96.00<`, []string{"BT-115"}},
		{"a missing line", model.Totals{Lines: n("150.00"), Payable: n("150.00")},
			`LineExtensionAmount currencyID="EUR">150.00<`, []string{"BT-106"}},
	} {
		file, remarks := written(t, &model.Document{Class: model.ClassInvoice, TypeCode: "380", Number: "1",
			IssueDate: "2026-12-01", Currency: "EUR", Totals: c.totals, Lines: []model.Line{{NetAmount: n("100.00")}}})
		if !strings.Contains(file, c.want) || !slices.Equal(violatedTerms(t, file), c.broken) ||
			!slices.Equal(inconsistentTerms(remarks), c.broken) {
			t.Errorf("%s: got %v and\n%s", c.name, remarks, file)
		}
	}
}

func TestChargesAreExportedWithTheirEffect(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]map[string]string{
		"19-summary-charge.edi":          {"TaxExclusiveAmount": "309.00", "PayableAmount": "309.00"},
		"21-signed-allowance.x12":        {"AllowanceTotalAmount": "4.00", "TaxExclusiveAmount": "96.00", "PayableAmount": "96.00"},
		"22-information-only-charge.x12": {"TaxExclusiveAmount": "100.00", "PayableAmount": "100.00"},
		"24-gross-price-only.edi":        {"PriceAmount": "12.50"},
	} {
		text, err := os.ReadFile("../../../store/documents/testdata/mapping/" + name)
		if err != nil {
			t.Fatal(err)
		}
		file, remarks := written(t, mapped(t, text))
		if violatedTerms(t, file) != nil || inconsistentTerms(remarks) != nil {
			t.Errorf("%s does not add up: %v", name, remarks)
		}
		for element, amount := range want {
			if !strings.Contains(file, ">"+amount+"</cbc:"+element+">") {
				t.Errorf("%s: %s is not %s in\n%s", name, element, amount, file)
			}
		}
	}
}
