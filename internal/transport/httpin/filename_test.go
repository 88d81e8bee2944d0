package httpin_test

import (
	"strings"
	"testing"
)

func TestFileNameIsReadAsOnOtherTransports(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ field, value, want string }{
		{"Content-Disposition", "attachment; filename=price list.csv", "price list.csv"},
		{"Content-Disposition", `attachment; filename="=?UTF-8?B?UHJlaXNlIE3DpHJ6LmNzdg==?="`, "Preise März.csv"},
		{"Content-Disposition", "attachment; filename==?ISO-8859-1?Q?M=E4rz.csv?=", "März.csv"},
		{"Content-Disposition", "attachment; filename*=ISO-8859-1''M%E4rz.csv", "März.csv"},
		{"Content-Disposition", `attachment; filename="../.."`, ""},
		{"Content-Type", "text/csv; name=prices.csv", "prices.csv"},
	} {
		in := serve(t, nil)
		in.post(t, "acme", strings.NewReader(interchange), c.field, c.value)
		if got := in.deliveries()[0].Filename; got != c.want {
			t.Errorf("%s: %s gives %q, want %q", c.field, c.value, got, c.want)
		}
	}
}
