package cli

import (
	"fmt"
	"strings"
	"testing"
)

func TestSheetNamesTheKeyThatThePartnerUses(t *testing.T) {
	t.Parallel()
	const both, decrypts = `"as2_sign", "as2_decrypt"`, `"as2_decrypt"`
	key := func(label, purposes string, year int) string {
		return fmt.Sprintf(`{"label": %[1]q, "purposes": [%[2]s], "use_from": "%[3]d-01-01T00:00:00Z", "pem": "PEM of %[1]s"}`, label, purposes, year)
	}
	for name, c := range map[string]struct {
		keys   []string
		listed string
	}{
		"imported after one was generated": {[]string{key("generated", both, 2001), key("previous", both, 2002)}, "previous"},
		"named by route.key": {[]string{key("generated", decrypts, 2001), key("previous", both, 2002), key("next", decrypts, 2003)},
			"previous"},
		"before a rotation": {[]string{key("next", both, 9999), key("generated", both, 2001), key("previous", both, 2002)}, "previous next"},
	} {
		stub := newStubbedAPI(t, map[string]string{
			"GET /partners/acme/sheet": `{"as2": {}, "our_certificates": [` + strings.Join(c.keys, ",") + `]}`})
		sheet := stub.run(exitOK, "partners", "sheet", "acme").out
		if strings.Count(sheet, `our certificate "previous"`) != 2 {
			t.Errorf("%s: the sheet names another key for encryption or the MDN:\n%s", name, sheet)
		}
		for _, label := range []string{"generated", "previous", "next"} {
			if got, want := strings.Contains(sheet, "PEM of "+label), strings.Contains(c.listed, label); got != want {
				t.Errorf("%s: the sheet lists %s: %t, want %t", name, label, got, want)
			}
		}
		if c.listed != "previous" {
			continue
		}
		if got := stub.run(exitOK, "partners", "certificates", "ours", "acme").out; got != "PEM of previous" {
			t.Errorf("%s: printed %q", name, got)
		}
	}
}
