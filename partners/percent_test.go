package partners_test

import (
	"testing"

	"github.com/edigw/edigw/partners"
)

func TestPercentRoundTripsAndRejectsAmbiguousText(t *testing.T) {
	for text, want := range map[string]partners.Percent{"0%": 0, "0.05%": 5, "0.5%": 50, "2%": 200, "12.34%": 1234, "100%": 10000} {
		var got partners.Percent
		if err := got.UnmarshalText([]byte(text)); err != nil || got != want || got.String() != text {
			t.Errorf("%s: got %d (%s), %v", text, got, got, err)
		}
	}
	for _, text := range []string{"", "2", "0.02", "-1%", "100.01%", "0.001%", "1e1%", "%"} {
		if err := new(partners.Percent).UnmarshalText([]byte(text)); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
