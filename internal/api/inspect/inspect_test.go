package inspect

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/roles"
)

// goodsTotalInvoice gives its line amount as a goods item total (MOA+66). Without that role, the line counts as 0.
const goodsTotalInvoice = "UNB+UNOC:3+9520001000010:14+9520002000019:14+261129:1015+REF1'UNH+1+INVOIC:D:01B:UN'" +
	"BGM+380+RG-1+9'DTM+137:20261127:102'NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'CUX+2:EUR:4'" +
	"LIN+1'MOA+66:100.00'UNS+S'MOA+79:100.00'UNT+11+1'UNZ+1+REF1'"

func TestRolesDecideHowDocumentsAreChecked(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name     string
		settings roles.Settings
		want     bool // a line-total finding
	}{
		{"MOA+66 is the line amount by default", roles.Settings{}, false},
		{"MOA+66 is unmapped", roles.Settings{roles.Amounts: {"66": roles.None}}, true},
	} {
		set, _ := roles.New(roles.Automatic, c.settings)
		p, o := edi.Bytes([]byte(goodsTotalInvoice)), Options{Roles: set}
		var report strings.Builder
		if _, err := Inspect(&report, p, o, Output{}); err != nil {
			t.Fatal(err)
		}
		v, err := Validate("invoice", p, o)
		if err != nil {
			t.Fatal(err)
		}
		validated := slices.ContainsFunc(v.Findings, func(f Finding) bool { return f.Code == "line-total" })
		if inspected := strings.Contains(report.String(), "(line-total)"); inspected != c.want || validated != c.want {
			t.Errorf("%s: Inspect found it: %v, Validate: %v, want %v", c.name, inspected, validated, c.want)
		}
	}
}
