package compare

import (
	"strings"

	"github.com/edigw/edigw/internal/doc/iban"
	"github.com/edigw/edigw/internal/doc/notation"
)

// Package notation defines which differences leave a message unchanged. Every other value is compared as text, so 0815 and
// 815 are different identifiers.

// isNumber reports whether v is compared by its numeric value.
func (d *dialect) isNumber(tag string, v *Value) bool {
	if d.xml {
		return v.Element == 1 && v.Component == 1 && notation.IsXMLNumber(tag[strings.LastIndexByte(tag, '/')+1:], v.Text)
	}
	numbers := notation.NumbersOf(tag, d.x12)
	return numbers.Has(int(v.Element), int(v.Component), v.Text)
}

// canonical returns a text that is the same for equal values of a segment.
func (d *dialect) canonical(tag string, v *Value) string {
	if d.isNumber(tag, v) {
		return canonicalNumber(v.Text)
	}
	return v.Text
}

// sameContent reports whether two values differ only in what describes the transmission. v is the value in segment a, and w
// the one in b.
func (d *differ) sameContent(a, b *Segment, v, w *Value, at place) bool {
	content := func(h *notation.Header, s *Segment, v *Value) string {
		at := notation.Place{Tag: s.Tag, Element: int(v.Element), Component: int(v.Component), Qualifier: s.value(1, 1),
			Format: s.value(1, 3)}
		return notation.Content(h, &at, v.Text)
	}
	inHeader := at == place{}
	return inHeader && content(&d.before, a, v) == content(&d.after, b, w)
}

// facetOf is dialect.facet, except that a segment which is no content belongs to the envelope.
func (d *differ) facetOf(s *Segment, at place, element, component int) Facet {
	if d.after.Omits(s.Tag) && !(d.d.xml && at.inLine) { // in a line, paths do not start at the root
		return Control
	}
	return d.d.facet(s, at, element, component)
}

// sameAccount reports whether two texts name the same account, ignoring spaces and the words around it.
func sameAccount(a, b string) bool {
	account := func(text string) string {
		const digits, countryCode = "0123456789", 2
		text = strings.ReplaceAll(text, " ", "")
		return text[max(strings.IndexAny(text, digits)-countryCode, 0) : strings.LastIndexAny(text, digits)+1]
	}
	return iban.Is(account(a)) && account(a) == account(b)
}
