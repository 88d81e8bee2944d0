package inspect

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/x12"
)

// NamesOf returns the segment, element and code dictionaries of a syntax.
func NamesOf(syntax string) compare.Names {
	if syntax == edi.SyntaxXML { // elements are named by their tags
		return compare.Names{}
	}
	if syntax == "x12" {
		return compare.Names{Segment: x12.SegmentName, Element: x12.ElementName, Code: x12.CodeText}
	}
	return compare.Names{Segment: edifact.SegmentName, Element: edifact.ElementName, Code: edifact.CodeText}
}

// syntaxOf returns the syntax of the last side that could be parsed.
func syntaxOf(sides ...*compare.Interchange) string {
	for i := len(sides) - 1; i >= 0; i-- {
		if s := sides[i]; s != nil && s.Envelope != nil {
			return s.Envelope.Syntax
		}
	}
	return ""
}

// segmentTitle returns a tag followed by its name, if that is known.
func segmentTitle(n compare.Names, tag string) string {
	if name := n.Segment(tag); name != tag {
		return display.Printable(tag) + " " + name
	}
	return display.Printable(tag)
}

// locationTitle names the element at a location, or else the segment.
func locationTitle(syntax string, l edi.Location) string {
	n := NamesOf(syntax)
	if l.Tag == "" {
		return ""
	}
	if l.Element == 0 {
		return segmentTitle(n, l.Tag)
	}
	return n.Element(l.Tag, l.Element, max(l.Component, 1)) + " (" + segmentTitle(n, l.Tag) + ")"
}
