package suppliers

import (
	"errors"
	"testing"
)

func TestAmbiguousValuesAreRefused(t *testing.T) {
	for row, field := range map[string]string{
		"70.012;A": "vendor_number", "70,012;A": "vendor_number", "70 012;A": "vendor_number",
		"1;A;" + testIBAN + ";01/02/2026":            "valid_from",
		"1;A;" + testIBAN + ";2026-02-01;2026-01-31": "valid_until",
		"1;A;;;;Brightwater":                         "accounts",
	} {
		_, _, err := read("vendor_number;name;iban;valid_from;valid_until;factor\n" + row + "\n")
		if faults, _ := errors.AsType[Faults](err); len(faults) != 1 || faults[0].Field != field {
			t.Errorf("%s: %v, want a fault in %s", row, err, field)
		}
	}
}

func TestRecentCurrenciesAreAccepted(t *testing.T) {
	if list, _, err := read("vendor_number,name,currency\n1,A,XCG\n2,B,ZWG\n3,C,SLE\n4,D,VES\n"); err != nil || len(list) != 4 {
		t.Errorf("%v, %v", list, err)
	}
}
