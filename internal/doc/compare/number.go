package compare

import (
	"strings"

	"github.com/edigw/edigw/internal/doc/notation"
)

// canonicalNumber returns the shortest notation of a number. Other text is returned unchanged.
func canonicalNumber(s string) string { return string(notation.AppendShortest(make([]byte, 0, 32), s)) }

// money writes an amount for people, thousands apart: 1670.76 as 1 670.76.
// implied is the number of decimals meant but not written (X12 N2); what is no
// number stays as it is.
func money(s string, implied int) string {
	d, ok := notation.ParseDecimal(s)
	if !ok {
		return Clean(s)
	}
	if implied > 0 && d.Fraction == "" && !strings.ContainsAny(s, ".,") {
		for len(d.Whole) <= implied {
			d.Whole = "0" + d.Whole
		}
		cut := len(d.Whole) - implied
		d.Whole, d.Fraction = d.Whole[:cut], d.Whole[cut:]
	}
	var b strings.Builder
	if d.Negative {
		b.WriteByte('-')
	}
	if d.Whole == "" {
		b.WriteByte('0')
	}
	for i := range len(d.Whole) {
		if i > 0 && (len(d.Whole)-i)%3 == 0 {
			b.WriteByte(' ')
		}
		b.WriteByte(d.Whole[i])
	}
	if d.Fraction != "" {
		b.WriteString("." + d.Fraction)
	}
	return b.String()
}
