package iban_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/iban"
)

func TestOnlyValidIBANsAreFound(t *testing.T) {
	for text, want := range map[string]string{
		"DE89370400440532013000":                            "DE89370400440532013000",
		"Pay to GB29 NWBK 6016 1331 9268 19 within 30 days": "GB29NWBK60161331926819",
		"iban de89370400440532013000 or NO9386011117947":    "DE89370400440532013000 NO9386011117947",
		"DE89370400440532013001":                            "",
		"MA64011519000001205000534921":                      "MA64011519000001205000534921",
		"DE89":                                              "",
		"PO2027010200123":                                   "",
		"PROMOTION CW02 VALID UNTIL FRIDAY":                 "",
		"1Z999AA10123456784":                                "",
	} {
		if got := strings.Join(iban.In(text), " "); got != want {
			t.Errorf("%q has %q, want %q", text, got, want)
		}
	}
}
