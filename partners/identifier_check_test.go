package partners_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/partners"
)

func TestIdentifierWarnings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		qualifier, id string
		warns         bool
		suggests      string
	}{
		{"14", "9520001000010", false, ""},
		{"07", "9520001000010", false, ""},
		{"0088", "9520002000019", false, ""},
		{"ZZ", "NORD HANDEL", false, ""},
		{"ZZZ", "nordhandel", false, ""},
		{"01", "123456789", false, ""},
		{"9930", "DE123456789", false, ""},
		{"", "ZZ NORDHANDEL", true, "ZZ:NORDHANDEL?"},
		{"", "zz*NORDHANDEL", true, "ZZ:NORDHANDEL?"},
		{"", "ZZ:NORDHANDEL", true, "ZZ:NORDHANDEL?"},
		{"", "9520001000010 14", true, "14:9520001000010?"},
		{"", "9520001000010", true, "14:9520001000010?"},
		{"", "NORDHANDEL", true, "ZZ:NORDHANDEL"},
		{"zz", "ACME", true, "ZZ:ACME?"},
		{"ZZ", "ZZ:ACME", true, " ZZ:ACME?"},
		{"ZZ", "A, ZZ:B", true, ""},
		{"GLN", "9520001000010", true, ""},
		{"14", "9520001000011", true, ""},
		{"14", "952000100001", true, ""},
		{"0088", "95200010A0010", true, ""},
		{"01", "12-345-6789", true, ""},
	} {
		id := partners.Identifier{Qualifier: c.qualifier, ID: c.id}
		if got := id.Warning(); (got != "") != c.warns || !strings.Contains(got, c.suggests) {
			t.Errorf("%s: warning %q, want one: %v, suggesting %q", id, got, c.warns, c.suggests)
		}
	}
}

func TestPeriodsInYears(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]partners.Days{
		"11y": 4026, "1y": 366, "99y": 36234, "400d": 400, "100y": 0, "0y": 0, "-1y": 0, "1.5y": 0, "y": 0, "1yd": 0, "1dy": 0,
		"50401814409042491y": 0, // overflows when multiplied
	} {
		var got partners.Days
		if err := got.UnmarshalText([]byte(text)); got != want || (err == nil) != (want > 0) {
			t.Errorf("%s: %d days, %v; want %d", text, got, err, want)
		}
	}
}
