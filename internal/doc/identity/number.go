package identity

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/docnumber"
)

// Numbered reports whether the document is identified by a number, rather than by its content.
func (f *Facts) Numbered() bool { return f.Number != "" && !f.byContent }

// Numbers returns the normalised forms of the document's number, and of the numbers of the documents that it corrects.
// It is empty unless the document is Numbered.
func (f *Facts) Numbers() []string {
	if !f.Numbered() {
		return nil
	}
	list := docnumber.IndexForms(f.Number)
	for _, c := range f.cites {
		list = append(list, docnumber.IndexForms(c.number)...)
	}
	return set(list)
}

// Lookups returns the normalised numbers under which the candidates for the document are found: its Numbers, and the
// one that an earlier release may have cut its number to.
func (f *Facts) Lookups() []string {
	if f.Cut == "" {
		return f.Numbers()
	}
	return set(append(f.Numbers(), docnumber.IndexForms(f.Cut)...))
}

// Cited returns the normalised number of the document that f corrects under another number, or "". A document that
// arrives after its own correction finds the correction by this value.
func (f *Facts) Cited() string {
	for _, c := range f.cites {
		if c.number != f.Number {
			return docnumber.IndexForms(c.number)[0]
		}
	}
	return reference(f.citedOnLine)
}

// SetCited completes the summary of a stored document, which has no lines, with its stored value of Cited.
func (f *Facts) SetCited(number string) {
	if f.Cited() == "" {
		f.citedOnLine = number
	}
}

// link is the relation between the numbers of two documents.
type link uint8

const (
	unlinked  link = iota
	identical      // ignoring the line breaks that earlier releases kept
	respelled      // equal after normalising case, spaces, punctuation and leading zeros
	cut            // an earlier release may have cut the number at a separator
	cites          // the later document corrects the earlier one
	citedBy        // the earlier document corrects the later one
	siblings       // both correct the same document
)

func (p *pair) numberLink() link {
	e, l := p.e, p.l
	citing := func(f *Facts, number string) bool {
		return slices.ContainsFunc(f.cites, func(c citation) bool { return docnumber.MayBeSame(c.number, number) })
	}
	switch {
	case e.Number == l.Number:
		return identical
	case docnumber.MayBeSame(e.Number, l.Number):
		return respelled
	case e.Unverified && e.Number == l.Cut && (l.refersBack() || p.days == 0 && p.totals() != differ):
		return cut
	case citing(l, e.Number):
		return cites
	case citing(e, l.Number):
		return citedBy
	case slices.ContainsFunc(e.cites, func(c citation) bool { return citing(l, c.number) }):
		return siblings
	}
	return unlinked
}

func (k link) reason(earlier, later string) Reason {
	earlier, later = quoted(earlier), quoted(later)
	switch k {
	case respelled:
		return Reason{"number-respelled", fmt.Sprintf("The numbers %s and %s differ only in case, spaces, punctuation or leading zeros.", earlier, later)}
	case cut:
		return Reason{"number-cut", fmt.Sprintf("The stored number %s may be the beginning of %s.", earlier, later)}
	case cites:
		return Reason{"cites-original", fmt.Sprintf("Document %s refers to %s as its original.", later, earlier)}
	case citedBy:
		return Reason{"cited-by-correction", fmt.Sprintf("Document %s, which arrived first, refers to %s as its original.", earlier, later)}
	case siblings:
		return Reason{"same-original", fmt.Sprintf("Documents %s and %s refer to the same original.", earlier, later)}
	}
	return Reason{"same-number", fmt.Sprintf("Both have the number %s.", later)}
}

func quoted(number string) string { return `"` + compare.Clean(number) + `"` }

// reference normalises the number of an order or a delivery.
func reference(number string) string {
	if number == "" {
		return ""
	}
	return docnumber.IndexForms(number)[0]
}
