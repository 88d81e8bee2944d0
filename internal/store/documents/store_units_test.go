package documents

import (
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
)

func TestComparable(t *testing.T) {
	for sscc, want := range map[string]bool{
		"095200000004410014": true,
		"095200000004410015": false, // the check digit
		"09520000000441001":  false,
		"000000000000000000": false,
		"":                   false,
	} {
		if got := (model.Unit{SSCC: sscc}).Comparable(); got != want {
			t.Errorf("%q: %v", sscc, got)
		}
	}
}
