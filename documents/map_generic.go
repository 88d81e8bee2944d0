package documents

import (
	"github.com/edigw/edigw/documents/roles"
	"github.com/edigw/edigw/edi"
)

// maxIndexed bounds, in bytes, what goes into an index.
const maxIndexed = 140

// Generic maps a message that has no handler to a document. The document holds the message's segments, each as an
// array of its tag and elements, and the number, date and orders where the standard fixes their place. Generic rejects
// a message only if the text is not valid in the declared character set.
func Generic(ic *edi.Interchange, i int, b *edi.Body) (*Document, []*edi.Error) {
	return mapGeneric(ic, i, b, false)
}

// CheckGeneric is like Generic with the effect of Reading.CheckOnly.
func CheckGeneric(ic *edi.Interchange, i int, b *edi.Body) (*Document, []*edi.Error) {
	return mapGeneric(ic, i, b, true)
}

func mapGeneric(ic *edi.Interchange, i int, b *edi.Body, checkOnly bool) (*Document, []*edi.Error) {
	m := begin(ic, i, ClassGeneric, &Reading{CheckOnly: checkOnly})
	d := m.doc
	if i >= 0 && i < len(ic.Messages) && ic.Messages[i].Type != nil {
		d.TypeCode = ic.Messages[i].Type.Type
	}
	var segments []byte
	if !checkOnly {
		segments = append(make([]byte, 0, segmentsSize(b)), '[')
	}
	begun := false
	m.read(b, func(s *segment, at int) {
		s.read.exempt = true // Segments holds everything
		if s.tag == "BGM" && !begun {
			begun = true
			if d.Number = trimBlanks(s.get(2, 1)); len(d.Number) > maxIndexed {
				m.warn("document-number-too-long", s.Location(2, 1), "the document number is %d bytes long, which is too long to "+
					"index; it is stored only in the segments", len(d.Number))
				d.Number = ""
			}
			if d.Function = s.get(3, 1); d.TypeCode == "ORDERS" {
				m.citeOrder("BGM", d.Number)
			}
			if code := s.get(1, 1); code != "" {
				d.TypeCode += " " + code
			}
		}
		if at < 20 && s.tag == "DTM" && s.get(1, 1) == "137" {
			date, _ := parseDate(s.get(1, 2), s.get(1, 3))
			m.issuedOn(date)
		}
		if ic.Syntax == "x12" {
			m.genericX12(s, at)
		} else if s.tag == "RFF" && m.role(roles.References, s.get(1, 1)) == "order" {
			m.citeOrder(s.get(1, 1), trimBlanks(s.get(1, 2)))
		}
		if checkOnly {
			return
		}
		if at > 0 {
			segments = append(segments, ',')
		}
		segments = appendSegment(segments, s.Segment)
	})
	if !checkOnly {
		d.Segments = append(segments, ']')
	}
	d.Issuer = senderOf(ic)
	return m.end()
}
