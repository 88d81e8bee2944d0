package header

import "testing"

func TestOwnURLAllowsOnlyItsHostAndPort(t *testing.T) {
	hosts := []string{HostPort("https://AS2.acme.example/in")}
	for address, want := range map[string]bool{
		"https://as2.acme.example/mdn":            true,
		"https://as2.ACME.example:443":            true,
		"http://as2.acme.example/mdn":             false,
		"https://as2.acme.example:8443/":          false,
		"https://as2.acme.example.other.example/": false,
		"https://as2.acme.example@other.example/": false,
		"mailto:as2.acme.example:443":             false,
		"invalid":                                 false,
	} {
		if HasHost(hosts, address) != want {
			t.Errorf("%s: allowed is %t", address, !want)
		}
	}
}
