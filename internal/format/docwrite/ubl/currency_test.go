package ubl

import (
	"os"
	"strings"
	"testing"
)

func TestAmountsKeepCurrencyAndBasis(t *testing.T) {
	t.Parallel()
	for file, want := range map[string][]string{
		"06-price-per-dozen.x12":    {`LineExtensionAmount currencyID="USD">12.00<`, `PayableAmount currencyID="USD">12.00<`},
		"10-total-with-prepaid.edi": {`PayableAmount currencyID="EUR">69.00<`},
		"15-excise-before-vat.edi":  {`Percent>21<`},
		"40-line-currency.edi":      {`LineExtensionAmount currencyID="SEK">70.00<`, `PayableAmount currencyID="EUR">106.30<`},
		"41-total-currency.edi":     {`TaxInclusiveAmount currencyID="SEK">1110.00<`, `PayableAmount currencyID="SEK">1110.00<`},
	} {
		text, err := os.ReadFile("../../../store/documents/testdata/wild/" + file)
		if err != nil {
			t.Fatal(err)
		}
		xml, _ := written(t, mapped(t, text))
		for _, part := range want {
			if !strings.Contains(xml, part) {
				t.Errorf("%s: no %s in\n%s", file, part, xml)
			}
		}
		if strings.Contains(xml, ">170.00<") {
			t.Errorf("%s: amounts in different currencies were added", file)
		}
	}
}
