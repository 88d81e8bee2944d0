package cli

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestATableShortensOnlyOverlongCells(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		row   []string
		whole bool
	}{
		"currency":         {[]string{"1.00 " + strings.Repeat("X", 3200), "x"}, false},
		"supplier":         {[]string{strings.Repeat("Müller & ", 1000), "x"}, false},
		"held supplier":    {[]string{strings.Repeat("M", 500), "x"}, false},
		"last column":      {[]string{"x", strings.Repeat("X", 3200)}, false},
		"digest":           {[]string{"sha512:" + strings.Repeat("ab", 64), "x"}, true},
		"message key":      {[]string{"key:" + strings.Repeat("k", 255), "x"}, true},
		"URL":              {[]string{"https://erp.example/hook?sig=" + strings.Repeat("a", 900), "x"}, true},
		"message":          {[]string{strings.Repeat("geändert ", 32) + "now", "x"}, true},
		"error at the end": {[]string{"x", strings.Repeat("failed: ", 100) + "EOF"}, true},
	} {
		var out strings.Builder
		if err := (&app{stdout: &out}).table([]string{"A", "B"}, [][]string{c.row, {"a", "b"}}); err != nil {
			t.Fatal(err)
		}
		if whole := strings.Contains(out.String(), strings.Join(c.row, "  ")); whole != c.whole {
			t.Errorf("%s: whole is %t:\n%s", name, whole, &out)
		}
		for line := range strings.Lines(out.String()) {
			if width := utf8.RuneCountInString(line); !c.whole && width > 100 {
				t.Errorf("%s: a line has %d columns", name, width)
			}
		}
	}
}
